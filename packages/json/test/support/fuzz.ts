// Mutated documents, paths, regular expressions and RDB values. Arguments: the seed and the number of rounds.
// It is a process of its own, so that an endless loop or a full heap fails one test. Prints how many inputs were accepted and refused.

import assert from 'node:assert/strict';
import { load, runOn, savedText, stored } from './plain-value.ts';
import { randomPath } from './random-paths.ts';
import { SAMPLES } from './samples.ts';

const DOCUMENTS = [
  '{"a":[1,-2.50e+3,{"a":"x\\u00e9\\n","b":[true,null]}], "b":{"a":0.001,"c":"é😀\\ud83d\\ude00"}}',
  `{"a":[${Array(70).fill('[1,{"b":"a string of some length"}]')}],"b":false}`,
];
const PATHS = [
  '$..*',
  '$..a[0,0,-1]',
  'a[1:9:2].*',
  `$['a',"b"]..[?(@.a>=1.5||@.b&&$.b!=null)]`,
  '$..[?@=~"(?i)^(x|[^a-c\\\\d]){1,3}.*$"]',
];
const COMMANDS =
  'get set merge clear toggle numincrby strappend arrappend arrinsert arrpop arrtrim arrindex del'.split(
    ' ',
  );
const SYNTAX = Buffer.from('{}[](),:"\'\\.*?@$-+019eu ');

let state = Number(process.argv[2]);
function below(n) {
  state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
  return Math.floor((state / 2 ** 32) * n);
}
const pick = (list) => list[below(list.length)];

function mutated(source) {
  const bytes = [...Buffer.from(source)];
  for (let count = below(4); count > 0; count--) {
    const from = below(bytes.length);
    bytes.splice(
      below(bytes.length + 1),
      below(3),
      ...pick([[], [below(256)], [pick(SYNTAX)], bytes.slice(from, from + below(12))]),
    );
  }
  return Buffer.from(bytes);
}

const counts = {};
/** The refusal, or null. Any other exception ends the process. */
function refusalOf(target, work) {
  counts[target] ??= [0, 0];
  try {
    work();
    counts[target][0]++;
    return null;
  } catch (error) {
    if (error.code !== 'COMMAND_ERROR' && !error.message.startsWith('malformed')) throw error;
    counts[target][1]++;
    return error.message;
  }
}

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
function checkCanonical(value) {
  const text = savedText(value);
  JSON.parse(text);
  assert.equal(savedText(stored(text)), text);
}

for (let round = Number(process.argv[3]); round > 0; round--) {
  const document = DOCUMENTS[Number(below(10) === 0)];
  const text = mutated(document);
  const parse = () => JSON.parse(utf8.decode(text));
  const refusal = refusalOf('json', () =>
    assert.deepEqual(JSON.parse(savedText(stored(text))), parse()),
  );
  // JavaScript accepts lone surrogates and infinite numbers.
  if (refusal !== null && !/hex escape|out of range/.test(refusal)) assert.throws(parse);

  const value = stored(document);
  const name = pick(COMMANDS);
  const path = mutated(below(2) ? pick(PATHS) : randomPath(below));
  const operand = pick(['7', '"s"', '{"a":null,"b":[1]}']);
  const args = {
    path: name === 'get' ? [path] : path,
    pathOrValue: path,
    pathAndIndex: [path],
    value: operand,
    values: [operand],
    index: '0',
    start: '1',
    stop: '2',
  };
  refusalOf('path', () => runOn(value, `json.${name}`, args));
  checkCanonical(value);

  const valid = randomPath(below);
  const read = (source: string | Uint8Array): unknown =>
    JSON.parse(utf8.decode(runOn(stored(DOCUMENTS[0]), 'json.get', { path: [source] })));
  assert.doesNotThrow(() => read(valid), valid);
  refusalOf('expression', () => read(mutated(valid)));

  const { parts, version } = pick(SAMPLES);
  const at = below(parts.length);
  const part =
    typeof parts[at] === 'object'
      ? mutated(parts[at])
      : pick([1n << BigInt(below(64)), pick(parts), Number.NaN]);
  refusalOf(`version ${version}`, () => checkCanonical(load(parts.with(at, part), version)));
}
console.log(JSON.stringify(counts));

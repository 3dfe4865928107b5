import { commandsWith } from '../../../commands/src/extended-commands.ts';
import { TestNode } from '../../../commands/test/support/test-node.ts';
import { json } from '../../src/index.ts';

const commands = commandsWith([json]);

/** A client of a new node. An error is a string that begins with `-`, a status with `+`, a double with `,`. */
export function connect(node = new TestNode({ commands, debug: 'yes' }), options = {}) {
  const client = node.connect(options);
  const raw = (...words) =>
    client.run(
      ...words.map((word) => (word instanceof Uint8Array ? word : Buffer.from(`${word}`))),
    );
  const call = (...words) => {
    const text = raw(...words);
    if (node.calls.some((each) => each.startsWith('commandThrew'))) throw new Error(text);
    return decode(text);
  };
  const dump = (key) => {
    const text = raw('DUMP', key);
    return Buffer.from(text.slice(text.indexOf('\n') + 1, -2), 'latin1');
  };
  return { node, client, call, raw, dump };
}

function decode(text) {
  let at = 0;
  const next = () => {
    const line = text.slice(at, text.indexOf('\r\n', at));
    const length = Number(line.slice(1));
    at += line.length + 2;
    if (line === '_' || line === '$-1') return null;
    if (line[0] === '#') return line === '#t';
    if (line[0] === ':') return Number.isSafeInteger(length) ? length : BigInt(line.slice(1));
    if (line[0] === '*') return Array.from({ length }, next);
    if (line[0] === '%') return new Map(Array.from({ length }, () => [next(), next()]));
    if (line[0] !== '$') return line;
    at += length + 2;
    return Buffer.from(text.slice(at - length - 2, at - 2), 'latin1').toString();
  };
  return next();
}

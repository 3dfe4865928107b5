// The language of scripts: errors, and the page that documents it.

import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { thrownBy } from '../../../../scripts/testing/thrown.ts';
import type { Invariant } from '../../src/index.ts';
import { REGISTRY } from '../../src/index.ts';
import { WORLD_SETTINGS } from '../../src/script/commands/world.ts';
import { CONDITIONS } from '../../src/script/conditions.ts';
import { FORGED_FIELDS } from '../../src/script/forge.ts';
import { ScriptError } from '../../src/script/grammar.ts';
import { idOf, indexOf, nameList, nameOf } from '../../src/script/names.ts';
import { describeDifferences, runScript } from '../../src/script/runner.ts';
import { COMMANDS, parseScript } from '../../src/script/script.ts';
import { EVENT_KINDS } from '../../src/script/transcript.ts';

const errorOf = (script: string, play: (script: string) => unknown) =>
  thrownBy(ScriptError, () => play(script));

describe('reading', () => {
  test.each([
    ['jump A', 'UNKNOWN_COMMAND', "there is no command 'jump'"],
    ['cluster', 'BAD_ARGUMENT', 'expected a number (7, 2^53); the line ends'],
    ['cluster three', 'BAD_ARGUMENT', "expected a number (7, 2^53); found 'three'"],
    ['cluster 3 voter 2', 'BAD_ARGUMENT', "expected 'voters', 'replicas', the end of the line"],
    ['kill a', 'BAD_ARGUMENT', "expected nodes (A, C-E or all); found 'a'; the syntax is 'kill N"],
    ['kill C-A', 'BAD_ARGUMENT', "'C-A' is in the wrong order"],
    ['cut A', 'BAD_ARGUMENT', "expected a link (A>B, A<>B or A,B<>others); found 'A'"],
    ['drop ping A<>B', 'BAD_ARGUMENT', "expected one way between two nodes (A>B); found 'A<>B'"],
    ['drop gossip A>B', 'BAD_ARGUMENT', "expected 'ping', 'pong', 'meet'"],
    ['drop ping A>B 2', 'BAD_ARGUMENT', "expected 'times'; the line ends"],
    ['wait 3', 'BAD_ARGUMENT', "expected 'until', a time (250ms, 3s, 2min, 1h, 1d, 1.5NT)"],
    ['wait until A dances', 'BAD_ARGUMENT', "'agree', 'know', 'ignore', 'see'"],
    ['wait until A agrees B', 'BAD_ARGUMENT', "expected 'within', the end of the line; found 'B'"],
    ['expect A has config 7', 'BAD_ARGUMENT', "expected 'epoch'; found '7'"],
    ['addslots A 0-16384', 'BAD_ARGUMENT', '16384'],
    ['forge ping A>B colour=red', 'BAD_ARGUMENT', "expected 'via', FIELD=VALUE (sender, epoch"],
    ['frame ping A>B u8@0=1', 'BAD_ARGUMENT', "'with'; found 'u8@0=1'"],
    ['frame ping A>B with u24@0=1', 'BAD_ARGUMENT', 'expected a patch (u8@N=V'],
    ['world colour=red', 'BAD_ARGUMENT', 'expected SETTING=VALUE (timeout, lease'],
    ['world lease=maybe', 'BAD_ARGUMENT', "expected 'yes', 'no'; found 'maybe'"],
    ['tell jokes', 'BAD_ARGUMENT', "expected 'only', 'all', 'unsaved'"],
    ['for N of 1-3', 'BAD_SYNTAX', "expected 'for X in 1-9 step 2'; found 'for N of 1-3'"],
    ['for N in 3-1', 'BAD_SYNTAX', "'3-1' is in the wrong order"],
  ])('%s', (line, code, message) => {
    const error = errorOf(`# A story.\n${line}\n`, parseScript);
    expect(error.code).toBe(code);
    expect(error.line).toBe(2);
    expect(error.message).toContain(message);
  });

  test('blocks, comments, dashes, loops', () => {
    const script = '# One.\n\nfor N in 1-3 7\nwait $Ns\n----\nN = 1-3 7\n\n\n# Two.\nnodes 1\n';
    const [comment, loop, plain] = parseScript(script);
    expect(comment.passes).toEqual([]);
    expect(loop.passes.map(({ value }) => value)).toEqual(['1', '2', '3', '7']);
    expect([loop.variable, loop.line, loop.expected]).toEqual(['N', 3, ['N = 1-3 7']]);
    expect(plain.passes[0].statements[0].line).toBe(10);
  });

  test('names sort as ids do', () => {
    const indices = Array.from({ length: 26 * 27 }, (_, i) => i);
    expect(indices.map((i) => indexOf(nameOf(i)))).toEqual(indices);
    expect(new Set(indices.map(idOf)).size).toBe(indices.length);
    expect(idOf(0) < idOf(1)).toBe(true);
    expect(nameList([27, 0, 1, 2, 5, 4])).toBe('A-C E F AB');
  });
});

describe('playing', () => {
  test.each([
    ['cluster 3 voters 4', 'BAD_ARGUMENT', '3 nodes cannot be 4 voters and 0 replicas'],
    ['cluster 2\nkill C', 'NO_SUCH_NODE', 'there is no node C'],
    ['cluster 2\nkill B\nbumpepoch B', 'NOT_POSSIBLE', 'B is down'],
    ['cluster 2\nfile A empty', 'NOT_POSSIBLE', 'A is up'],
    ['nodes 2\nforge ping A>B', 'NOT_POSSIBLE', 'there is no connection from A to B'],
    ['cluster 2\nrelease A>B', 'NOT_POSSIBLE', 'no message is held from A to B'],
    ['cluster 2\nexpect A sees B fail', 'NOT_SO', 'A sees B ok, primary'],
    ['cluster 2\nwait until A ignores B within 1s', 'NOT_SO', 'not within 1000 ms'],
    ['cluster 2\ndrop meet A>B', 'NOT_SO', 'never happened: meet from A to B'],
    ['cluster 2\npower A in save 9', 'NOT_SO', 'never happened: write number 9'],
  ])('%s', (script, code, message) => {
    const error = errorOf(script, runScript);
    expect(error.code).toBe(code);
    expect(error.line).toBe(script.split('\n').length);
    expect(error.message).toContain(message);
  });

  test('an invariant that breaks ends the script at its line', () => {
    const never: Invariant = {
      id: 'X1',
      title: 'nobody bumps epochs',
      source: 'this test',
      watch: () => ({ executed: (_, { kind }) => (kind === 'bumpEpoch' ? 'it did' : null) }),
    };
    const registry = { ...REGISTRY, invariants: [never] };
    const script = 'cluster 2\nwait 1s\nbumpepoch A';
    const error = errorOf(script, (text) => runScript(text, registry));
    expect([error.code, error.line]).toEqual(['INVARIANT', 3]);
    expect(error.message).toContain('X1: it did');
  });

  test('another transcript is a difference that can be read', () => {
    const script =
      'cluster 3\nkill C\nwait 4s\n----\nA B       fail        B\nA B       state       fail\n';
    const { differences, text } = runScript(script);
    expect(describeDifferences(differences)).toBe(
      [
        'line 1:',
        '  cluster 3',
        '  kill C',
        '  wait 4s',
        '  ----',
        '- A B       fail        B',
        '+ A B       fail        C',
        '  A B       state       fail',
      ].join('\n'),
    );
    expect(runScript(text).differences).toEqual([]);
  });
});

describe('docs/scripts.md', () => {
  const path = new URL('../../docs/scripts.md', import.meta.url);
  const page = readFileSync(path, 'utf8').replaceAll('\\|', '|');

  test('has the syntax of everything', () => {
    const all = [
      ...Object.entries(COMMANDS).map(([name, { usage }]) => `${name} ${usage}`.trim()),
      ...CONDITIONS.map(({ usage }) => `NODES ${usage}`),
      ...[WORLD_SETTINGS, FORGED_FIELDS].flatMap(Object.keys),
      ...EVENT_KINDS.map(({ name }) => name),
    ];
    expect(all.filter((usage) => !page.includes(`| \`${usage}\` |`))).toEqual([]);
  });

  test('has an example of every command', () => {
    for (const [name, { usage }] of Object.entries(COMMANDS)) {
      const syntax = `${name} ${usage}`.trim();
      const row = page.split('\n').find((line) => line.startsWith(`| \`${syntax}\``));
      const [, example] = /`([^`]+)` \|$/.exec(row ?? '') ?? [];
      expect(parseScript(example)[0].passes[0].statements[0].name).toBe(name);
    }
  });
});

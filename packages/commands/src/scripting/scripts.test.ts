// Scripts, held against Valkey 9.1.

import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import {
  describeOnReference,
  describeWithReference,
  startReference,
} from '../../../../scripts/testing/real-redis.ts';
import { grownCommands } from '../../test/support/corpus.ts';
import { SCRIPT_COMMANDS, STATES } from '../../test/support/script-commands.ts';
import { TestNode } from '../../test/support/test-node.ts';
import { TestReplication } from '../../test/support/test-replication.ts';
import {
  differences,
  differing,
  ourReplies,
  realReplies,
  type TestCommand,
} from '../../test/support/transcript.ts';

const SEEDS = 3;
const GROWN = 300;

/** Two servers answer it alike, whatever the order of their tables is and whatever the clock says. */
function isStable(command: TestCommand): boolean {
  const name = Buffer.from(command[0]).toString('latin1').toLowerCase();
  return !/^(s(members|inter|union|diff|scan|pop|randmember)|h(getall|keys|vals|scan|randfield)|scan|keys|randomkey|p?ttl|p?expiretime|object|command|hello|time|info|lcs)$/.test(
    name,
  );
}

describeOnReference('scripts answer as on Valkey', (server) => {
  for (const protocol of [2, 3]) {
    const first: TestCommand[] = [['HELLO', String(protocol)], ['FLUSHALL']];
    test(`grown commands, RESP${protocol}`, async () => {
      for (let seed = 1; seed <= SEEDS; seed++) {
        const grown = grownCommands(seed, GROWN).filter(isStable);
        const run = `redis.setresp(${2 + (seed % 2)}) return redis.pcall(unpack(ARGV))`;
        const all = [...first, ...grown.map((command) => ['EVAL', run, '0', ...command])];
        const node = new TestNode();
        node.nowMs = Date.now();
        expect(await differing(server.port, all, node), `seed ${seed}`).toBe('');
      }
    });

    for (const [name, commands] of Object.entries(SCRIPT_COMMANDS)) {
      test(`${name}, RESP${protocol}`, async () => {
        const all = [...first, ...commands];
        expect(await differing(server.port, all)).toBe('');
      });
    }
  }

  test('the state of the server forbids the same', async () => {
    const replication = new TestReplication();
    const node = new TestNode({ replication });
    replication.onChange = () => node.processor.stateChanged();
    node.config.set('min-replicas-to-write', '0').set('replica-serve-stale-data', 'yes');
    expect(await differing(server.port, STATES, node)).toBe('');
  });
});

describeWithReference('the cache of scripts', () => {
  test('evicts the same scripts as Valkey, and shows the others', async () => {
    const sha = (code: string): string => createHash('sha1').update(code).digest('hex');
    const codes = Array.from({ length: 520 }, (_, i) => `return ${i}`);
    const commands: TestCommand[] = [
      ['SCRIPT', 'LOAD', codes[0]],
      ...codes.slice(0, 500).map((code) => ['EVAL', code, '0']),
      ['EVALSHA', sha(codes[1]), '0'],
      ['SCRIPT', 'EXISTS', sha(codes[2])],
      ['SCRIPT', 'SHOW', sha(codes[3])],
      ...codes.slice(500).map((code) => ['EVAL', code, '0']),
      ['SCRIPT', 'EXISTS', ...codes.map(sha)],
      ...[sha(codes[1]).toUpperCase(), sha(codes[2]), 'x'].map((name) => ['SCRIPT', 'SHOW', name]),
      ['EVAL', 'return redis.call("info", "stats"):match("evicted_scripts:%d+")', '0'],
      ['EVAL', 'return {type(os.clock()), os.clock() <= os.clock(), type(os.exit)}', '0'],
    ];
    const server = await startReference();
    const theirs = await realReplies(server.port, commands);
    await server.stop();
    expect(theirs.at(-2)).toContain('evicted_scripts:20');
    expect(differences(commands, ourReplies(new TestNode(), commands), theirs).join('\n')).toBe('');
  });
});

test('scripts that differ only in their values keep them, in the first run and in later ones', () => {
  const words = ['a', 'b', 'a', 'c', 'b', 'a'];
  const commands = words.map((word) => ['EVAL', `return redis.call('ECHO', '${word}')`, '0']);
  expect(ourReplies(new TestNode(), commands)).toEqual(words.map((word) => `$1\r\n${word}\r\n`));
});

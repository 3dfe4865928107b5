// V8 hashes a text above 16,383 characters by its length. So a node must keep no such name in a native Map or Set.

import { keySlot, SlotSet } from '@slotmesh/crc16-slots';
import { arg, defineExtension } from '@slotmesh/extension';
import { expect, it } from 'vitest';
import { mapWorkOf } from '../../../scripts/testing/map-work.ts';
import { startWith } from './support/extension-node.ts';
import { SOURCE_ID, serving } from './support/migrating-node.ts';
import { TestNode } from './support/test-node.ts';

const NAMES = Array.from({ length: 40 }, (_, i) => `${i}`.padStart(17_000, 'q'));
const KEYS = NAMES.map((name) => `{key}${name}`);
const PREFIXES = KEYS.flatMap((key) => ['PREFIX', key]);

function expectNoSlowInsertion(run: () => void): void {
  expect(mapWorkOf(run).slowInsertions).toBe(0);
}

it.each([
  ['WATCH', ['WATCH', ...KEYS], ['DEL', KEYS[3]], /^\+OK/],
  ['BLPOP', ['BLPOP', ...KEYS, '0'], ['LPUSH', KEYS[3], 'job'], /job/],
  ['SUBSCRIBE', ['SUBSCRIBE', ...KEYS], ['PUBLISH', KEYS[3], 'news'], /news/],
  ['BCAST', ['CLIENT', 'TRACKING', 'ON', 'BCAST', ...PREFIXES], ['SET', KEYS[3], '1'], /invalid/],
])('takes long names in %s', (_what, command, change, expected) => {
  const node = new TestNode();
  const client = node.connect();
  client.run('HELLO', '3');
  expectNoSlowInsertion(() => {
    const reply = client.run(...command);
    node.connect().run(...change);
    expect(reply + client.run('PING')).toMatch(expected);
  });
});

it('finds long prefixes that overlap', () => {
  const client = new TestNode().connect();
  expectNoSlowInsertion(() => {
    const reply = client.run('CLIENT', 'TRACKING', 'ON', 'BCAST', ...PREFIXES, 'PREFIX', '{key}');
    expect(reply).toContain('overlaps');
  });
});

it('keeps users with long names and patterns', () => {
  const client = new TestNode().connect();
  const rules = NAMES.flatMap((name) => [`~${name}`, `&${name}`]);
  expectNoSlowInsertion(() => {
    for (const name of NAMES) expect(client.run('ACL', 'SETUSER', name)).toBe('+OK\r\n');
    expect(client.run('ACL', 'SETUSER', NAMES[0], ...rules)).toBe('+OK\r\n');
    expect(client.run('ACL', 'SETUSER', NAMES[0], '+get')).toBe('+OK\r\n');
    expect(client.run('ACL', 'DRYRUN', NAMES[0], 'GET', NAMES[3])).toBe('+OK\r\n');
    expect(client.run('ACL', 'DELUSER', ...NAMES)).toBe(`:${NAMES.length}\r\n`);
  });
});

it('keeps libraries and functions with long names', () => {
  const client = new TestNode().connect();
  const codeOf = (name: string, i: number): string =>
    `#!lua name=${name}\nredis.register_function(('f'):rep(17000) .. ${i}, function() return ${i} end)`;
  expectNoSlowInsertion(() => {
    for (const [i, name] of NAMES.slice(0, 4).entries())
      expect(client.run('FUNCTION', 'LOAD', codeOf(name, i))).toContain(name);
    expect(client.run('FCALL', `${'f'.repeat(17_000)}3`, '0')).toBe(':3\r\n');
    expect(client.run('FUNCTION', 'DELETE', NAMES[3])).toBe('+OK\r\n');
  });
});

it('opens long keys for a command of an extension', () => {
  const args = { keys: arg.many(arg.writableKey()) };
  const run = ({ keys }, { execute }) => [keys.length, execute('SORT', KEYS[3])];
  const commands = [{ name: 'count', args, run, runsCommands: true }];
  const { client } = startWith(defineExtension({ name: 'own', commands }));
  client.run('RPUSH', KEYS[3], '5');
  expectNoSlowInsertion(() => {
    expect(client.run('COUNT', ...KEYS)).toBe(`*2\r\n:${KEYS.length}\r\n*1\r\n$1\r\n5\r\n`);
  });
});

it('moves large values with long names to another node', () => {
  const [source, target] = [serving('self'), serving('source')];
  const [client, link] = [source.connect(), target.connect()];
  const [slot, keys] = [keySlot('key'), KEYS.slice(0, 3)];
  const elements = Array.from({ length: 20_000 }, (_, i) => `${i}`);
  for (const key of keys) client.run('RPUSH', key, ...elements);
  const reader = source.processor.readSlots(SlotSet.of(slot));
  const words = ['SOURCE', SOURCE_ID, 'NAME', 'a', 'FORMAT', 'KEYS', 'SLOTSRANGE'];
  link.run('CLUSTER', 'SYNCSLOTS', 'ESTABLISH', ...words, `${slot}`, `${slot}`);
  let batchCount = 0;
  const moveAll = (): void => {
    for (let batch = reader.next(65_536); batch !== null; batch = reader.next(65_536))
      expect(link.run('CLUSTER', 'SYNCSLOTS', 'KEYS', `${++batchCount}`, batch)).toBe('+OK\r\n');
  };
  expectNoSlowInsertion(() => {
    moveAll();
    client.run('RPUSH', keys[1], 'later');
    moveAll();
  });
  const digests = ['DEBUG', 'DIGEST-VALUE', ...keys];
  expect(link.run(...digests)).toBe(client.run(...digests));
});

// DUMP, RESTORE and RESTORE-ASKING against redis-server, and what they do here alone.

import { dumpPayload, parseDumpPayload } from '@slotmesh/rdb';
import { describe, expect, test } from 'vitest';
import { describeOnRedis } from '../../../../../scripts/testing/real-redis.ts';
import { payloadOf as sealed } from '../../../../rdb/test/support/handmade.ts';
import { TestNode } from '../../../test/support/test-node.ts';
import {
  differences,
  ourReplies,
  realReplies,
  type TestCommand,
} from '../../../test/support/transcript.ts';

const bytes = (text: string): Uint8Array => Uint8Array.from(Buffer.from(text, 'latin1'));
const stringOf = (text: string): Uint8Array => {
  const value = bytes(text);
  return dumpPayload({ type: 'string', bytes: value, start: 0, end: value.length });
};

/** Any bytes with a version and a checksum that is right. */
const payloadOf = (body: number[], version = 10) => sealed(Uint8Array.from(body), version);

const GOOD = stringOf('good');
const BAD_CHECKSUM = GOOD.slice();
BAD_CHECKSUM[BAD_CHECKSUM.length - 1] ^= 1;

/** A stream as Redis 6 writes it: without the number of entries that its groups have read. */
function streamOfRedis6(): Uint8Array {
  const client = new TestNode().connect();
  for (const id of ['1-1', '2-1', '3-1']) client.run('XADD', 's', id, 'field', 'value');
  for (const id of ['0', '1-1', '2-1', '3-1'])
    client.run('XGROUP', 'CREATE', 's', `from ${id}`, id);
  const reply = client.run('DUMP', 's');
  const { value } = parseDumpPayload(bytes(reply.slice(reply.indexOf('\n') + 1, -2)));
  if (value.type !== 'stream') throw new Error(`${value.type} is no stream`);
  return dumpPayload({ ...value, history: null }, { version: 9 });
}

/** Times that are far enough away for both servers. */
const SOON = String(Date.now() + 1_000_000_000);

const COMMANDS: readonly TestCommand[] = [
  ...[
    '',
    'text',
    '0',
    '-1',
    '127',
    '128',
    '-129',
    '32768',
    '2147483648',
    '007',
    'x'.repeat(20),
  ].flatMap((text): TestCommand[] => [
    ['SET', 'k', text],
    ['DUMP', 'k'],
    ['RESTORE', 'copy', '0', stringOf(text), 'REPLACE'],
    ['GET', 'copy'],
  ]),
  ['RESTORE', 'stream', '0', streamOfRedis6()],
  ['XINFO', 'GROUPS', 'stream'],
  ['DUMP', 'nothing'],
  ['DUMP'],
  ['DUMP', 'a', 'b'],
  ['RESTORE', 'k', '0'],
  ['RESTORE', 'k', '0', GOOD],
  ['RESTORE', 'k', '-1', GOOD],
  ['RESTORE', 'k', 'x', 'y'],
  ['RESTORE', 'k', 'x', GOOD, 'REPLACE'],
  ['RESTORE', 'k', '-1', GOOD, 'REPLACE'],
  ['RESTORE', 'k', '-1', 'y', 'REPLACE'],
  ['RESTORE', 'k', '0', '', 'REPLACE'],
  ['RESTORE', 'k', '0', 'short', 'REPLACE'],
  ['RESTORE', 'k', '0', 'not a payload at all', 'REPLACE'],
  ['RESTORE', 'k', '0', BAD_CHECKSUM, 'REPLACE'],
  ['RESTORE', 'k', '0', payloadOf([0, 1, 0x61], 90), 'REPLACE'],
  ['RESTORE', 'k', '0', payloadOf([0, 1, 0x61], 6), 'REPLACE'],
  ['RESTORE', 'k', '0', payloadOf([]), 'REPLACE'],
  ['RESTORE', 'k', '0', payloadOf([99, 1, 0x61]), 'REPLACE'],
  ['RESTORE', 'k', '0', payloadOf([0, 40, 0x61]), 'REPLACE'],
  ['RESTORE', 'k', '0', payloadOf([0, 0xc3, 1, 5, 0]), 'REPLACE'],
  ['RESTORE', 'k', '0', payloadOf([2, 0]), 'REPLACE'],
  ['RESTORE', 'k', '0', payloadOf([2, 2, 1, 0x61, 1, 0x61]), 'REPLACE'],
  ['RESTORE', 'k', '0', payloadOf([0, 0xc0, 5]), 'REPLACE'],
  ['GET', 'k'],
  ['RESTORE', 'k', '0', GOOD, 'replace', 'absttl', 'REPLACE', 'ABSTTL'],
  ['TTL', 'k'],
  ['RESTORE', 'k', '1', GOOD, 'ABSTTL', 'REPLACE'],
  ['EXISTS', 'k'],
  ['RESTORE', 'k', '1', GOOD, 'ABSTTL'],
  ['EXISTS', 'k'],
  ['RESTORE', 'k', SOON, GOOD, 'ABSTTL'],
  ['PEXPIRETIME', 'k'],
  ['RESTORE', 'k', '1000000', GOOD, 'REPLACE'],
  ['TTL', 'k'],
  ['RESTORE', 'k', '9223372036854775807', GOOD, 'REPLACE'],
  ['EXISTS', 'k'],
  ['RESTORE', 'k', '9223372036854775808', GOOD],
  ['RESTORE', 'k', '0', GOOD, 'IDLETIME', '100'],
  ['OBJECT', 'IDLETIME', 'k'],
  ['RESTORE', 'k', '0', GOOD, 'REPLACE', 'IDLETIME', '0'],
  ['OBJECT', 'IDLETIME', 'k'],
  ['RESTORE', 'k', '0', GOOD, 'REPLACE', 'IDLETIME', '-1'],
  ['RESTORE', 'k', '0', GOOD, 'REPLACE', 'IDLETIME', 'x'],
  ['RESTORE', 'k', '0', GOOD, 'REPLACE', 'IDLETIME'],
  ['RESTORE', 'k', '0', GOOD, 'REPLACE', 'IDLETIME', '1', 'IDLETIME', '2'],
  ['OBJECT', 'IDLETIME', 'k'],
  ['RESTORE', 'k', '0', GOOD, 'REPLACE', 'IDLETIME', '1', 'FREQ', '2'],
  ['RESTORE', 'k', '0', GOOD, 'REPLACE', 'FREQ', '2', 'IDLETIME', '1'],
  ['RESTORE', 'k', '0', GOOD, 'REPLACE', 'FREQ', '255'],
  ['RESTORE', 'k', '0', GOOD, 'REPLACE', 'FREQ', '256'],
  ['RESTORE', 'k', '0', GOOD, 'REPLACE', 'FREQ', '-1'],
  ['RESTORE', 'k', '0', GOOD, 'REPLACE', 'FREQ', 'x'],
  ['RESTORE', 'k', '0', GOOD, 'REPLACE', 'FREQ'],
  ['RESTORE', 'k', '0', GOOD, 'REPLACE', 'foo'],
  ['RESTORE', 'k', '0', GOOD, 'foo'],
  ['RESTORE-ASKING', 'k', '0', GOOD],
  ['RESTORE-ASKING', 'k', '0', GOOD, 'REPLACE'],
  ['GET', 'k'],
  ['MULTI'],
  ['DUMP', 'k'],
  ['RESTORE', 'other', '0', GOOD],
  ['EXEC'],
];

describeOnRedis('replies of DUMP and RESTORE equal those of redis-server', (server) => {
  for (const protocol of ['2', '3']) {
    test(`RESP${protocol}`, async () => {
      const commands: TestCommand[] = [['HELLO', protocol], ['FLUSHALL'], ...COMMANDS];
      const theirs = await realReplies(server.port, commands);
      const node = new TestNode();
      node.nowMs = Date.now();
      const ours = ourReplies(node, commands);
      expect(differences(commands.slice(1), ours.slice(1), theirs.slice(1)).join('\n')).toBe('');
    });
  }

  test('compressed payloads are taken there, and theirs here', async () => {
    const text = 'over and over and over again '.repeat(20);
    const [, theirs] = await realReplies(server.port, [
      ['SET', 'long', text],
      ['DUMP', 'long'],
    ]);
    const client = new TestNode().connect();
    client.run('SET', 'long', text);
    const ours = client.run('DUMP', 'long');
    const payload = (reply: string): Uint8Array => bytes(reply.slice(reply.indexOf('\n') + 1, -2));
    expect(payload(ours).length).toBeLessThan(text.length / 4);
    expect(client.run('RESTORE', 'theirs', '0', payload(theirs))).toBe('+OK\r\n');
    expect(client.run('GET', 'theirs')).toBe(`$${text.length}\r\n${text}\r\n`);
    const [restored, got] = await realReplies(server.port, [
      ['RESTORE', 'ours', '0', payload(ours)],
      ['GET', 'ours'],
    ]);
    expect(restored).toBe('+OK\r\n');
    expect(got).toBe(`$${text.length}\r\n${text}\r\n`);
  });
});

describe('DUMP and RESTORE here', () => {
  test('rdbcompression no makes plain payloads', () => {
    const node = new TestNode();
    node.config.set('rdbcompression', 'yes');
    const client = node.connect();
    const text = 'a'.repeat(1000);
    client.run('SET', 'k', text);
    expect(client.run('DUMP', 'k').length).toBeLessThan(60);
    client.run('CONFIG', 'SET', 'rdbcompression', 'no');
    expect(client.run('DUMP', 'k').length).toBeGreaterThan(1000);
  });

  test('access data are kept as the policy counts them', () => {
    const node = new TestNode();
    const client = node.connect();
    client.run('CONFIG', 'SET', 'maxmemory-policy', 'allkeys-lfu');
    client.run('RESTORE', 'k', '0', GOOD, 'FREQ', '200');
    expect(client.run('OBJECT', 'FREQ', 'k')).toBe(':200\r\n');
    client.run('RESTORE', 'k', '0', GOOD, 'REPLACE', 'IDLETIME', '200');
    expect(client.run('OBJECT', 'FREQ', 'k')).toBe(':5\r\n');
    client.run('CONFIG', 'SET', 'maxmemory-policy', 'noeviction');
    client.run('RESTORE', 'k', '0', GOOD, 'REPLACE', 'IDLETIME', '9223372036854775807');
    expect(client.run('OBJECT', 'IDLETIME', 'k')).toBe(':16777214\r\n');
  });

  test('fields of hashes keep the times when they expire', () => {
    const node = new TestNode({ debug: 'yes' });
    const client = node.connect();
    const times = (key: string): string =>
      client.run('HPEXPIRETIME', key, 'FIELDS', '3', '0', '1', '2');
    for (const count of [3, 5000]) {
      const later = String(node.nowMs + 10_000_000_000);
      client.run('HSET', 'k', ...Array.from({ length: 2 * count }, (_, i) => `${i >> 1}`));
      client.run('HPEXPIREAT', 'k', later, 'FIELDS', '1', '1');
      client.run('HPEXPIREAT', 'k', String(node.nowMs + 5000), 'FIELDS', '1', '2');
      const dump = client.run('DUMP', 'k');
      const payload = Buffer.from(dump.slice(dump.indexOf('\n') + 1, -2), 'latin1');
      expect(client.run('RESTORE', 'other', '0', payload, 'REPLACE')).toBe('+OK\r\n');
      expect(times('other')).toBe(`*3\r\n:-1\r\n:${later}\r\n:${node.nowMs + 5000}\r\n`);
      const digest = client.run('DEBUG', 'DIGEST');
      expect(client.run('DEBUG', 'RELOAD')).toBe('+OK\r\n');
      expect(client.run('DEBUG', 'DIGEST')).toBe(digest);
      expect(times('k')).toBe(times('other'));
      node.nowMs += 5001;
      node.keyspace.expireCycle(node.nowMs, 100);
      expect(client.run('HLEN', 'other')).toBe(`:${count - 1}\r\n`);
    }
  });

  test('a hash with fields that expire is read as Redis 8.8 has written it, with the same digest', () => {
    const client = new TestNode({ debug: 'yes' }).connect();
    const payload = Buffer.from(
      '197bd8c32cbb0300001d1d00000006008161020101f47bd8c32cbb03000009816202020100' +
        '01ff0e0013eeaa4542e3fc81',
      'hex',
    );
    expect(client.run('RESTORE', 'h', '0', payload)).toBe('+OK\r\n');
    expect(client.run('HPEXPIRETIME', 'h', 'FIELDS', '2', 'a', 'b')).toBe(
      '*2\r\n:4102444800123\r\n:-1\r\n',
    );
    expect(client.run('DEBUG', 'DIGEST-VALUE', 'h')).toContain(
      'c07db73128914a41e685572f9d83e5ec946f598d',
    );
  });

  test('others hear of it as they do there', () => {
    const node = new TestNode();
    node.config.set('notify-keyspace-events', '');
    const client = node.connect();
    client.run('CONFIG', 'SET', 'notify-keyspace-events', 'EAn');
    const listener = node.connect();
    listener.run('PSUBSCRIBE', '__keyevent@0__:*');
    const heard = (): string[] =>
      [...listener.take().matchAll(/__keyevent@0__:(\w+)\r\n/g)].map(([, name]) => name);
    client.run('RESTORE', 'k', '0', GOOD);
    expect(heard()).toEqual(['new', 'restore']);
    client.run('RESTORE', 'k', '0', GOOD, 'REPLACE');
    expect(heard()).toEqual(['new', 'restore']);
    client.run('RESTORE', 'k', '1', GOOD, 'REPLACE', 'ABSTTL');
    expect(heard()).toEqual(['del']);
    client.run('RESTORE', 'k', '1', GOOD, 'REPLACE', 'ABSTTL');
    expect(heard()).toEqual([]);

    const watcher = node.connect();
    watcher.run('WATCH', 'k');
    client.run('RESTORE', 'k', '0', GOOD);
    watcher.run('MULTI');
    expect(watcher.run('EXEC')).toBe('*-1\r\n');
  });

  test('payloads of newer servers are taken', () => {
    const client = new TestNode().connect();
    expect(client.run('RESTORE', 'k', '0', payloadOf([0, 1, 0x61], 12))).toBe('+OK\r\n');
    expect(client.run('GET', 'k')).toBe('$1\r\na\r\n');
  });

  test('a payload comes back as the value that it was', () => {
    const client = new TestNode().connect();
    client.run('SET', 'k', 'value', 'EX', '100');
    const reply = client.run('DUMP', 'k');
    const { value, version } = parseDumpPayload(bytes(reply.slice(reply.indexOf('\n') + 1, -2)));
    expect(version).toBe(10);
    if (value.type !== 'string') throw new Error(value.type);
    expect(value.bytes.subarray(value.start, value.end)).toEqual(bytes('value'));
  });
});

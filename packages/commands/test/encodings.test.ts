// Small lists and sets against Valkey: when they change their encoding, the order of members, and their memory.

import { expect, test } from 'vitest';
import { describeOnReference } from '../../../scripts/testing/real-redis.ts';
import { grownFrom } from './support/compare-with-redis.ts';
import { set } from './support/replicating.ts';
import { TestNode } from './support/test-node.ts';
import { ourReplies, realReplies, type TestCommand } from './support/transcript.ts';

const KEYS = 500;
/** What a key takes in Valkey's table if the table is full. */
const TABLE_BYTES = 9;
const POOLS = {
  KEY: ['a', 'b', 'c'],
  INT: ['0', '1', '7', '-3', '300', '70000', '5000000000'],
  ANY: ['1', '7', '-3', '300', 'x', 'y', 'z', '07', 'word', 'a-long-member'],
  TEXT: ['1', 'x', 'y'.repeat(300), 'z'.repeat(1500)],
};
const SETS = [
  ...['SADD KEY INT', 'SADD KEY INT INT INT', 'SADD KEY ANY', 'SADD KEY INT ANY ANY'],
  ...['SADD KEY INT INT INT INT INT INT', 'SADD KEY ANY ANY ANY ANY ANY ANY ANY ANY'],
  ...['SREM KEY ANY INT', 'SMOVE KEY KEY ANY', 'COPY KEY KEY REPLACE', 'DEL KEY', 'DEL KEY'],
];
/** Only additions: after a list has shrunk, its encoding depends on where its nodes were divided. */
const LISTS = ['RPUSH KEY TEXT', 'LPUSH KEY TEXT', 'RPUSH KEY TEXT TEXT TEXT', 'DEL KEY'];
const many = (count: number, text: (i: number) => string): string[] =>
  Array.from({ length: count }, (_, i) => text(i));

describeOnReference('small lists and sets', (server) => {
  /** Runs the commands on both servers, which are empty and have these directives. */
  async function replies(
    directives: Readonly<Record<string, string>>,
    commands: readonly TestCommand[],
  ): Promise<{ ours: string[]; theirs: string[] }> {
    const node = new TestNode();
    for (const [name, value] of Object.entries(directives)) set(node, name, value);
    const before = [
      ['CONFIG', 'SET', ...Object.entries(directives).flat()],
      ['FLUSHALL', 'SYNC'],
    ];
    const theirs = await realReplies(server.port, [...before, ...commands]);
    return { ours: ourReplies(node, commands), theirs: theirs.slice(before.length) };
  }

  test('the number of fields in HSET decides on the encoding, even if they repeat', async () => {
    const fields = many(10, () => 'f');
    const commands = [
      ['HSET', 'a', ...fields],
      ['OBJECT', 'ENCODING', 'a'],
      ['HSETEX', 'b', 'FIELDS', '5', ...fields],
      ['OBJECT', 'ENCODING', 'b'],
    ];
    const { ours, theirs } = await replies({ 'hash-max-listpack-entries': '4' }, commands);
    expect(ours).toEqual(theirs);
  });

  test('sets have the encoding of Valkey, and its order until they are hash tables', async () => {
    const limits = {
      'set-max-intset-entries': '5',
      'set-max-listpack-entries': '7',
      'set-max-listpack-value': '10',
    };
    const commands = grownFrom(SETS, POOLS, { seed: 1, count: 1500 }).flatMap((command) => [
      command,
      ['OBJECT', 'ENCODING', command[1]],
      ['SMEMBERS', command[1]],
    ]);
    const { ours, theirs } = await replies(limits, commands);
    const ordered = (all: string[]): string[] =>
      all.filter((_, i) => !all[i - 1]?.includes('hashtable'));
    expect(ordered(ours)).toEqual(ordered(theirs));
    for (const name of ['intset', 'listpack', 'hashtable']) expect(ours.join()).toContain(name);
  });

  test.each(['-1', '0', '6'])(
    'lists grow into quicklists: list-max-listpack-size %s',
    async (size) => {
      const commands = grownFrom(LISTS, POOLS, { seed: 2, count: 600 }).flatMap((command) => [
        command,
        ['OBJECT', 'ENCODING', command[1]],
      ]);
      const { ours, theirs } = await replies({ 'list-max-listpack-size': size }, commands);
      expect(ours).toEqual(theirs);
    },
  );

  test('a quicklist is a listpack again at half of the limit', async () => {
    const encoding = ['OBJECT', 'ENCODING', 'l'];
    const commands = [
      ['RPUSH', 'l', ...many(9, String)],
      ...many(8, String).flatMap(() => [encoding, ['RPOP', 'l']]),
    ];
    const { ours, theirs } = await replies({ 'list-max-listpack-size': '8' }, commands);
    expect(ours).toEqual(theirs);
    expect(ours.filter((reply) => reply.includes('listpack'))).toHaveLength(3);
  });

  test.each(['RPUSH', 'SADD'])('%s takes no more memory than in Valkey', async (name) => {
    const limits = ['list-max-listpack-size', '-2', 'set-max-listpack-entries', '128'];
    await realReplies(server.port, [['CONFIG', 'SET', ...limits, 'set-max-listpack-value', '64']]);
    const ratios: number[] = [];
    for (const count of [1, 2, 3, 5, 10, 20, 30, 45, 60, 80, 100, 128]) {
      const elements = many(count, (i) => `element:${i}`);
      const fill = many(KEYS, (i) => `key:${1000 + i}`).map((key) => [name, key, ...elements]);
      const node = new TestNode();
      const before = node.keyspace.usedBytes;
      ourReplies(node, fill);
      const asked = [['FLUSHALL'], fill[0], ['MEMORY', 'USAGE', fill[0][1], 'SAMPLES', '0']];
      const theirs = Number((await realReplies(server.port, asked))[2].slice(1)) + TABLE_BYTES;
      ratios.push((node.keyspace.usedBytes - before) / KEYS / theirs);
    }
    expect(ratios.reduce((sum, ratio) => sum + ratio) / ratios.length).toBeLessThan(1);
  });
});

// Random commands on hashes with fields that expire, here and on newer servers: Valkey's replies, and what replicas get from both. Times are absolute or far
// apart, so that it does not matter when a command runs.

import { expect, test } from 'vitest';
import {
  describeWithNewerServers,
  type NewerServer,
  VALKEY_9,
} from '../../../scripts/testing/newer-servers.ts';
import { startRedis, useServer } from '../../../scripts/testing/real-redis.ts';
import { compareWithRedis, grownFrom } from './support/compare-with-redis.ts';
import { lines } from './support/corpus.ts';
import { FIELD_LINES } from './support/field-lines.ts';
import { RealStream } from './support/real-stream.ts';
import { replicating } from './support/replicating.ts';
import { describeScenes } from './support/scenes.ts';
import type { TestNode } from './support/test-node.ts';

const TEMPLATES = [
  'HSET KEY FIELD VALUE',
  'HSET KEY FIELD VALUE FIELD VALUE FIELD VALUE',
  'HDEL KEY FIELD FIELD',
  'HGET KEY FIELD',
  'HMGET KEY FIELD FIELD FIELD FIELD',
  'HLEN KEY',
  'HEXISTS KEY FIELD',
  'HINCRBY KEY FIELD 3',
  'HINCRBYFLOAT KEY FIELD 1.5',
  'HSETNX KEY FIELD VALUE',
  'HSTRLEN KEY FIELD',
  'HEXPIREAT KEY SECONDS FIELDS 1 FIELD',
  'HEXPIREAT KEY SECONDS CONDITION FIELDS 2 FIELD FIELD',
  'HPEXPIREAT KEY MILLISECONDS FIELDS 2 FIELD FIELD',
  'HPEXPIREAT KEY MILLISECONDS CONDITION FIELDS 1 FIELD',
  'HPEXPIREAT KEY MILLISECONDS FIELDS 2 FIELD',
  'HEXPIRE KEY -1 FIELDS 1 FIELD',
  'HEXPIRE KEY 0 FIELDS 1 FIELD',
  'HEXPIRETIME KEY FIELDS 3 FIELD FIELD FIELD',
  'HPEXPIRETIME KEY FIELDS 2 FIELD FIELD',
  'HPERSIST KEY FIELDS 2 FIELD FIELD',
  'HGETDEL KEY FIELDS 2 FIELD FIELD',
  'HGETEX KEY FIELDS 1 FIELD',
  'HGETEX KEY EXAT SECONDS FIELDS 2 FIELD FIELD',
  'HGETEX KEY PXAT MILLISECONDS FIELDS 1 FIELD',
  'HGETEX KEY PERSIST FIELDS 2 FIELD FIELD',
  'HSETEX KEY FIELDS 1 FIELD VALUE',
  'HSETEX KEY PRESENCE EXAT SECONDS FIELDS 2 FIELD VALUE FIELD VALUE',
  'HSETEX KEY PRESENCE KEEPTTL FIELDS 1 FIELD VALUE',
  'HSETEX KEY PXAT MILLISECONDS FIELDS 1 FIELD VALUE',
  'PERSIST KEY',
  'COPY KEY KEY REPLACE',
  'RENAME KEY KEY',
  'DEL KEY',
  'EXISTS KEY',
  'TYPE KEY',
];
const POOLS = {
  KEY: ['h1', 'h2', 'h3'],
  FIELD: ['a', 'b', 'c', 'd', 'e', 'f', 'a-field-with-a-long-name'],
  VALUE: ['1', '20', 'text', 'x'.repeat(70)],
  SECONDS: ['0', '1', '4102444800', '4102448400', '4102531200', '9223372036854775807', 'x'],
  MILLISECONDS: ['1', '4102444800001', '4102448400000', '4102531200999', '-5', ''],
  CONDITION: ['NX', 'XX', 'GT', 'LT', 'gt', 'OTHER'],
  PRESENCE: ['FNX', 'FXX'],
};
const grow = (seed: number) => grownFrom(TEMPLATES, POOLS, { seed, count: 2000 });

function contentOf(node: TestNode): string[] {
  const client = node.connect();
  const fields = ['FIELDS', String(POOLS.FIELD.length), ...POOLS.FIELD];
  return POOLS.KEY.flatMap((key) => [
    client.run('HMGET', key, ...POOLS.FIELD),
    client.run('HPEXPIRETIME', key, ...fields),
  ]);
}

function compareWith(newer: NewerServer): void {
  const { command } = newer;
  const args = ['--repl-diskless-sync', 'no', '--repl-ping-replica-period', '3600'];
  const server = useServer(() => startRedis({ command, args }));

  // The words of the two streams differ: ours name only the fields that have changed.
  test('a replica of ours has the same from both streams', async () => {
    const stream = await RealStream.attach(server.port);
    for (let seed = 1; seed <= 5; seed++) {
      const commands = [['FLUSHALL'], ...grow(seed)];
      const theirs = await stream.of(1, [{ client: 0, commands }]);
      const primary = replicating('primary');
      primary.node.nowMs = Date.now();
      for (const command of commands) primary.client.run(...command);
      for (const commandsOfPrimary of [primary.replication.stream, theirs]) {
        const { node, fromPrimary } = replicating('replica');
        node.nowMs = Date.now();
        for (const { words } of commandsOfPrimary) fromPrimary(...words);
        expect(contentOf(node), `seed ${seed}`).toEqual(contentOf(primary.node));
      }
    }
    stream.close();
  });

  if (newer !== VALKEY_9) return;

  test.each([2, 3] as const)('replies, RESP%i', async (protocol) => {
    expect(await compareWithRedis(server.port, lines(FIELD_LINES), protocol)).toBe('');
    for (let seed = 1; seed <= 5; seed++) {
      expect(await compareWithRedis(server.port, grow(seed), protocol), `seed ${seed}`).toBe('');
    }
  });
}

describeWithNewerServers('fields that expire', compareWith);

describeScenes(
  'events of fields that expire',
  {
    'a time in the past': `
    0: CONFIG SET notify-keyspace-events KEAn
    1: PSUBSCRIBE __keyevent*
    0: HSETEX h EX 100 FIELDS 4 a 1 b 2 c 3 d 4; HPERSIST h FIELDS 1 a; HEXPIRE h 0 FIELDS 1 a; HGETEX h EXAT 1 FIELDS 1 b
    0: HSETEX h EXAT 1 FIELDS 1 c 5; HGETDEL h FIELDS 1 d; HSETEX new PX 0 FIELDS 1 a 1
    0: SET k 1; SET k 2 EXAT 1; SET k 3 EXAT 1; SET k 4; GETEX k PXAT 1; SET k 5; EXPIRE k -1
  `,
  },
  VALKEY_9,
);

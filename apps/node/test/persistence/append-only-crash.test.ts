// Processes with an append-only file are killed under load and during rewrites. `SLOTMESH_KILLS=200` runs more rounds.

import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { seededRandom } from '@slotmesh/machine';
import { afterEach, describe, expect, test } from 'vitest';
import {
  ConnectionLostError,
  RespConnection,
} from '../../../../scripts/testing/clients/resp-connection.ts';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { describeWithRedis } from '../../../../scripts/testing/real-redis.ts';
import {
  fill,
  infoNumber,
  untilEqual,
  WriteLoad,
} from '../../../../scripts/testing/servers/plain-servers.ts';
import {
  redisServer,
  type ServerKind,
  type ServerProcess,
  slotmeshNode,
} from '../../../../scripts/testing/servers/server-process.ts';
import { usePlainServers } from '../../../../scripts/testing/servers/use-servers.ts';

const KILLS = Number(process.env.SLOTMESH_KILLS ?? 6);
const POLICIES = ['always', 'everysec'];
const WRITERS = [0, 1, 2, 3];
/** Enough for a rewrite to take many turns. */
const BALLAST_KEYS = 10_000;
/** The largest value takes more than one write to the file. */
const VALUE_BYTES = [10, 10, 600, 10, 5000, 10, 10, 300_000];

const servers = usePlainServers(afterEach);

/**
 * Sends numbered transactions until the connection breaks. Each stores its number and counts itself, so a hole shows as a difference
 * between the two. Resolves with the last number that was acknowledged.
 */
async function write(
  connection: RespConnection,
  writer: number,
  last: number,
  acknowledged: () => void,
): Promise<number> {
  for (let done = last; ; acknowledged()) {
    const commands = Array.from({ length: writer + 1 }, (_, i) => done + 1 + i).flatMap(
      (number) => [
        ['MULTI'],
        ['INCR', `count:${writer}`],
        ['SET', `last:${writer}`, `${number} `.padEnd(VALUE_BYTES[number % (writer + 5)], 'x')],
        ['INCR', 'total'],
        ['EXEC'],
      ],
    );
    const replies = await connection.callAll(commands).catch((error: Error) => [error]);
    const error = replies.find((reply) => reply instanceof Error);
    if (error instanceof ConnectionLostError) return done;
    if (error !== undefined) throw error;
    done += writer + 1;
  }
}

/** Each rewrite begins when the last one has ended. */
async function rewriteAgainAndAgain(connection: RespConnection): Promise<void> {
  while (connection.isOpen) await connection.call('BGREWRITEAOF').catch(() => null);
}

/** The last number of each writer. Fails if the data have a hole, or a part of a transaction. */
async function lastNumbers(server: ServerProcess): Promise<number[]> {
  const numbersOf = async (keys: string[]): Promise<number[]> => {
    const values = (await server.call('MGET', ...keys)) as (string | null)[];
    return values.map((value) => Number.parseInt(value ?? '0', 10));
  };
  const last = await numbersOf(WRITERS.map((writer) => `last:${writer}`));
  expect(await numbersOf(WRITERS.map((writer) => `count:${writer}`))).toEqual(last);
  expect(await numbersOf(['total'])).toEqual([last.reduce((sum, number) => sum + number)]);
  expect(await server.call('DBSIZE')).toBe(BALLAST_KEYS + 2 * WRITERS.length + 1);
  return last;
}

describe('kill -9', () => {
  // Under `everysec` a reply waits for the write to the file. So only a loss of power can lose it, which the simulator tests.
  test.each(POLICIES)(
    'loses no acknowledged write under %s, and leaves no hole',
    async (policy) => {
      const random = seededRandom(policy.length);
      const args = ['--appendonly', 'yes', '--appendfsync', policy];
      const server = await servers.start(
        slotmeshNode,
        ...args,
        '--auto-aof-rewrite-percentage',
        '0',
      );
      await fill(server, BALLAST_KEYS, 40);
      const counters = WRITERS.flatMap((writer) => [`last:${writer}`, 0, `count:${writer}`, 0]);
      await server.call('MSET', 'total', 0, ...counters);
      let last = await lastNumbers(server);
      // As if the process were killed while it writes a base.
      writeFileSync(
        join(
          server.directory.path,
          'appendonlydir',
          `appendonly.aof.1.base.rdb.tmp-${server.pid}-1`,
        ),
        '',
      );
      const seen = { rewriting: 0, cut: 0 };
      for (let round = 0; round < KILLS / POLICIES.length; round++) {
        await server.call('CONFIG', 'SET', 'aof-use-rdb-preamble', round % 2 === 0 ? 'yes' : 'no');
        const open = (): Promise<RespConnection> => RespConnection.open(server.port);
        const connections = await Promise.all(WRITERS.map(open));
        const rewriting = round % 3 === 2 ? null : rewriteAgainAndAgain(await open());
        let left = 1 + random.below(150);
        const count = (): void => void (--left === 0 && server.kill());
        const acknowledged = await Promise.all(
          WRITERS.map((writer) => write(connections[writer], writer, last[writer], count)),
        );
        await Promise.all([rewriting, server.exited()]);
        expect(left, server.log()).toBeLessThanOrEqual(0);
        if (/rewriting started(?!.*rewrite finished)/s.test(server.log())) seen.rewriting++;
        const killedPid = server.pid;
        await server.start();
        if (server.log().includes('Truncating the AOF')) seen.cut++;
        const names = readdirSync(join(server.directory.path, 'appendonlydir'));
        expect(names.filter((name) => name.includes(`.tmp-${killedPid}-`))).toEqual([]);
        last = await lastNumbers(server);
        for (const writer of WRITERS) {
          expect(last[writer], `round ${round}`).toBeGreaterThanOrEqual(acknowledged[writer]);
        }
      }
      if (process.env.SLOTMESH_KILLS !== undefined)
        process.stdout.write(`${policy}: ${JSON.stringify(seen)}\n`);
    },
    KILLS * 15_000,
  );
});

async function expectPartialSynchronizations(kind: ServerKind): Promise<void> {
  const primary = await servers.start(kind, '--repl-backlog-size', '64mb');
  await fill(primary, 1000, 20);
  const replica = await servers.startReplica(slotmeshNode, primary, '--appendonly', 'yes');
  const load = await WriteLoad.start(primary);
  // A replica resumes only from a base that has the data of its full synchronization.
  await replica.logged(/Finished with success.*AOF rewrite finished/s);
  for (const [i, signal] of (['SIGTERM', 'SIGKILL', 'SIGKILL'] as const).entries()) {
    if (i === 2) await replica.call('BGREWRITEAOF');
    await replica.kill(signal);
    await replica.start();
    await eventually('the replica has resumed', async () => {
      expect(await infoNumber(primary, 'sync_partial_ok')).toBe(i + 1);
    });
  }
  await load.stop();
  await untilEqual(primary, [replica]);
  expect(await infoNumber(primary, 'sync_full')).toBe(1);
}

const RESUMES = 'needs no full synchronization after a clean stop, and after kill -9';

describe('a replica of our primary', () => {
  test(RESUMES, () => expectPartialSynchronizations(slotmeshNode));
});

describeWithRedis('a replica of redis-server', () => {
  test(RESUMES, () => expectPartialSynchronizations(redisServer));
});

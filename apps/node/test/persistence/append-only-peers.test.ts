// Append-only folders go back and forth between our server and real ones.

import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import {
  describeWithNewerServers,
  REDIS_8,
  VALKEY_9,
} from '../../../../scripts/testing/newer-servers.ts';
import { describeWithRedis, runTool } from '../../../../scripts/testing/real-redis.ts';
import {
  redisServer,
  type ServerKind,
  type ServerProcess,
  slotmeshNode,
} from '../../../../scripts/testing/servers/server-process.ts';
import { usePlainServers } from '../../../../scripts/testing/servers/use-servers.ts';

const FOLDER = 'appendonlydir';
const YEAR_2100_MS = 4_102_444_800_123;
const LIBRARY = "#!lua name=NAME\nredis.register_function('NAME', function() return 7 end)";
const SCRIPT = "redis.call('INCR', KEYS[1]) return redis.call('SPOP', KEYS[2])";

/** Writes of all types. `#` stands for a prefix. */
const WRITES = [
  ...['SELECT 5', 'SET #elsewhere 5', 'SELECT 0', 'SET #text value', 'INCRBYFLOAT #float 1.5'],
  ...['SETEX #expiring 100000 value', 'SETBIT #bits 70 1', 'PFADD #visitors a b c'],
  ...['RPUSH #list a b 3', 'LMPOP 1 #list LEFT', 'SADD #set a b c d', 'SADD #numbers 1 2 3'],
  ...['HSET #hash a 1 b 2', 'ZADD #ranks 1.5 a -inf b', 'GEOADD #places 13.4 52.5 berlin'],
  ...['MULTI', 'INCR #count', 'COPY #hash #copy DB 5', 'EXEC', 'PUBLISH channel message'],
  ...['XADD #stream 1-1 a 1', 'XADD #stream 2-1 b 2', 'XADD #stream * c 3', 'XDEL #stream 1-1'],
  ...['XGROUP CREATE #stream group 0', 'XREADGROUP GROUP group one COUNT 1 STREAMS #stream >'],
  ...['XADD #empty MAXLEN 0 5-5 a 1', 'XADD #capped MAXLEN ~ 5 * a 1'],
];
const FIELD_WRITES = [
  `HSETEX #fields PXAT ${YEAR_2100_MS} FIELDS 2 a 1 b 2`,
  ...['HSET #fields c 3 d 4', 'HEXPIRE #fields 100000 FIELDS 1 c', 'HGETDEL #fields FIELDS 1 b'],
];
const NEWER_WRITES = ['SET #text other IFEQ value', 'MSETEX 2 #one 1 #two 2 EX 100000'];
const OWN_WRITES = new Map<ServerKind, string[]>([
  [REDIS_8, ['XADD #other 1-1 a 1', 'XDELEX #other IDS 1 1-1', 'DELEX #one IFEQ 1']],
  [VALKEY_9, ['DELIFEQ #one 1']],
]);

async function writeAll(server: ServerProcess, prefix: string, more: string[]): Promise<void> {
  for (const line of [...WRITES, ...more]) {
    await server.call(...line.replaceAll('#', prefix).split(' '));
  }
  const many = Array.from({ length: 130 }, (_, i) => `${i}`.padStart(70, '0'));
  for (const name of prefix === 'base' ? ['RPUSH', 'SADD', 'HSET', 'ZADD'] : []) {
    await server.call(name, `${prefix}large-${name}`, ...many);
  }
  await server.call('SET', `${prefix}lines`, '\r\n#SEAL:k=0\r\n*1\r\n$4\r\nPING\r\n');
  await server.call('FUNCTION', 'LOAD', LIBRARY.replaceAll('NAME', prefix));
  await server.call('EVAL', SCRIPT, 2, `${prefix}count`, `${prefix}set`);
}

/** Data in the base, and in the incremental file. */
async function fillFiles(server: ServerProcess, preamble: string, more: string[]): Promise<void> {
  await server.call('CONFIG', 'SET', 'aof-use-rdb-preamble', preamble);
  await writeAll(server, 'base', more);
  await server.call('BGREWRITEAOF');
  await eventually('the rewrite has ended', async () => {
    expect(await server.text('INFO', 'persistence')).toMatch(
      /aof_rewrite_in_progress:0\s+aof_rewrite_scheduled:0/,
    );
  });
  await writeAll(server, 'later', more);
}

/** Everything that all servers show in the same way. */
async function contentOf(server: ServerProcess): Promise<Record<string, unknown>> {
  const content: Record<string, unknown> = {};
  for (const database of [5, 0]) {
    await server.call('SELECT', database);
    for (const key of (await server.call('KEYS', '*')) as string[]) {
      const ask = (line: string) => server.call(...line.replace('#', key).split(' '));
      // Digests of hashes with fields that expire differ between servers.
      const questions = key.endsWith('fields')
        ? ['HMGET # a b c d', 'HPEXPIRETIME # FIELDS 4 a b c d']
        : ['DEBUG DIGEST-VALUE #', 'PEXPIRETIME #'];
      if (key.endsWith('stream')) questions.push('XPENDING # group');
      if (key.endsWith('text')) questions.push(`FCALL ${key.replace('text', '')} 0`);
      content[`${database}/${key}`] = await Promise.all(questions.map(ask));
    }
  }
  return content;
}

const folderOf = (server: ServerProcess): string => join(server.directory.path, FOLDER);

/** Starts a stopped server from the folder of another one. */
async function startFrom(server: ServerProcess, other: ServerProcess): Promise<void> {
  rmSync(folderOf(server), { recursive: true });
  cpSync(folderOf(other), folderOf(server), { recursive: true });
  await server.start();
}

function describePeer(kind: ServerKind): void {
  const servers = usePlainServers();
  const isNewer = kind !== redisServer;
  const theirWrites = isNewer
    ? [...FIELD_WRITES, ...NEWER_WRITES, ...(OWN_WRITES.get(kind) ?? [])]
    : [];
  let ours: ServerProcess;
  let theirs: ServerProcess;

  beforeAll(async () => {
    const args = ['--appendonly', 'yes', '--aof-timestamp-enabled', 'yes'];
    [ours, theirs] = await Promise.all(
      [slotmeshNode, kind].map((one) => servers.start(one, ...args)),
    );
  });

  /** Leaves only this server running, without data. */
  async function beginWith(server: ServerProcess): Promise<void> {
    await Promise.all([ours.kill(), theirs.kill()]);
    rmSync(folderOf(server), { recursive: true });
    await server.start();
  }

  test.each(['yes', 'no'])('its folder loads here, aof-use-rdb-preamble %s', async (preamble) => {
    await beginWith(theirs);
    await fillFiles(theirs, preamble, theirWrites);
    const content = await contentOf(theirs);
    await theirs.kill('SIGTERM');
    await startFrom(ours, theirs);
    expect(await contentOf(ours)).toEqual(content);

    if (isNewer) return;
    // The same as a single file of Redis 6.
    await ours.kill();
    const parts = [`2.base.${preamble === 'yes' ? 'rdb' : 'aof'}`, '2.incr.aof'];
    const bytes = parts.map((part) =>
      readFileSync(join(folderOf(theirs), `appendonly.aof.${part}`)),
    );
    rmSync(folderOf(ours), { recursive: true });
    mkdirSync(folderOf(ours));
    writeFileSync(join(ours.directory.path, 'appendonly.aof'), Buffer.concat(bytes));
    await ours.start();
    expect(await contentOf(ours)).toEqual(content);
  });

  test.each([
    ['yes', 'SIGKILL'],
    ['no', 'SIGTERM'],
  ] as const)(
    'it checks, loads and continues ours, preamble %s, after %s',
    async (preamble, signal) => {
      await beginWith(ours);
      // Valkey does not read the form that fields with an expiry have in our RDB files.
      const readsFields = kind === REDIS_8 || (isNewer && preamble === 'no');
      await fillFiles(ours, preamble, [...NEWER_WRITES, ...(readsFields ? FIELD_WRITES : [])]);
      let content = await contentOf(ours);
      await ours.kill(signal);
      const checker = kind.command.replace(/-server$/, '-check-aof');
      const checked = await runTool(checker, [join(folderOf(ours), 'appendonly.aof.manifest')]);
      expect(checked).toMatchObject({ code: 0, stdout: expect.stringContaining('All AOF files') });

      await startFrom(theirs, ours);
      expect(await contentOf(theirs)).toEqual(content);
      await writeAll(theirs, 'appended', theirWrites);
      content = await contentOf(theirs);
      await theirs.kill('SIGTERM');
      await startFrom(ours, theirs);
      expect(await contentOf(ours)).toEqual(content);

      if (signal === 'SIGTERM') return;
      await writeAll(ours, 'again', []);
      content = await contentOf(ours);
      await ours.kill();
      await ours.start();
      expect(await contentOf(ours)).toEqual(content);
    },
  );
}

describeWithRedis('the append-only file and redis-server', () => describePeer(redisServer));
describeWithNewerServers('the append-only file', describePeer);

// The life of a cluster with the tool alone, on real servers of every kind and on mixed ones.

import { existsSync } from 'node:fs';
import { keyForSlot } from '@slotmesh/crc16-slots';
import { it } from 'vitest';
import { describeIfInstalled } from '../../../scripts/testing/installed.ts';
import { NEWER_SERVERS, REDIS_8, VALKEY_9 } from '../../../scripts/testing/newer-servers.ts';
import { temporaryDirectory } from '../../../scripts/testing/ports.ts';
import { describeWithRedis } from '../../../scripts/testing/real-redis.ts';
import { Fleet } from '../../../scripts/testing/servers/fleet.ts';
import {
  slotmeshNode as ours,
  PATIENT,
  redisServer as redis7,
  type ServerKind,
  type ServerProcess,
} from '../../../scripts/testing/servers/server-process.ts';
import { execute } from '../src/main.ts';

const LIBRARY = "#!lua name=lib\nredis.register_function('one', function() return 1 end)";
/** The keys are in the slots that move. */
const [TEXT, HASH, STREAM] = [0, 1, 2].map((slot) => keyForSlot(slot, 'key:'));
const EXPIRY_MS = 4_000_000_000_000;

/** Two primaries, a primary that joins and leaves, and a replica of the first. Then the command that moves keys to the third. */
const CLUSTERS: [string, ServerKind[], string][] = [
  ['slotmesh', [ours, ours, ours, ours], 'cluster|migrateslots'],
  ['Valkey 9', [VALKEY_9, VALKEY_9, VALKEY_9, VALKEY_9], 'cluster|migrateslots'],
  ['Redis 8', [REDIS_8, REDIS_8, REDIS_8, REDIS_8], 'cluster|migration'],
  ['Redis 7.0', [redis7, redis7, redis7, redis7], 'migrate'],
  ['Redis 7.0, slotmesh and Valkey 9', [redis7, ours, VALKEY_9, redis7], 'migrate'],
  ['Redis 7.0, slotmesh and Redis 8', [ours, redis7, REDIS_8, ours], 'migrate'],
];

/** A server stands for its address. */
async function run(...args: (string | ServerProcess)[]) {
  const words = args.map((one) => (typeof one === 'string' ? one : `localhost:${one.port}`));
  const [out, errors]: string[][] = [[], []];
  const [stdout, stderr] = [out, errors].map((parts) => ({
    write: (text: string) => parts.push(text),
  }));
  const code = await execute([...words, '--yes'], { stdout, stderr, env: {} });
  return { code, stdout: out.join(''), stderr: errors.join('') };
}

function lifeOfClusters(): void {
  it.concurrent.for(CLUSTERS)('%s', async ([, kinds, mover], { expect, onTestFinished }) => {
    const fleet = new Fleet();
    const backups = temporaryDirectory('slotmesh-backup-');
    onTestFinished(async () => void (await Promise.all([fleet.dispose(), backups.remove()])));
    const servers = await fleet.start(kinds, [...PATIENT, '--repl-diskless-sync-delay', '0']);
    const [first, second, third, replica] = servers;
    const tool = async (...args: (string | ServerProcess)[]) => {
      const { code, stdout, stderr } = await run(...args);
      expect(code, stdout + stderr).toBe(0);
      return stdout + stderr;
    };
    const expectData = async (server: ServerProcess) => {
      expect(await server.call('HGETALL', HASH)).toEqual(['field', 'value']);
      expect(await server.call('XPENDING', STREAM, 'group')).toContain('1-1');
      expect(await server.call('FCALL', 'one', 1, TEXT)).toBe(1);
    };

    await tool('create', first, second);
    await tool('call', first, 'FUNCTION', 'LOAD', LIBRARY);
    await first.call('SET', TEXT, 'value', 'PXAT', EXPIRY_MS);
    await first.call('HSET', HASH, 'field', 'value');
    await first.call('XADD', STREAM, '1-1', 'field', 'value');
    await first.call('XGROUP', 'CREATE', STREAM, 'group', 0);
    await first.call('XREADGROUP', 'GROUP', 'group', 'reader', 'STREAMS', STREAM, '>');

    await tool('add-node', first, replica, '--replica-of', first);
    await tool('failover', first, '--from', first);
    await tool('add-node', first, third);
    await tool('move', first, '--from', replica, '--to', third, '--slots', '0-2');
    expect(await tool('call', first, 'INFO', 'commandstats')).toContain(`cmdstat_${mover}:`);
    await expectData(third);
    // MIGRATE of the real servers sends the time that is left, so the expiry shifts by the time in flight.
    const expiryMs = Number(await third.call('PEXPIRETIME', TEXT));
    if (mover === 'migrate') expect(expiryMs / EXPIRY_MS).toBeCloseTo(1, 6);
    else expect(expiryMs).toBe(EXPIRY_MS);
    const check = await run('check', first, '--json');
    const { findings } = JSON.parse(check.stdout) as { findings: { code: string }[] };
    expect(findings.filter(({ code }) => code === 'TOO_FEW_REPLICAS')).toHaveLength(2);
    expect(check.code).toBe(4);

    await tool('backup', first, backups.path);
    if (kinds[2] !== kinds[0]) {
      const oldest = second.kind === redis7 ? second : replica;
      const refused = await run('move', first, '--from', third, '--to', oldest, '--slots', '0-2');
      expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining('cannot read')]);
    }
    // Without masterauth, the atomic migrations of slotmesh and Valkey cannot log in.
    await tool('call', first, '--only', 'primaries', 'CONFIG', 'SET', 'requirepass', 'secret');
    await first.call('CONFIG', 'SET', 'requirepass', 'secret');
    const removal = await tool('remove-node', first, third, '--pass', 'secret');
    expect(removal.includes('Set masterauth')).toBe(mover === 'cluster|migrateslots');
    expect(Number(await replica.call('DBSIZE')) + Number(await second.call('DBSIZE'))).toBe(3);

    await tool('create', third, '--pass', 'secret');
    await tool('restore', third, backups.path, '--pass', 'secret');
    await expectData(third);
    expect(await third.call('PEXPIRETIME', TEXT)).toBe(expiryMs);
  });

  it('moves all databases between slotmesh and Valkey 9', async ({ expect, onTestFinished }) => {
    const fleet = new Fleet();
    onTestFinished(() => fleet.dispose());
    const servers = await fleet.start([ours, VALKEY_9], [...PATIENT, '--cluster-databases', '4']);
    const inDatabase3 = (server: ServerProcess, command: string) =>
      server.call('EVAL', `redis.call('SELECT', 3) return redis.call(${command})`, 1, TEXT);
    expect((await run('create', ...servers)).code).toBe(0);
    await inDatabase3(servers[0], "'SET', KEYS[1], 'three'");
    for (const [from, to] of [servers, servers.toReversed()]) {
      const { code, stderr } = await run('move', from, '--from', from, '--to', to, '--slots', '0');
      expect(code, stderr).toBe(0);
      expect(await inDatabase3(to, "'GET', KEYS[1]")).toBe('three');
    }
  });
}

describeWithRedis('the cluster tool', () => {
  const isInstalled = NEWER_SERVERS.every(({ command }) => existsSync(command));
  const where = 'where micromamba or conda is';
  describeIfInstalled('Redis 8 and Valkey 9', isInstalled, 'on', lifeOfClusters, where);
});

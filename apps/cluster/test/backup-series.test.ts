// `backup --keep` and `--every`, with real nodes and a real directory.

import { cpSync, mkdirSync, readdirSync, truncateSync, writeFileSync } from 'node:fs';
import { beforeAll, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { eventually } from '../../../scripts/testing/eventually.ts';
import { testFolder } from '../../../scripts/testing/lifetimes.ts';
import { freePort } from '../../../scripts/testing/ports.ts';
import { formCluster } from '../../../scripts/testing/servers/fleet.ts';
import { PATIENT, slotmeshNode } from '../../../scripts/testing/servers/server-process.ts';
import { useFleet } from '../../../scripts/testing/servers/use-servers.ts';
import { BackupSeries } from '../src/backup-series.ts';
import { execute } from '../src/main.ts';

const fleet = useFleet();
const { servers } = fleet;
const at = (node: number) => `127.0.0.1:${servers[node].port}`;
let folder: string;

beforeAll(async () => {
  const flags = [...PATIENT, '--repl-diskless-sync-delay', '0', '--cluster-databases', '16'];
  const [one, ...two] = await fleet.start([slotmeshNode, slotmeshNode, slotmeshNode], flags);
  await Promise.all([formCluster([one]), formCluster(two)]);
});
beforeEach(async () => {
  folder = testFolder();
  await servers[0].call('FLUSHALL');
  await servers[0].call('SET', 'a', 'first');
});

async function run(...args: string[]): Promise<string> {
  let text = '';
  const stream = { write: (part: string) => (text += part) };
  const code = await execute(args, { stdout: stream, stderr: stream, env: {} });
  return `${code}: ${text}`;
}
const backUp = (...flags: string[]) => run('backup', at(0), folder, '--keep', '2', ...flags);
const keyCounts = () => new BackupSeries(folder).list().map(({ keys }) => keys);

it('keeps the newest backups and foreign entries, and lets no empty backup displace data', async () => {
  mkdirSync(`${folder}/monday`);
  mkdirSync(`${folder}/.unfinished`);
  writeFileSync(`${folder}/.unfinished/backup.json`, 'cut off');
  for (const command of ['PING', 'SET b 1', 'SET c 1', 'FLUSHALL', 'PING']) {
    await servers[0].call(...command.split(' '));
    expect(await backUp()).toMatch(/^0: /);
  }
  expect(keyCounts()).toEqual([0, 3, 2]);
  expect(readdirSync(folder).filter((name) => !name.endsWith('Z'))).toEqual(['monday']);
  expect(await run('restore', at(0), folder, '--yes')).toMatch(/^0: .*Write 3 keys/);
  await servers[0].call('DEL', 'b');
  await servers[0].call('DEL', 'c');
  await backUp();
  expect(await backUp()).toContain('more than twice the keys');
  expect(keyCounts()).toEqual([1, 1, 3]);
  await servers[0].call('FLUSHALL');
  const refusal = await run('restore', at(0), folder, '--yes');
  expect(refusal).toMatch(/^2: .*after a loss.*Z \(keys: 1\) or /);
  const larger = /(\S+) \(keys: 3\)/.exec(refusal)![1];
  expect(await run('restore', at(0), larger, '--yes')).toMatch(/^0: .*Write 3 keys/);
});

it("passes over a backup that has only the tools' own keys", async () => {
  await backUp();
  await servers[0].call('FLUSHALL');
  await servers[0].call('HSET', 'slotmesh:restore:runs:{1C1}', 'ab-1-2 active', '1');
  expect(await backUp()).toMatch(/^0: /);
  expect(keyCounts()).toEqual([0, 1]);
  expect(await run('restore', at(0), folder, '--yes')).toMatch(/^0: /);
  expect(await servers[0].call('EXISTS', 'a')).toBe(1);
});

it('refuses a single backup among a series, and does not guess beside one from the future', async () => {
  await backUp();
  expect(await run('backup', at(0), folder)).toMatch(/^2: .*add --keep/);
  cpSync(new BackupSeries(folder).toRestore().path, `${folder}/2999-01-01T000000.000Z`, {
    recursive: true,
  });
  expect(await run('restore', at(0), folder, '--yes')).toMatch(/^2: .*dated in the future/);
  expect(await run('backup', `${at(0)},${at(0)}`, `${folder}/monday`)).toMatch(/^0: /);
});

it('names the older backup that alone has the keys of a lost shard', async () => {
  await backUp();
  await servers[1].call('SET', 'b', 'other');
  expect(await run('backup', at(1), folder, '--keep=2')).toMatch(/^0: /);
  const older = new BackupSeries(folder).list()[1].folder.path;
  const restore = (path: string) => run('restore', at(1), path, '--missing-only', '--yes');
  const refusal = await restore(folder);
  expect([refusal.slice(0, 2), refusal]).toEqual(['1:', expect.stringContaining(`with ${older} `)]);
  expect(await restore(older)).toMatch(/^0: .*1 key would return/s);
  expect(await restore(folder)).toMatch(/^0: Nothing to do/);
  for (const server of servers.slice(1)) await server.call('FLUSHALL');
});

it('removes nothing if the new backup cannot be read back', async () => {
  await backUp();
  const series = new BackupSeries(folder);
  const before = series.list();
  cpSync(before[0].folder.path, series.unfinished.path, { recursive: true });
  truncateSync(`${series.unfinished.path}/${await servers[0].call('CLUSTER', 'MYID')}.rdb`, 50);
  expect(() => series.commit({ takenAtMs: Date.now(), keep: 1 }, vi.fn())).toThrow('unreadable');
  expect(series.list()).toEqual(before);
});

it('tries the next address, and keeps its backup beside one from the future', async () => {
  await run('backup', at(0), `${folder}/2999-01-01T000000.000Z`);
  expect(await run('backup', `127.0.0.1:${await freePort()},${at(0)}`, folder, '--keep=1')).toMatch(
    /^0: /,
  );
  expect(keyCounts()).toEqual([1, 1]);
});

it('writes nothing in a dry run, beside another run, or during a restore', async () => {
  expect(await backUp('--every=1d', '--dry-run')).toMatch(/^0: /);
  expect(await new BackupSeries(folder).exclusively(backUp)).toMatch(/^1: .*cannot use/);
  await servers[0].call('SET', 'slotmesh:restore', '{}');
  expect(await backUp()).toMatch(/^1: .*until its restore ends/);
  expect(await run('check', at(0))).toMatch(/^4: .*until its restore ends/s);
  expect(await run('backup', at(0), folder)).toMatch(/^1: .*until its restore ends/);
  await servers[0].call('CONFIG', 'SET', 'maxmemory', '1');
  const whenFull = await run('check', at(0));
  await servers[0].call('CONFIG', 'SET', 'maxmemory', '0');
  expect(whenFull).toMatch(/^1: .*refuses writes.*until its restore ends/s);
  expect(readdirSync(folder)).toEqual([]);
});

it('takes a list of addresses, unless they belong to two clusters', async () => {
  const list = `127.0.0.1:${await freePort()},${at(0)}`;
  expect(await run('check', list, '--replicas=0')).toMatch(/^0: /);
  expect(await run('failover', list)).toMatch(/^2: .*needs NODE/);
  for (const [name, ...rest] of [['check'], ['call', 'PING'], ['backup', folder, '--keep=1']])
    expect(await run(name, `${list},${at(1)}`, ...rest)).toMatch(/^1: .*2 different clusters/);
});

it('repeats a scheduled backup that has failed, which then restores into the same shape and into more shards', async () => {
  await servers[0].call('MOVE', 'a', 1);
  await servers[0].call('SET', 'b', 'second');
  await servers[0].call('SET', 'slotmesh:restore', '{}');
  const port = await freePort();
  const others = process.listeners('SIGTERM');
  const stop = (): void => {
    for (const one of process.listeners('SIGTERM')) if (!others.includes(one)) one('SIGTERM');
  };
  onTestFinished(stop);
  const ended = backUp('--every=1s', `--metrics-port=${port}`);
  const untilMetrics = (pattern: RegExp) =>
    eventually('metrics', async () =>
      expect(await (await fetch(`http://127.0.0.1:${port}/metrics`)).text()).toMatch(pattern),
    );
  await untilMetrics(/age_seconds \d{10}.*failures [1-9]/s);
  expect(await backUp('--every=1s', `--metrics-port=${port}`)).toMatch(/^2: .*--metrics-port/);
  await servers[0].call('DEL', 'slotmesh:restore');
  await eventually('two backups', () => expect(keyCounts()).toEqual([2, 2]));
  await untilMetrics(/age_seconds \d{1,3}\b.*keys 2\n.*failures 0/s);
  stop();
  expect(await ended).toMatch(/^0: /);

  await servers[0].call('FLUSHALL');
  for (const [ofB, ofA] of [
    [0, 0],
    [1, 2],
  ]) {
    expect(await run('restore', at(ofB), folder, '--yes')).toMatch(/^0: /);
    expect(await servers[ofB].call('GET', 'b')).toBe('second');
    const script = "redis.call('SELECT', 1) return redis.call('GET', KEYS[1])";
    expect(await servers[ofA].call('EVAL', script, 1, 'a')).toBe('first');
  }
});

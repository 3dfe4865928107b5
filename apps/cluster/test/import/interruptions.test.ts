// `slotmesh import` when the tool or a primary is killed at a chosen step, and with Sentinel clients at the cluster.

import { Redis } from 'ioredis';
import { createSentinel } from 'redis';
import { expect, it, onTestFinished } from 'vitest';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { freePort } from '../../../../scripts/testing/ports.ts';
import { describeWithRedis } from '../../../../scripts/testing/real-redis.ts';
import { errorOf, infoNumber } from '../../../../scripts/testing/servers/plain-servers.ts';
import {
  PATIENT,
  redisServer,
  type ServerProcess,
  slotmeshNode,
} from '../../../../scripts/testing/servers/server-process.ts';
import { fenceTrap } from './fence-trap.ts';
import {
  CAUGHT_UP,
  cluster,
  follow,
  importing,
  moreRounds,
  newFleet,
  pair,
  write,
} from './lifetimes.ts';
import { fillAllTypes, STANDALONE, succeed, tool } from './scene.ts';

const DURABLE = ['--replicas', '2', '--durable', '--single-shard'];
const CUT_OVER = ['--cut-over', '--stop-limit', '60'];
const KEYS = 6000;
const ignore = (): void => undefined;

async function durablePair() {
  const fleet = newFleet();
  const [[source], nodes] = await Promise.all([
    fleet.start([redisServer], STANDALONE),
    cluster(fleet, 3, DURABLE),
  ]);
  return { source, nodes };
}

async function recordOf(node: ServerProcess) {
  return JSON.parse(/import_record:(.*)/.exec(await node.text('INFO', 'slotmesh'))![1]);
}

/** Returns when all nodes have a part of a snapshot that would take a minute. The next one is quick. */
async function startSlowSnapshot(source: ServerProcess, nodes: readonly ServerProcess[]) {
  await fillAllTypes([source], KEYS);
  await source.call('CONFIG', 'SET', 'rdb-key-save-delay', 10_000);
  const ledger = write(source, 0);
  const running = follow(nodes[0], source, ...CUT_OVER);
  for (const node of nodes) {
    await eventually('keys have arrived', async () =>
      expect(await node.call('DBSIZE')).toBeGreaterThan(0),
    );
    expect((await recordOf(node)).parts[0].position).toBeNull();
  }
  await source.call('CONFIG', 'SET', 'rdb-key-save-delay', 0);
  return { ledger, running };
}

/** The tool compares only the primary. Keys with short lives are gone after a while. */
async function expectCopies(source: ServerProcess, nodes: readonly ServerProcess[]) {
  await eventually('all nodes have the data of the source', async () => {
    const digest = await source.call('DEBUG', 'DIGEST');
    for (const node of nodes) expect(await node.call('DEBUG', 'DIGEST')).toBe(digest);
  });
}

describeWithRedis('an import', () => {
  it('copies again after the tool was killed in the snapshot, and drops what is stale', async () => {
    const { source, target } = await pair(redisServer);
    const { ledger, running } = await startSlowSnapshot(source, [target]);
    await running.end('SIGKILL');
    expect(await errorOf(target, 'GET', 'key:5')).toMatch(/^LOADING/);
    const arrived = (await target.call('KEYS', 'key:*')) as string[];
    expect(await source.call('DEL', ...arrived)).toBe(arrived.length);
    await succeed(...importing(target, source, '--cut-over'));
    await ledger.check([target]);
    await expectCopies(source, [target]);
    expect(await infoNumber(source, 'sync_full')).toBe(2);
  });

  it('copies again to the successor of a primary that was killed in the snapshot', async () => {
    const { source, nodes } = await durablePair();
    const { ledger, running } = await startSlowSnapshot(source, nodes);
    await nodes[0].kill();
    expect(await running.ended).toMatchObject({ code: 0 });
    await ledger.check(nodes);
    await nodes[0].start();
    await expectCopies(source, nodes);
    expect(await infoNumber(source, 'sync_full')).toBe(2);
  });

  it('copies again to a primary that was killed in the snapshot, and has its file', async () => {
    const { source, target } = await pair(redisServer, '--appendonly', 'yes');
    const { ledger, running } = await startSlowSnapshot(source, [target]);
    await target.kill();
    await target.start();
    expect(await running.ended).toMatchObject({ code: 0 });
    await ledger.check([target]);
    await expectCopies(source, [target]);
  });

  it.each([
    ['the next run', []],
    ['--abort', ['--abort']],
  ])('leaves the fence of a killed tool to %s', async (_, flags) => {
    const { source, target } = await pair(redisServer);
    await fillAllTypes([source], 300);
    const trap = await fenceTrap(source);
    const ledger = write(source, 0);
    const killed = follow(target, trap.address, ...CUT_OVER);
    await trap.fenced;
    await killed.end('SIGKILL');
    await ledger.ended;
    expect(await errorOf(source, 'SET', 'later', 1)).toMatch(/^NOREPLICAS/);
    expect(await errorOf(target, 'SET', 'later', 1)).toMatch(/^LOADING/);
    const next = follow(target, trap.address, ...flags);
    await next.complained('The source takes writes again');
    expect(await source.call('SET', 'later', 1)).toBe('OK');
    if (flags.length > 0) expect(await next.ended).toMatchObject({ code: 0 });
    else await next.end('SIGINT');
    await succeed(...importing(target, trap.address, '--cut-over'));
    await ledger.check([target]);
    await expectCopies(source, [target]);
  });

  it('lifts the fence when its terminal closes', async () => {
    const { source, target } = await pair(redisServer);
    const trap = await fenceTrap(source);
    const running = follow(target, trap.address, ...CUT_OVER);
    const release = await trap.fenced;
    const ended = running.end('SIGHUP');
    release();
    expect(await ended).toMatchObject({ code: 3 });
    expect(await source.call('SET', 'later', 1)).toBe('OK');
  });

  it('can be aborted if one shard serves, and another lacks verified data', async () => {
    const fleet = newFleet();
    const [[source], nodes] = await Promise.all([
      fleet.start([redisServer], STANDALONE),
      cluster(fleet, 2, []),
    ]);
    await source.call('MSET', 'a', 1, 'b', 2);
    const running = follow(nodes[0], source);
    await running.printed(CAUGHT_UP);
    await running.end('SIGINT');
    const { id } = await recordOf(nodes[0]);
    await nodes[0].call('CLUSTER', 'IMPORT', 'REPAIR', id, 0, 0, 1, '');
    await nodes[0].call('CLUSTER', 'IMPORT', 'FINISH', id, '0,1');
    expect(await errorOf(nodes[1], 'CLUSTER', 'IMPORT', 'FINISH', id, '0,1')).toContain('has lost');
    const again = importing(nodes[0], source, '--cut-over');
    expect(await tool(again)).toEqual({ code: 1, output: expect.stringContaining('--abort') });
    await succeed(...importing(nodes[0], source, '--abort'));
    expect(await tool(again)).toEqual({
      code: 1,
      output: expect.stringContaining('lacks its part'),
    });
    await nodes[0].call('FLUSHALL');
    await succeed(...again);
    expect(await Promise.all(nodes.map((node) => node.call('DBSIZE')))).toEqual([1, 1]);
  });

  it('lifts the fence when the primary is killed behind it, and cuts over to the successor', async () => {
    const { source, nodes } = await durablePair();
    await fillAllTypes([source], 300);
    const trap = await fenceTrap(source);
    const ledger = write(source, 0);
    const running = follow(nodes[0], trap.address, ...CUT_OVER);
    const release = await trap.fenced;
    await ledger.ended;
    await nodes[0].kill();
    release();
    expect(await running.ended).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('The source takes writes again'),
    });
    await ledger.check(nodes);
    await expectCopies(source, nodes.slice(1));
    expect(await errorOf(source, 'SET', 'later', 1)).toMatch(/^NOREPLICAS/);
  });

  it('refuses Sentinel clients through a failover, and serves them after the cut-over', async () => {
    const fleet = newFleet();
    const [source] = await fleet.start([redisServer], STANDALONE);
    const ports = [await freePort(), await freePort(), await freePort()];
    const start = (port: number) =>
      fleet.start([slotmeshNode], [...PATIENT, '--slotmesh-sentinel-port', `${port}`]);
    const nodes = (await Promise.all(ports.map(start))).flat();
    await succeed('create', ...nodes.map(({ address }) => address), ...DURABLE);
    await fillAllTypes([source], 300);
    const ledger = write(source, 0);
    const running = follow(nodes[0], source);
    await running.printed(CAUGHT_UP);

    const name = 'mymaster';
    const sentinels = ports.map((port) => ({ host: '127.0.0.1', port }));
    const writer = new Redis({ name, sentinels }).on('error', ignore);
    const reader = new Redis({ name, sentinels, role: 'slave' }).on('error', ignore);
    const other = createSentinel({ name, sentinelRootNodes: sentinels }).on('error', ignore);
    onTestFinished(async () => {
      writer.disconnect();
      reader.disconnect();
      await other.destroy();
    });
    await other.connect();
    const calls = [
      () => writer.hget('key:0', 'item:0:0'),
      () => reader.hget('key:0', 'item:0:0'),
      () => other.hGet('key:0', 'item:0:0'),
      () => writer.set('own', 'ioredis'),
      () => other.set('own', 'node-redis'),
    ];
    for (const call of calls) await expect(call()).rejects.toThrow(/^LOADING .* importing/);
    await nodes[0].kill();
    for (const call of calls) {
      await eventually('a node refuses the client again', () =>
        expect(call()).rejects.toThrow(/^LOADING .* importing/),
      );
    }

    await moreRounds(ledger);
    await running.end('SIGINT');
    await succeed(...importing(nodes[1], source, '--cut-over'));
    await ledger.check(nodes);
    const replies = [];
    for (const call of calls) replies.push(await eventually<unknown>('the client is served', call));
    expect(replies).toEqual(['item:0:1', 'item:0:1', 'item:0:1', 'OK', 'OK']);
  });
});

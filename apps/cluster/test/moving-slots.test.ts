// `slotmesh-cluster` moves slots between our nodes and a real one, while clients write.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { keyForSlot, SlotSet } from '@slotmesh/crc16-slots';
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  type ClusterClient,
  clientLibraries,
} from '../../../scripts/testing/clients/cluster-clients.ts';
import { cluster } from '../../../scripts/testing/clients/redis-cli.ts';
import { Writer } from '../../../scripts/testing/clients/writer.ts';
import { describeWithRedis, runTool } from '../../../scripts/testing/real-redis.ts';
import { nodeOn } from '../../../scripts/testing/servers/cluster-view.ts';
import { Fleet, formCluster, untilAgreed } from '../../../scripts/testing/servers/fleet.ts';
import {
  PATIENT,
  redisServer,
  type ServerProcess,
  slotmeshNode,
} from '../../../scripts/testing/servers/server-process.ts';

const bin = fileURLToPath(new URL('../bin/slotmesh-cluster', import.meta.url));
/** Pairs of keys in 32 slots all over the cluster are written meanwhile. */
const WRITTEN_SLOTS = Array.from({ length: 32 }, (_, i) => i * 512);

describeWithRedis('the cluster tool', () => {
  const fleet = new Fleet();
  const clients: ClusterClient[] = [];
  const children: ChildProcess[] = [];
  const keys = Array.from({ length: 512 }, (_, i) => keyForSlot(i * 32, 'value:'));
  let servers: ServerProcess[];

  beforeAll(async () => {
    servers = await fleet.start([slotmeshNode, redisServer, slotmeshNode], PATIENT);
    await formCluster(servers);
    for (const { connect } of clientLibraries) clients.push(await connect(servers[0].port));
    for (const key of keys) await clients[0].set(key, `of ${key}`);
  });
  afterAll(async () => {
    for (const child of children) child.kill('SIGKILL');
    for (const client of clients) await client.quit();
    await fleet.dispose();
  });

  /** Runs the tool to its end. `name` is the command, and the address follows it. */
  const tool = (name: string, ...args: readonly string[]) =>
    runTool(process.execPath, [bin, name, servers[0].address, ...args]);

  async function succeed(name: string, ...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await tool(name, ...args);
    expect({ code, stderr }, stdout).toEqual({ code: 0, stderr: '' });
    return stdout;
  }

  /** Starts to move a slot with many keys, slowly. Resolves when some of them have moved. */
  async function startSlowly(from: ServerProcess, to: ServerProcess) {
    const nodes = ['--from', from.address, '--to', to.address, '--slots', '0'];
    const options = [...nodes, '--keys-per-second', '20', '--keys-per-migrate', '1'];
    const words = ['move', from.address, ...options, '--yes', '--json'];
    const child = spawn(process.execPath, [bin, ...words]);
    children.push(child);
    const ended = once(child, 'close');
    const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    const until = async (isWanted: (event: Record<string, unknown>) => boolean): Promise<void> => {
      while (!isWanted(JSON.parse((await lines.next()).value))) {}
    };
    await until(({ keysDone }) => Number(keysDone) > 1);
    return { child, ended, until };
  }

  async function slotCounts(): Promise<number[]> {
    await untilAgreed(servers);
    const nodes = await Promise.all(servers.map(({ port }) => nodeOn(servers[0], port)));
    return nodes.map(({ slots }) => SlotSet.parse(slots).count);
  }

  async function expectAllKeys(): Promise<void> {
    await cluster('check', servers[0].address);
    for (const key of keys) expect(await clients[0].get(key)).toBe(`of ${key}`);
  }

  it('rebalance loses neither a key nor a write', async () => {
    const writers = clients.map((client, i) => new Writer(client, `writer:${i}:`, WRITTEN_SLOTS));
    const weights = servers.flatMap(({ address }, i) => [
      '--weight',
      `${address}=${[18, 20, 19][i]}`,
    ]);
    const options = ['--strategy', 'weighted', '--threshold', '0', ...weights];
    const plan = await succeed('rebalance', ...options, '--dry-run');
    expect(plan).toContain(`from ${servers[0].address} to ${servers[1].address}`);
    expect(await slotCounts()).toEqual([5461, 5462, 5461]);

    const report = await succeed('rebalance', ...options, '--yes');
    expect(report).toMatch(/\nDone: (\d+) of \1 slots, \d+ keys moved, 0 left/);
    expect(await slotCounts()).toEqual([5174, 5749, 5461]);
    await Promise.all(writers.map((writer) => writer.stop()));
    for (const { pairs, written: number } of writers) {
      for (const key of pairs.flat()) expect(await clients[0].get(key)).toBe(String(number));
    }
    await expectAllKeys();
  });

  it('the first Ctrl-C stops in good order, and the second one at once', async () => {
    const many = Array.from({ length: 100 }, (_, i) => keyForSlot(0, `many ${i}:`));
    for (const key of many) await clients[0].set(key, `of ${key}`);
    keys.push(...many);
    const first = await startSlowly(servers[0], servers[1]);
    first.child.kill('SIGINT');
    // The slot has keys on both nodes, so it is finished.
    expect(await first.ended).toEqual([0, null]);
    await untilAgreed(servers);
    expect(await succeed('check', '--replicas', '0')).toContain('The cluster is in order.');
    await expectAllKeys();

    const second = await startSlowly(servers[1], servers[0]);
    second.child.kill('SIGINT');
    await second.until(({ event }) => event === 'note');
    second.child.kill('SIGINT');
    expect(await second.ended).toEqual([130, null]);
    const info = await tool('check');
    expect(info.code).toBe(1);
    expect(info.stdout).toContain('was interrupted and can be finished');
  });

  it('the next run finishes what is open', async () => {
    const nodes = ['--from', servers[0].address, '--to', servers[2].address];
    const report = await succeed('move', ...nodes, '--slots', '1-2', '--yes');
    expect(report).toContain(
      'First, an interrupted migration of slots 0 will be finished or undone.',
    );
    expect(SlotSet.parse((await nodeOn(servers[0], servers[0].port)).slots).has(0)).toBe(true);
    await untilAgreed(servers);
    await expectAllKeys();
  });

  it('logs in to nodes with a password', async () => {
    for (const server of servers) await server.call('CONFIG', 'SET', 'requirepass', 'secret');
    const refused = await tool('check');
    expect(refused.code).toBe(1);
    expect(refused.stderr).toMatch(/NOAUTH.*--pass/);
    const slot = SlotSet.parse((await nodeOn(servers[2], servers[2].port)).slots).first;
    await servers[2].call('SET', keyForSlot(slot, 'secret:'), 'value');
    const nodes = ['--from', `localhost:${servers[2].port}`, '--to', servers[1].address];
    const options = [...nodes, '--slots', String(slot), '--pass', 'secret', '--yes'];
    expect(await succeed('move', ...options)).toMatch(/Done: 1 of 1 slots, [1-9]\d* keys moved/);
    for (const server of servers) await server.call('CONFIG', 'SET', 'requirepass', '');
    await expectAllKeys();
  });
});

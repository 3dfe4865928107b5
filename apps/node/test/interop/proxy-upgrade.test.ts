// A released proxy and a new one write while the nodes go through every mix of versions, and back. Release 0.6.0 knows no receipts, so
// its clients may get errors. With 0.7.0 no client gets one, and subscribers miss nothing.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { afterEach, expect, it } from 'vitest';
import { ask, RespConnection } from '../../../../scripts/testing/clients/resp-connection.ts';
import { asText, TestClient } from '../../../../scripts/testing/clients/test-client.ts';
import { eventually, until } from '../../../../scripts/testing/eventually.ts';
import { describeIfInstalled } from '../../../../scripts/testing/installed.ts';
import { useFolder } from '../../../../scripts/testing/lifetimes.ts';
import {
  buildReleasedProxy,
  buildReleasedServer,
  hasRelease,
} from '../../../../scripts/testing/released-server.ts';
import { Fleet, follow, formCluster, joinAll } from '../../../../scripts/testing/servers/fleet.ts';
import {
  type ServerProcess,
  slotmeshNode,
} from '../../../../scripts/testing/servers/server-process.ts';
import { bin as newProxy, portOf } from '../../../proxy/test/support/program.ts';

const RELEASES = [
  { version: '0.6.0', commit: 'eb3707d2', hasReceipts: false },
  { version: '0.7.0', commit: '3edefe63', hasReceipts: true },
];
const PATIENTLY = { timeoutMs: 120_000 };
const PIPELINE = 3;
const PUSH = "redis.call('PUBLISH', KEYS[1], ARGV[1]) return redis.call('RPUSH', KEYS[1], ARGV[1])";

/**
 * Appends numbers to a list through a proxy, a few at a time. It never sends a number twice. With `publishes`, a script appends and
 * publishes the first number of each pipeline.
 */
class Appender {
  readonly key: string;
  /** The length of the list that each acknowledged number got as its reply. */
  readonly lengths = new Map<string, unknown>();
  readonly errors: string[] = [];
  #isStopped = false;
  readonly #done: Promise<void>;

  constructor(key: string, port: number, publishes: boolean) {
    this.key = key;
    this.#done = this.#run(port, publishes);
  }

  async #run(port: number, publishes: boolean): Promise<void> {
    const connection = await RespConnection.open(port);
    const nameFor = (value: string) =>
      publishes && Number(value) % PIPELINE === 0 ? ['EVAL', PUSH, '1'] : ['RPUSH'];
    const append = (value: string) =>
      connection.call(...nameFor(value), this.key, value).then(
        (length) => this.lengths.set(value, length),
        ({ message }) => this.errors.push(message),
      );
    for (let first = 0; !this.#isStopped; first += PIPELINE) {
      await Promise.all(Array.from({ length: PIPELINE }, (_, i) => append(`${first + i}`)));
      await delay(1);
    }
    connection.close();
  }

  writesMore(): Promise<void> {
    const { size } = this.lengths;
    return until(
      `more writes to ${this.key}`,
      () => this.lengths.size > size + PIPELINE,
      PATIENTLY,
    );
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#done;
  }
}

function primaryOfWhole(servers: readonly ServerProcess[]): Promise<ServerProcess> {
  const find = async (): Promise<ServerProcess> => {
    const infos = await Promise.all(servers.map((one) => one.text('INFO', 'slotmesh')));
    for (const info of infos)
      expect(info).toMatch(/durable_role:(leader|member).*durable_member_count:3/s);
    const leaders = servers.filter((_, i) => infos[i].includes('durable_role:leader'));
    expect(leaders).toHaveLength(1);
    return leaders[0];
  };
  return eventually('the shard has three members', find, PATIENTLY);
}

async function subscribeToAll(port: number): Promise<TestClient> {
  const subscriber = await TestClient.open(port);
  await subscriber.call('PSUBSCRIBE', '*');
  return subscriber;
}

/** The subscribers of the proxies, and one at each node, get two messages once each and nothing else. */
async function expectMessages(
  servers: readonly ServerProcess[],
  primary: ServerProcess,
  proxied: readonly TestClient[],
): Promise<void> {
  const direct = await Promise.all(servers.map(({ port }) => subscribeToAll(port)));
  const hasAll = async (): Promise<boolean> =>
    (await primary.text('CLIENT', 'LIST', 'TYPE', 'pubsub')).split('psub=1').length ===
    proxied.length + 2;
  await until('the proxies have subscribed', hasAll, PATIENTLY);
  for (const text of ['first', 'second']) await primary.call('PUBLISH', 'news', text);
  for (const subscriber of [...proxied, ...direct]) {
    const messages = (await subscriber.take(2)) as Uint8Array[][];
    expect(messages.map((message) => asText(message[3]))).toEqual(['first', 'second']);
  }
  for (const { socket } of direct) socket.destroy();
}

/** A new primary asks for a read lease, and has one only if no member is old. */
async function expectLease(primary: ServerProcess, areAllNew: boolean): Promise<void> {
  await primary.call('CONFIG', 'SET', 'slotmesh-read-lease', 'yes');
  const hasUsedLease = async (): Promise<boolean> => {
    for (let i = 0; i < 20; i++) expect(await primary.call('GET', 'missing')).toBeNull();
    return !(await primary.text('INFO', 'slotmesh')).includes('durable_leased_replies:0');
  };
  if (areAllNew) await until('a read uses the lease', hasUsedLease, PATIENTLY);
  else expect(await hasUsedLease()).toBe(false);
}

/** The proxies take turns with the steps of one scan, which must end and find all keys. */
async function expectScan(ports: readonly number[], keys: readonly string[]): Promise<void> {
  const found = new Set<string>();
  let cursor = '0';
  for (let step = 0; step === 0 || cursor !== '0'; step++) {
    expect(step).toBeLessThan(2 * keys.length);
    const page = await ask(ports[step % ports.length], 'SCAN', cursor, 'COUNT', '3');
    const [next, ...names] = page.split(',');
    for (const name of names) found.add(name);
    cursor = next;
  }
  expect([...found]).toEqual(expect.arrayContaining([...keys]));
}

function testMixes({ commit, hasReceipts }: (typeof RELEASES)[number]): void {
  const folder = useFolder();
  const fleet = new Fleet();
  const proxies: ChildProcess[] = [];
  const appenders: Appender[] = [];
  afterEach(async () => {
    const stopped = appenders.map((one) => one.stop());
    for (const proxy of proxies) if (proxy.kill('SIGKILL')) await once(proxy, 'exit');
    await Promise.all([fleet.dispose(), ...stopped]);
  });

  it('run no write twice, and lose none that was acknowledged', async () => {
    const oldNode = [await buildReleasedServer(commit, folder)];
    const oldProxy = await buildReleasedProxy(commit, folder);
    const kinds = [1, 2, 3].map(() => ({ ...slotmeshNode, args: oldNode as readonly string[] }));
    const servers = await fleet.start(kinds, ['--appendonly', 'yes']);
    await formCluster(servers.slice(0, 1));
    await joinAll(servers);
    for (const replica of servers.slice(1)) await follow(replica, servers[0], servers);
    await servers[0].call('CLUSTER', 'SINGLE-SHARD', 'ON');
    await eventually('the order is taken', () => servers[0].call('CLUSTER', 'DURABLE', 'ON'));
    await primaryOfWhole(servers);
    const ports: number[] = [];
    for (const program of [oldProxy, newProxy]) {
      const cluster = servers.map(({ address }) => address).join();
      const args = [program, '--cluster', cluster, '--port', '0', '--retry-seconds', '120'];
      const proxy = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
      proxies.push(proxy);
      ports.push(await portOf(proxy));
    }
    const subscribers = await Promise.all(ports.map(subscribeToAll));
    appenders.push(...['old', 'new'].map((key, i) => new Appender(key, ports[i], hasReceipts)));
    const keys = Array.from({ length: 20 }, (_, i) => `key${i}`);
    await servers[0].call('MSET', ...keys.flatMap((key) => [key, '1']));
    const moreWrites = () => Promise.all(appenders.map((one) => one.writesMore()));

    /** Fails the primary. It returns with the program `args`, and only `heir` may take its place. */
    const replace = async (
      index: number,
      heir: number,
      args: readonly string[],
      fault: 'crash' | 'freeze' | 'hand-over' = 'crash',
    ): Promise<void> => {
      const victim = servers[index];
      expect(await primaryOfWhole(servers)).toBe(victim);
      if (hasReceipts) await expectScan(index % 2 === 0 ? ports : [...ports].reverse(), keys);
      else {
        await expectMessages(servers, victim, subscribers);
        const areAllNew = kinds.every((kind) => kind.args !== oldNode);
        if (kinds[index].args !== oldNode) await expectLease(victim, areAllNew);
      }
      for (const [i, one] of servers.entries())
        await one.call('CONFIG', 'SET', 'cluster-replica-no-failover', i === heir ? 'no' : 'yes');
      await moreWrites();
      if (hasReceipts && fault !== 'crash') {
        if (fault === 'freeze') victim.pause();
        else await servers[heir].call('CLUSTER', 'FAILOVER');
        const leads = async () =>
          (await servers[heir].text('INFO', 'slotmesh')).includes('durable_role:leader');
        await until('the heir leads', leads, PATIENTLY);
        await moreWrites();
        // A frozen node finds writes in its sockets, which the proxies have sent to the heir since.
        victim.resume();
        await primaryOfWhole(servers);
      }
      await victim.kill(fault === 'hand-over' && hasReceipts ? 'SIGTERM' : 'SIGKILL');
      await moreWrites();
      kinds[index].args = args;
      await victim.start();
    };
    const newNode = slotmeshNode.args;
    // An old primary is followed by an old one, an old by a new, a new by an old, and an old by a new again.
    await replace(0, 1, newNode);
    await replace(1, 0, newNode, 'freeze');
    await replace(0, 2, newNode, 'freeze');
    await replace(2, 0, newNode, 'hand-over');
    // All nodes are new, so the new proxy has no excuse for an error.
    await primaryOfWhole(servers);
    await moreWrites();
    const errorsOfMixes = appenders[1].errors.splice(0);
    await replace(0, 1, oldNode);
    expect(appenders[1].errors).toEqual([]);
    // Node 0 has gone back to the release, with receipts in its files.
    await replace(1, 0, newNode);

    await Promise.all(appenders.map((one) => one.stop()));
    const primary = await primaryOfWhole(servers);
    for (const { key, lengths } of appenders) {
      const stored = (await primary.call('LRANGE', key, 0, -1)) as string[];
      expect(stored).toEqual([...new Set(stored)].sort((a, b) => Number(a) - Number(b)));
      const places = stored.map((value, i) => [value, i + 1] as const);
      expect(places.filter(([value]) => lengths.has(value))).toEqual([...lengths]);
    }
    const errors = [...errorsOfMixes, ...appenders[1].errors];
    for (const error of errors) expect(error).toMatch(/may have been executed|^TRYAGAIN/);
    if (!hasReceipts) return;
    expect([...errors, ...appenders[0].errors]).toEqual([]);
    await primary.call('PUBLISH', 'last', 'message');
    const published = appenders.map(({ lengths }) =>
      [...lengths.keys()].filter((value) => Number(value) % PIPELINE === 0),
    );
    for (const subscriber of subscribers) {
      const messages = (await subscriber.take(published.flat().length + 1)) as Uint8Array[][];
      const textsOf = (channel: string) =>
        messages.filter((one) => asText(one[2]) === channel).map((one) => asText(one[3]));
      expect(['old', 'new', 'last'].map(textsOf)).toEqual([...published, ['message']]);
    }
  }, 600_000);
}

for (const release of RELEASES) {
  describeIfInstalled(
    `the commit ${release.commit}`,
    hasRelease(release.commit),
    `proxies and nodes of ${release.version} beside new ones`,
    () => testMixes(release),
    'by a clone with the whole history',
  );
}

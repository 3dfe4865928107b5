// Proxies and nodes of 0.6.0 know no receipts. Both kinds of proxy write while the nodes go through every mix of versions, and back.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { afterEach, expect, it } from 'vitest';
import { RespConnection } from '../../../../scripts/testing/clients/resp-connection.ts';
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

const RELEASE = 'eb3707d2';
const PATIENTLY = { timeoutMs: 120_000 };
const PIPELINE = 3;

/** Appends numbers to a list through a proxy, a few at a time. It never sends a number twice. */
class Appender {
  readonly key: string;
  /** The length of the list that each acknowledged number got as its reply. */
  readonly lengths = new Map<string, unknown>();
  readonly errors: string[] = [];
  #isStopped = false;
  readonly #done: Promise<void>;

  constructor(key: string, port: number) {
    this.key = key;
    this.#done = this.#run(port);
  }

  async #run(port: number): Promise<void> {
    const connection = await RespConnection.open(port);
    const append = (value: string) =>
      connection.call('RPUSH', this.key, value).then(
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

function testMixes(): void {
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
    const oldNode = [await buildReleasedServer(RELEASE, folder)];
    const oldProxy = await buildReleasedProxy(RELEASE, folder);
    const kinds = [1, 2, 3].map(() => ({ ...slotmeshNode, args: oldNode as readonly string[] }));
    const servers = await fleet.start(kinds, ['--appendonly', 'yes']);
    await formCluster(servers.slice(0, 1));
    await joinAll(servers);
    for (const replica of servers.slice(1)) await follow(replica, servers[0], servers);
    await servers[0].call('CLUSTER', 'SINGLE-SHARD', 'ON');
    await eventually('the order is taken', () => servers[0].call('CLUSTER', 'DURABLE', 'ON'));
    await primaryOfWhole(servers);
    const subscribers: TestClient[] = [];
    for (const [key, program] of Object.entries({ old: oldProxy, new: newProxy })) {
      const cluster = servers.map(({ address }) => address).join();
      const args = [program, '--cluster', cluster, '--port', '0', '--retry-seconds', '120'];
      const proxy = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
      proxies.push(proxy);
      const port = await portOf(proxy);
      appenders.push(new Appender(key, port));
      subscribers.push(await subscribeToAll(port));
    }
    const moreWrites = () => Promise.all(appenders.map((one) => one.writesMore()));

    /** Makes one node the primary and crashes it. It returns with the program `args`, and only `heir` may take its place. */
    const replace = async (index: number, heir: number, args: readonly string[]): Promise<void> => {
      const victim = servers[index];
      expect(await primaryOfWhole(servers)).toBe(victim);
      await expectMessages(servers, victim, subscribers);
      const areAllNew = kinds.every((kind) => kind.args !== oldNode);
      if (kinds[index].args !== oldNode) await expectLease(victim, areAllNew);
      for (const [i, one] of servers.entries())
        await one.call('CONFIG', 'SET', 'cluster-replica-no-failover', i === heir ? 'no' : 'yes');
      await moreWrites();
      await victim.kill();
      await moreWrites();
      kinds[index].args = args;
      await victim.start();
    };
    const newNode = slotmeshNode.args;
    // An old primary is followed by an old one, an old by a new, a new by an old, and an old by a new again.
    await replace(0, 1, newNode);
    await replace(1, 0, newNode);
    await replace(0, 2, newNode);
    await replace(2, 0, newNode);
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
    for (const error of [...errorsOfMixes, ...appenders[1].errors])
      expect(error).toMatch(/may have been executed|^TRYAGAIN/);
  }, 600_000);
}

describeIfInstalled(
  `the commit ${RELEASE}`,
  hasRelease(RELEASE),
  'proxies and nodes of 0.6.0 beside new ones',
  testMixes,
  'by a clone with the whole history',
);

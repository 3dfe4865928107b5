// A cluster of a release is upgraded node by node, as the runbook says, while a client writes to every shard.

import { readdirSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { keyForSlot } from '@slotmesh/crc16-slots';
import { encodeCommands } from '@slotmesh/resp';
import { afterEach, beforeAll, expect, it } from 'vitest';
import { RespConnection } from '../../../../scripts/testing/clients/resp-connection.ts';
import { TestClient } from '../../../../scripts/testing/clients/test-client.ts';
import { eventually, until } from '../../../../scripts/testing/eventually.ts';
import { describeIfInstalled } from '../../../../scripts/testing/installed.ts';
import { useFolder } from '../../../../scripts/testing/lifetimes.ts';
import { buildReleasedServer, hasRelease } from '../../../../scripts/testing/released-server.ts';
import { Fleet, follow, formCluster, joinAll } from '../../../../scripts/testing/servers/fleet.ts';
import { infoNumber } from '../../../../scripts/testing/servers/plain-servers.ts';
import {
  type ServerProcess,
  slotmeshNode,
} from '../../../../scripts/testing/servers/server-process.ts';
import { execute } from '../../../cluster/src/main.ts';

const RELEASES = [
  { version: '0.4.0', commit: 'f5cd44a6', hasImport: false },
  { version: '0.5.0', commit: '740c0d1c', hasImport: true },
  { version: '0.6.0', commit: 'eb3707d2', hasImport: true },
  { version: '0.7.0', commit: '3edefe63', hasImport: true },
];
const PATIENTLY = { timeoutMs: 120_000, intervalMs: 500 };
const DIRECTIVES = ['--cluster-node-timeout', '10000', '--cluster-allow-replica-migration', 'no'];

const APPENDS = ['--appendonly', 'yes'];
const PLAIN = ['--aof-use-rdb-preamble', 'no'];

/** Between two writes while a primary changes or stops, and at other times. */
const PAUSE_MS = { busy: 5, calm: 100 };

/** Runs the cluster tool in this process, because it is polled and its start costs more than its work. */
async function tool(...args: string[]): Promise<void> {
  let output = '';
  const stream = { write: (text: string) => (output += text) };
  const code = await execute(args, { stdout: stream, stderr: stream, env: {} });
  expect(code, output).toBe(0);
}

/** Appends one number after the other to a list, at whichever node takes it. It never sends a number twice. */
class Appender {
  readonly acknowledged: string[] = [];
  readonly key: string;
  pauseMs = PAUSE_MS.calm;
  #isStopped = false;
  readonly #done: Promise<void>;

  constructor(servers: readonly ServerProcess[], slot: number) {
    this.key = keyForSlot(slot);
    this.#done = this.#run(servers);
  }

  async #run(servers: readonly ServerProcess[]): Promise<void> {
    for (let turn = 0, number = 0; !this.#isStopped; turn++) {
      const connection = await RespConnection.open(servers[turn % servers.length].port).catch(
        () => null,
      );
      while (connection !== null && !this.#isStopped) {
        const value = String(++number);
        if ((await connection.call('RPUSH', this.key, value).catch(() => null)) === null) break;
        this.acknowledged.push(value);
        await delay(this.pauseMs);
      }
      connection?.close();
      await delay(this.pauseMs);
    }
  }

  writesMore(): Promise<void> {
    const { length } = this.acknowledged;
    return until(`more writes to ${this.key}`, () => this.acknowledged.length > length, PATIENTLY);
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#done;
  }
}

/** Plays `slotmesh import` until the cut-over. A file of version 4 needs no checksum. */
async function importKey({ port }: ServerProcess): Promise<void> {
  const slots = '0-16383';
  const parts = [{ slots, position: null }];
  const record = { version: 1, id: 'i', source: 'old', state: 'copying', slots, parts };
  const file = Buffer.from('REDIS0004\x00\x03key\x05value\xff', 'latin1');
  const steps = [
    ['BEGIN', JSON.stringify(record)],
    ['SNAPSHOT', 'i', 0, 0, file],
    ['LOADED', 'i', 0, 'file', 0],
  ];
  const commands = encodeCommands(steps.map((step) => ['CLUSTER', 'IMPORT', ...step]));
  await eventually('the key is imported', async () => {
    const replies = await TestClient.with(port, (client) => client.write(commands).take(3));
    expect(replies).toEqual(['OK', 'OK', 'OK']);
  });
}

const untilRewritten = (server: ServerProcess) =>
  until('no rewrite runs', async () => (await infoNumber(server, 'aof_rewrite_in_progress')) === 0);

const isPrimary = async (server: ServerProcess) =>
  /role:master/.test(await server.text('INFO', 'replication'));

function testRelease({ commit, hasImport }: (typeof RELEASES)[number]): void {
  const folder = useFolder();
  const fleet = new Fleet();
  const appenders: Appender[] = [];
  let released = '';
  beforeAll(async () => {
    released = await buildReleasedServer(commit, folder);
  });
  afterEach(async () => {
    const stopped = appenders.splice(0).map((one) => one.stop());
    await Promise.all([fleet.dispose(), ...stopped]);
  });

  it.each([
    { name: 'without durable writes', shards: 3, nodes: 6, isDurable: false },
    { name: 'with durable writes', shards: 3, nodes: 6, isDurable: true },
    { name: 'of one durable shard', shards: 1, nodes: 3, isDurable: true },
    { name: 'with RDB files', shards: 1, nodes: 2, isDurable: false, files: ['--save', '3600 1'] },
  ])(
    '$name is upgraded under writes, and loses none',
    async ({ shards, nodes, isDurable, files = APPENDS }) => {
      const kinds = Array.from({ length: nodes }, () => ({ ...slotmeshNode, args: [released] }));
      const servers = await fleet.start(kinds, [...DIRECTIVES, ...files]);
      await formCluster(servers.slice(0, shards));
      await joinAll(servers);
      await Promise.all(
        servers.slice(shards).map((one, i) => follow(one, servers[i % shards], servers)),
      );
      const settle = async (at: ServerProcess): Promise<void> => {
        await eventually(
          'check passes',
          () => tool('check', at.address, '--ignore-hosts'),
          PATIENTLY,
        );
        for (const appender of appenders) await appender.writesMore();
      };
      const underManyWrites = async (change: () => Promise<unknown>): Promise<void> => {
        for (const one of appenders) one.pauseMs = PAUSE_MS.busy;
        await Promise.all(appenders.map((one) => one.writesMore()));
        await change();
        for (const one of appenders) one.pauseMs = PAUSE_MS.calm;
      };
      if (isDurable) await tool('durable', servers[0].address, 'on', '--yes');
      for (let i = 0; i < shards; i++) appenders.push(new Appender(servers, i * 6000));
      await settle(servers[0]);

      const givenUp = () =>
        servers
          .flatMap(({ directory }) => readdirSync(directory.path))
          .filter((name) => /set-aside|\.lost-/.test(name));
      // Only the crash may leave a write that no client has had confirmed.
      let ofCrash: string[] = [];
      for (const [i, server] of servers.entries()) {
        await underManyWrites(async () => {
          await tool('failover', server.address, '--from', server.address, '--yes');
          await server.kill('SIGTERM');
        });
        kinds[i].args = [...slotmeshNode.args];
        await server.start();
        await settle(server);
        // A primary of the release crashes while the keepers are mixed.
        if (!isDurable || i !== 0) continue;
        expect(givenUp()).toEqual([]);
        const roles = await Promise.all(servers.map(isPrimary));
        const victim = servers[roles.lastIndexOf(true)];
        await underManyWrites(() => victim.kill());
        for (const appender of appenders) await appender.writesMore();
        await victim.start();
        await settle(victim);
        ofCrash = givenUp();
      }

      for (const appender of appenders) {
        await appender.stop();
        const { key, acknowledged } = appender;
        const read = () => Promise.any(servers.map((one) => one.call('LRANGE', key, 0, -1)));
        const stored = (await eventually('the list is read', read, PATIENTLY)) as string[];
        const promised = new Set(acknowledged);
        expect(stored.filter((value) => promised.has(value))).toEqual(acknowledged);
      }
      expect(givenUp()).toEqual(ofCrash);
    },
    600_000,
  );

  if (hasImport) return;

  it.each([
    { name: 'an RDB file', directives: [], save: 'SAVE' },
    { name: 'an append-only file', directives: APPENDS, save: null },
    { name: 'a rewritten file', directives: APPENDS, save: 'BGREWRITEAOF' },
    { name: 'a file of commands', directives: [...APPENDS, ...PLAIN], save: 'BGREWRITEAOF' },
  ])('refuses $name until an import has finished', async ({ directives, save }) => {
    const kind = { ...slotmeshNode };
    const [node] = await fleet.start([kind], directives);
    const restartAs = async (args: readonly string[]): Promise<void> => {
      await node.kill('SIGTERM');
      kind.args = args;
      await node.start();
    };
    await formCluster([node]);
    await importKey(node);
    if (save !== null) await node.call(save);
    await untilRewritten(node);
    await expect(restartAs([released])).rejects.toThrow(/module importing|'IMPORT'/);
    await restartAs(slotmeshNode.args);
    await eventually('the import ends', () => node.call('CLUSTER', 'IMPORT', 'FINISH', 'i', 0));
    if (save === 'SAVE') await node.call(save);
    else await node.logged('AOF rewrite finished successfully');
    await restartAs([released]);
    expect(await eventually('the node serves', () => node.call('GET', 'key'))).toBe('value');
  });

  it('is no replica until an import has finished', async () => {
    const servers = await fleet.start([slotmeshNode, { ...slotmeshNode, args: [released] }]);
    const [primary, replica] = servers;
    await formCluster([primary]);
    await joinAll(servers);
    await importKey(primary);
    await replica.call('CLUSTER', 'REPLICATE', await primary.text('CLUSTER', 'MYID'));
    await replica.logged('module importing');
    expect(await replica.call('DBSIZE')).toBe(0);
    await primary.call('CLUSTER', 'IMPORT', 'FINISH', 'i', 0);
    await until('the replica has the key', async () => (await replica.call('DBSIZE')) === 1);
  });
}

for (const release of RELEASES) {
  const { commit, version } = release;
  describeIfInstalled(
    `the commit ${commit}`,
    hasRelease(commit),
    `a cluster of ${version}`,
    () => testRelease(release),
    'by a clone with the whole history',
  );
}

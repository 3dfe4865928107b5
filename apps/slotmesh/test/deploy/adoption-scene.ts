// A cluster of the last release without `--join` adopts it in one rolling restart, while a client writes. main.ts runs this.

import assert from 'node:assert/strict';
import { mkdirSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { Cluster, Redis } from 'ioredis';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { buildReleasedServer } from '../../../../scripts/testing/released-server.ts';
import { ROOT } from '../runbooks/files.ts';
import { type Host, Network, shell } from '../runbooks/hosts.ts';
import { expectKeys, Writer } from '../runbooks/writer.ts';
import { PROBING } from './containers.ts';

/** 0.4.0 */
const RELEASE = 'f5cd44a6';
const SLOTMESH = `${process.execPath} ${ROOT}apps/slotmesh/bin/slotmesh`;
const password = 'secret';
const network = new Network();

function start(host: Host, program: string): Promise<void> {
  mkdirSync(`${host.root}/data`, { recursive: true });
  return host.start(
    `${program} --dir ${host.root}/data --cluster-enabled yes --appendonly yes --cluster-announce-hostname ${host.name} ` +
      `--requirepass ${password} --masterauth ${password} --cluster-node-timeout 5000 --repl-diskless-sync-delay 0`,
  );
}

async function tool(line: string): Promise<void> {
  const { ok, output } = await shell(`${SLOTMESH} ${line}`, { REDISCLI_AUTH: password });
  assert(ok, output);
}

async function field({ name: host }: Host, name: string): Promise<string | undefined> {
  const client = new Redis({ host, password });
  const infos = await Promise.all([client.info('slotmesh'), client.cluster('INFO')]);
  client.disconnect();
  return RegExp(`^${name}:(.*)`, 'm').exec(infos.join('\n'))?.[1];
}

async function untilField(hosts: readonly Host[], name: string, value?: string): Promise<void> {
  for (const host of hosts) {
    const look = async () => assert.equal(await field(host, name), value);
    await eventually(`${name} of ${host.name}`, look, PROBING);
  }
}

async function adopt(released: string, name: string, shards: number, flags: string): Promise<void> {
  console.log(`${name}: a cluster of ${RELEASE} with --shards ${shards} ${flags}`);
  const hosts: Host[] = [];
  for (let i = 1; i <= Math.max(3, 2 * shards); i++) hosts.push(await network.add(name + i));
  const addresses = hosts.map((host) => `${host.name}:6379`);
  const joining = `${SLOTMESH} --join ${addresses.slice(0, 3)} --shards ${shards} ${flags}`;
  await Promise.all(hosts.map((host) => start(host, released)));
  await tool(`create ${addresses.join(' ')} ${flags} --yes`);
  const client = new Cluster(addresses, { redisOptions: { password } });
  const writer = new Writer(name, () => client);

  for (const [i, host] of hosts.entries()) {
    await writer.progress();
    await untilField(hosts.slice(0, i), 'join_state', 'adopting');
    await tool(`failover ${addresses[i]} --from ${host.name} --yes`);
    await host.stop();
    await start(host, joining);
    await untilField([host], 'join_ready', '1');
  }
  await untilField(hosts, 'join_state', 'member');
  await untilField(hosts, 'wanted_shards', String(shards));
  const id = (await field(hosts[0], 'cluster_id')) ?? assert.fail('the cluster has no id');

  console.log(`${name}: it is adopted, and its first node loses its folder`);
  await hosts[0].stop();
  rmSync(`${hosts[0].root}/data`, { recursive: true });
  await start(hosts[0], joining);
  await untilField(hosts, 'join_ready', '1');
  await untilField(hosts, 'cluster_id', id);
  await untilField(hosts, 'cluster_known_nodes', String(hosts.length));
  await eventually('check passes', () => tool(`check ${addresses[0]}`), PROBING);
  await writer.progress();
  await writer.stop();
  await expectKeys(client, writer.acknowledged);
  console.log(`found all ${writer.acknowledged.length} acknowledged writes`);
  client.disconnect();
  await Promise.all(hosts.map((host) => host.stop('SIGKILL')));
}

await network.play(async () => {
  mkdirSync('release');
  const released = `${process.execPath} ${await buildReleasedServer(RELEASE, resolve('release'))}`;
  if (process.argv[2] === 'adoption') await adopt(released, 'plain', 3, '--replicas 1');
  else await adopt(released, 'durable', 1, '--replicas 2 --durable');
});

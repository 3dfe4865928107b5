// Three servers behind three Sentinel addresses: a single shard of ours, or Valkey with its Sentinels.

import { ask, RespConnection } from '../../../../scripts/testing/clients/resp-connection.ts';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { VALKEY_9 } from '../../../../scripts/testing/newer-servers.ts';
import { freePort } from '../../../../scripts/testing/ports.ts';
import { ReplicaCluster } from '../../../../scripts/testing/servers/replica-cluster.ts';
import { ServerProcess, slotmeshNode } from '../../../../scripts/testing/servers/server-process.ts';
import { NAME } from './libraries.ts';

export const HOST = '127.0.0.1';
export const NODE_TIMEOUT_MS = 2000;
/** A Sentinel sends a PING once a second, so this is about the least that works. The default is 30 s. */
export const DOWN_AFTER_MS = 1000;
const FAILOVER_TIMEOUT_MS = 5000;
const SETTLE = { timeoutMs: 90_000, intervalMs: 50 };

export interface Service {
  readonly name: string;
  readonly servers: readonly ServerProcess[];
  readonly sentinelPorts: readonly number[];
  /** Starts a server again that was killed. */
  revive(server: ServerProcess): Promise<void>;
  /** Resolves when the next failover can begin. */
  untilSettled(): Promise<void>;
  dispose(): Promise<void>;
}

/** The server that all Sentinels name. */
export function primaryOf({ servers, sentinelPorts }: Service): Promise<ServerProcess> {
  const agreed = async (): Promise<ServerProcess> => {
    const answers = await Promise.all(
      sentinelPorts.map((port) => ask(port, 'SENTINEL', 'get-master-addr-by-name', NAME)),
    );
    const primary = servers.find(({ port }) => answers.every((one) => one === `${HOST},${port}`));
    if (primary === undefined) throw new Error(`they name ${answers.join(' ')}`);
    return primary;
  };
  return eventually('the Sentinels agree', agreed, SETTLE);
}

/** Resolves when each Sentinel knows all others, and all replicas as connected. */
function untilKnown({ servers, sentinelPorts }: Service): Promise<void> {
  const check = async (sentinel: RespConnection): Promise<void> => {
    const replicas = await sentinel.text('SENTINEL', 'replicas', NAME);
    const others = await sentinel.text('SENTINEL', 'sentinels', NAME);
    const count = (text: string, part: string): number => text.split(part).length - 1;
    const isKnown =
      count(replicas, 'flags,slave,link') === servers.length - 1 &&
      count(replicas, 'master-link-status,ok') === servers.length - 1 &&
      count(others, 'flags,sentinel,') === sentinelPorts.length - 1;
    if (!isKnown) throw new Error(`${replicas} ${others}`);
  };
  const checkAll = async (): Promise<void> => {
    for (const port of sentinelPorts) await RespConnection.with(port, check);
  };
  return eventually('the Sentinels know all servers', checkAll, SETTLE);
}

/** With durable writes. A node that is killed takes its Sentinel port along. */
export async function startSlotmesh(): Promise<Service> {
  const sentinelPorts = [await freePort(), await freePort(), await freePort()];
  const cluster = await ReplicaCluster.start({
    ...{ kind: slotmeshNode, primaries: 1, replicasPerPrimary: 2, durable: true },
    nodeTimeoutMs: NODE_TIMEOUT_MS,
    args: ['--single-shard'],
    ownArgs: sentinelPorts.map((port) => ['--slotmesh-sentinel-port', String(port)]),
  });
  const service: Service = {
    name: 'slotmesh',
    servers: cluster.members.map(({ server }) => server),
    sentinelPorts,
    revive: (server) => server.start(),
    untilSettled: () => cluster.untilSettled().then(() => untilKnown(service)),
    dispose: () => cluster.dispose(),
  };
  return service;
}

/** Its Sentinels are processes of their own, which survive the kills. */
export async function startValkey(serverCount = 3, sentinelCount = 3): Promise<Service> {
  const all: ServerProcess[] = [];
  const dispose = async (): Promise<void> => {
    await Promise.all(all.map((one) => one.dispose()));
  };
  try {
    for (let i = 0; i < serverCount; i++) {
      all.push(await ServerProcess.start(VALKEY_9, ['--cluster-enabled', 'no']));
      if (i > 0) await all[i].call('REPLICAOF', HOST, all[0].port);
    }
    // A Sentinel looks for new replicas only every ten seconds.
    await all[0].call('SET', 'key', 'x');
    await all[0].call('WAIT', serverCount - 1, SETTLE.timeoutMs);
    for (let i = 0; i < sentinelCount; i++) {
      const sentinel = await ServerProcess.start(VALKEY_9, [
        '--cluster-enabled',
        'no',
        '--sentinel',
      ]);
      all.push(sentinel);
      await sentinel.call('SENTINEL', 'MONITOR', NAME, HOST, all[0].port, 2);
      await sentinel.call('SENTINEL', 'SET', NAME, 'down-after-milliseconds', DOWN_AFTER_MS);
      await sentinel.call('SENTINEL', 'SET', NAME, 'failover-timeout', FAILOVER_TIMEOUT_MS);
    }
  } catch (error) {
    await dispose();
    throw error;
  }
  const service: Service = {
    name: VALKEY_9.name,
    servers: all.slice(0, serverCount),
    sentinelPorts: all.slice(serverCount).map(({ port }) => port),
    // The Sentinels would make it a replica only after eight seconds.
    async revive(server) {
      const primary = await primaryOf(service);
      await server.start();
      await server.call('REPLICAOF', HOST, primary.port);
    },
    untilSettled: () => untilKnown(service),
    dispose,
  };
  return service;
}

// The servers of one test file, all ended and removed after it, and the one way to make a cluster of them.

import assert from 'node:assert/strict';
import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { eventually, until, type WaitOptions } from '../eventually.ts';
import { runRedisCli, type ToolResult } from '../redis-server.ts';
import { type Askable, type ClusterNode, clusterInfo, clusterNodes } from './cluster-view.ts';
import { type ServerKind, ServerProcess } from './server-process.ts';

const PATIENTLY: WaitOptions = { timeoutMs: 60_000 };

/** Tests get one from `useFleet`. */
export class Fleet {
  readonly servers: ServerProcess[] = [];

  /** Starts one server of each kind given, all at once. */
  async start(
    kinds: readonly ServerKind[],
    args: readonly string[] = [],
  ): Promise<ServerProcess[]> {
    const started = await Promise.allSettled(kinds.map((kind) => ServerProcess.start(kind, args)));
    const servers = started.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
    this.servers.push(...servers);
    for (const one of started) if (one.status === 'rejected') throw one.reason;
    return servers;
  }

  async dispose(): Promise<void> {
    await Promise.all(this.servers.splice(0).map((server) => server.dispose()));
  }
}

/** Runs `work` with a server of each kind, and stops the whole fleet afterwards. */
export async function withFleet<Result>(
  kinds: readonly ServerKind[],
  args: readonly string[],
  work: (servers: ServerProcess[], fleet: Fleet) => Promise<Result>,
): Promise<Result> {
  const fleet = new Fleet();
  try {
    return await work(await fleet.start(kinds, args), fleet);
  } finally {
    await fleet.dispose();
  }
}

/** Moves slots by CLUSTER MIGRATESLOTS, and waits for its success. */
export async function migrateSlots(
  source: Pick<ServerProcess, 'call'>,
  target: Askable,
  [first, last]: readonly [number, number],
  options: WaitOptions,
): Promise<void> {
  const id = await target.text('CLUSTER', 'MYID');
  await source.call('CLUSTER', 'MIGRATESLOTS', 'SLOTSRANGE', first, last, 'NODE', id);
  const hasEnded = async (): Promise<void> => {
    const [latest] = (await source.call('CLUSTER', 'GETSLOTMIGRATIONS')) as unknown[][];
    assert.ok(latest.includes('success'), String(latest));
  };
  await eventually('the slots have moved', hasEnded, options);
}

/** `redis-cli --cluster create` over the servers, all primaries. */
export function createByRedisCli(
  servers: readonly ServerProcess[],
  options: { readonly timeoutMs?: number } = {},
): Promise<ToolResult> {
  const addresses = servers.map((server) => server.address);
  return runRedisCli(['--cluster', 'create', ...addresses, '--cluster-yes'], {
    timeoutMs: 90_000,
    ...options,
  });
}

/** How the nodes reach each other, where that is not by their plain ports. */
export interface Reach {
  /** The port, and perhaps the bus port, for CLUSTER MEET. */
  readonly portsOf?: (server: ServerProcess) => readonly number[];
}

/** Waits until every server knows every other one. All are introduced directly, because gossip takes seconds. */
export async function introduce(
  servers: readonly ServerProcess[],
  reach: Reach = {},
): Promise<void> {
  const { portsOf = ({ port }) => [port] } = reach;
  const ids = await Promise.all(servers.map((server) => server.text('CLUSTER', 'MYID')));
  // A handshake is given up after a node timeout, which a busy machine may need for it. So MEET is repeated.
  const meetUnknown = async (server: ServerProcess): Promise<boolean> => {
    const nodes = await clusterNodes(server);
    if (nodes.some(({ flags }) => flags.includes('handshake'))) return false;
    const unknown = servers.filter((_, i) => !nodes.some(({ id }) => id === ids[i]));
    for (const other of unknown)
      await server.call('CLUSTER', 'MEET', '127.0.0.1', ...portsOf(other));
    return unknown.length === 0;
  };
  for (const server of servers) {
    await until(`${server.address} knows all nodes`, () => meetUnknown(server), PATIENTLY);
  }
}

/** Makes one cluster of servers, some of which have all slots, and waits until they agree. */
export async function joinAll(servers: readonly ServerProcess[], reach: Reach = {}): Promise<void> {
  await introduce(servers, reach);
  await untilAgreed(servers);
}

/** Joins the servers and gives them equal shares of the slots, without redis-cli's care for distinct epochs. */
export async function formClusterByHand(servers: readonly ServerProcess[]): Promise<void> {
  for (const [i, server] of servers.entries()) {
    const [start, next] = [i, i + 1].map((n) => Math.floor((n * SLOT_COUNT) / servers.length));
    await server.call('CLUSTER', 'ADDSLOTSRANGE', start, next - 1);
  }
  await joinAll(servers);
}

/** Creates the cluster that redis-cli would create, for tests whose subject is not the creation itself. */
export async function formCluster(servers: readonly ServerProcess[]): Promise<void> {
  for (const [i, server] of servers.entries()) {
    const [start, next] = [i, i + 1].map((n) => Math.round((n * SLOT_COUNT) / servers.length));
    await server.call('CLUSTER', 'SET-CONFIG-EPOCH', i + 1);
    await server.call('CLUSTER', 'ADDSLOTSRANGE', start, next - 1);
  }
  await joinAll(servers);
}

/** Makes a member of `cluster` a replica. Resolves when it has the data, its primary lists it as online, and all members know its role. */
export async function follow(
  replica: ServerProcess,
  primary: ServerProcess,
  cluster: readonly ServerProcess[],
): Promise<void> {
  const [id, primaryId] = await Promise.all(
    [replica, primary].map((one) => one.text('CLUSTER', 'MYID')),
  );
  await replica.call('CLUSTER', 'REPLICATE', primaryId);
  const isFollowing = async (): Promise<void> => {
    assert.match(await replica.text('INFO', 'replication'), /master_link_status:up/);
    const replicas = await primary.text('INFO', 'replication');
    assert.match(replicas, /state=online/);
    assert.doesNotMatch(replicas, /,state=(?!online)/);
    // Redis can know a new member before it knows that member's slots.
    const [told, learned] = await Promise.all(
      [primary, replica].map(
        async (one) => (await clusterNodes(one)).find((node) => node.id === primaryId)?.slots,
      ),
    );
    assert.deepEqual(learned, told, 'the replica does not know the slots of its primary');
    for (const member of cluster) {
      const line = (await clusterNodes(member)).find((node) => node.id === id);
      assert.equal(line?.primaryId, primaryId, `${member.address} does not know that`);
    }
  };
  await eventually(`${replica.address} follows ${primary.address}`, isFollowing, PATIENTLY);
}

/**
 * What every member must report alike about every node. Links and times differ by nature, `myself` too; slots and epochs
 * must not.
 */
function commonView(nodes: readonly ClusterNode[]): string {
  return nodes
    .map(({ id, address, busPort, flags, primaryId, configEpoch, slots }) => {
      const common = flags.filter((flag) => flag !== 'myself').join(',');
      return `${id} ${address}@${busPort} ${common} ${primaryId} ${configEpoch} ${slots}`;
    })
    .sort()
    .join('\n');
}

/**
 * Waits until all servers know all of them and nobody else, say the same of each, with distinct config epochs for the
 * primaries, links up, and the cluster's state is ok. Gives the nodes as the first server lists them.
 */
export function untilAgreed(
  servers: readonly ServerProcess[],
  options: WaitOptions & {
    /** Where the servers say that they listen: what they announce, where that is something else. */
    readonly announcedPorts?: readonly number[];
  } = {},
): Promise<ClusterNode[]> {
  const { announcedPorts = servers.map((server) => server.port) } = options;
  const ports = [...announcedPorts].sort((a, b) => a - b);
  return eventually(
    `${servers.length} nodes agree`,
    async () => {
      const views = await Promise.all(servers.map(clusterNodes));
      const infos = await Promise.all(servers.map(clusterInfo));
      const known = views[0].map(({ port }) => port).sort((a, b) => a - b);
      const wrong = [
        ...(known.join() === ports.join() ? [] : [`known are ${known}, running ${ports}`]),
        ...views.flatMap((view, i) =>
          commonView(view) === commonView(views[0]) ? [] : [`${servers[i].address} differs`],
        ),
        ...infos.flatMap((info, i) =>
          info.get('cluster_state') === 'ok' ? [] : [`${servers[i].address} is not ok`],
        ),
        ...(new Set(infos.map((info) => info.get('cluster_current_epoch'))).size === 1
          ? []
          : ['current epochs differ']),
        ...views
          .flat()
          .flatMap(({ linkState, flags, address }) =>
            linkState === 'connected' && !flags.some((flag) => /fail|handshake|noaddr/.test(flag))
              ? []
              : [`${address} is ${linkState} and ${flags}`],
          ),
        ...(distinctEpochs(views[0]) ? [] : ['primaries share a config epoch']),
      ];
      if (wrong.length > 0) {
        const text = views.map((view, i) => `${servers[i].address}\n${commonView(view)}`);
        throw new Error([...new Set(wrong), ...text].join('\n'));
      }
      return views[0];
    },
    { ...PATIENTLY, ...options },
  );
}

function distinctEpochs(nodes: readonly ClusterNode[]): boolean {
  const epochs = nodes.filter(({ primaryId }) => primaryId === '-').map((node) => node.configEpoch);
  return new Set(epochs).size === epochs.length;
}

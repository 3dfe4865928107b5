// Forms a cluster of running nodes with an operator's commands: each primary gets its slots and a unique epoch, all nodes
// meet the first, the others become replicas, and all are polled until they agree. Every step is idempotent. So the next
// start completes an interrupted one, and leaves an existing cluster unchanged, even after failovers.

import { setTimeout as delay } from 'node:timers/promises';
import { createTlsClient, ServerConnection, type TlsSettings } from '@slotmesh/connect';
import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { slotShare } from '@slotmesh/crc16-slots/internal';
import { type OptionRules, option, readOptions } from '@slotmesh/machine/internal';
import { loginCommands, ReplyError } from '@slotmesh/resp';
import { infoOf, textOf } from '@slotmesh/resp/internal';
import { type ClusterView, clusterViewOf, type KnownNode } from '@slotmesh/slot-migration';

/** Where a node listens. */
export interface NodeEndpoint {
  readonly host: string;
  readonly port: number;
  readonly busPort: number;
}

/** A node as the cluster shows it. */
export interface FormedNode {
  readonly id: string;
  readonly port: number;
  /** `0-5460`; empty for a replica. */
  readonly slots: string;
  /** The port of its primary; null for a primary. */
  readonly primaryPort: number | null;
}

/** How to form a cluster of running nodes. */
export interface FormOptions {
  /** Replicas per primary; default 0. The primaries come first among the nodes, then a replica of each, and so on. */
  readonly replicas?: number;
  /** Turns durable writes on. Default: they stay as they are. */
  readonly durable?: boolean;
  /** The password of the default user; empty if the nodes need none. */
  readonly password?: string;
  /** For nodes whose ports have TLS. */
  readonly tls?: TlsSettings;
  /** The timeout of the whole operation. */
  readonly timeoutMs: number;
  /** Aborts the operation. */
  readonly signal?: AbortSignal;
}

const RULES: OptionRules<FormOptions> = {
  replicas: option.amount,
  timeoutMs: option.number,
  durable: option.flag,
  password: option.textOrNumber,
  tls: option.objectOrTrue,
  signal: option.object,
};

/** The nodes did not agree in time. */
export class AgreementError extends Error {
  override readonly name = 'AgreementError';
  readonly code = 'NO_AGREEMENT';
}

const POLL_MS = 20;
const REPLY_TIMEOUT_MS = 10_000;
/** In a cluster of up to this many nodes, every node meets every other directly. */
const MESH_MAX = 12;

/**
 * Resolves when these nodes agree and serve every slot. They may know other nodes that are down. Rejects with an {@link
 * AgreementError} on timeout.
 */
export async function formCluster(
  nodes: readonly NodeEndpoint[],
  given: FormOptions,
): Promise<FormedNode[]> {
  const options = readOptions(RULES, given);
  const tls = createTlsClient(options.tls, nodes);
  const login = loginCommands({ password: options.password });
  const clients: ServerConnection[] = [];
  try {
    for (const node of nodes)
      clients.push(await ServerConnection.open(node, login, REPLY_TIMEOUT_MS, tls));
    const primaries = nodes.length / (1 + (options.replicas ?? 0));
    for (const [i, client] of clients.entries()) await prepare(client, i, primaries);
    for (const [i, client] of clients.entries()) {
      // All nodes meet the first and discover each other by gossip. In a small cluster, direct MEETs are quicker.
      for (const other of nodes.slice(0, nodes.length <= MESH_MAX ? i : Math.min(i, 1))) {
        await call(client, 'CLUSTER', 'MEET', other.host, other.port, other.busPort);
      }
    }
    await until(() => disagreement(clients), options);
    if (primaries < nodes.length) await addReplicas(clients, primaries);
    await until(async () => (await disagreement(clients)) ?? (await unfollowed(clients)), options);
    if (options.durable) await until(() => makeDurable(clients), options);
    return await describe(clients[0], nodes);
  } finally {
    for (const client of clients) client.close();
  }
}

/**
 * Gives a new node its config epoch, and its slots if it is one of the first `primaries`. Nodes that become replicas later get
 * an epoch of their own too: nodes with equal epochs would have to settle that by gossip first, which takes seconds.
 */
async function prepare(client: ServerConnection, index: number, primaries: number): Promise<void> {
  const info = infoOf(await call(client, 'CLUSTER', 'INFO'));
  const isAlone = info.get('cluster_known_nodes') === '1';
  if (index < primaries && isAlone && info.get('cluster_slots_assigned') === '0') {
    const { start, end } = slotShare(index, primaries);
    await call(client, 'CLUSTER', 'ADDSLOTSRANGE', start, end);
  }
  if (isAlone && info.get('cluster_my_epoch') === '0') {
    await call(client, 'CLUSTER', 'SET-CONFIG-EPOCH', index + 1);
  }
}

/** Makes a replica of every node after the primaries that has neither slots nor a primary. */
async function addReplicas(clients: readonly ServerConnection[], primaries: number): Promise<void> {
  const ids = await Promise.all(clients.map((client) => call(client, 'CLUSTER', 'MYID')));
  for (let i = primaries; i < clients.length; i++) {
    const { nodes, importing } = await viewOf(clients[i]);
    const entryOf = (id: string) => nodes.find((node) => node.id === id) as KnownNode;
    const { primary, slots } = entryOf(ids[i]);
    if (primary !== null || slots.count > 0 || importing.size > 0) continue;
    const planned = entryOf(ids[i % primaries]);
    await call(clients[i], 'CLUSTER', 'REPLICATE', planned.primary ?? planned.id);
  }
}

/** A replica that has not finished its synchronization; null if there is none. */
async function unfollowed(clients: readonly ServerConnection[]): Promise<string | null> {
  for (const client of clients) {
    const info = infoOf(await call(client, 'INFO', 'replication'));
    if (info.get('role') === 'slave' && info.get('master_link_status') !== 'up') {
      return `a replica does not have the data of the node on port ${info.get('master_port')} yet`;
    }
  }
  return null;
}

/** Orders each primary to turn durable writes on. Returns what is missing; null if all nodes are members. */
async function makeDurable(clients: readonly ServerConnection[]): Promise<string | null> {
  let problem: string | null = null;
  for (const client of clients) {
    const info = infoOf(await call(client, 'INFO', 'slotmesh'));
    if (!info.has('durable_mode') && info.get('slots_owned') !== '0') {
      // It refuses until the links to its replicas are proven.
      problem = await call(client, 'CLUSTER', 'DURABLE', 'ON').catch(
        (error: Error) => error.message,
      );
    } else if (info.get('durable_mode') !== 'on' || info.get('durable_stall') !== 'none') {
      problem ??= info.get('durable_stall_reason') ?? 'a node does not know of durable writes yet';
    }
  }
  return problem;
}

/** A node answers LOADING for a moment while it loads data. */
function whileLoading(error: Error): string {
  if (error.message.startsWith('LOADING ')) return 'a node is loading its data';
  throw error;
}

/** Polls until no problem is reported. */
async function until(ask: () => Promise<string | null>, options: FormOptions): Promise<void> {
  const giveUpAt = performance.now() + options.timeoutMs;
  for (;;) {
    options.signal?.throwIfAborted();
    const problem = await ask().catch(whileLoading);
    if (problem === null) return;
    if (performance.now() > giveUpAt) {
      throw new AgreementError(`the nodes do not agree: ${problem}`);
    }
    await delay(POLL_MS);
  }
}

/** Why these nodes do not yet serve all slots or agree on their owners; null if they do. */
async function disagreement(clients: readonly ServerConnection[]): Promise<string | null> {
  const views: ClusterView[] = [];
  for (const client of clients) {
    const state = infoOf(await call(client, 'CLUSTER', 'INFO')).get('cluster_state');
    if (state !== 'ok') return `cluster_state:${state}`;
    views.push(await viewOf(client));
  }
  const running = new Set(views.map(({ self }) => self));
  for (const { nodes } of views) {
    const known = nodes.filter(({ id, flags }) => running.has(id) && !flags.includes('handshake'));
    if (known.length !== clients.length) {
      return `${known.length} of ${clients.length} nodes know each other`;
    }
    const served = known.reduce((sum, { slots }) => sum + slots.count, 0);
    if (served !== SLOT_COUNT) {
      return `${SLOT_COUNT - served} slots belong to nodes that do not run`;
    }
  }
  const isSame = new Set(views.map(signature)).size === 1;
  return isSame ? null : 'slots and epochs differ from node to node';
}

/**
 * Ids, roles, epochs and slots of all nodes. Includes handshakes and failures, but not times and links, nor open slots, which only the
 * source and the target know.
 */
function signature({ nodes }: ClusterView): string {
  const lines = nodes.map(({ id, flags, primary, configEpoch, slots }) =>
    [id, flags.filter((flag) => flag !== 'myself'), primary, configEpoch, slots].join(' '),
  );
  return lines.sort().join('\n');
}

async function describe(
  client: ServerConnection,
  nodes: readonly NodeEndpoint[],
): Promise<FormedNode[]> {
  const known = (await viewOf(client)).nodes;
  return nodes.map(({ port }) => {
    const node = known.find((one) => one.port === port);
    if (node === undefined) throw new Error(`no node of the cluster listens on port ${port}`);
    const primaryPort = known.find(({ id }) => id === node.primary)?.port ?? null;
    return { id: node.id, port, slots: String(node.slots), primaryPort };
  });
}

async function viewOf(client: ServerConnection): Promise<ClusterView> {
  return clusterViewOf(await call(client, 'CLUSTER', 'NODES'));
}

/** The reply as text. An error reply rejects. */
async function call(client: ServerConnection, ...args: (string | number)[]): Promise<string> {
  const reply = await client.call(args.map(String), REPLY_TIMEOUT_MS);
  if (reply instanceof ReplyError) throw new Error(reply.message);
  return textOf(reply);
}

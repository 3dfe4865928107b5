// CLUSTER SLOTS, as in Valkey 9.1: the nodes that serve each range of slots.

import type { NodeIndex } from '../node.ts';
import type { Topology } from '../topology.ts';
import {
  clientAddress,
  clientPort,
  endpointTypeOf,
  preferredEndpoint,
  readViewOptions,
  shownOffset,
  type ViewOptions,
} from './endpoint.ts';
import { followersInOrder } from './order.ts';

/** A node that serves a range. In the reply an array of four, with `metadata` as a map. */
export interface SlotsNode {
  /** Null = unknown: the client uses the host that it is connected to. */
  readonly endpoint: string | null;
  readonly port: number;
  readonly id: string;
  /** The addresses besides the endpoint, `ip` before `hostname`. */
  readonly metadata: readonly (readonly [name: 'ip' | 'hostname', value: string])[];
  /** `availability-zone`, the last entry of the map. Missing if the node announces none. */
  readonly availabilityZone?: string;
}

/** Adjacent slots of one primary, including both ends. */
export interface SlotsEntry {
  readonly start: number;
  readonly end: number;
  /** The primary, then its replicas by id. */
  readonly nodes: readonly SlotsNode[];
}

/**
 * The ranges in the order of their slots. Replicas that have failed or have no data (offset 0) are
 * left out, except those of a doubted primary: its clients may know no other node to ask.
 * The result changes only with {@link Topology.revision} and the options.
 */
export function slotsView(topology: Topology, given: ViewOptions = {}): SlotsEntry[] {
  const options = readViewOptions(given);
  const entries: SlotsEntry[] = [];
  const followers = followersInOrder(topology);
  addPossibleSuccessors(topology, followers, options.doubted?.keys() ?? []);
  for (const owner of topology.nodes()) {
    const slots = topology.slotsOf(owner);
    if (slots.count === 0) continue;
    const nodes = servingNodes(topology, owner, followers.get(owner) ?? [], options);
    for (const { start, end } of slots.ranges()) entries.push({ start, end, nodes });
  }
  return entries.sort((a, b) => a.start - b.start);
}

function servingNodes(
  topology: Topology,
  primary: NodeIndex,
  replicas: readonly NodeIndex[],
  options: ViewOptions,
): SlotsNode[] {
  const first = options.doubted?.get(primary);
  const namesAll = first !== undefined;
  const available = replicas.filter(
    (node) => namesAll || (!topology.isFail(node) && shownOffset(topology, node, options) !== 0),
  );
  const nodes = new Set([first ?? primary, primary, ...available]);
  return [...nodes].map((node) => slotsNode(topology, node, options));
}

/** Adds the other nodes of each doubted primary's shard. Right after a promotion, the table does not list them as its replicas yet. */
function addPossibleSuccessors(
  topology: Topology,
  followers: Map<NodeIndex, NodeIndex[]>,
  doubted: Iterable<NodeIndex>,
): void {
  const byShard = new Map([...doubted].map((primary) => [topology.shardIdOf(primary), primary]));
  byShard.delete('');
  if (byShard.size === 0) return;
  for (const node of topology.nodes()) {
    const primary = byShard.get(topology.shardIdOf(node));
    if (primary === undefined || topology.isVoter(node)) continue;
    if (topology.primaryOf(node) === primary || topology.addressOf(node).host === '') continue;
    followers.set(primary, [...(followers.get(primary) ?? []), node]);
  }
}

function slotsNode(topology: Topology, node: NodeIndex, options: ViewOptions): SlotsNode {
  const type = endpointTypeOf(topology, node, options);
  const address = clientAddress(topology, node, options);
  const { hostname, availabilityZone } = topology.labelsOf(node);
  const metadata: [name: 'ip' | 'hostname', value: string][] = [];
  if (type !== 'ip') metadata.push(['ip', address.host]);
  if (type !== 'hostname' && hostname !== '') metadata.push(['hostname', hostname]);
  return {
    endpoint: type === 'unknown-endpoint' ? null : preferredEndpoint(topology, node, options),
    port: clientPort(address, options),
    id: topology.idOf(node),
    metadata,
    ...(availabilityZone !== '' && { availabilityZone }),
  };
}

// The text of CLUSTER INFO, with the lines, names and order of Valkey 9.1.

import type { Topology } from '../topology.ts';
import { shownConfigEpoch } from './nodes-text.ts';

type Field = readonly [name: string, value: number | string];

/** The number of bus messages of one type. */
export interface BusTypeCount {
  /**
   * Redis's name: `ping`, `pong`, `meet`, `fail`, `publish`, `auth-req`, `auth-ack`, `update`,
   * `mfstart`...
   */
  readonly type: string;
  readonly sent: number;
  readonly received: number;
}

/** The counters in CLUSTER INFO that are not in the table. */
export interface ClusterInfoFacts {
  /** In the order of the type numbers on the wire. Types that were never seen may be missing. */
  readonly messageCounts: Iterable<BusTypeCount>;
  /** Bytes on the bus: of all messages, of published ones, and of those of modules. Missing: there are no such lines. */
  readonly byteCounts?: Readonly<Record<'all' | 'pubsub' | 'module', Omit<BusTypeCount, 'type'>>>;
  /** How often a link was closed because it exceeded `cluster-link-sendbuf-limit`. */
  readonly linksBufferLimitExceeded: number;
  /** This node refuses writes to its slots. The state is `fail` then, because clients wait for `ok` before they write. */
  readonly refusesWrites?: boolean;
}

/** CLUSTER INFO: `name:value` lines that end with CR LF. Types without messages are left out. */
export function clusterInfoText(topology: Topology, facts: ClusterInfoFacts): string {
  const lines = clusterInfoFields(topology, facts).map(([name, value]) => `${name}:${value}\r\n`);
  return lines.join('');
}

/** The lines of {@link clusterInfoText}, as names and values. */
export function clusterInfoFields(topology: Topology, facts: ClusterInfoFacts): Field[] {
  const counts = [...facts.messageCounts];
  return [
    ['cluster_state', facts.refusesWrites ? 'fail' : topology.clusterState],
    ...stateFields(topology),
    ...countFields(counts, 'sent'),
    ...countFields(counts, 'received'),
    ...byteFields(facts),
    ['total_cluster_links_buffer_limit_exceeded', facts.linksBufferLimitExceeded],
  ];
}

function stateFields(topology: Topology): Field[] {
  const slots = { ok: 0, pfail: 0, fail: 0 };
  const nodes = { ...slots };
  const voters = { ...slots };
  for (const node of topology.nodes()) {
    const health = topology.isFail(node) ? 'fail' : topology.isPfail(node) ? 'pfail' : 'ok';
    slots[health] += topology.slotsOf(node).count;
    nodes[health]++;
    if (topology.isVoter(node)) voters[health]++;
  }
  return [
    ['cluster_slots_assigned', slots.ok + slots.pfail + slots.fail],
    ['cluster_slots_ok', slots.ok],
    ['cluster_slots_pfail', slots.pfail],
    ['cluster_slots_fail', slots.fail],
    ['cluster_nodes_pfail', nodes.pfail],
    ['cluster_nodes_fail', nodes.fail],
    ['cluster_voting_nodes_pfail', voters.pfail],
    ['cluster_voting_nodes_fail', voters.fail],
    ['cluster_known_nodes', topology.size],
    ['cluster_size', topology.census.voters],
    ['cluster_current_epoch', topology.currentEpoch],
    ['cluster_my_epoch', shownConfigEpoch(topology, topology.self)],
  ];
}

function byteFields({ byteCounts }: ClusterInfoFacts): Field[] {
  if (byteCounts === undefined) return [];
  const { all, pubsub, module } = byteCounts;
  return [
    ['cluster_stats_bytes_sent', all.sent],
    ['cluster_stats_bytes_received', all.received],
    ['cluster_stats_pubsub_bytes_sent', pubsub.sent],
    ['cluster_stats_pubsub_bytes_received', pubsub.received],
    ['cluster_stats_module_bytes_sent', module.sent],
    ['cluster_stats_module_bytes_received', module.received],
  ];
}

function countFields(counts: readonly BusTypeCount[], way: 'sent' | 'received'): Field[] {
  const fields: Field[] = [];
  let total = 0;
  for (const count of counts) {
    if (count[way] === 0) continue;
    fields.push([`cluster_stats_messages_${count.type}_${way}`, count[way]]);
    total += count[way];
  }
  fields.push([`cluster_stats_messages_${way}`, total]);
  return fields;
}

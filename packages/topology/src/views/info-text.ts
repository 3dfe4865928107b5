// The text of CLUSTER INFO, with the lines, names and order of Redis 7.0.15.

import type { Topology } from '../topology.ts';
import { shownConfigEpoch } from './nodes-text.ts';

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
  /** How often a link was closed because it exceeded `cluster-link-sendbuf-limit`. */
  readonly linksBufferLimitExceeded: number;
  /** This node refuses writes to its slots. The state is `fail` then, because clients wait for `ok` before they write. */
  readonly refusesWrites?: boolean;
}

/** CLUSTER INFO: `name:value` lines that end with CR LF. Types without messages are left out. */
export function clusterInfoText(topology: Topology, facts: ClusterInfoFacts): string {
  const counts = [...facts.messageCounts];
  const lines = [
    `cluster_state:${facts.refusesWrites ? 'fail' : topology.clusterState}`,
    ...stateLines(topology),
    ...countLines(counts, 'sent'),
    ...countLines(counts, 'received'),
    `total_cluster_links_buffer_limit_exceeded:${facts.linksBufferLimitExceeded}`,
  ];
  return lines.map((line) => `${line}\r\n`).join('');
}

function stateLines(topology: Topology): string[] {
  const slots = { ok: 0, pfail: 0, fail: 0 };
  let size = 0;
  for (const node of topology.nodes()) {
    const { count } = topology.slotsOf(node);
    if (count > 0) size++;
    if (topology.isFail(node)) slots.fail += count;
    else if (topology.isPfail(node)) slots.pfail += count;
    else slots.ok += count;
  }
  return [
    `cluster_slots_assigned:${slots.ok + slots.pfail + slots.fail}`,
    `cluster_slots_ok:${slots.ok}`,
    `cluster_slots_pfail:${slots.pfail}`,
    `cluster_slots_fail:${slots.fail}`,
    `cluster_known_nodes:${topology.size}`,
    `cluster_size:${size}`,
    `cluster_current_epoch:${topology.currentEpoch}`,
    `cluster_my_epoch:${shownConfigEpoch(topology, topology.self)}`,
  ];
}

function countLines(counts: readonly BusTypeCount[], way: 'sent' | 'received'): string[] {
  const lines: string[] = [];
  let total = 0;
  for (const count of counts) {
    if (count[way] === 0) continue;
    lines.push(`cluster_stats_messages_${count.type}_${way}:${count[way]}`);
    total += count[way];
  }
  lines.push(`cluster_stats_messages_${way}:${total}`);
  return lines;
}

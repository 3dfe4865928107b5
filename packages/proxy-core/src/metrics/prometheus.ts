// The proxy's metrics for Prometheus.

import type { MemoryBudget } from '@slotmesh/machine';
import { type MetricFamily, MetricsPage } from '@slotmesh/metrics';
import type { Metrics } from './metrics.ts';

/** Numbers that are read for each request to `/metrics`. */
export interface Gauges {
  readonly clients: number;
  /** Open connections to nodes: shared ones, and those that one client has for itself. */
  readonly sharedLinks: number;
  readonly pinnedLinks: number;
  /** Connections that wait for the next client that needs one. */
  readonly pooledLinks: number;
  /** Commands that wait for the reply of a node. */
  readonly waitingCommands: number;
  readonly primaries: number;
}

const PREFIX = 'slotmesh_proxy_';
/** Metrics of which several workers have no sum: each of them sees the whole cluster, or keys that the others see as well. */
export const LARGEST_COUNTS: readonly string[] = [
  ...['primaries', 'hottest_key_requests', 'biggest_key_bytes'],
];

const NODE_ERRORS = family(
  'node_errors_total',
  'counter',
  'Errors of nodes by first word, also redirections',
);
const BY_COMMAND = family(
  'command_seconds',
  'histogram',
  'Time from the arrival of a command to the reply of a node',
);
const BY_NODE = family('node_seconds', 'histogram', 'The same time by node');

/** All metrics. */
export function formatMetrics(metrics: Metrics, gauges: Gauges, budget: MemoryBudget): string {
  const page = new MetricsPage();
  const counter = (name: string, help: string, value: number): void =>
    page.add(family(name, 'counter', help), value);
  const gauge = (name: string, help: string, value: number): void =>
    page.add(family(name, 'gauge', help), value);
  counter('commands_total', 'Commands received from clients', metrics.commandCount);
  counter('split_commands_total', 'Commands with keys in several slots', metrics.splitCount);
  counter('clients_accepted_total', 'Clients accepted', metrics.clientCount);
  counter('lost_connections_total', 'Failed connections to nodes', metrics.lostLinkCount);
  gauge('clients', 'Connected clients', gauges.clients);
  gauge('shared_connections', 'Connections to nodes that clients share', gauges.sharedLinks);
  gauge('pinned_connections', 'Connections to nodes for one client', gauges.pinnedLinks);
  gauge('pooled_connections', 'Free connections for one client', gauges.pooledLinks);
  gauge('waiting_commands', 'Commands without a reply', gauges.waitingCommands);
  gauge('primaries', 'Primaries in the table of slots', gauges.primaries);
  gauge('memory_budget_bytes', 'Limit of the working memory', budget.limitBytes);
  gauge('memory_budget_used_bytes', 'Working memory that is held', budget.usedBytes);
  counter('memory_budget_refusals_total', 'Work that did not fit', budget.refusals);
  // Without the names: keys can contain personal data, and each would be a time series of its own.
  const hottest = metrics.keys.hottest()[0]?.[1] ?? 0;
  const biggest = metrics.keys.biggest()[0]?.[1] ?? 0;
  gauge('hottest_key_requests', 'Requests for the hottest key in the last minute', hottest);
  gauge('biggest_key_bytes', 'Size of the biggest key of the last ten minutes', biggest);
  for (const [error, count] of metrics.errors) page.add(NODE_ERRORS, count, { error });
  for (const [command, latency] of metrics.byCommand) {
    latency.addTo(page, BY_COMMAND, { command: command?.fullName ?? 'other' });
  }
  for (const [node, latency] of metrics.byNode) latency.addTo(page, BY_NODE, { node });
  return page.text();
}

function family(name: string, type: MetricFamily['type'], help: string): MetricFamily {
  return { name: PREFIX + name, type, help };
}

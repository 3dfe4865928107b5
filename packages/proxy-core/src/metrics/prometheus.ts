// The text format of Prometheus.

import type { Histogram } from './histogram.ts';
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

/** All metrics. */
export function formatMetrics(metrics: Metrics, gauges: Gauges): string {
  return [
    counter('commands_total', 'Commands received from clients', metrics.commandCount),
    counter('split_commands_total', 'Commands with keys in several slots', metrics.splitCount),
    counter('clients_accepted_total', 'Clients accepted', metrics.clientCount),
    counter('lost_connections_total', 'Failed connections to nodes', metrics.lostLinkCount),
    gauge('clients', 'Connected clients', gauges.clients),
    gauge('shared_connections', 'Connections to nodes that clients share', gauges.sharedLinks),
    gauge('pinned_connections', 'Connections to nodes for one client', gauges.pinnedLinks),
    gauge('pooled_connections', 'Free connections for one client', gauges.pooledLinks),
    gauge('waiting_commands', 'Commands without a reply', gauges.waitingCommands),
    gauge('primaries', 'Primaries in the table of slots', gauges.primaries),
    // Without the names: keys can contain personal data, and each would be a time series of its own.
    gauge(
      ...(['hottest_key_requests', 'Requests for the hottest key in the last minute'] as const),
      metrics.keys.hottest()[0]?.[1] ?? 0,
    ),
    gauge(
      ...(['biggest_key_bytes', 'Size of the biggest key of the last ten minutes'] as const),
      metrics.keys.biggest()[0]?.[1] ?? 0,
    ),
    heading('node_errors_total', 'counter', 'Errors of nodes by first word, also redirections'),
    ...[...metrics.errors].map(
      ([word, count]) => `${PREFIX}node_errors_total{error="${word}"} ${count}\n`,
    ),
    ...histograms(
      ...([
        'command_seconds',
        'Time from the arrival of a command to the reply of a node',
      ] as const),
      [...metrics.byCommand].map(([command, latency]) => [
        `command="${command?.fullName ?? 'other'}"`,
        latency,
      ]),
    ),
    ...histograms(
      ...(['node_seconds', 'The same time by node'] as const),
      [...metrics.byNode].map(([node, latency]) => [`node="${node}"`, latency]),
    ),
  ].join('');
}

function heading(name: string, type: string, help: string): string {
  return `# HELP ${PREFIX}${name} ${help}\n# TYPE ${PREFIX}${name} ${type}\n`;
}

function counter(name: string, help: string, value: number): string {
  return `${heading(name, 'counter', help)}${PREFIX}${name} ${value}\n`;
}

function gauge(name: string, help: string, value: number): string {
  return `${heading(name, 'gauge', help)}${PREFIX}${name} ${value}\n`;
}

function histograms(
  name: string,
  help: string,
  all: readonly (readonly [labels: string, histogram: Histogram])[],
): string[] {
  const lines = all.map(([labels, histogram]) => histogram.format(`${PREFIX}${name}`, labels));
  return [heading(name, 'histogram', help), ...lines];
}

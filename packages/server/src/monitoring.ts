// What a server tells Prometheus and load balancers. The host brings the HTTP.

import { addServer, MetricsPage } from '@slotmesh/metrics';
import type { ServerParts } from './server-parts.ts';

/** See `Server.metrics`. */
export function metricsText({ processor }: ServerParts): string {
  const page = new MetricsPage();
  addServer(page, processor.statistics());
  return page.text();
}

/** See `Server.notReadyReason`. The first reason that applies is the one that an operator has to remove first. */
export function notReadyReason(server: ServerParts): string | null {
  const { state, persistence, processor, cluster } = server;
  if (state === 'stopping' || state === 'over') return 'the server is shutting down';
  if (state !== 'running' || persistence.isLoading) return 'the data are being loaded';
  if (cluster?.definitions?.isComparing) return 'users and functions are being compared';
  if (processor.availability.isBusy && !server.slowScripts.holdsClients)
    return 'a slow script is running';
  // A retired node must not hold up a rollout.
  if (cluster?.automation?.isRetired) return null;
  const reason = serviceObstacle(server);
  return reason && [reason, ...causesOf(server)].join('. ').replace(/[\r\n]/g, ' ');
}

function serviceObstacle({ cluster, replication }: ServerParts): string | null {
  const joining = cluster?.automation?.notReadyReason;
  if (joining) return joining;
  if (cluster?.topology.clusterState === 'fail') return 'the cluster is down';
  if (cluster?.durable?.isDown && (cluster.durable.readableOffset ?? -1) < 0)
    return 'the writes of this shard cannot become durable';
  if (cluster?.holdsLease === false) return 'this primary has no write lease';
  const isBehind = replication.role === 'replica' && (!replication.isLinkUp || replication.isTorn);
  return isBehind ? 'this replica is not in sync with its primary' : null;
}

/** What this node knows to be wrong with its files and its peers, as sentences without a full stop. */
function causesOf({ cluster, replication }: ServerParts): string[] {
  const stall = replication.facts().primaryLink?.stall;
  const causes = [
    cluster?.saveError && `The cluster configuration file cannot be saved: ${cluster.saveError}`,
    cluster?.durable?.machine.record && cluster.durable.stallReason,
    stall && `Replication has stalled: ${stall.reason}`,
  ];
  if (cluster?.automation) {
    const { topology } = cluster;
    const { length } = [...topology.nodes()].filter(
      (one) => topology.isPfail(one) || topology.isFail(one),
    );
    if (length > 0) causes.push(`No answer from ${length} of ${topology.size} nodes`);
  }
  return [...new Set(causes.flatMap((one) => one || []))];
}

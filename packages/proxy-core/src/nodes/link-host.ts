// What a link to a node needs of its proxy, and what it reports.

import type { ClusterNode, RequestRouter, RoutedRequest } from '@slotmesh/router';
import type { Metrics } from '../metrics/metrics.ts';
import type { HostNetwork, HostTime } from '../runtime/host.ts';
import type { Turn } from '../runtime/turn.ts';
import type { IdleLinks } from './idle-links.ts';
import type { NodeHealth } from './node-health.ts';
import type { BrokenLink } from './request-link.ts';
import type { SentScripts } from './sent-scripts.ts';

/** What all links of a proxy have in common. */
export interface LinkHost {
  readonly turn: Turn;
  readonly time: HostTime;
  readonly network: HostNetwork;
  readonly router: RequestRouter;
  readonly metrics: Metrics;
  readonly sentScripts: SentScripts;
  /** The command that asks a node for receipts. */
  readonly openReceipts: Uint8Array;
  readonly health: NodeHealth;
  readonly idleLinks: IdleLinks;
  /** Gives a request to the link that its caller chooses. */
  readonly send: (request: RoutedRequest, node: ClusterNode, isAsking: boolean) => void;
  /** A link has ended with unanswered requests. */
  readonly linkBroke: (link: BrokenLink) => void;
  /** The slot table may be wrong. */
  readonly refresh: () => void;
  /** A node knows no owner of a slot. It may have been reset, and could join another cluster next. */
  readonly slotUnserved: (node: ClusterNode) => void;
  /** A node has refused keys in several slots, which the proxy sends only to a single shard. */
  readonly slotsCrossed: () => void;
  /** A link can be used. */
  readonly nodeAnswered: (node: ClusterNode) => void;
  /** A link has ended for another reason than a decision of the proxy. */
  readonly linkFailed: (node: ClusterNode, reason: string) => void;
}

// Members whose process seems to have ended: their links have closed, and their port refuses a new one.
//
// A firewall or a restarted sidecar looks the same. So a refusal marks no node as failing. Only durable writes act on it, because a
// wrong guess loses nothing there.

import type { Millis } from '@slotmesh/machine';
import { NO_LINK, type NodeIndex, type Topology } from '@slotmesh/topology';

/** A process that is ending may still accept a connection. A sidecar may accept and close them for ever, and is left to the ticks. */
const PROBES_MAX = 3;
/** A member that this process has never heard may only be starting later. Its refusals count after this time. */
const LATE_START_MS = 2000;

export class Refusals {
  readonly #topology: Topology;
  /** The members that have refused a link, and accepted none since, with the time of the first refusal. */
  readonly #refusing = new Map<NodeIndex, Millis>();
  /** How often each member was probed since the message of that time. */
  readonly #probes = new Map<NodeIndex, { readonly heardMs: Millis; readonly count: number }>();

  constructor(topology: Topology) {
    this.#topology = topology;
  }

  has(node: NodeIndex, nowMs: Millis): boolean {
    const topology = this.#topology;
    const sinceMs = this.#refusing.get(node);
    if (sinceMs === undefined || topology.inboundLink(node) !== NO_LINK) return false;
    return topology.dataReceivedMs(node) !== 0 || nowMs - sinceMs >= LATE_START_MS;
  }

  noteRefused(node: NodeIndex, nowMs: Millis): void {
    if (!this.#refusing.has(node)) this.#refusing.set(node, nowMs);
  }

  /** The member has accepted a link, or has left the table. */
  forget(node: NodeIndex): void {
    this.#refusing.delete(node);
  }

  /** Counts an attempt to connect at once after a link has closed. Returns false if there were too many. */
  mayProbe(node: NodeIndex): boolean {
    const heardMs = this.#topology.dataReceivedMs(node);
    const former = this.#probes.get(node);
    const count = former?.heardMs === heardMs ? former.count + 1 : 1;
    this.#probes.set(node, { heardMs, count });
    return heardMs !== 0 && count <= PROBES_MAX;
  }
}

// Each node reports its Sentinel port and its own state to all others: at once after a change, and regularly.
//
// A report counts for a node timeout, and only while the link that it came on is open. Nothing is saved. So a node that has just started,
// or is cut off, has no report of a primary, and names none.
//
// A message is a JSON object. A later release may add fields.

import { type LinkId, NO_NODE, type NodeIndex } from '@slotmesh/topology';
import type { SentinelParts } from './parts.ts';

export const MESSAGE_TYPE = 5;
const INTERVAL_MS_MAX = 1000;
const REPORTS_PER_TIMEOUT = 4;
/** Reports leave at the beats, so a shorter node timeout would let them expire in between. */
const VALID_MS_MIN = 500;
const MESSAGE_BYTES_MAX = 1024;
const PORT_MAX = 65_535;

/** `primary`: it serves writes. `replica`: it serves reads, and `unlinked` does so without a link to its primary. `down`: neither. */
const STATES = ['primary', 'replica', 'unlinked', 'down'] as const;

/** What a node says about itself. */
export interface Report {
  /** Its Sentinel port; 0 if it has none. */
  readonly port: number;
  readonly state: (typeof STATES)[number];
  readonly runId: string;
  /** `replica-priority` and `replica-announced`. */
  readonly priority: number;
  readonly isAnnounced: boolean;
}

interface Passage {
  readonly report: Report;
  readonly link: LinkId;
  readonly atMs: number;
}

export class Reports {
  readonly #parts: SentinelParts;
  /** Both by node id. */
  readonly #received = new Map<string, Passage>();
  readonly #sent = new Map<string, Passage>();

  constructor(parts: SentinelParts) {
    this.#parts = parts;
  }

  get #nowMs(): number {
    return this.#parts.host.time.monotonicMs();
  }

  get #validMs(): number {
    return Math.max(VALID_MS_MIN, this.#parts.cluster.core.options.nodeTimeoutMs);
  }

  /** Whether another node has a Sentinel port, and so needs this node's reports. */
  get areWanted(): boolean {
    for (const { report } of this.#received.values()) if (report.port !== 0) return true;
    return false;
  }

  /** The last report of another node, however old it is. */
  lastOf(node: NodeIndex): Report | null {
    return this.#received.get(this.#parts.cluster.topology.idOf(node))?.report ?? null;
  }

  /** Infinite if there is no report. */
  ageMsOf(node: NodeIndex): number {
    const atMs = this.#received.get(this.#parts.cluster.topology.idOf(node))?.atMs;
    return atMs === undefined ? Number.POSITIVE_INFINITY : this.#nowMs - atMs;
  }

  /** Whether the last report of another node still counts. */
  isCurrent(node: NodeIndex): boolean {
    const { topology } = this.#parts.cluster;
    const link = this.#received.get(topology.idOf(node))?.link;
    return link === topology.inboundLink(node) && this.ageMsOf(node) <= this.#validMs;
  }

  receive(member: string, payload: Uint8Array): void {
    const { cluster, log } = this.#parts;
    const report = parseReport(payload);
    if (report === null) {
      log.verbose(`Bad report for Sentinel clients from ${member}`);
      return;
    }
    const link = cluster.topology.inboundLink(cluster.topology.find(member));
    this.#received.set(member, { report, link, atMs: this.#nowMs });
  }

  /** Sends this node's report to the nodes for which it is new or due. */
  spread(report: Report): void {
    const { cluster } = this.#parts;
    const { topology } = cluster;
    const atMs = this.#nowMs;
    const intervalMs = Math.min(INTERVAL_MS_MAX, this.#validMs / REPORTS_PER_TIMEOUT);
    for (const node of topology.nodes()) {
      if (node === topology.self || !cluster.core.reachesOwnKind(node)) continue;
      const [id, link] = [topology.idOf(node), topology.outboundLink(node)];
      const last = this.#sent.get(id);
      const isKnown = last?.link === link && last.report.state === report.state;
      if (isKnown && atMs - last.atMs < intervalMs) continue;
      this.#sent.set(id, { report, link, atMs });
      cluster.sendTo(id, MESSAGE_TYPE, new TextEncoder().encode(JSON.stringify(report)));
    }
  }

  /** Drops what it has about nodes that have left the table. */
  prune(): void {
    const { topology } = this.#parts.cluster;
    for (const passages of [this.#received, this.#sent]) {
      for (const id of passages.keys()) if (topology.find(id) === NO_NODE) passages.delete(id);
    }
  }
}

function parseReport(payload: Uint8Array): Report | null {
  if (payload.length > MESSAGE_BYTES_MAX) return null;
  try {
    const { port, state, runId, priority, isAnnounced } = JSON.parse(
      new TextDecoder().decode(payload),
    );
    const isValid =
      Number.isInteger(port) &&
      port >= 0 &&
      port <= PORT_MAX &&
      STATES.includes(state) &&
      typeof runId === 'string' &&
      Number.isInteger(priority);
    return isValid ? { port, state, runId, priority, isAnnounced: isAnnounced === true } : null;
  } catch {
    return null;
  }
}

// Connections that one client at a time has for itself, for WATCH and for commands that block.

import type { ClusterNode } from '@slotmesh/router';
import type { GreetingSource } from './greeting.ts';
import type { LinkHost } from './link-host.ts';
import { NodeLink } from './node-link.ts';
import { SILENCE_MS } from './silence-limits.ts';

/** Free connections that are kept for each node. */
const FREE_MAX = 16;
/** A connection that was not used for this time is closed. */
const FREE_TIMEOUT_MS = 60_000;

/** The free connections for one protocol. */
export class LinkPool {
  /** Connections in use, and since when their node is known to be no primary. Null if it is one. */
  readonly #taken: Map<NodeLink, number | null> = new Map();
  readonly #host: LinkHost;
  readonly #source: GreetingSource;
  readonly #free: Map<ClusterNode, NodeLink[]> = new Map();

  constructor(host: LinkHost, source: GreetingSource) {
    this.#host = host;
    this.#source = source;
  }

  get takenCount(): number {
    return this.#taken.size;
  }

  get freeCount(): number {
    return [...this.#free.values()].reduce((sum, links) => sum + links.length, 0);
  }

  /** The connections on which a command blocks. */
  get blocked(): NodeLink[] {
    return [...this.#taken.keys()].filter(({ isBlocked }) => isBlocked);
  }

  /** Whether a connection in use leads to a node that was no primary at the last {@link check}. */
  get usesOtherNodes(): boolean {
    return [...this.#taken.values()].some((sinceMs) => sinceMs !== null);
  }

  take(node: ClusterNode): NodeLink {
    const free = this.#free.get(node) ?? [];
    let link = free.pop();
    while (link?.isOpen === false) link = free.pop();
    link ??= new NodeLink(this.#host, node, this.#source.greeting, null);
    this.#taken.set(link, null);
    return link;
  }

  /** Takes a connection back. `isClean`: it has no state that the next client could notice. */
  giveBack(link: NodeLink, isClean: boolean): void {
    this.#taken.delete(link);
    const free = this.#free.get(link.node) ?? [];
    if (!isClean || free.length >= FREE_MAX) link.retire();
    else {
      free.push(link);
      this.#free.set(link.node, free);
    }
  }

  /**
   * Closes free connections to nodes that are not in `primaries`, and those that were not used for long. Also ends commands that wait
   * for a node which is silent and was replaced. `isEmptyPrimary` finds the nodes that may be importing their first slot.
   */
  check(
    primaries: ReadonlySet<ClusterNode>,
    nowMs: number,
    isEmptyPrimary: (node: ClusterNode) => boolean = () => false,
    hasOwnedSlots: (node: ClusterNode) => boolean = () => false,
  ): void {
    for (const [link, formerMs] of [...this.#taken]) {
      if (!this.#taken.has(link)) continue;
      const isPrimary = primaries.has(link.node);
      // The other nodes list a replaced primary as one without slots, until it has told them that it is a replica.
      const wasOwner = hasOwnedSlots(link.node);
      const sinceMs = !wasOwner && isEmptyPrimary(link.node) ? nowMs : (formerMs ?? nowMs);
      this.#taken.set(link, isPrimary ? null : sinceMs);
      const limitMs = wasOwner ? SILENCE_MS.stuck : SILENCE_MS.undecided;
      const isSilent = nowMs - Math.max(sinceMs, link.activeMs) > limitMs;
      const isGone = isSilent || (wasOwner && !link.node.isReachable);
      // A blocked command may be silent for ever, but the commands before it may not.
      const isStuck = link.isStarting && nowMs - link.activeMs > SILENCE_MS.undecided;
      if ((isStuck || (!isPrimary && isGone)) && link.waiting > 0) link.close();
      else if (link.hasStalled(nowMs) && !link.isBlocked) link.nudge();
    }
    for (const [node, links] of this.#free) {
      const kept = links.filter((link) => {
        const isKept = primaries.has(node) && nowMs - link.activeMs < FREE_TIMEOUT_MS;
        if (!isKept) link.retire();
        return isKept && link.isOpen;
      });
      if (kept.length > 0) this.#free.set(node, kept);
      else this.#free.delete(node);
    }
  }

  /** Closes all connections, also those in use. */
  close(): void {
    for (const link of [...this.#taken.keys()]) link.close();
    this.check(new Set(), 0);
  }
}

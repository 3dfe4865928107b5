// Hot path: per tick, PING and PONG. What decides whether a process may have a lease: which of its PINGs were answered, and when it last
// stalled. Checks go by this record, not by what the node itself believes.
//
// A PONG on a link that the node opened answers the oldest unanswered PING on that link. Messages on links that other nodes
// opened answer nothing.

import type { BusMessage } from '@slotmesh/cluster-bus';
import type { LinkId } from '@slotmesh/topology';
import { getOrAdd, PerNode } from '../collections.ts';
import { majorityOf, votersOf } from '../tables.ts';
import type { Observer, SimNode } from '../world/contract.ts';

/** Of one process. All times are by its own clock. */
interface Life {
  /** Send times of the unanswered PINGs of each link, oldest first. */
  readonly unanswered: Map<LinkId, number[]>;
  /** Send time of the latest answered PING, by the id of the peer. */
  readonly answered: Map<string, number>;
  /** The last tick, or the start; later by the time that commands have taken since, which is no stall. */
  lastTickMs: number;
  /** The same without that time. */
  tickedMs: number;
  /** The last tick that came late, by a stall or by commands; -Infinity if there was none. */
  lateTickMs: number;
  /** The end of the last stall; -Infinity if there was none. */
  stallEndMs: number;
}

/** That of the safety rules: a quarter of the node timeout, and at least half a second. */
function stallLimitMs({ core }: SimNode): number {
  return Math.max(core.options.nodeTimeoutMs / 4, 500);
}

export class LeaseRecord implements Observer {
  readonly #lives = new PerNode<Life>();

  /** The record of the present life of a node, or of the last one. */
  of(node: SimNode): Life {
    return this.#lives.get(node) as Life;
  }

  /**
   * Null if a majority of the voters has answered PINGs that were sent after `sinceMs` (by the clock of the node); else how
   * many have. The node itself counts as one.
   */
  lackOfMajority(node: SimNode, sinceMs: number): string | null {
    const { topology } = node;
    const { answered } = this.of(node);
    const voters = votersOf(topology);
    const standing = voters.filter((other) => {
      const sentMs = answered.get(topology.idOf(other)) ?? Number.NEGATIVE_INFINITY;
      return other === topology.self || sentMs > sinceMs;
    });
    if (standing.length >= majorityOf(voters.length)) return null;
    return `${standing.length} of ${voters.length} voters answered since, itself counted`;
  }

  /** Whether the process is stalled, or has resumed and has not ticked yet: the last tick is too long ago. */
  isStalled(node: SimNode): boolean {
    return node.clockMs - this.of(node).lastTickMs > stallLimitMs(node);
  }

  started(node: SimNode): void {
    const { clockMs } = node;
    this.#lives.set(node, {
      ...{ unanswered: new Map(), answered: new Map() },
      ...{ lastTickMs: clockMs, stallEndMs: Number.NEGATIVE_INFINITY },
      ...{ tickedMs: clockMs, lateTickMs: Number.NEGATIVE_INFINITY },
    });
  }

  ticking(node: SimNode): void {
    const life = this.of(node);
    if (this.isStalled(node)) life.stallEndMs = node.clockMs;
    if (node.clockMs - life.tickedMs > stallLimitMs(node)) life.lateTickMs = node.clockMs;
    life.lastTickMs = node.clockMs;
    life.tickedMs = node.clockMs;
  }

  worked(node: SimNode, forMs: number): void {
    this.of(node).lastTickMs += forMs * node.clock.rate;
  }

  sending(node: SimNode, link: LinkId, { kind }: BusMessage): void {
    if ((kind !== 'ping' && kind !== 'meet') || isInbound(link)) return;
    getOrAdd(this.of(node).unanswered, link, () => []).push(node.clockMs);
  }

  receiving(node: SimNode, link: LinkId, { kind, header }: BusMessage): void {
    if (kind !== 'pong' || header === null || isInbound(link)) return;
    const { unanswered, answered } = this.of(node);
    const waiting = unanswered.get(link);
    if (waiting === undefined) return;
    answered.set(header.sender, waiting.shift() as number);
    if (waiting.length === 0) unanswered.delete(link);
  }
}

/** Nodes give even numbers to the links that they open. */
function isInbound(link: LinkId): boolean {
  return link % 2 !== 0;
}

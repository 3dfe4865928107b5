// Hot path in the mode (per read, and per turn and client). The replies to reads that wait for a proof that this node still leads.
//
// A member gives that proof by applying a later mark in the leader's term, which needs no fsync. A lease replaces the proof.
// So a shard whose disks are full still answers the reads of keys whose writes were confirmed.

import type { Session } from '@slotmesh/commands';
import type { Durability, Member, Moves } from '@slotmesh/durability';
import { type HeldReplies, PositionWaits } from '../../replies/position-waits.ts';
import type { ReplySource } from '../../replies/reply-barrier.ts';
import type { DurableParts } from './parts.ts';
import type { ReadLease } from './read-lease.ts';

/** A replica acknowledges every second. */
const SILENCE_MS_MAX = 2500;

interface ReadsOwner {
  readonly machine: Durability;
  readonly lease: ReadLease;
  readonly holdsReplies: boolean;
}

export class FreshReads implements ReplySource {
  /** The members have confirmed the writes up to here in this term. That stays true while the shard is down. */
  confirmedOffset = -1;
  readonly #parts: DurableParts;
  readonly #shard: ReadsOwner;
  readonly #replies = new PositionWaits();
  /** While the append-only file fails: when each member was last heard, by node id. */
  readonly #heard = new Map<string, { readonly dataId: string; readonly atMs: number }>();
  /** Stands for the term of {@link confirmedOffset}. */
  #term: Moves | null = null;

  constructor(parts: DurableParts, shard: ReadsOwner) {
    this.#parts = parts;
    this.#shard = shard;
  }

  get size(): number {
    return this.#replies.size;
  }

  noteRead(session: Session): void {
    const { replication } = this.#parts.server;
    session.awaitedMark = replication.offset + 1;
    if (this.#shard.lease.needsMark()) replication.requestAcks();
  }

  isAwaited(session: Session): boolean {
    return session.awaitedMark > 0;
  }

  /** The reads have run by now, so a lease that still holds covers them. */
  hold(replies: HeldReplies, session: Session): number {
    const { machine, lease, holdsReplies } = this.#shard;
    const mark = session.awaitedMark;
    session.awaitedMark = 0;
    if (!holdsReplies || mark <= machine.freshOffset || lease.covers()) return 0;
    const { replication } = this.#parts.server;
    if (replication.machine.markOffset < mark) replication.requestAcks();
    this.#replies.hold(replies, mark, true);
    return 1;
  }

  /** Sends the replies that are fresh. A shard that is down closes their connections unless every member answers. */
  advance(safeOffset: number): void {
    const { moves, isDown, freshOffset } = this.#shard.machine;
    if (moves !== this.#term) this.confirmedOffset = -1;
    this.#term = moves;
    this.confirmedOffset = Math.max(this.confirmedOffset, safeOffset);
    if (this.#replies.size === 0) return;
    if (isDown && !this.#hearsMembers()) this.abandon();
    else this.#replies.saved(freshOffset);
  }

  /** The mode is off. */
  releaseAll(): void {
    this.#replies.saved(Number.POSITIVE_INFINITY);
  }

  abandon(): void {
    this.#replies.failed();
  }

  // ---- full disks --------------------------------------------------------------------------------------------------

  /** In a shard that is down, a read may run if its keys were last written up to this offset. -1: no read may. */
  get readableOffset(): number {
    const isDue = this.#shard.machine.isDown && this.#parts.appendOnly.failure !== null;
    return isDue && this.#hearsMembers() ? this.confirmedOffset : -1;
  }

  noteHeard({ node, dataId }: Member): void {
    if (this.#parts.appendOnly.failure === null && !this.#shard.machine.isDown) return;
    this.#heard.set(node, { dataId, atMs: this.#parts.host.time.monotonicMs() });
  }

  #hearsMembers(): boolean {
    const { safeOffset, awaited, moves } = this.#shard.machine;
    if (safeOffset < 0 || moves !== this.#term || awaited.length === 0) return false;
    const sinceMs = this.#parts.host.time.monotonicMs() - SILENCE_MS_MAX;
    return awaited.every(({ node, dataId }) => {
      const heard = this.#heard.get(node);
      return heard?.dataId === dataId && heard.atMs >= sinceMs;
    });
  }
}

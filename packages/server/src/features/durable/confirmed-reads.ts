// Reads at a leader whose shard is down because its disks are full.
//
// An acknowledgement proves two things: the member has synced the writes, and it has not taken over. One write that no disk takes stops
// all acknowledgements. But a read of keys whose writes were all confirmed needs only the second proof. A member gives that by applying
// the next mark in the leader's term.

import type { Durability, Member } from '@slotmesh/durability';
import { SyncedOffset } from '@slotmesh/replication';
import { type HeldReplies, PositionWaits } from '../../replies/position-waits.ts';
import type { DurableParts } from './parts.ts';

/** A replica acknowledges every second. */
const SILENCE_MS_MAX = 2500;

interface Applied {
  readonly dataId: string;
  readonly offset: number;
  readonly atMs: number;
}

export class ConfirmedReads {
  readonly #parts: DurableParts;
  readonly #shard: { readonly machine: Durability };
  readonly #replies = new PositionWaits();
  /** Used in reverse: it turns the confirmed offset of the stream into a position of the file. */
  readonly #confirmed = new SyncedOffset();
  /** By node id. */
  readonly #applied = new Map<string, Applied>();
  /** What both belong to. */
  #term: number | undefined;

  constructor(parts: DurableParts, shard: { readonly machine: Durability }) {
    this.#parts = parts;
    this.#shard = shard;
  }

  /** A read may run if the writes of its keys have no later position in the append-only file. -1: no read may. */
  get position(): number {
    const isDue = this.#shard.machine.isDown && this.#parts.appendOnly.failure !== null;
    return isDue && this.#appliedOffset() >= 0 ? this.#confirmed.offset : -1;
  }

  /** Hot path in the mode. All members have synced the stream up to `safeOffset`. */
  noteSafe(safeOffset: number): void {
    const { server, appendOnly } = this.#parts;
    const term = this.#shard.machine.record?.term;
    if (term !== this.#term) {
      this.#term = term;
      this.#confirmed.clear();
      this.#applied.clear();
    }
    const stream = { position: server.replication.offset, syncedPosition: safeOffset };
    this.#confirmed.update(stream, appendOnly.position);
  }

  /** Whether {@link noteApplied} has to be called. */
  get isListening(): boolean {
    return this.#parts.appendOnly.failure !== null || this.#replies.size > 0;
  }

  noteApplied({ node, dataId }: Member, term: number, offset: number): void {
    if (term !== this.#term || !Number.isSafeInteger(offset)) return;
    this.#applied.set(node, { dataId, offset, atMs: this.#parts.host.time.monotonicMs() });
  }

  hold(replies: HeldReplies, offset: number): void {
    this.#replies.hold(replies, offset, true);
  }

  /** Sends the replies that are fresh. Without an answer of every member, their connections are closed. */
  advance(): void {
    if (this.#replies.size === 0) return;
    const offset = this.#appliedOffset();
    if (offset < 0) this.abandon();
    else this.#replies.saved(offset);
  }

  abandon(): void {
    this.#replies.failed();
  }

  /** What all members have applied. -1 if one is silent, or if this node does not lead. */
  #appliedOffset(): number {
    const { safeOffset, record, awaited } = this.#shard.machine;
    if (safeOffset < 0 || record?.term !== this.#term || awaited.length === 0) return -1;
    const sinceMs = this.#parts.host.time.monotonicMs() - SILENCE_MS_MAX;
    const offsets = awaited.map(({ node, dataId }) => {
      const applied = this.#applied.get(node);
      return applied?.dataId === dataId && applied.atMs >= sinceMs ? applied.offset : -1;
    });
    return Math.min(...offsets);
  }
}

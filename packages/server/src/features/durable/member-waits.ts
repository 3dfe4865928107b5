// Hot path in the mode (per turn and client). The replies and published messages that wait for the members of the shard.
//
// A write waits for the first byte of the stream behind it. The next mark covers that byte, so its acknowledgement proves both that
// the members have the command's writes and that none of them had taken over. A read waits here only for the writes of its keys,
// and gets the second proof from fresh-reads.ts.

import type { Session } from '@slotmesh/commands';
import { SyncedOffset } from '@slotmesh/replication';
import { type HeldReplies, PositionWaits } from '../../replies/position-waits.ts';
import type { ReplySource } from '../../replies/reply-barrier.ts';
import type { Acknowledges } from './data-identity.ts';
import type { FreshReads } from './fresh-reads.ts';
import type { DurableParts } from './parts.ts';

/** Published messages beyond this are dropped while they wait. Their delivery is at most once anyway. */
const PUBLISHED_BYTES_MAX = 64 * 1024 * 1024;

const OVERDUE =
  'ERR The script has run for too long, so its primary was replaced. The new primary has none of its writes';

/** The state of the rules. */
export interface ShardProgress {
  readonly holdsReplies: boolean;
  readonly safeOffset: number;
  readonly isDown: boolean;
  readonly acknowledges: Acknowledges;
  readonly reads: FreshReads;
}

export class MemberWaits implements ReplySource {
  /** How many connections were closed, because their replies could not become safe. */
  closedCount = 0;
  readonly #parts: DurableParts;
  readonly #shard: ShardProgress;
  readonly #replies = new PositionWaits();
  readonly #published = new PositionWaits();
  readonly #synced = new SyncedOffset();
  /** Where the file and the stream were at the last look outside of a script. */
  readonly #complete = { position: 0, offset: -1 };
  #publishedBytes = 0;
  /** What was safe once stays so, also while a new term is being won. */
  #releasedOffset = 0;

  constructor(parts: DurableParts, shard: ShardProgress) {
    this.#parts = parts;
    this.#shard = shard;
  }

  get size(): number {
    return this.#replies.size + this.#shard.reads.size;
  }

  /** The session has read keys that were last written at this offset. */
  noteRead(session: Session, offset: number): void {
    if (offset <= this.#shard.reads.confirmedOffset) return;
    const { replication } = this.#parts.server;
    // An expiry or an eviction has asked for no mark.
    if (replication.machine.markOffset < offset) replication.requestAcks();
    session.awaitedOffset = Math.max(session.awaitedOffset, offset);
  }

  notePush(session: Session): void {
    if (!this.#shard.holdsReplies) return;
    const { replication } = this.#parts.server;
    // A replica's handshake must not wait for that replica.
    if (this.#shard.isDown || replication.isReplicaConnection(session)) return;
    const { offset, markOffset } = replication.machine;
    if (offset <= this.#releasedOffset) return;
    if (markOffset < offset) replication.requestAcks();
    session.awaitedOffset = Math.max(session.awaitedOffset, offset);
  }

  isAwaited(session: Session): boolean {
    return session.awaitedOffset > 0;
  }

  hold(replies: HeldReplies, session: Session): number {
    const offset = session.awaitedOffset;
    session.awaitedOffset = 0;
    if (!this.#shard.holdsReplies) return 0;
    if (offset <= this.#releasedOffset || offset <= this.#safeOffset()) return 0;
    this.#replies.hold(replies, offset, true);
    return 1;
  }

  /** Calls `send` when all writes so far are safe: the message may announce one of them. */
  publish(sizeBytes: number, send: () => void): void {
    const { replication } = this.#parts.server;
    const offset = replication.offset + 1;
    if (this.#shard.isDown) {
      send();
      return;
    }
    if (this.#publishedBytes + sizeBytes > PUBLISHED_BYTES_MAX) return;
    this.#publishedBytes += sizeBytes;
    const refuse = (): void => {
      this.#publishedBytes -= sizeBytes;
    };
    const release = (): void => {
      refuse();
      send();
    };
    this.#published.hold({ release, refuse }, offset, true);
    replication.requestAcks();
    // A primary that is the only member gets no acknowledgement.
    if (this.#published.size === 1) this.#parts.host.time.soon(() => this.advance());
  }

  /** Sends what has become safe. */
  advance(): void {
    const safeOffset = this.#safeOffset();
    const { offset } = this.#parts.server.replication;
    this.#releasedOffset = Math.max(this.#releasedOffset, Math.min(safeOffset, offset));
    this.#shard.reads.advance(Math.min(safeOffset, offset));
    this.#replies.saved(safeOffset);
    this.#published.saved(safeOffset);
  }

  /** A primary that stays a member over a crash has to have the stream on its own disk, like its replicas. */
  #safeOffset(): number {
    const { safeOffset, acknowledges } = this.#shard;
    if (acknowledges !== 'synced' || safeOffset < 0) return safeOffset;
    const { server, appendOnly } = this.#parts;
    // A file that ends inside a transaction has none of it.
    if (!server.processor.availability.isBusy) {
      this.#complete.position = appendOnly.position;
      this.#complete.offset = server.replication.offset;
      this.#synced.update(appendOnly, server.replication.offset);
    } else if (this.#complete.offset > this.#synced.offset) {
      const { position, offset } = this.#complete;
      this.#synced.update({ position, syncedPosition: appendOnly.syncedPosition }, offset);
    }
    return Math.min(safeOffset, this.#synced.offset);
  }

  /** The mode is off. */
  releaseAll(): void {
    for (const session of this.#parts.server.processor.clients) session.awaitedOffset = 0;
    this.#releasedOffset = 0;
    this.#synced.clear();
    this.#complete.offset = -1;
    this.#replies.saved(Number.POSITIVE_INFINITY);
    this.#published.saved(Number.POSITIVE_INFINITY);
    this.#shard.reads.releaseAll();
  }

  /** Closes the connections that wait. An error would make their clients repeat a write that may survive. */
  abandon(): void {
    const { processor, replication, slowScripts } = this.#parts.server;
    const { topology } = this.#parts.cluster;
    // The stream never gets the end of this script. After a closed connection, its client would send it to the successor.
    const isWithdrawn = slowScripts.isOverdue && topology.isReplica(topology.self);
    if (isWithdrawn) processor.withdrawScript(OVERDUE);
    const hasUnsafeWrites = replication.offset > this.#releasedOffset;
    const clientCount = processor.clients.size;
    for (const session of [...processor.clients]) {
      const isUnsafe =
        session.awaitedOffset > this.#releasedOffset ||
        (session.awaitedMark > 0 && session.reply.length > 0) ||
        (session.waitsFor?.kind === 'script' && !isWithdrawn) ||
        (hasUnsafeWrites && session.reply.length > 0 && !replication.isReplicaConnection(session));
      session.awaitedOffset = 0;
      session.awaitedMark = 0;
      if (isUnsafe) session.transport.close();
    }
    this.#releasedOffset = 0;
    this.#synced.clear();
    this.#complete.offset = -1;
    this.#replies.failed();
    this.#published.failed();
    this.#shard.reads.abandon();
    this.closedCount += clientCount - processor.clients.size;
  }
}

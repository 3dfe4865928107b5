// Hot path (per turn and client). Holds replies back until what they acknowledge or show is on the disk. A reply has one position
// in each file: nodes.conf, and the append-only file. Commands note these on their session, so the rule is the same for a single
// command, a transaction, a script, and a client that was woken.

import type { DefinitionKind, Session } from '@slotmesh/commands';
import { type HeldReplies, PositionWaits } from './position-waits.ts';

/** What the barrier needs of the append-only file. */
export interface FileProgress {
  /** That of the last write. */
  readonly position: number;
  /** Replies that depend on no later write may leave. */
  readonly releasedPosition: number;
  /** Nothing may show a write before it is released. */
  readonly holdsReads: boolean;
  /** Has the replies wait until the position is synced, whatever the policy is; false if they need not wait. */
  holdUnsynced(replies: HeldReplies, position: number): boolean;
}

/** What the barrier needs of a primary with durable writes. */
export interface MemberProgress {
  /** Has the session's output wait for all writes so far. */
  notePush(session: Session): void;
  /** Has the replies wait until the members of the shard have this offset; false if they need not wait. */
  hold(replies: HeldReplies, offset: number): boolean;
}

export interface ReplyBarrierParts {
  /** Has the replies wait in {@link ReplyBarrier.table} if nodes.conf lacks a change; true if so. */
  readonly holdUnsaved: (replies: HeldReplies, hasChanged: boolean) => boolean;
  /** Has the replies wait for changes of users or libraries. Returns for how many files. */
  readonly holdDefinitions?: (replies: HeldReplies, kinds: Iterable<DefinitionKind>) => number;
  readonly file: FileProgress;
}

export class ReplyBarrier {
  /** Replies that wait for nodes.conf, and those that wait for the append-only file. */
  readonly table: PositionWaits = new PositionWaits();
  readonly file: PositionWaits = new PositionWaits();
  /** Null unless this is a primary with durable writes. */
  members: MemberProgress | null = null;
  readonly #parts: ReplyBarrierParts;

  constructor(parts: ReplyBarrierParts) {
    this.#parts = parts;
  }

  /**
   * To be called before output leaves that the client's own commands did not write: a message, an invalidation, or the reply that
   * ends a wait. Any write so far may have caused it.
   */
  notePush(session: Session): void {
    const { file } = this.#parts;
    if (file.holdsReads && !session.isReplica) session.awaitedPosition = file.position;
    this.members?.notePush(session);
  }

  /** False: the output of this session may leave. True: {@link hold} decides. */
  mayHold(session: Session): boolean {
    if (session.awaitedDefinitions !== null || session.awaitedOffset > 0) return true;
    return session.awaitsSave !== 'nothing' || session.awaitsSync || this.#awaitsFile(session);
  }

  #awaitsFile({ awaitedPosition }: Session): boolean {
    return awaitedPosition > 0 && awaitedPosition > this.#parts.file.releasedPosition;
  }

  /** Returns for how many files the replies wait. Each of them calls `release` or `refuse` once, later. */
  hold(replies: HeldReplies, session: Session): number {
    const kinds = session.awaitedDefinitions;
    session.awaitedDefinitions = null;
    const count = kinds === null ? 0 : (this.#parts.holdDefinitions?.(replies, kinds) ?? 0);
    return count + this.#holdForFiles(replies, session) + this.#holdForMembers(replies, session);
  }

  #holdForMembers(replies: HeldReplies, session: Session): number {
    const { awaitedOffset } = session;
    session.awaitedOffset = 0;
    return Number(awaitedOffset > 0 && this.members?.hold(replies, awaitedOffset) === true);
  }

  #holdForFiles(replies: HeldReplies, session: Session): number {
    const { awaitsSave, awaitsSync, awaitedPosition } = session;
    session.awaitsSave = 'nothing';
    session.awaitsSync = false;
    const awaitsTable =
      awaitsSave !== 'nothing' && this.#parts.holdUnsaved(replies, awaitsSave === 'changed');
    if (awaitsSync && this.#parts.file.holdUnsynced(replies, awaitedPosition)) {
      return Number(awaitsTable) + 1;
    }
    const awaitsFile = this.#awaitsFile(session);
    if (awaitsFile) this.file.hold(replies, awaitedPosition, true);
    return Number(awaitsTable) + Number(awaitsFile);
  }
}

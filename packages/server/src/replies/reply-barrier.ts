// Hot path (per turn and client). Holds replies back until what they acknowledge or show is safe. A reply may wait for several
// sources: nodes.conf, the append-only file, and those of the cluster's features. Commands note their position in each source on
// their session, so the rule is the same for a single command, a transaction, a script, and a client that was woken.

import type { Session } from '@slotmesh/commands';
import type { HeldReplies } from './position-waits.ts';
import { PublisherBrake } from './publisher-brake.ts';

/** Something that replies wait for. It reads its own position of the session, and no other. */
export interface ReplySource {
  /** False: the session's output need not wait for this source. */
  isAwaited(session: Session): boolean;
  /** Has the replies wait for the session's position. Returns how often it will call their `release` or `refuse`, later. */
  hold(replies: HeldReplies, session: Session): number;
  /** See {@link ReplyBarrier.notePush}. */
  notePush?(session: Session): void;
}

export class ReplyBarrier {
  /** A source waits for other nodes, so a client whose held replies are large has to wait with its next commands. */
  limitsBytes = false;
  /** @internal */
  readonly publishers: PublisherBrake = new PublisherBrake();
  readonly #sources: ReplySource[] = [];

  add(source: ReplySource): void {
    this.#sources.push(source);
  }

  addFirst(source: ReplySource): void {
    this.#sources.unshift(source);
  }

  /**
   * To be called before output leaves that the client's own commands did not write: a message, an invalidation, or the reply that
   * ends a wait. Any write so far may have caused it.
   */
  notePush(session: Session): void {
    for (const source of this.#sources) source.notePush?.(session);
  }

  /** False: the output of this session may leave. True: {@link hold} decides. */
  mayHold(session: Session): boolean {
    const sources = this.#sources;
    for (let i = 0; i < sources.length; i++) if (sources[i].isAwaited(session)) return true;
    return false;
  }

  /** Returns how often `release` or `refuse` of the replies will be called, later. */
  hold(replies: HeldReplies, session: Session): number {
    let count = 0;
    for (const source of this.#sources) {
      if (source.isAwaited(session)) count += source.hold(replies, session);
    }
    return count;
  }
}

// Hot path: per numbered message. The connections on which a proxy subscribes, and what they get beside the messages: numbers, and
// positions from which the proxy can resume at another node. docs/internals/messages.md has the format.

import { TextSet } from '@slotmesh/machine/internal';
import type { Arguments } from '@slotmesh/resp';
import { latin1, latin1Of } from '../../bytes/bytes.ts';
import type { Session } from '../../sessions/session.ts';
import type { Pushes } from '../notifications/pushes.ts';
import type { Audience, PubSub } from '../notifications/subscriptions.ts';
import { bucketOf } from './message-notes.ts';
import { EntryFlag, type MessageRun } from './message-run.ts';

/** A subscriber has got every message up to `number`. */
export interface MessagePosition {
  readonly shard: string;
  readonly term: string;
  readonly number: number;
}

/** The subscriber continues at `from` when it has `count` subscriptions. It gets no numbered message before. */
export interface Resumption {
  readonly from: MessagePosition;
  readonly count: number;
}

/** Precedes the deliveries of a numbered message. Its number follows them. */
const OPENING = 0;
const EVERYONE: Audience = { admits: () => true };

/** The value of HELLO's option MESSAGES. Null if the subscriber begins anew. */
export function parseResumption(text: string): Resumption | null {
  const match = /^(\S{1,64}) (\S{1,128}) (\d{1,16}) (\d{1,16})$/.exec(text);
  if (match === null) return null;
  const [, shard, term, number, count] = match;
  return { from: { shard, term, number: Number(number) }, count: Number(count) };
}

export class ResumingSubscribers implements Audience {
  /** Null: the subscriber gets messages as they are published. */
  readonly all: Map<Session, Resumption | null> = new Map();
  readonly #pubsub: PubSub;
  readonly #pushes: Pushes;
  /** The subscribers that have got the present message. */
  readonly opened: Set<Session> = new Set();

  constructor(pubsub: PubSub, pushes: Pushes) {
    this.#pubsub = pubsub;
    this.#pushes = pushes;
  }

  admits(session: Session): boolean {
    const resumption = this.all.get(session);
    if (resumption !== null) return resumption === undefined;
    if (!this.opened.has(session)) {
      this.opened.add(session);
      this.#pushes.to(session).integer(OPENING);
    }
    return true;
  }

  /** All deliveries of a message are written. */
  close(number: number): void {
    if (this.opened.size === 0) return;
    for (const session of this.opened) this.#pushes.to(session).integer(number);
    this.opened.clear();
  }

  /** `position` is null if the messages have no numbers. */
  sendPosition(session: Session, position: MessagePosition | null, coversChannels: boolean): void {
    const { shard, term, number } = position ?? {};
    const scope = coversChannels ? 'all' : 'shard';
    this.#send(session, position ? `position ${shard} ${term} ${number} ${scope}` : 'position');
  }

  sendGap(session: Session): void {
    this.#send(session, 'gap');
  }

  /** The subscriptions that have just begun have no numbers, although the shard that the proxy expects here may have them. */
  sendUndecided(session: Session): void {
    this.#send(session, 'undecided');
  }

  /** Names the move with which the next subscriptions end. Null: their slots were lost in another way. */
  sendDeparture(move: string | null): void {
    for (const session of this.all.keys()) {
      if (session.names.shardChannels.count > 0)
        this.#send(session, move ? `moved ${move}` : 'moved');
    }
  }

  #send(session: Session, text: string): void {
    this.#pushes.to(session).simple(text);
  }

  /** Sends a subscriber its messages after `number`. Returns false if one of them may be missing. */
  replay(session: Session, run: MessageRun, number: number): boolean {
    const { channels, shardChannels, patterns } = session.names;
    const buckets = new Set<number>();
    for (const own of [channels, shardChannels]) {
      for (const name of own.table?.bytesOfOwn(own) ?? []) {
        const bucket = bucketOf(name);
        if (run.mayHaveAfter(number, bucket)) buckets.add(bucket);
      }
    }
    if (buckets.size === 0 && patterns.count === 0) return true;
    if (number < run.keptAfter) return false;
    for (const entry of run.after(number)) {
      const sharded = (entry.flags & EntryFlag.sharded) !== 0;
      if (!buckets.has(entry.bucket) && (sharded || patterns.count === 0)) continue;
      if ((entry.flags & EntryFlag.omitted) !== 0) return false;
      this.#pubsub.publishTo(session, sharded, entry.channel, entry.text, this);
      this.close(entry.number);
    }
    return true;
  }

  /**
   * The same for the channels of one SSUBSCRIBE. The connection may have later numbers for other channels, so these messages get none.
   * A position has to follow them, and they count only with it.
   */
  replayArrived(session: Session, run: MessageRun, number: number, args: Arguments): boolean {
    const bucket = bucketOf(args.buffer.subarray(args.starts[1], args.ends[1]));
    const hasMessages = run.mayHaveAfter(number, bucket);
    if (hasMessages && number < run.keptAfter) return false;
    const names = new TextSet(
      Array.from({ length: args.count - 1 }, (_, i) => latin1Of(args, i + 1)),
    );
    this.#pushes.to(session).integer(OPENING);
    for (const entry of hasMessages ? run.after(number) : []) {
      if (entry.bucket !== bucket || (entry.flags & EntryFlag.sharded) === 0) continue;
      if ((entry.flags & EntryFlag.omitted) !== 0) return false;
      const { channel, text } = entry;
      if (names.has(latin1(channel, 0, channel.length)))
        this.#pubsub.publishTo(session, true, channel, text, EVERYONE);
    }
    return true;
  }
}

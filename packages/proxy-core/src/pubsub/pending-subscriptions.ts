// Subscriptions that the proxy has received, and that are not in force yet. Commands of other clients must not overtake them.
//
// A single server executes SUBSCRIBE on arrival, and clients often do not wait for the reply. Celery waits for a result like this:
//
// 1. It sends SUBSCRIBE on one connection, and at once GET for the key of the same name on another.
// 2. If the key is missing, it waits for the message. The worker sends SET and PUBLISH in one transaction.
//
// In the proxy a subscription takes a round trip, and so does each earlier change of that client. If GET and PUBLISH both overtook it,
// Celery would wait for ever. PUBLISH may come through another proxy, so GET has to wait too.

import { TextMap } from '@slotmesh/machine/internal';
import { latin1 } from '@slotmesh/resp';
import type { HostTime } from '../runtime/host.ts';
import { all, type Task, waitFor } from '../runtime/task.ts';
import {
  keyOf,
  kindOfKey,
  literalStartOf,
  nameOfKey,
  type SubscriptionKind,
} from './subscription.ts';

/** A subscription that is stuck, for example behind one for a shard that is down, delays other clients at most this long. */
const PENDING_MS_MAX = 5_000;

/** One command that subscribes. */
interface Pending {
  readonly receivedMs: number;
  readonly waiters: (() => void)[];
}

/** A channel on which a command depends. */
export interface UsedChannel {
  readonly kind: SubscriptionKind;
  readonly name: Uint8Array;
  /** Whether it publishes there, so that patterns count too. */
  readonly isPublished?: boolean;
}

export class PendingSubscriptions {
  /** Whether any subscription is pending. Read for every command. */
  isInUse = false;
  readonly #time: HostTime;
  /** By the key of the subscription. Keys share a set with one member, so such a set never changes. */
  readonly #channels: TextMap<Set<Pending>> = new TextMap();
  /** The same for patterns, by the text before the first wildcard. */
  readonly #patterns: TextMap<Set<Pending>> = new TextMap();
  /** The lengths of those texts, and the longest key, since nothing was pending. */
  readonly #startLengths: Set<number> = new Set();
  #keyLengthMax = 0;

  constructor(time: HostTime) {
    this.#time = time;
  }

  /** The subscriptions with these keys are pending until the returned function is called. */
  add(keys: readonly string[], receivedMs: number): () => void {
    const pending: Pending = { receivedMs, waiters: [] };
    const alone = new Set([pending]);
    this.#forEach(keys, (index, text) => {
      const others = index.get(text);
      if (others === undefined) index.set(text, alone);
      else if (others.size > 1) others.add(pending);
      else index.set(text, new Set([...others, pending]));
      if (index === this.#patterns) this.#startLengths.add(text.length);
      else this.#keyLengthMax = Math.max(this.#keyLengthMax, text.length);
    });
    this.#update();
    let isPending = true;
    const remove = (): void => {
      if (!isPending) return;
      isPending = false;
      expiry.cancel();
      this.#forEach(keys, (index, text) => {
        const members = index.get(text);
        if (members?.size !== 1) members?.delete(pending);
        else if (members.has(pending)) index.delete(text);
      });
      this.#update();
      for (const resume of pending.waiters.splice(0)) resume();
    };
    const expiry = this.#time.after(PENDING_MS_MAX, remove);
    return remove;
  }

  #forEach(
    keys: readonly string[],
    visit: (index: TextMap<Set<Pending>>, text: string) => void,
  ): void {
    for (const key of keys) {
      if (kindOfKey(key) === 'pattern') visit(this.#patterns, literalStartOf(nameOfKey(key)));
      else visit(this.#channels, key);
    }
  }

  #update(): void {
    this.isInUse = this.#channels.size > 0 || this.#patterns.size > 0;
    if (this.#patterns.size === 0) this.#startLengths.clear();
    if (this.#channels.size === 0) this.#keyLengthMax = 0;
  }

  /** Waits for the subscriptions to these channels that were received until `receivedMs`. Null if there is none. Start it at once. */
  untilInForce(channels: Iterable<UsedChannel>, receivedMs: number): Task<unknown> | null {
    const earlier = new Set<Pending>();
    for (const channel of channels) {
      for (const one of this.#pendingOf(channel))
        if (one.receivedMs <= receivedMs) earlier.add(one);
    }
    if (earlier.size === 0) return null;
    return all(
      Array.from(earlier, ({ waiters }) => waitFor<void>((resume) => waiters.push(resume))),
    );
  }

  *#pendingOf({ kind, name, isPublished }: UsedChannel): Generator<Pending> {
    if (name.length < this.#keyLengthMax) yield* this.#channels.get(keyOf(kind, name)) ?? [];
    if (!isPublished) return;
    for (const length of this.#startLengths) {
      if (length <= name.length) yield* this.#patterns.get(latin1(name, 0, length)) ?? [];
    }
  }
}

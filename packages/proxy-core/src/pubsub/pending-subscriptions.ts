// Subscriptions that the proxy has received, and that are not in force yet. Commands of other clients must not overtake them.
//
// A single server executes SUBSCRIBE on arrival, and clients often do not wait for the reply. Celery waits for a result like this:
//
// 1. It sends SUBSCRIBE on one connection, and at once GET for the key of the same name on another.
// 2. If the key is missing, it waits for the message. The worker sends SET and PUBLISH in one transaction.
//
// In the proxy a subscription takes a round trip, and so does each earlier change of that client. If GET and PUBLISH both overtook it,
// Celery would wait for ever. PUBLISH may come through another proxy, so GET has to wait too.

import { latin1 } from '@slotmesh/resp';
import type { HostTime } from '../host.ts';
import { all, type Task, waitFor } from '../task.ts';
import { keyOf, literalStartOf, type Subscription } from './subscription.ts';

/** A subscription that is stuck, for example behind one for a shard that is down, delays other clients at most this long. */
const PENDING_MS_MAX = 5_000;

/** One command that subscribes. */
interface Pending {
  readonly receivedMs: number;
  readonly waiters: (() => void)[];
}

/** A channel on which a command depends. */
export interface UsedChannel extends Subscription {
  /** Whether it publishes there, so that patterns count too. */
  readonly isPublished?: boolean;
}

export class PendingSubscriptions {
  /** Whether any subscription is pending. Read for every command. */
  isInUse = false;
  readonly #time: HostTime;
  /** By `keyOf`. */
  readonly #channels: Map<string, Set<Pending>> = new Map();
  /** By the text before the first wildcard. */
  readonly #patterns: Map<string, Set<Pending>> = new Map();

  constructor(time: HostTime) {
    this.#time = time;
  }

  /** The subscriptions are pending until the returned function is called. */
  add(subscriptions: readonly Subscription[], receivedMs: number): () => void {
    const pending: Pending = { receivedMs, waiters: [] };
    const places = subscriptions.map((one) =>
      one.kind === 'pattern'
        ? { index: this.#patterns, key: literalStartOf(one.name) }
        : { index: this.#channels, key: keyOf(one) },
    );
    for (const { index, key } of places) index.set(key, (index.get(key) ?? new Set()).add(pending));
    this.isInUse = true;
    const remove = (): void => {
      expiry.cancel();
      for (const { index, key } of places.splice(0)) {
        index.get(key)?.delete(pending);
        if (index.get(key)?.size === 0) index.delete(key);
      }
      this.isInUse = this.#channels.size > 0 || this.#patterns.size > 0;
      for (const resume of pending.waiters.splice(0)) resume();
    };
    const expiry = this.#time.after(PENDING_MS_MAX, remove);
    return remove;
  }

  /** Waits for the subscriptions to these channels that were received until `receivedMs`. Null if there is none. Start it at once. */
  untilInForce(channels: readonly UsedChannel[], receivedMs: number): Task<unknown> | null {
    const earlier = channels
      .flatMap((channel) => this.#pendingOf(channel))
      .filter((pending) => pending.receivedMs <= receivedMs);
    if (earlier.length === 0) return null;
    return all(earlier.map(({ waiters }) => waitFor<void>((resume) => waiters.push(resume))));
  }

  #pendingOf(channel: UsedChannel): Pending[] {
    const exact = [...(this.#channels.get(keyOf(channel)) ?? [])];
    if (!channel.isPublished) return exact;
    const name = latin1(channel.name);
    const patterns = [...this.#patterns].filter(([start]) => name.startsWith(start));
    return [...exact, ...patterns.flatMap(([, pending]) => [...pending])];
  }
}

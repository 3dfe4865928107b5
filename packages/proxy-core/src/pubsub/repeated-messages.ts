// While a subscription moves, the old and the new node send the same messages. Each must reach the client once.

import { latin1 } from '@slotmesh/resp';
import type { HostTime } from '../host.ts';
import { all, delay, type Task, waitFor } from '../task.ts';
import type { SubscriptionLink } from './subscription-link.ts';

/** Two nodes that are running get their copies of one message within this time. */
const REPEATED_WITHIN_MS = 500;

/** A message that one connection has sent more often than the others. */
interface Lead {
  readonly link: SubscriptionLink;
  count: number;
  readonly sinceMs: number;
}

/**
 * Compares the messages of several connections during a move. Equal messages are told apart by their number. The time between two
 * copies does not count, because a node or the proxy itself can stall.
 */
export class RepeatedMessages {
  /** By the bytes of the message, which contain the channel. Null while no subscription moves. */
  #leads: Map<string, Lead> | null = null;
  #moveCount = 0;
  readonly #time: HostTime;

  constructor(time: HostTime) {
    this.#time = time;
  }

  beginMove(): void {
    this.#leads ??= new Map();
    this.#moveCount++;
  }

  /** The new node has not taken the subscription, so it will send no copies of older messages. */
  moveFailed(): void {
    const limitMs = this.#time.monotonicMs() - REPEATED_WITHIN_MS;
    for (const [text, { sinceMs }] of this.#leads ?? []) {
      if (sinceMs < limitMs) this.#leads?.delete(text);
    }
  }

  /** The old subscriptions have ended. Copies can still come on `links`, which have the new ones. */
  *endMove(links: readonly SubscriptionLink[]): Task<void> {
    if (this.#leads === null) return;
    const moveCount = this.#moveCount;
    // The first answers show that the nodes are running, and the second that the proxy has read what they sent since.
    yield* pingAll(links);
    yield* delay(REPEATED_WITHIN_MS);
    yield* pingAll(links);
    if (this.#moveCount === moveCount) this.#leads = null;
  }

  /** Notes the message `bytes[start, end)`. Returns true if another connection has sent it already. */
  isRepeated(link: SubscriptionLink, bytes: Uint8Array, start: number, end: number): boolean {
    const leads = this.#leads;
    if (leads === null) return false;
    const text = latin1(bytes, start, end);
    const lead = leads.get(text);
    if (lead === undefined) {
      leads.set(text, { link, count: 1, sinceMs: this.#time.monotonicMs() });
      return false;
    }
    if (lead.link === link) {
      lead.count++;
      return false;
    }
    if (--lead.count === 0) leads.delete(text);
    return true;
  }
}

function* pingAll(links: readonly SubscriptionLink[]): Task<void> {
  yield* all(links.map((link) => waitFor<void>((resume) => link.ping(resume))));
}

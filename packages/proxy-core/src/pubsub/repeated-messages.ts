// While a subscription moves, the old and the new node send the same messages. Each must reach the client once.

import { compactText } from '../runtime/bytes.ts';
import type { ClientMemory } from '../runtime/client-memory.ts';
import type { HostTime } from '../runtime/host.ts';
import { all, delay, type Task, waitFor } from '../runtime/task.ts';
import type { SubscriptionLink } from './subscription-link.ts';

/** Two nodes that are running get their copies of one message within this time. */
const REPEATED_WITHIN_MS = 500;
/** The heap for a {@link Lead} without the characters of its message. */
const LEAD_BYTES = 128;
/** No more is remembered for one client. A further message may arrive twice, as it may when the budget is used up. */
const HELD_BYTES_MAX = 16 * 1024 * 1024;
/** A longer message is known by its start, its length and two hashes. */
const WHOLE_BYTES_MAX = 256;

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
  readonly #memory: ClientMemory;
  #heldBytes = 0;

  constructor(time: HostTime, memory: ClientMemory) {
    this.#memory = memory;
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
      if (sinceMs < limitMs) this.#forget(text);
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
    if (this.#moveCount === moveCount) this.clear();
  }

  clear(): void {
    this.#leads = null;
    this.#memory.release(this.#heldBytes);
    this.#heldBytes = 0;
  }

  /** Notes the message `bytes[start, end)`. Returns true if another connection has sent it already. */
  isRepeated(link: SubscriptionLink, bytes: Uint8Array, start: number, end: number): boolean {
    const leads = this.#leads;
    if (leads === null) return false;
    const text = textOf(bytes, start, end);
    const lead = leads.get(text);
    if (lead === undefined) {
      const cost = LEAD_BYTES + text.length;
      if (this.#heldBytes + cost > HELD_BYTES_MAX || !this.#memory.fits(cost)) return false;
      this.#memory.hold(cost);
      this.#heldBytes += cost;
      leads.set(text, { link, count: 1, sinceMs: this.#time.monotonicMs() });
      return false;
    }
    if (lead.link === link) {
      lead.count++;
      return false;
    }
    if (--lead.count === 0) this.#forget(text);
    return true;
  }

  #forget(text: string): void {
    this.#leads?.delete(text);
    this.#memory.release(LEAD_BYTES + text.length);
    this.#heldBytes -= LEAD_BYTES + text.length;
  }
}

/** A short text that equal messages share. */
function textOf(bytes: Uint8Array, start: number, end: number): string {
  if (end - start <= WHOLE_BYTES_MAX) return compactText(bytes, start, end);
  let [first, second] = [0, 0];
  for (let at = start + WHOLE_BYTES_MAX; at < end; at++) {
    first = Math.imul(first ^ bytes[at], 0x01000193);
    second = Math.imul((second ^ (second >>> 15)) + bytes[at] + 1, 0x85ebca6b);
  }
  return compactText(bytes, start, start + WHOLE_BYTES_MAX, `${end - start} ${first} ${second} `);
}

function* pingAll(links: readonly SubscriptionLink[]): Task<void> {
  yield* all(links.map((link) => waitFor<void>((resume) => link.ping(resume))));
}

// While a subscription moves, the old and the new node send the same messages. Each must reach the client once.

import { latin1 } from '@slotmesh/resp';
import type { HostTime } from '../host.ts';
import type { SubscriptionLink } from './subscription-link.ts';

/** Two nodes get their copies of one message within this time. */
export const REPEATED_WITHIN_MS = 500;

/** A message that one connection has sent more often than the others. */
interface Lead {
  readonly link: SubscriptionLink;
  count: number;
  atMs: number;
}

/** Compares the messages of several connections. Equal messages are told apart by their number. */
export class RepeatedMessages {
  /** By the bytes of the message, which contain the channel. */
  readonly #leads: Map<string, Lead> = new Map();
  readonly #time: HostTime;

  constructor(time: HostTime) {
    this.#time = time;
  }

  /** Notes the message `bytes[start, end)`. Returns true if another connection has just sent it. */
  isRepeated(link: SubscriptionLink, bytes: Uint8Array, start: number, end: number): boolean {
    const text = latin1(bytes, start, end);
    const atMs = this.#time.monotonicMs();
    const lead = this.#leads.get(text);
    if (lead === undefined || atMs - lead.atMs > REPEATED_WITHIN_MS) {
      this.#leads.set(text, { link, count: 1, atMs });
      return false;
    }
    if (lead.link === link) {
      lead.count++;
      lead.atMs = atMs;
      return false;
    }
    if (--lead.count === 0) this.#leads.delete(text);
    return true;
  }
}

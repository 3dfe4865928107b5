// Hot path: per command. The requests that wait for their replies on one connection.

import type { RoutedRequest } from '@slotmesh/router';

const FIRST_CAPACITY = 64;
/** An empty queue does not keep more places than this. */
const KEPT_CAPACITY = 4096;

/** A request of the router, or the bytes of a command that the link has added, such as ASKING. */
export type LinkEntry = RoutedRequest | Uint8Array;

/** A ring of requests, the oldest first. */
export class RequestQueue {
  length = 0;
  #ring: (LinkEntry | null)[] = new Array<LinkEntry | null>(FIRST_CAPACITY).fill(null);
  #first = 0;

  /** The oldest request. Only for a queue that is not empty. */
  get first(): LinkEntry {
    return this.#ring[this.#first] as LinkEntry;
  }

  /** The entries that are requests of the router, in any order. */
  requests(): RoutedRequest[] {
    return this.#ring.filter(
      (entry): entry is RoutedRequest => entry !== null && !(entry instanceof Uint8Array),
    );
  }

  push(request: LinkEntry): void {
    if (this.length === this.#ring.length) this.#resize(2 * this.length);
    this.#ring[(this.#first + this.length++) & (this.#ring.length - 1)] = request;
  }

  /** Removes the oldest request. Only for a queue that is not empty. */
  shift(): LinkEntry {
    const request = this.first;
    this.#ring[this.#first] = null;
    this.#first = (this.#first + 1) & (this.#ring.length - 1);
    if (--this.length === 0 && this.#ring.length > KEPT_CAPACITY) this.#resize(FIRST_CAPACITY);
    return request;
  }

  /** The capacity is a power of two. */
  #resize(capacity: number): void {
    const ring = new Array<LinkEntry | null>(capacity).fill(null);
    for (let i = 0; i < this.length; i++) {
      ring[i] = this.#ring[(this.#first + i) & (this.#ring.length - 1)];
    }
    this.#ring = ring;
    this.#first = 0;
  }
}

// Hot path: per message. The messages that one client has not read yet, and whether they exceed its limit.

import type { HostTime } from '../runtime/host.ts';
import { limitOfMb, type OutputLimit, type SubscriberLimit } from './subscriber-limit.ts';

/** For the invalidations and the lines of MONITOR of a client that has no subscription. */
const OTHER_CLIENTS: OutputLimit = limitOfMb();

interface LimitingProxy {
  readonly time: HostTime;
  readonly subscriberLimit: SubscriberLimit;
}

export class UnreadMessages {
  /** Null before the first subscription. */
  subscriptions: { readonly size: number } | null = null;
  readonly #proxy: LimitingProxy;
  readonly #output: { readonly queuedBytes: number };
  /** The output has replies too, so this is an upper bound. */
  #bytes = 0;
  /** Null while the client is within the soft limit. */
  #overSoftSinceMs: number | null = null;

  constructor(proxy: LimitingProxy, output: { readonly queuedBytes: number }) {
    this.#proxy = proxy;
    this.#output = output;
  }

  get #limit(): OutputLimit {
    return this.subscriptions?.size ? this.#proxy.subscriberLimit.current : OTHER_CLIENTS;
  }

  /** Counts a message. Returns false if the client has to be disconnected instead. */
  admit(length: number): boolean {
    const isOver = this.isOverSoftLimit() || this.exceedsHardLimit(this.#bytes);
    this.#bytes += length;
    return !isOver;
  }

  exceedsHardLimit(bytes: number): boolean {
    const { hardBytes } = this.#limit;
    return hardBytes > 0 && bytes > hardBytes;
  }

  /** To be called now and then, because the time passes without messages too. */
  isOverSoftLimit(): boolean {
    const { softBytes, softSeconds } = this.#limit;
    this.#bytes = Math.min(this.#bytes, this.#output.queuedBytes);
    if (softBytes === 0 || this.#bytes < softBytes) {
      this.#overSoftSinceMs = null;
      return false;
    }
    const nowMs = this.#proxy.time.monotonicMs();
    this.#overSoftSinceMs ??= nowMs;
    return nowMs - this.#overSoftSinceMs > softSeconds * 1000;
  }
}

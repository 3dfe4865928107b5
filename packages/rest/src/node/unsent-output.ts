// Hot path: per large response or message. The large output that the sockets of one HTTP server have not taken yet.
//
// Equal bytes in a row are stored once: all subscribers get a message in the same turn, and many clients may fetch one value.
// Above the limit, requests wait before they run, and the connections with the oldest output are closed.

/** Output up to this size is not counted. A connection has one such write in flight. */
export const SMALL_BYTES_MAX: number = 16 * 1024;
const LIMIT_BYTES = 128 * 1024 * 1024;
/** Messages, and requests that are running, cannot wait. Above this, a connection gets no time to read. */
const HARD_LIMIT_BYTES = 3 * LIMIT_BYTES;
/** A connection has this long to read its output before the limit can close it. */
const GRACE_MS = 1000;
const CHECK_INTERVAL_MS = 50;

interface Copy {
  readonly bytes: Buffer;
  holders: number;
}

/** The output of one connection. */
export class HeldOutput {
  /** In the order of the writes. */
  readonly copies: Copy[] = [];
  /** When the oldest copy became the oldest. */
  sinceMs = 0;
  /** Closes the connection. */
  readonly evict: () => void;

  constructor(evict: () => void) {
    this.evict = evict;
  }

  /** Its share of the memory. */
  get bytes(): number {
    return this.copies.reduce(
      (sum, { bytes, holders }) => sum + Math.ceil(bytes.length / holders),
      0,
    );
  }
}

export class UnsentOutput {
  readonly #timers = process.getBuiltinModule('node:timers');
  readonly #clock = process.getBuiltinModule('node:perf_hooks').performance;
  /** The one with the oldest `sinceMs` first. */
  readonly #holders = new Set<HeldOutput>();
  readonly #waiting = new Set<() => void>();
  #last: WeakRef<Copy> | undefined;
  #bytes = 0;
  #isChecking = false;

  /** Returns a copy of the bytes, which counts until {@link sent} or {@link release}. */
  hold(holder: HeldOutput, bytes: Uint8Array): Buffer {
    let copy = this.#last?.deref();
    if (!copy?.bytes.equals(bytes)) {
      this.#evictAbove(HARD_LIMIT_BYTES, 0);
      copy = { bytes: Buffer.from(bytes), holders: 0 };
      this.#last = new WeakRef(copy);
    }
    if (copy.holders++ === 0) this.#bytes += bytes.length;
    if (holder.copies.push(copy) === 1) this.#noteProgress(holder);
    if (this.#bytes > LIMIT_BYTES) this.#checkLater();
    return copy.bytes;
  }

  /** The socket has taken the holder's oldest copy. */
  sent(holder: HeldOutput): void {
    const copy = holder.copies.shift();
    if (copy !== undefined && --copy.holders === 0) this.#bytes -= copy.bytes.length;
    this.#noteProgress(holder);
  }

  release(holder: HeldOutput): void {
    while (holder.copies.length > 0) this.sent(holder);
  }

  /** Calls `run` when the unsent output is within the limit. */
  whenRoom(run: () => void): void {
    if (this.#bytes <= LIMIT_BYTES) run();
    else this.#waiting.add(run);
  }

  #noteProgress(holder: HeldOutput): void {
    this.#holders.delete(holder);
    holder.sinceMs = this.#clock.now();
    if (holder.copies.length > 0) this.#holders.add(holder);
  }

  #evictAbove(limitBytes: number, graceMs: number): void {
    for (const holder of this.#holders) {
      if (this.#bytes <= limitBytes || this.#clock.now() - holder.sinceMs < graceMs) return;
      this.release(holder);
      holder.evict();
    }
  }

  #checkLater(): void {
    if (this.#isChecking) return;
    this.#isChecking = true;
    this.#timers.setTimeout(this.#check, CHECK_INTERVAL_MS).unref();
  }

  readonly #check = (): void => {
    this.#isChecking = false;
    this.#evictAbove(LIMIT_BYTES, GRACE_MS);
    for (const run of this.#waiting) {
      if (this.#bytes > LIMIT_BYTES) break;
      this.#waiting.delete(run);
      run();
    }
    if (this.#bytes > LIMIT_BYTES) this.#checkLater();
  };
}

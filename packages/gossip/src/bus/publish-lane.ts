// Hot path (per published message and link). Keeps a flood of published messages from delaying the PINGs on a link.
//
// The kernels of both ends buffer megabytes, and a receiver with many subscribers may need seconds for those. A PING behind them
// would cost its sender the lease. So only a window of published messages is in flight, and the others wait here, where any other
// message overtakes them. A PING follows each quarter of the window. Its answer shows that the receiver has handled that quarter.
// Redis and Valkey answer PINGs in order too.

import type { BusOutput } from './bus-host.ts';

/** Returns what has become of a PING. */
export type PingOutcome = () => 'pending' | 'answered' | 'lost';

/** A message takes time and memory whatever its length. Its weight is its length and this many bytes. */
const MESSAGE_WEIGHT = 256;
const WINDOW_WEIGHT: number = 1024 * 1024;
const MARK_WEIGHT: number = WINDOW_WEIGHT / 4;

export class PublishLane {
  waitingBytes = 0;
  /** When the receiver last made room, or when messages began to wait. */
  movedMs = 0;
  readonly #output: Pick<BusOutput, 'push'>;
  readonly #ping: () => PingOutcome;
  /** Those before {@link #first} have left. */
  #waiting: (Uint8Array | null)[] = [];
  #first = 0;
  #inFlightWeight = 0;
  /** The part of it that no PING follows yet. */
  #unmarkedWeight = 0;
  readonly #marks: { readonly outcome: PingOutcome; readonly weight: number }[] = [];

  constructor(output: Pick<BusOutput, 'push'>, ping: () => PingOutcome) {
    this.#output = output;
    this.#ping = ping;
  }

  get waitingWeight(): number {
    return this.waitingBytes + MESSAGE_WEIGHT * (this.#waiting.length - this.#first);
  }

  add(frame: Uint8Array, nowMs: () => number): void {
    if (this.waitingBytes === 0) {
      if (this.#inFlightWeight < WINDOW_WEIGHT) {
        this.#send(frame);
        return;
      }
      this.movedMs = nowMs();
    }
    this.#waiting.push(frame);
    this.waitingBytes += frame.length;
  }

  /** To be called when messages have arrived on the link. Sends what the answers have made room for. */
  advance(nowMs: () => number): void {
    const marks = this.#marks;
    while (marks.length > 0 && marks[0].outcome() !== 'pending') {
      this.#inFlightWeight -= marks[0].weight;
      this.movedMs = nowMs();
      marks.shift();
    }
    while (this.waitingBytes > 0 && this.#inFlightWeight < WINDOW_WEIGHT) this.#send(this.#take());
  }

  /** Sends all that waits, because the link is closed next. */
  release(): void {
    while (this.waitingBytes > 0) this.#output.push(this.#take());
  }

  #take(): Uint8Array {
    const frame = this.#waiting[this.#first] as Uint8Array;
    this.#waiting[this.#first++] = null;
    this.waitingBytes -= frame.length;
    if (2 * this.#first >= this.#waiting.length) {
      this.#waiting = this.#waiting.slice(this.#first);
      this.#first = 0;
    }
    return frame;
  }

  #send(frame: Uint8Array): void {
    const weight = frame.length + MESSAGE_WEIGHT;
    this.#output.push(frame);
    this.#inFlightWeight += weight;
    this.#unmarkedWeight += weight;
    if (this.#unmarkedWeight < MARK_WEIGHT) return;
    this.#marks.push({ outcome: this.#ping(), weight: this.#unmarkedWeight });
    this.#unmarkedWeight = 0;
  }
}

// Lets the virtual time of servers in memory keep pace with a real clock.

import type { HostTime, Timer } from '@slotmesh/server';
import type { VirtualTime } from '../virtual-time.ts';

/** A JavaScript timer with a longer delay fires at once. */
const WAIT_MS_MAX = 2 ** 31 - 1;

/** Lets virtual time keep pace with a real clock. */
export class Pace {
  readonly #time: VirtualTime;
  readonly #real: HostTime;
  /** Virtual time minus the real clock. */
  readonly #offsetMs: number;
  #timer: Timer | null = null;
  #isSoon = false;
  #isOver = false;

  /** From now on events happen at their time by the clock `real`. */
  constructor(time: VirtualTime, real: HostTime = new WebTime()) {
    this.#time = time;
    this.#real = real;
    this.#offsetMs = time.nowMs - real.monotonicMs();
    time.onEarlier = () => this.#schedule();
    this.#schedule();
  }

  get #nowMs(): number {
    return Math.floor(this.#offsetMs + this.#real.monotonicMs());
  }

  /**
   * Moves virtual time up to the real clock, but not past an event. Call it before input from outside, which would otherwise arrive at
   * the time of the last event.
   */
  catchUp(): void {
    if (this.#isSoon || this.#isOver) return;
    this.#time.nowMs = Math.max(this.#time.nowMs, Math.min(this.#nowMs, this.#time.nextMs));
  }

  #schedule(): void {
    if (this.#isSoon || this.#isOver) return;
    this.#timer?.cancel();
    this.#timer = null;
    const waitMs = this.#time.nextMs - this.#nowMs;
    if (waitMs <= 0) {
      this.#isSoon = true;
      this.#real.soon(this.#run);
    } else if (Number.isFinite(waitMs)) {
      this.#timer = this.#real.after(Math.min(waitMs, WAIT_MS_MAX), this.#run);
    }
  }

  readonly #run = (): void => {
    if (this.#isOver) return;
    // Nothing schedules while events happen: one look afterwards is enough.
    this.#isSoon = true;
    try {
      this.#time.advanceTo(this.#nowMs);
    } finally {
      this.#isSoon = false;
      this.#schedule();
    }
  };

  /** Virtual time stands still again. */
  stop(): void {
    this.#isOver = true;
    this.#timer?.cancel();
    this.#time.onEarlier = null;
  }
}

/** A port as browsers and Node.js have it. Their type declarations do not agree. */
interface ReceivingPort {
  onmessage: () => void;
  /** Whether an open port keeps a process of Node.js alive. */
  ref?(): void;
  unref?(): void;
}

/** The clocks and timers that every JavaScript runtime has. */
export class WebTime implements HostTime {
  readonly #tasks: (() => void)[] = [];
  readonly #sender: { postMessage(message: null): void };
  readonly #receiver: ReceivingPort;

  constructor() {
    // A message comes in a turn of its own, without the delay that browsers add to timers.
    const { port1, port2 } = new MessageChannel();
    this.#sender = port2;
    this.#receiver = port1 as unknown as ReceivingPort;
    this.#receiver.onmessage = () => this.#runNext();
    this.#receiver.unref?.();
  }

  #runNext(): void {
    const task = this.#tasks.shift();
    if (this.#tasks.length === 0) this.#receiver.unref?.();
    task?.();
  }

  wallMs(): number {
    return Date.now();
  }

  monotonicMs(): number {
    return performance.now();
  }

  /** A browser does not tell the processor time. */
  cpuMs(): number {
    return performance.now();
  }

  soon(task: () => void): void {
    this.#receiver.ref?.();
    this.#tasks.push(task);
    this.#sender.postMessage(null);
  }

  after(delayMs: number, task: () => void): Timer {
    const timer = setTimeout(task, delayMs);
    return { cancel: () => clearTimeout(timer) };
  }
}

// The clock and timers of this process, for servers that run inside a test.
//
// Timers do not keep the process alive, so a test that forgets to stop its server still ends. Fake timers do not affect them.

import { randomInt } from 'node:crypto';
import { runInNewContext } from 'node:vm';
import type { HostTime, Timer } from '@slotmesh/server';
import { clearTimeout, performance, setImmediate, setTimeout } from '../in-process/globals.ts';
import { TIMER_MS_MAX } from '../in-process/keep-alive.ts';

const monotonicNow = performance.now.bind(performance);
/** No module of Node.js exports `Date`, but a new context has the real one. */
const wallNow: () => number = runInNewContext('Date.now');

/**
 * A longer stop of the process, as at a breakpoint, counts as so long. Otherwise the servers would have to live through all of it before they answer.
 * Servers that run look at the clock every half second.
 */
const STOP_MS_MAX = 10_000;

export class RealTime implements HostTime {
  readonly #now: () => number;
  #lastMs: number;
  #leftOutMs = 0;

  /** `now` gives milliseconds, and never decreases. */
  constructor(now: () => number = monotonicNow) {
    this.#now = now;
    this.#lastMs = now();
  }

  wallMs(): number {
    return wallNow();
  }

  monotonicMs(): number {
    const nowMs = this.#now();
    this.#leftOutMs += Math.max(0, nowMs - this.#lastMs - STOP_MS_MAX);
    this.#lastMs = nowMs;
    return nowMs - this.#leftOutMs;
  }

  cpuMs(): number {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000;
  }

  soon(task: () => void): void {
    setImmediate(task);
  }

  after(delayMs: number, task: () => void): Timer {
    const timer = setTimeout(task, Math.min(delayMs, TIMER_MS_MAX));
    timer.unref();
    return { cancel: () => clearTimeout(timer) };
  }
}

/** Resolves in the next turn of the event loop, after connections that have data were read. */
export function nextTurn(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve);
  });
}

/** Resolves after a real millisecond, in which the kernel delivers what was written to loopback sockets. */
export function nextMillisecond(): Promise<void> {
  return new Promise((resolve) => {
    setTimeout(resolve, 1);
  });
}

/** What differs from one run to the next: the time by the wall clock, and the seed of random numbers. */
export function beginning(startMs: number | null): {
  readonly unixStartMs: number;
  readonly seed: number;
} {
  return { unixStartMs: startMs ?? wallNow(), seed: randomInt(2 ** 32) };
}

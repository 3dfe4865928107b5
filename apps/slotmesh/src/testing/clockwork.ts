// The time of the servers in a test. It keeps pace with the real clock, and passes faster while a test waits for an event. It
// does so in short slices, so that clients of this process are served in between.

import { type MemoryServers, Pace } from '@slotmesh/memory-host';
import { nextMillisecond, nextTurn, RealTime } from './real-time.ts';

/** How long clients of this process wait at most while time passes fast. */
const SLICE_MS = 5;

/** Connections that have timed out are made again in this time, and expired keys are deleted. */
const AFTER_LEAP_MS = 3000;

/** Longer than anything is on its way. */
const LAST_NEWS_MS = 60_000;

/** Clients have sent everything when this many turns in a row bring nothing. Some write a turn after the call. */
const QUIET_TURNS = 3;
/** A client that never stops sending is served for this many turns. */
const DRAIN_TURNS_MAX = 500;
/** A command on a new connection crosses the network three times. */
const TRIPS_PER_COMMAND = 3;

export interface ClockworkParts {
  readonly servers: MemoryServers;
  /** How long the servers may need to react to a fault. */
  readonly reactionMs: number;
  /** Whether they have done so: a long time may pass without an event then. */
  readonly isAtRest: () => boolean;
  /** Where the wall clock starts; null: at the real time. */
  readonly startMs: number | null;
}

export class Clockwork {
  readonly #servers: MemoryServers;
  readonly #real = new RealTime();
  readonly #parts: ClockworkParts;
  /** The delay of each server that has had one. */
  readonly #delaysMs = new Map<number, number>();
  #pace: Pace | null;
  /** How many callers let time pass fast. */
  #fast = 0;
  #isOver = false;

  constructor(parts: ClockworkParts) {
    const { servers } = parts;
    this.#parts = parts;
    this.#servers = servers;
    this.#pace = new Pace(servers.time, this.#real);
  }

  /** To be called before a client's bytes enter the network. */
  catchUp(): void {
    this.#pace?.catchUp();
  }

  /** Unix time by the servers' wall clocks. */
  get wallMs(): number {
    this.catchUp();
    return this.#servers.nodes[0].wallMs;
  }

  /** Sets the wall clocks, after the commands that were sent before. Default: where they started, or to the real time. */
  async setWall(toMs: number | null = this.#parts.startMs): Promise<void> {
    await this.deliver();
    this.#servers.moveClocks((toMs ?? this.#real.wallMs()) - this.wallMs);
  }

  /** Lets the commands that were sent reach their servers. */
  async deliver(): Promise<void> {
    await this.#drain();
    await this.#pass(this.#inFlightMs);
  }

  setDelay(server: number, delayMs: number): void {
    this.#delaysMs.set(server, delayMs);
    this.#servers.setDelay(server, delayMs);
  }

  /** How long a command that was sent may take to reach its server. */
  get #inFlightMs(): number {
    return TRIPS_PER_COMMAND * Math.max(0, ...this.#delaysMs.values());
  }

  /** Serves what clients of this process have sent, and what they send in response, without advancing virtual time. */
  async #drain(): Promise<void> {
    const { time } = this.#servers;
    this.#begin();
    try {
      for (let turn = 0, quiet = 0; quiet < QUIET_TURNS && turn < DRAIN_TURNS_MAX; turn++) {
        const { events } = time;
        if (quiet === QUIET_TURNS - 1) await nextMillisecond();
        await nextTurn();
        time.advance(0);
        quiet = time.events === events ? quiet + 1 : 0;
      }
    } finally {
      this.#end();
    }
  }

  /** Time stands still from now on. The servers have ended: their clients are told first. */
  async stop(): Promise<void> {
    const { network } = this.#servers;
    await this.until(() => network.sockets.size === 0, LAST_NEWS_MS);
    this.#isOver = true;
    this.#pace?.stop();
    this.#pace = null;
  }

  /**
   * Lets so much time pass at once. Of a long time only the beginning and the end pass event by event: all clocks leap over the middle, and
   * what was due in it happens at its end.
   */
  async advance(forMs: number): Promise<void> {
    const { time } = this.#servers;
    await this.#drain();
    // A key with a TTL of so long expires in the millisecond after it.
    const endMs = time.nowMs + forMs + 1;
    if (forMs > 2 * this.#parts.reactionMs + this.#inFlightMs) {
      await this.#pass(this.#inFlightMs);
      await this.until(this.#parts.isAtRest, this.#parts.reactionMs);
      const leapMs = endMs - time.nowMs - AFTER_LEAP_MS;
      this.#servers.leap(leapMs);
      await this.#pass(AFTER_LEAP_MS);
    } else await this.#pass(endMs - time.nowMs);
  }

  async #pass(forMs: number): Promise<void> {
    await this.until(() => false, forMs);
  }

  /** Lets time pass fast until something is true, at most for `limitMs`; gives whether it is. */
  async until(isTrue: () => boolean, limitMs: number): Promise<boolean> {
    const { time } = this.#servers;
    const untilMs = time.nowMs + limitMs;
    this.#begin();
    try {
      // What a client has sent before comes first.
      await nextTurn();
      for (;;) {
        const sliceEndsMs = this.#real.monotonicMs() + SLICE_MS;
        const isSliceOver = () => this.#real.monotonicMs() >= sliceEndsMs;
        time.advanceUntil(() => isTrue() || isSliceOver(), Math.max(0, untilMs - time.nowMs));
        if (isTrue()) return true;
        if (time.nowMs >= untilMs || this.#isOver) return false;
        await nextTurn();
      }
    } finally {
      this.#end();
    }
  }

  #begin(): void {
    if (this.#fast++ > 0) return;
    this.catchUp();
    this.#pace?.stop();
    this.#pace = null;
  }

  #end(): void {
    if (--this.#fast === 0 && !this.#isOver) this.#pace = new Pace(this.#servers.time, this.#real);
  }
}

// Hot path (per chunk of commands). The two clocks of a server.
//
// The cluster's rules follow a monotonic clock: Unix time is read once at the start and carried on by the host's monotonic
// clock, so no node is declared dead because somebody set the time. Commands follow the wall clock, because keys expire by it.
//
// Reading both clocks costs a tenth of a GET. So while a chunk of commands is executed, they are read once for all of them.
// Commands that may take long are timed one by one. The end of such a command is the time for those that follow, and the start of the next
// one if that is timed as well.

import type { ClockPort } from '@slotmesh/commands/internal';
import type { Millis } from '@slotmesh/machine';
import type { HostTime } from './host.ts';

/** How many arguments are executed between two looks at the clock: twenty small commands, or one large one. */
const ARGUMENTS_PER_LOOK = 64;

/** A batch that is late is watched for this share of its time, to find out whether the process really works. */
const WATCHED_SHARE = 1 / 4;

/** A process with a small share of a CPU ends a batch when it has computed for this multiple of the batch's time. */
const STARVED_FACTOR = 4;

/** The wall clock and the monotonic one differ by up to a millisecond through rounding alone. */
const DRIFT_MS_MAX = 2;

export class Clocks implements ClockPort {
  readonly #time: HostTime;
  /** Add this to the monotonic clock for the cluster's time. */
  readonly #clusterOffsetMs: number;
  /** Add this to the monotonic clock for the wall clock with microseconds. */
  #wallOffsetMs: number;
  #inBatch = false;
  /** What both clocks said when the batch read them; the monotonic one is -1 until then. */
  #firstWallMs = 0;
  #firstMs = -1;
  /** The times for the commands of the batch. */
  #isRead = false;
  #batchWallMs = 0;
  #batchClusterMs: Millis = 0;
  #batchMsMax = 0;
  /** On the monotonic clock: when it was read last, and when {@link isTimeOver} looks at the processor time. */
  #latestMs = 0;
  #untilMs = 0;
  /** The processor time when {@link isTimeOver} looked at it last, and the monotonic clock then. -1 = not yet in this batch. */
  #cpuMs = -1;
  #lookedMs = 0;
  /** The processor time at the first look of this batch. */
  #firstCpuMs = 0;
  #isOver = false;
  /** Of the commands since the last look that {@link ran} has taken. */
  #argumentCount = 0;
  /** {@link startUs} needs no look at the clock: the present command began at the latest one. */
  #hasStart = false;
  /** The present command looks at the clock, the last time at its end. */
  #isTimed = false;

  constructor(time: HostTime) {
    this.#time = time;
    this.#wallOffsetMs = time.wallMs() - time.monotonicMs();
    this.#clusterOffsetMs = this.#wallOffsetMs;
  }

  /** Only commands run from here to {@link endBatch}. {@link isTimeOver} tells when they have taken more than `msMax`. */
  beginBatch(msMax: number): void {
    this.#inBatch = true;
    this.#firstMs = -1;
    this.#isRead = false;
    this.#isTimed = false;
    this.#batchMsMax = msMax;
    this.#untilMs = Number.POSITIVE_INFINITY;
    this.#cpuMs = -1;
    this.#isOver = false;
  }

  endBatch(): void {
    this.#inBatch = false;
    this.#hasStart = false;
  }

  /**
   * To be called before each command of a batch, with the number of its arguments. A large one may take all the time of the batch, so the
   * processor time is looked at before it.
   */
  runs(argumentCount: number): void {
    this.#hasStart = this.#isTimed;
    this.#isTimed = false;
    if (argumentCount < ARGUMENTS_PER_LOOK || this.#cpuMs >= 0) return;
    this.#latestMs = this.#time.monotonicMs();
    this.#look(this.#batchMsMax);
  }

  /** To be called after each command of a batch, with the number of its arguments. */
  ran(argumentCount: number): void {
    this.#argumentCount += argumentCount;
    if (this.#argumentCount < ARGUMENTS_PER_LOOK) return;
    this.#argumentCount = 0;
    this.#latestMs = this.#time.monotonicMs();
  }

  /** Whether the batch has taken its time, so that others have to be served before it goes on. */
  get isTimeOver(): boolean {
    if (!this.#isOver && this.#latestMs >= this.#untilMs) this.#isOver = this.#hasWorked();
    return this.#isOver;
  }

  /**
   * Whether the process has worked since the last look at the processor time. Other processes may have had the processor, and then a
   * short batch must not be divided. Such a look costs as much as a command, so among small commands the first one comes when the batch
   * is late.
   */
  #hasWorked(): boolean {
    const [cpuMs, lookedMs] = [this.#cpuMs, this.#lookedMs];
    this.#look(this.#batchMsMax * WATCHED_SHARE);
    if (this.#cpuMs - this.#firstCpuMs >= this.#batchMsMax * STARVED_FACTOR) return true;
    return cpuMs >= 0 && this.#cpuMs - cpuMs >= (this.#latestMs - lookedMs) / 2;
  }

  /** Looks at the processor time, and again in so many milliseconds. */
  #look(nextMs: number): void {
    const isFirst = this.#cpuMs < 0;
    this.#cpuMs = this.#time.cpuMs();
    if (isFirst) this.#firstCpuMs = this.#cpuMs;
    this.#lookedMs = this.#latestMs;
    this.#untilMs = this.#latestMs + nextMs;
  }

  /** The time by which the cluster's rules decide. Never decreases. */
  clusterNow(): Millis {
    return Math.floor(this.#clusterOffsetMs + this.#time.monotonicMs());
  }

  /** The same, read once for all commands of a chunk. */
  clusterMs(): Millis {
    if (!this.#inBatch) return this.clusterNow();
    if (!this.#isRead) this.#read();
    return this.#batchClusterMs;
  }

  wallMs(): number {
    if (!this.#inBatch) return this.#time.wallMs();
    if (!this.#isRead) this.#read();
    return this.#batchWallMs;
  }

  offsetMs(): number {
    return this.wallMs() - this.clusterMs();
  }

  /** The host's wall clock has milliseconds only. The monotonic clock gives the rest, and follows when the wall clock is set. */
  wallUs(): number {
    const wallMs = this.#time.wallMs();
    const monotonicMs = this.#time.monotonicMs();
    if (Math.abs(this.#wallOffsetMs + monotonicMs - wallMs) > DRIFT_MS_MAX) {
      this.#wallOffsetMs = wallMs - monotonicMs;
    }
    return Math.floor((this.#wallOffsetMs + monotonicMs) * 1000);
  }

  monotonicUs(): number {
    this.#isRead = false;
    this.#isTimed = true;
    this.#latestMs = this.#time.monotonicMs();
    return this.#latestMs * 1000;
  }

  startUs(): number {
    if (!this.#hasStart) return this.monotonicUs();
    this.#hasStart = false;
    return this.#latestMs * 1000;
  }

  #read(): void {
    this.#isRead = true;
    if (this.#firstMs < 0) {
      this.#firstWallMs = this.#time.wallMs();
      this.#latestMs = this.#time.monotonicMs();
      this.#firstMs = this.#latestMs;
      this.#hasStart = true;
      this.#untilMs = Math.min(this.#untilMs, this.#latestMs + this.#batchMsMax);
    }
    this.#batchWallMs = this.#firstWallMs + Math.floor(this.#latestMs - this.#firstMs);
    this.#batchClusterMs = Math.floor(this.#clusterOffsetMs + this.#latestMs);
  }
}

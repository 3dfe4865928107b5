// What benches of pauses count: not the time in which this process was ready to run and another one had the processor, nor
// that in which a virtual machine stood still, if its host reports it. Neither is a pause of the server. A main thread that waits
// for a disk is not noticed.

import { RunQueue } from './run-queue.mjs';

const queue = new RunQueue('self');

/** Time since the lap before, milliseconds: on the clock, without what others took, and no more than was computed in it. */
export class OwnTime {
  #atMs = performance.now();
  #waitedMs = queue.waitedMs();
  #cpuMs = cpuMs();

  lap() {
    const before = { atMs: this.#atMs, waitedMs: this.#waitedMs, cpuMs: this.#cpuMs };
    // A wait between the two readings would be subtracted from this lap, but be on the clock of the next one.
    let waitedMs = this.#waitedMs;
    do {
      this.#waitedMs = waitedMs;
      this.#atMs = performance.now();
      waitedMs = queue.waitedMs();
    } while (waitedMs !== this.#waitedMs);
    this.#cpuMs = cpuMs();
    const others = this.#waitedMs - before.waitedMs;
    return Math.max(0, Math.min(this.#atMs - before.atMs - others, this.#cpuMs - before.cpuMs));
  }
}

/** Of all threads of the process: the compiler's and the collector's helpers count as well. */
function cpuMs() {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

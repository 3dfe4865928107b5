// How much output may wait for a client that does not read it. Above the hard limit the connection is closed at once, above the
// soft limit when the output stays there for some time. client-output-buffer-limit gives both.

import type { HostTime } from '../runtime/host.ts';

/** 0 = no limit. */
export interface OutputLimits {
  readonly hardBytes: number;
  readonly softBytes: number;
  /** How long the output may stay above `softBytes`. */
  readonly softMs: number;
}

export const NO_OUTPUT_LIMITS: OutputLimits = { hardBytes: 0, softBytes: 0, softMs: 0 };

export class OutputMeter {
  readonly #time: HostTime;
  #overSoftSinceMs = -1;

  constructor(time: HostTime) {
    this.#time = time;
  }

  /** Which limit this much output exceeds, if any. Call it when output was added, and now and then while output waits. */
  check(waitingBytes: number, limits: OutputLimits): 'hard' | 'soft' | null {
    const { hardBytes, softBytes, softMs } = limits;
    if (hardBytes > 0 && waitingBytes >= hardBytes) return 'hard';
    if (softBytes === 0 || waitingBytes < softBytes) {
      this.#overSoftSinceMs = -1;
      return null;
    }
    const nowMs = this.#time.monotonicMs();
    if (this.#overSoftSinceMs < 0) this.#overSoftSinceMs = nowMs;
    return nowMs - this.#overSoftSinceMs > softMs ? 'soft' : null;
  }
}

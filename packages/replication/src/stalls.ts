// A replica that cannot apply what its primary sends stalls: it drops the link and tries again later.
//
// The first retry asks for the same bytes, because the cause may have passed. If the replica stalls at the same offset again, it asks
// for a snapshot, which has the effect of the command without the command. The wait doubles with every stall, also when snapshots load
// in between: otherwise a command that comes every second would cost the primary a snapshot every second. There is no jitter, so that
// replicas which stall together share one snapshot.

import type { Millis } from '@slotmesh/machine';
import { RETRY_MS_MAX } from './limits.ts';

/** Why a replica does not follow its primary. */
export interface Stall {
  readonly reason: string;
  /** When the next attempt begins. */
  readonly retryAtMs: Millis;
  /** The next attempt asks for a full synchronization. */
  readonly needsSnapshot: boolean;
}

export class Stalls {
  /** Null once the replica has got past it. */
  current: Stall | null = null;
  /** Stalls without a long run of the stream between them. */
  count = 0;
  #passedMs: Millis = 0;

  /** `firstWaitMs` is the wait after the first stall in a row. */
  begin(nowMs: Millis, reason: string, needsSnapshot: boolean, firstWaitMs: number): Stall {
    const isRepeated = this.current !== null;
    if (!isRepeated && nowMs - this.#passedMs > RETRY_MS_MAX) this.count = 0;
    const waitMs = Math.min(firstWaitMs * 2 ** Math.min(this.count++, 30), RETRY_MS_MAX);
    this.current = {
      reason,
      retryAtMs: nowMs + waitMs,
      needsSnapshot: needsSnapshot || isRepeated,
    };
    return this.current;
  }

  /** The replica has applied more of the stream, or has loaded a snapshot. */
  pass(nowMs: Millis): void {
    if (this.current === null) return;
    this.current = null;
    this.#passedMs = nowMs;
  }

  /** The primary is another one, or none. */
  clear(): void {
    this.current = null;
    this.count = 0;
  }
}

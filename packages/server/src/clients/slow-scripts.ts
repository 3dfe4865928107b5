// What a slow script means for the other clients and for the shard, at a node with durable writes.
//
// The keepers replace a silent primary after the node timeout, which may be shorter than `busy-reply-threshold`. So a script is paused
// early, and the node goes on talking to other nodes. For clients the node looks like one whose script runs in one piece:
//
//   1. Until `busy-reply-threshold`, their connections are not read, and their commands wait.
//   2. From then on they get BUSY.
//   3. When the script is overdue, the primary resigns. That takes the place of the node timeout, which would have ended its term.

import type { SlowScriptPort } from '@slotmesh/commands/internal';
import type { Config } from '../config/config.ts';
import type { HostTime } from '../runtime/host.ts';

/** A script may run for this long without a failover, or for the node timeout if that is longer. */
const SCRIPT_MS_MAX = 10_000;
/** The form that can be paused is slower. A script that would end in one piece within this many node timeouts gets more time, up to a factor. */
const WORK_TIMEOUTS_MAX = 1.25;
const EXTENSION_FACTOR_MAX = 3;
/** Of the node timeout. Two slices may follow each other, and the answer to a PING takes more than one turn. */
const SLICE_SHARE = 1 / 6;
/** Between two slow scripts. Replicas confirm nothing inside the writes of a script, so the mark for the first one has to leave before. */
const REST_MS = 10;

interface SlowScriptsParts {
  readonly time: HostTime;
  readonly config: Config;
  /** Whether this node has loaded its data, and belongs to a shard with durable writes. */
  readonly isDurable: () => boolean;
}

export class SlowScripts implements SlowScriptPort {
  /** No command of a client may run. Replicas are no clients. */
  holdsClients = false;
  outlastsPauses = false;
  /** The paused script has run for so long that a primary has to be replaced. */
  isOverdue = false;
  readonly #parts: SlowScriptsParts;
  readonly #waiting: (() => void)[] = [];
  #pauseCount = 0;

  constructor(parts: SlowScriptsParts) {
    this.#parts = parts;
  }

  get sliceMs(): number {
    const { config, isDurable } = this.#parts;
    return isDurable()
      ? config.number('cluster-node-timeout') * SLICE_SHARE
      : Number.POSITIVE_INFINITY;
  }

  paused(elapsedMs: number, workMs: number): void {
    const { config, isDurable } = this.#parts;
    if (!this.outlastsPauses && !isDurable()) return;
    const thresholdMs = config.number('busy-reply-threshold') || Number.POSITIVE_INFINITY;
    const nodeTimeoutMs = config.number('cluster-node-timeout');
    // With a shorter threshold, an operator has chosen BUSY and SCRIPT KILL over a failover.
    const hasLimit = thresholdMs >= nodeTimeoutMs;
    // The script has begun again after its first slice.
    const limitMs = Math.max(SCRIPT_MS_MAX, nodeTimeoutMs) + nodeTimeoutMs * SLICE_SHARE;
    const factor = workMs > WORK_TIMEOUTS_MAX * nodeTimeoutMs ? 1 : EXTENSION_FACTOR_MAX;
    this.isOverdue = hasLimit && elapsedMs > factor * limitMs;
    this.outlastsPauses = hasLimit || elapsedMs < thresholdMs;
    this.#pauseCount++;
    if (elapsedMs < thresholdMs) this.holdsClients = true;
    else this.#release();
  }

  ended(): void {
    this.isOverdue = false;
    if (!this.outlastsPauses) return;
    this.outlastsPauses = false;
    this.holdsClients = true;
    const { time } = this.#parts;
    const pauseCount = this.#pauseCount;
    // The rest begins when this turn is over. The next script of a transaction may have been paused by then.
    time.soon(() => time.after(REST_MS, () => pauseCount === this.#pauseCount && this.#release()));
  }

  /** Calls `resume` once, when {@link holdsClients} has become false. */
  hold(resume: () => void): void {
    this.#waiting.push(resume);
  }

  #release(): void {
    this.holdsClients = false;
    for (const resume of this.#waiting.splice(0)) resume();
  }
}

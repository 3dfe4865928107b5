// Before a leader drops a member or changes its keepers, it checks that it hears a quorum of the new record.
//
// 1. Messages of the leader A arrive, but none reaches A. So all its members seem late.
// 2. A proposes a record without them, and the keepers save it.
// 3. A never learns of that, and no other node may take over any more.
//
// Likewise, a proposal with keepers that do not answer could be neither chosen nor taken back.

import type { Millis } from '@slotmesh/machine';
import type { Context } from './context.ts';
import { RETRY_MS } from './limits.ts';
import { hasQuorum, keepersOf, type ShardRecord } from './record.ts';

export class RollCall {
  /** The keepers that the present call still waits for; null if there is no call. */
  missing: readonly string[] | null = null;
  readonly #context: Context;
  readonly #heardMs = new Map<string, Millis>();
  #startedMs: Millis = 0;
  #askedMs: Millis = 0;

  constructor(context: Context) {
    this.#context = context;
  }

  onAnswer(from: string): void {
    this.#heardMs.set(from, this.#context.nowMs);
  }

  /** Begins or continues a call. Returns whether a quorum of `next` has answered since it began. */
  confirms(chosen: ShardRecord, next: ShardRecord): boolean {
    const context = this.#context;
    const { nowMs } = context;
    if (this.missing === null) {
      this.#startedMs = nowMs;
      this.#askedMs = Number.NEGATIVE_INFINITY;
    }
    const isHeard = (node: string): boolean =>
      node === chosen.leader || (this.#heardMs.get(node) ?? -1) >= this.#startedMs;
    if (hasQuorum(next, isHeard)) return true;
    this.missing = keepersOf(next).filter((node) => !isHeard(node));
    if (nowMs - this.#askedMs < RETRY_MS) return false;
    this.#askedMs = nowMs;
    for (const node of this.missing) context.send(node, { kind: 'ask', chosen, term: 0 });
    return false;
  }

  end(): void {
    this.missing = null;
  }
}

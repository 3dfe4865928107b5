// Counts that other parts of the server keep and that only grow. CONFIG RESETSTAT notes their values, and INFO shows the
// difference.

import { NO_APPEND_ONLY_FACTS } from '../../ports/append-only-port.ts';
import type { Ports } from '../../ports/ports.ts';
import { NO_REPLICATION_FACTS } from '../../ports/replication-port.ts';

export interface OutsideCounts {
  readonly saves: number;
  readonly rewrites: number;
  readonly delayedFsyncs: number;
  readonly streamErrors: number;
  readonly fullSyncs: number;
  readonly partialSyncs: number;
  readonly refusedPartialSyncs: number;
  readonly inputBytes: number;
  readonly outputBytes: number;
}

export class OutsideCounters {
  /** Errors that commands of the primary's stream have met. */
  streamErrors = 0;
  readonly #ports: Ports;
  /** Null: there was no CONFIG RESETSTAT. */
  #atReset: OutsideCounts | null = null;

  constructor(ports: Ports) {
    this.#ports = ports;
  }

  reset(): void {
    this.#atReset = this.#now();
  }

  sinceReset(): OutsideCounts {
    const now = this.#now();
    const then = this.#atReset;
    if (then === null) return now;
    return {
      saves: now.saves - then.saves,
      rewrites: now.rewrites - then.rewrites,
      delayedFsyncs: now.delayedFsyncs - then.delayedFsyncs,
      streamErrors: now.streamErrors - then.streamErrors,
      fullSyncs: now.fullSyncs - then.fullSyncs,
      partialSyncs: now.partialSyncs - then.partialSyncs,
      refusedPartialSyncs: now.refusedPartialSyncs - then.refusedPartialSyncs,
      inputBytes: now.inputBytes - then.inputBytes,
      outputBytes: now.outputBytes - then.outputBytes,
    };
  }

  #now(): OutsideCounts {
    const { replication, persistence, appendOnly } = this.#ports;
    const { rewrites, delayedFsyncs } = appendOnly?.facts() ?? NO_APPEND_ONLY_FACTS;
    const facts = replication?.facts() ?? NO_REPLICATION_FACTS;
    return {
      saves: persistence?.facts().saves ?? 0,
      rewrites,
      delayedFsyncs,
      streamErrors: this.streamErrors,
      fullSyncs: facts.fullSyncs,
      partialSyncs: facts.partialSyncs,
      refusedPartialSyncs: facts.refusedPartialSyncs,
      inputBytes: facts.inputBytes,
      outputBytes: facts.outputBytes,
    };
  }
}

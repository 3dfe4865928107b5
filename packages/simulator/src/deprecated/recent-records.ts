// The last records of a run, for when it fails: kept as they are, and made into lines only if somebody asks.

import { assert } from '@slotmesh/machine';
import { isTold, logLine } from './event-log.ts';
import { NodeNames } from './names.ts';
import type { TraceRecord, TraceSink } from './trace-sink.ts';

/** @deprecated Keep the last events of `logEvents`. */
export class RecentRecords implements TraceSink {
  readonly #records: TraceRecord[] = [];
  readonly #size: number;
  readonly #names = new NodeNames();

  /** Keeps the last `size` records that are worth a line, at least 1. */
  constructor(size: number) {
    assert(Number.isInteger(size) && size >= 1, `a ring of ${size} records`);
    this.#size = size;
  }

  record(record: TraceRecord): void {
    if (!isTold(record)) return;
    this.#names.learn(record);
    if (this.#records.push(record) > this.#size) this.#records.shift();
  }

  /** Oldest first. */
  records(): TraceRecord[] {
    return [...this.#records];
  }

  /** Lines of the event log, oldest first. */
  lines(): string[] {
    return this.records().map((record) => logLine(record, this.#names));
  }
}

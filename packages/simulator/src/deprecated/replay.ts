// Repeats the run of a trace from the options in its head, and compares every record.

import type { SimulationOptions } from '../options.ts';
import { VERSION } from '../process/version.ts';
import { REGISTRY } from '../registry.ts';
import { TraceError } from './errors.ts';
import { PublicSimulation } from './runs.ts';
import { TraceReader } from './trace-reader.ts';
import type { TraceRecord, TraceSink } from './trace-sink.ts';

/** @deprecated Compare the `hash` of two runs, or their event logs. */
export interface Divergence {
  /** The number of the first record that differs, from 1. */
  readonly record: number;
  readonly atMs: number;
  readonly node: number;
  readonly message: string;
}

/** @deprecated Use the `RunResult` of `runSeed`. */
export interface ReplayResult {
  readonly records: number;
  readonly simulatedMs: number;
  readonly hash: string;
  readonly recordedHash: string;
  /** Null: all records are the same. */
  readonly divergence: Divergence | null;
  /** Another version wrote the trace. Its server differs, so a divergence is no fault. */
  readonly isOfOtherVersion?: boolean;
  /** An error with which the run has ended; null if there is none. */
  readonly thrown: unknown;
}

/**
 * Throws a `TraceError` if the trace cannot be read. `log` is given each record.
 * @deprecated Use `runSeed`: a seed and its settings decide a run.
 */
export function replay(bytes: Uint8Array, log?: TraceSink): ReplayResult {
  const reader = new TraceReader(bytes);
  const recorded = [...reader.records()];
  let count = 0;
  let divergence: Divergence | null = null;
  const compare = (record: TraceRecord | undefined): void => {
    const expected = recorded[count++];
    const [was, is] = [expected, record].map((one) => JSON.stringify(one) ?? 'the end');
    if (divergence !== null || was === is) return;
    const { atMs, node } = record ?? expected;
    divergence = { record: count, atMs, node, message: `${is} in place of ${was}` };
  };
  const record = (one: TraceRecord): void => {
    log?.record(one);
    compare(one);
  };
  const options = reader.options as SimulationOptions;
  const unknown = options.faults.find(
    ({ name }) => !REGISTRY.faults.some((one) => one.name === name),
  );
  if (unknown !== undefined) {
    const message = `this version has no fault '${unknown.name}': read the trace with TraceReader, or run its seed with runSeed or --seed`;
    throw new TraceError('VERSION', message);
  }
  const { simulatedMs, hash, failure } = new PublicSimulation(options, { trace: { record } }).run();
  compare(undefined);
  return {
    records: recorded.length,
    simulatedMs,
    hash,
    recordedHash: reader.end?.hash ?? '',
    divergence,
    isOfOtherVersion: reader.writtenBy !== VERSION,
    thrown: failure?.stack ? new Error(failure.message) : null,
  };
}

// The options --trace and --replay.

import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { TraceError } from '../../deprecated/errors.ts';
import { logLine } from '../../deprecated/event-log.ts';
import { NodeNames } from '../../deprecated/names.ts';
import { type ReplayResult, replay } from '../../deprecated/replay.ts';
import { PublicSimulation } from '../../deprecated/runs.ts';
import type { TraceRecord } from '../../deprecated/trace-sink.ts';
import { TraceWriter } from '../../deprecated/trace-writer.ts';
import type { SimulationOptions } from '../../options.ts';
import { UsageError } from '../arguments.ts';
import type { Context } from '../jobs.ts';
import { openOutput } from '../output.ts';

/** Plays the run of these options into a file. */
export function writeTrace(name: string, options: SimulationOptions): void {
  const write = openOutput(name);
  const pieces: Uint8Array[] = [];
  const trace = new TraceWriter({ options, write: (bytes) => pieces.push(bytes) });
  trace.end(new PublicSimulation(options, { trace }).run().hash);
  write(Buffer.concat(pieces));
}

/** Returns whether the run is still the same, or has played to its end if another version recorded it. Throws UsageError if the file cannot be played. */
export function replayTrace({ output, given }: Context, name: string): boolean {
  const names = new NodeNames();
  const record = (one: TraceRecord): void => {
    const isNews = one.kind === 'environment' && /^([~*!] |start$|stop$)/.test(one.what);
    if (!given.quiet && (isNews || !given.brief)) output.print(logLine(one, names));
  };
  let result: ReplayResult;
  try {
    result = replay(readFileSync(resolve(process.env.INIT_CWD ?? '.', name)), { record });
  } catch (error) {
    if (!(error instanceof TraceError) && !Object.hasOwn(error as Error, 'syscall')) throw error;
    throw new UsageError(`${name}: ${(error as Error).message}`);
  }
  const { records, simulatedMs, hash, recordedHash, divergence } = result;
  output.print('', `${records} records, ${(simulatedMs / 1000).toFixed(1)} simulated seconds`);
  if (result.isOfOtherVersion && (divergence !== null || hash !== recordedHash)) {
    const place = divergence === null ? 'in its hash' : `from record ${divergence.record}`;
    output.print(
      `Another version wrote this trace, and the server has changed: the run differs ${place}.`,
    );
    if (result.thrown !== null) output.print(`The run has ended with ${result.thrown}`);
    return result.thrown === null;
  }
  if (divergence !== null) {
    output.print(`ANOTHER RUN from record ${divergence.record}: ${divergence.message}`);
    return false;
  }
  output.print(`hash ${hash}, ${hash === recordedHash ? 'as recorded' : `not ${recordedHash}`}`);
  return hash === recordedHash;
}

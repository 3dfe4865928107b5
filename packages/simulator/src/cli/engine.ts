// Tunes V8 for a search. Its compiler takes a third of the CPU time, so compiled code must outlive the nodes of one run.

import { setFlagsFromString } from 'node:v8';

/** The newest V8 that is known to have all flags below. It complains about a flag that it does not know. */
const V8_MAJOR_KNOWN = 14;

/** Each with the flag that restores V8's default. */
const FLAGS = [
  // The next run of the same kind needs the same functions and classes.
  ['--no-flush-bytecode', '--flush-bytecode'],
  ['--retain-maps-for-n-gc=1000000', '--retain-maps-for-n-gc=2'],
  ['--heap-growing-percent=300', '--heap-growing-percent=0'],
  // Every core has a run, so helper threads would only wait for each other.
  ['--no-parallel-scavenge', '--parallel-scavenge'],
  ['--no-turbo-loop-peeling', '--turbo-loop-peeling'],
];

/** Applies to all threads of the process, until the returned function is called. */
export function tuneEngine(): () => void {
  const { v8, bun } = process.versions;
  const flags = bun !== undefined || Number.parseInt(v8, 10) > V8_MAJOR_KNOWN ? [] : FLAGS;
  for (const [flag] of flags) setFlagsFromString(flag);
  return () => {
    for (const [, flag] of flags) setFlagsFromString(flag);
  };
}

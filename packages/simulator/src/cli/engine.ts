// Tunes V8 for a search. Its compiler takes a third of the CPU time, so compiled code must outlive the nodes of one run.

import { setFlagsFromString } from 'node:v8';

/** The newest V8 that is known to have all flags below. It complains about a flag that it does not know. */
const V8_MAJOR_KNOWN = 14;

const FLAGS = [
  // The next run of the same kind needs the same functions and classes.
  '--no-flush-bytecode',
  '--retain-maps-for-n-gc=1000000',
  '--heap-growing-percent=300',
  // Every core has a run, so helper threads would only wait for each other.
  '--no-parallel-scavenge',
  '--no-turbo-loop-peeling',
];

/** Applies to all threads of the process. The returned function lets V8 free unused classes again. */
export function tuneEngine(): () => void {
  const { v8, bun } = process.versions;
  if (bun !== undefined || Number.parseInt(v8, 10) > V8_MAJOR_KNOWN) return () => {};
  for (const flag of FLAGS) setFlagsFromString(flag);
  return () => setFlagsFromString('--retain-maps-for-n-gc=2');
}

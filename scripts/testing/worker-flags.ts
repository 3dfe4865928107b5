// How V8 is tuned in the processes that run test files.

import { lateOptimization } from './late-optimization.ts';

/** Options for Node.js. */
export const WORKER_FLAGS: string[] = [
  // Most tests end before heavily inlined code has paid for its compilation.
  '--max-inlined-bytecode-size-cumulative=300',
  '--no-turbo-loop-peeling',
  ...lateOptimization(4),
  // The next file needs the same functions, and no core is free for the collector's helper threads.
  '--no-flush-bytecode',
  '--single-threaded-gc',
  // Each full collection walks through all modules that the worker has loaded.
  '--heap-growing-percent=300',
  '--no-memory-reducer',
  '--min-semi-space-size=32',
  '--max-semi-space-size=32',
];

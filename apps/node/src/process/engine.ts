// Tunes V8 for a server with a small heap, short pauses and a wide mix of commands.
//
// This file is loaded before all others, so it must not import any of them.

import { spawnSync } from 'node:child_process';
import { setFlagsFromString } from 'node:v8';

/** The newest V8 that is known to have all flags below. V8 renames and removes flags without notice. */
const V8_MAJOR_KNOWN = 14;

/** Flags of V8 that take effect in a running process. */
const COLLECTOR_FLAGS = [
  // By default, garbage collections flush the bytecode of idle functions, and optimized code for classes without instances.
  // The next commands would wait some milliseconds for recompilation.
  '--no-flush-bytecode',
  '--retain-maps-for-n-gc=1000000',
  // V8's memory reducer flushes such code too, when the process becomes idle.
  '--gc-memory-reducer-start-delay-ms=1000000000',
  // Most collections take half a millisecond. With helper threads they take ten if no CPU is free for those.
  '--no-parallel-scavenge',
  '--no-parallel-compaction',
  '--no-parallel-pointer-update',
  // Compaction can make a collection take ten milliseconds. The heap is small, so fragmentation does not matter.
  '--no-compact',
  // The heap is small, and buffers count towards its limit. By default every 8 MB of short-lived buffers would cause a full collection.
  '--heap-growing-percent=300',
];

/**
 * A command runs through many short functions, and by default the compiler stops inlining too early. But a mix of commands
 * is slow if its machine code exceeds the CPU's caches. These flags therefore limit inlining and turn off loop peeling.
 */
const COMPILER_FLAGS = [
  '--max-inlined-bytecode-size=460',
  '--max-inlined-bytecode-size-cumulative=3000',
  '--no-turbo-loop-peeling',
];

/**
 * Node.js 20 has no mid-tier compiler, so code is slow until it is fully optimized. At the load of an application that takes minutes for
 * most commands. A quarter of the default budget shortens the wait. Later versions of V8 do not have this flag.
 */
const EARLY_OPTIMIZATION_FLAGS = process.versions.v8.startsWith('11.3.')
  ? ['--interrupt-budget=16000']
  : [];

/** To be called before the program is loaded. Skips flags that this V8 does not have: the server is correct with the defaults too. */
export function tuneEngine(): void {
  const listed = Number.parseInt(process.versions.v8, 10) > V8_MAJOR_KNOWN ? listFlags() : null;
  for (const flag of [...COLLECTOR_FLAGS, ...COMPILER_FLAGS, ...EARLY_OPTIMIZATION_FLAGS]) {
    const name = flag.replace(/^--(no-)?|=.*/g, '');
    if (listed === null || listed.includes(`\n  --${name} `)) setFlagsFromString(flag);
  }
}

/** The help text of V8, which names each flag at the start of a line. Empty if it is unavailable. */
function listFlags(): string {
  const options = { encoding: 'utf8', env: { ...process.env, NODE_OPTIONS: '' } } as const;
  return spawnSync(process.execPath, ['--v8-options'], options).stdout ?? '';
}

// How much the JavaScript engine spends on speed. By default it grows the space for new objects to 16 MB while the program
// loads, and compiles whatever runs often. Both pay off under load only: a process that is started lean needs 12 MB less, and
// gets back what was held from it as soon as it has something to do.
//
// This file is loaded before all others, so it must not import any of them.

import { spawnSync } from 'node:child_process';
import type { EventLoopUtilization } from 'node:perf_hooks';
import { setFlagsFromString } from 'node:v8';

/** The part of the time in which the event loop does not wait, when a process is under load. */
const LOAD_MIN = 0.5;
/** Looks in a row that have to show such load: forming a cluster takes a moment, and is none. */
const LOADED_LOOKS = 2;

/** The newest V8 that is known to have all flags below. V8 renames and removes flags without notice. */
const V8_MAJOR_KNOWN = 14;

/** Flags of V8 that take effect in a running process. */
const LEAN_FLAGS = ['--semi-space-growth-factor=1', '--optimize-for-size', '--no-opt'];
const FULL_SPEED_FLAGS = [
  '--semi-space-growth-factor=2',
  '--no-optimize-for-size',
  '--opt',
  // By default, collections of garbage discard the code of functions that were not called lately, and optimized code for classes without
  // objects. The next commands would wait some milliseconds until it is compiled again.
  '--no-flush-bytecode',
  '--retain-maps-for-n-gc=1000000',
  // A process that comes to rest discards such code too, to save memory.
  '--gc-memory-reducer-start-delay-ms=1000000000',
  // Most collections take half a millisecond. With helper threads they take ten when no processor is free for those.
  '--no-parallel-scavenge',
  '--no-parallel-compaction',
  '--no-parallel-pointer-update',
  // To move objects together can make a collection take ten milliseconds. The heap is small, so its gaps do not matter.
  '--no-compact',
  // The heap is small, and buffers count towards its limit. By default every 8 MB of short-lived buffers would cause a full collection.
  '--heap-growing-percent=300',
];

/**
 * A command runs through many short functions, and by default the compiler stops inlining long before their end. But a mix of commands is
 * slow if its machine code exceeds the processor's caches. So long functions are not inlined, and the first round of a loop is not duplicated.
 */
const COMPILER_FLAGS = [
  '--max-inlined-bytecode-size=460',
  '--max-inlined-bytecode-size-cumulative=3000',
  '--no-turbo-loop-peeling',
];

/** Null: all flags exist. */
let listedFlags: string | null = null;
let isLean = false;
let loadedLooks = 0;
let lastLook: EventLoopUtilization | undefined;

/** Saves memory until there is load. To be called before the program is loaded. */
export function startLean(): void {
  isLean = true;
  if (Number.parseInt(process.versions.v8, 10) > V8_MAJOR_KNOWN) listedFlags = listFlags();
  setFlags([...LEAN_FLAGS, ...COMPILER_FLAGS]);
}

/** Lets the engine use more memory for speed, for good. */
export function allowFullSpeed(): void {
  if (!isLean) return;
  isLean = false;
  setFlags(FULL_SPEED_FLAGS);
}

/** The help text of V8, which names each flag at the start of a line. Empty if it cannot be had. */
function listFlags(): string {
  const options = { encoding: 'utf8', env: { ...process.env, NODE_OPTIONS: '' } } as const;
  return spawnSync(process.execPath, ['--v8-options'], options).stdout ?? '';
}

/** Skips flags that this V8 does not have: the server is correct with the defaults too. */
function setFlags(flags: readonly string[]): void {
  for (const flag of flags) {
    const name = flag.replace(/^--(no-)?|=.*/g, '');
    if (listedFlags === null || listedFlags.includes(`\n  --${name} `)) setFlagsFromString(flag);
  }
}

/** To be called regularly: allows full speed when the process is under load. */
export function watchLoad(): void {
  if (!isLean) return;
  // Not the processor time: on a busy machine a process under load may get little of it.
  const look = performance.eventLoopUtilization();
  const { utilization } = performance.eventLoopUtilization(look, lastLook);
  lastLook = look;
  loadedLooks = utilization < LOAD_MIN ? 0 : loadedLooks + 1;
  if (loadedLooks === LOADED_LOOKS) allowFullSpeed();
}

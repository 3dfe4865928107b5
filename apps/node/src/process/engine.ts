// How much the JavaScript engine spends on speed. By default it grows the space for new objects to 16 MB while the program
// loads, and compiles whatever runs often. Both pay off under load only: a process that is started lean needs 12 MB less, and
// gets back what was held from it as soon as it has something to do.
//
// This file is loaded before all others, so it must not import any of them.

import type { EventLoopUtilization } from 'node:perf_hooks';
import { setFlagsFromString } from 'node:v8';

/** The part of the time in which the event loop does not wait, when a process is under load. */
const LOAD_MIN = 0.5;
/** Looks in a row that have to show such load: forming a cluster takes a moment, and is none. */
const LOADED_LOOKS = 2;

/** Flags of V8 that take effect in a running process, in every version of Node.js that the server runs on. */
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

let isLean = false;
let loadedLooks = 0;
let lastLook: EventLoopUtilization | undefined;

/** Saves memory until there is load. To be called before the program is loaded. */
export function startLean(): void {
  isLean = true;
  for (const flag of [...LEAN_FLAGS, ...COMPILER_FLAGS]) setFlagsFromString(flag);
}

/** Lets the engine use more memory for speed, for good. */
export function allowFullSpeed(): void {
  if (!isLean) return;
  isLean = false;
  for (const flag of FULL_SPEED_FLAGS) setFlagsFromString(flag);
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

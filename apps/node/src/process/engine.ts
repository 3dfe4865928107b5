// Tunes V8 for a server with a small heap, short pauses and a wide mix of commands.
//
// This file is loaded before all others, so it must not import any of them.

import { spawnSync } from 'node:child_process';
import { setFlagsFromString } from 'node:v8';

/** The newest V8 that is known to have all flags below. V8 renames and removes flags without notice. */
const V8_MAJOR_KNOWN = 14;

/** Flags of V8 that take effect in a running process. Compaction stays on: without it, gaps make the heap of a busy node grow and grow. */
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
  // The heap is small, and buffers count towards its limit. By default every 8 MB of short-lived buffers would cause a full collection.
  '--heap-growing-percent=300',
];

/**
 * A mix of commands is slow if its machine code exceeds the CPU's caches, so loop peeling is off. Inlining and the time of optimization keep
 * V8's defaults: more or earlier compiling gains little, and doubles the compiler's work whenever a new branch discards optimized code.
 */
const COMPILER_FLAGS = ['--max-inlined-bytecode-size-cumulative=920', '--no-turbo-loop-peeling'];

/**
 * A node without data and clients only gossips, which gains little from inlining. But while a cluster forms, the compiler would take
 * as much CPU time as the node itself. `--max-inlined-bytecode-size` must not be used for this: V8 aborts the process if that limit
 * falls while a function is being compiled.
 */
const EMPTY_NODE_FLAGS = ['--max-inlined-bytecode-size-cumulative=30'];

/** A node without data that has run fewer commands is idle. */
const BUSY_COMMANDS = 1000;

/** Nearly all that loading allocates survives, so V8 would grow its heap as for heavy work. These flags prevent that, which saves 13 MB. */
const LOADING_FLAGS = ['--semi-space-growth-factor=1', '--optimize-for-size'];
const LOADED_FLAGS = ['--semi-space-growth-factor=2', '--no-optimize-for-size'];

/** What a running node sets when it is empty, and when it has data or is busy. It never goes back. */
const STAGES = [EMPTY_NODE_FLAGS, COMPILER_FLAGS];
let nextStage = 0;

/** Stays like this in a program that only imports a node: V8's flags belong to that program. */
let setFlags: ((flags: readonly string[]) => void) | null = null;

/** Whether the process is a node and nothing else. */
export function isTuned(): boolean {
  return setFlags !== null;
}

/** Loads the program and sets the flags. Skips flags that this V8 does not have: the server is correct with the defaults too. */
export async function loadTuned<Program>(load: () => Promise<Program>): Promise<Program> {
  const listed = Number.parseInt(process.versions.v8, 10) > V8_MAJOR_KNOWN ? listFlags() : null;
  setFlags = (flags) => {
    for (const flag of flags) {
      const name = flag.replace(/^--(no-)?|=.*/g, '');
      if (listed === null || listed.includes(`\n  --${name} `)) setFlagsFromString(flag);
    }
  };
  setFlags([...LOADING_FLAGS, ...COMPILER_FLAGS]);
  const program = await load();
  setFlags([...LOADED_FLAGS, ...COLLECTOR_FLAGS]);
  return program;
}

/** To be called regularly with the number of commands that the node has run. */
export function noteWork(commands: number, hasData: () => boolean): void {
  const stage = Number(commands >= BUSY_COMMANDS || hasData());
  while (nextStage <= stage) {
    setFlags?.(STAGES[nextStage]);
    nextStage++;
  }
}

/** The help text of V8, which names each flag at the start of a line. Empty if it is unavailable. */
function listFlags(): string {
  const options = { encoding: 'utf8', env: { ...process.env, NODE_OPTIONS: '' } } as const;
  return spawnSync(process.execPath, ['--v8-options'], options).stdout ?? '';
}

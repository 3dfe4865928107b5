// Lowers the priority of V8's helper threads, on Linux.
//
// When the work changes, V8 compiles a hundred functions or more, on four threads, in the primary and in each replica at once. With
// equal priorities and few cores, the threads that serve clients then get a small share of the CPU, and replies wait for hundreds of
// milliseconds. Unoptimized code is fast enough for that second.

import { readdirSync, readFileSync } from 'node:fs';
import { constants, getPriority, setPriority } from 'node:os';

/** A ninth of the main thread's share. They must not starve, because a garbage collection waits for them. */
const NICE_STEPS = 10;
/** Node.js 20 gives its threads no names. V8's are those that it starts while it blocks SIGUSR1 and no other signal. */
const ENGINE_THREAD = /^SigBlk:\s+0+200$/m;

export function lowerEngineThreads(): void {
  if (process.platform !== 'linux') return;
  try {
    const nice = Math.min(getPriority() + NICE_STEPS, constants.priority.PRIORITY_LOW);
    const threads = readdirSync('/proc/self/task').map(Number);
    // The ids mean other processes here if /proc belongs to another namespace.
    if (!threads.includes(process.pid)) return;
    for (const thread of threads) {
      const status = readFileSync(`/proc/self/task/${thread}/status`, 'latin1');
      if (thread !== process.pid && ENGINE_THREAD.test(status)) setPriority(thread, nice);
    }
  } catch {
    // A sandbox may hide /proc or refuse the call. The server is correct with any priority.
  }
}

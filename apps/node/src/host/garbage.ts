// Forces a garbage collection. An idle process allocates nothing, so V8 would never collect, and the memory of deleted data
// would not return to the OS.

import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

type Collect = (options?: { readonly type: 'minor' }) => void;

let collect: Collect | null = null;

/** A full collection. It takes tens of milliseconds: the heap is small, because the data are stored outside of it. */
export function collectGarbage(): void {
  collect ??= collector();
  collect();
}

/** A collection of the young generation only. */
export function collectYoungGarbage(): void {
  collect ??= collector();
  collect({ type: 'minor' });
}

/** The function that Node.js shows with --expose-gc. A new context has it as soon as the flag is set. */
function collector(): Collect {
  setFlagsFromString('--expose-gc');
  const gc = runInNewContext('typeof gc === "function" ? gc : () => undefined') as Collect;
  setFlagsFromString('--no-expose-gc');
  return gc;
}

/** One line per space of the heap, for MEMORY MALLOC-STATS. */
export function heapReport(): string {
  const rows = getHeapSpaceStatistics().map(
    ({ space_name, space_size, space_used_size, space_available_size, physical_space_size }) =>
      `${space_name.padEnd(24)} size ${space_size}, used ${space_used_size}, ` +
      `available ${space_available_size}, resident ${physical_space_size}`,
  );
  rows.push(`buffers allocated outside of them: ${process.memoryUsage().arrayBuffers} bytes`);
  return `Heap of V8 ${process.versions.v8}\n${rows.join('\n')}\n`;
}

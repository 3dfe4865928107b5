// How much of a node's memory its data and its backlog may take.

import type { DirectiveName } from './table/names.ts';

export const MIB: number = 1 << 20;

/** A node needs 1.5 times its `maxmemory` plus 256 MiB, and at least 330 MiB more than its `maxmemory`. */
export function maxMemoryWithin(limitBytes: number): number {
  const limit = Math.min(limitBytes, Number.MAX_SAFE_INTEGER) / MIB;
  return Math.max(0, Math.floor(Math.min((limit - 256) / 1.5, limit - 330))) * MIB;
}

/** The backlog counts against `maxmemory` and never shrinks, so a larger one would leave no room for keys. */
export function backlogBytes(config: { number(name: DirectiveName<'number'>): number }): number {
  const roomBytes = config.number('maxmemory') / 2 || Number.POSITIVE_INFINITY;
  return Math.min(config.number('repl-backlog-size'), Math.max(Math.floor(roomBytes), MIB));
}

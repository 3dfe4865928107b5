// The figures of an allocator, as Redis has them from jemalloc: the heap of the runtime and the memory of the keyspace together.

import type { Keyspace } from '@slotmesh/keyspace';
import type { ServerFacts } from '../../ports/ports.ts';
import type { MemoryReport } from './memory-meter.ts';

/** What jemalloc's figures are for redis-server: here the heap of the runtime and the memory of data and buffers. */
export interface AllocatorFigures {
  readonly allocated: number;
  readonly active: number;
  readonly resident: number;
  readonly fragmentationRatio: number;
  readonly fragmentationBytes: number;
  readonly residentRatio: number;
  readonly residentBytes: number;
  readonly processRatio: number;
  readonly processBytes: number;
}

export function allocatorFigures(
  { usedBytes, heldBytes }: Keyspace,
  { heapUsed, heapHeld, memoryResident }: ServerFacts,
  { used }: MemoryReport,
): AllocatorFigures {
  const allocated = heapUsed + used;
  const active = heapHeld + used - usedBytes + heldBytes;
  // Pages that were never touched are not resident, and the system does not say whose the others are.
  const resident = Math.min(active, memoryResident);
  return {
    allocated,
    active,
    resident,
    fragmentationRatio: ratioOf(active, allocated),
    fragmentationBytes: active - allocated,
    residentRatio: ratioOf(resident, active),
    residentBytes: resident - active,
    processRatio: ratioOf(memoryResident, resident),
    processBytes: memoryResident - resident,
  };
}

export function ratioOf(part: number, whole: number): number {
  return whole <= 0 ? 0 : part / whole;
}

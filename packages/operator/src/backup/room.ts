// Whether a node has the room for what a restore or a rewind would write. The tools ask before they change anything.

import type { Info } from '@slotmesh/resp/internal';

/** The memory of one node, in bytes. */
export interface NodeMemory {
  /** `maxmemory`, or else the memory of the machine. Infinite if the node reports neither. */
  readonly limitBytes: number;
  /** What counts against the limit, and cannot be evicted. */
  readonly keptBytes: number;
  /** By how much the replication backlog can still grow. It counts against the limit too. */
  readonly backlogBytes: number;
}

export function memoryOf(info: Info): NodeMemory {
  const number = (field: string): number => Number(info.get(field) ?? 0);
  const evicts = number('maxmemory') > 0 && info.get('maxmemory_policy')?.startsWith('allkeys');
  const backlogBytes = number('repl_backlog_size') - number('mem_replication_backlog');
  return {
    limitBytes: number('maxmemory') || number('total_system_memory') || Number.POSITIVE_INFINITY,
    keptBytes: evicts ? 0 : number('used_memory') - number('mem_not_counted_for_evict'),
    backlogBytes: number('repl_backlog_active') * Math.max(0, backlogBytes),
  };
}

export function sumOver(slots: Iterable<number>, bySlot: ArrayLike<number>): number {
  let sum = 0;
  for (const slot of slots) sum += bySlot[slot];
  return sum;
}

const megabytes = (bytes: number): string => `${(Math.max(0, bytes) / 1e6).toFixed(1)} MB`;

/** The reason of a refusal. */
export function noRoomText(node: string, neededBytes: number, roomBytes: number): string {
  return `${node} would get ${megabytes(neededBytes)}, and has memory for ${megabytes(roomBytes)}`;
}

export function noDiskText(node: string, neededBytes: number, roomBytes: number): string {
  return `${node} needs ${megabytes(neededBytes)} on its disk, and has ${megabytes(roomBytes)}`;
}

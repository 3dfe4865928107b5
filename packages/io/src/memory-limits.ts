// How much working memory this process can afford, from the limits of V8's heap and of its container.

import { readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { unlessForbidden } from './forbidden.ts';

const MIB = 1024 * 1024;
/** The other half is for the program, for garbage, and for estimates that are too low. */
const HEAP_SHARE = 1 / 2;
/** The rest is for the data. */
const CONTAINER_SHARE = 1 / 4;
/** For queued commands, which take as much again when they become data. */
const QUEUE_SHARE = 3 / 8;
/** EXEC also takes heap for some commands, so the heap still limits a queue. */
const QUEUE_WEIGHT_MIN = 1 / 4;
/** V8 reports one limit for both generations. By default the old one has at least this share of it. */
const OLD_GENERATION_SHARE = 3 / 4;

/** The limits that a budget follows from. */
export interface MemoryLimits {
  /** V8's limit for the whole heap. */
  readonly heapBytes: number;
  /** The memory of the container, or else of the machine. */
  readonly containerBytes: number;
  /** The options of Node.js. A later one wins. */
  readonly options: string;
}

/**
 * The limit for a `MemoryBudget`: half of the heap's old generation, and at most a quarter of the container's memory. `processCount`
 * processes share the container equally.
 */
export function memoryBudgetBytes(processCount = 1): number {
  return budgetWithin(limitsOfProcess(processCount));
}

/** How large the heap's old generation can become before V8 or the container ends the process. */
export function heapLimitBytes(): number {
  const limits = limitsOfProcess(1);
  return Math.min(oldGenerationBytes(limits), limits.containerBytes);
}

/** What a byte of a queued command counts in the budget. A queue is stored off the heap, so mainly the container limits it. */
export function queueWeight(limits: MemoryLimits = limitsOfProcess(1)): number {
  return Math.max(QUEUE_WEIGHT_MIN, budgetWithin(limits) / (limits.containerBytes * QUEUE_SHARE));
}

/** Whether `ulimit -v` or systemd's `LimitAS` is in force. False on systems without /proc. */
export function isAddressSpaceLimited(): boolean {
  try {
    return /^Max address space +\d/m.test(readFileSync('/proc/self/limits', 'utf8'));
  } catch {
    return false;
  }
}

/** The memory of the container, or else of the machine. Infinite if the runtime does not tell. */
export function containerBytes(): number {
  // Without a limit, Node.js reports 0, nothing, or a huge number.
  const memoryBytes = (): number => Math.min(process.constrainedMemory() || totalmem(), totalmem());
  return unlessForbidden(memoryBytes, Number.POSITIVE_INFINITY);
}

function limitsOfProcess(processCount: number): MemoryLimits {
  return {
    heapBytes: getHeapStatistics().heap_size_limit,
    containerBytes: containerBytes() / processCount,
    options: [process.env.NODE_OPTIONS ?? '', ...process.execArgv].join(' '),
  };
}

export function budgetWithin(limits: MemoryLimits): number {
  const ofHeap = oldGenerationBytes(limits) * HEAP_SHARE;
  return Math.floor(Math.min(ofHeap, limits.containerBytes * CONTAINER_SHARE));
}

function oldGenerationBytes({ heapBytes, options }: MemoryLimits): number {
  const chosen = [...options.matchAll(/--max[-_]old[-_]space[-_]size="?(\d+)/g)].at(-1);
  const oldBytes = Number(chosen?.[1] ?? 0) * MIB || heapBytes * OLD_GENERATION_SHARE;
  return Math.min(oldBytes, heapBytes);
}

// The process as a guest sees it. The heap and V8's flags belong to the program.

import { heapLimitBytes } from '@slotmesh/io/internal';
import type { HostProcess } from '@slotmesh/server';
import { NodeProcess } from '../host/process.ts';

/** V8 begins a full collection when its buffers have grown by more than 64 MiB. A buffer that is never written takes no memory. */
const COLLECTION_HINT_BYTES = 65 * 1024 * 1024;
/** Scripts are ended when the program and they together fill this share of the heap. */
const HEAP_SHARE_MAX = 3 / 4;

export function guestProcess(): HostProcess {
  const whole = new NodeProcess();
  const memoryBudgetBytes = Math.floor(whole.memoryBudgetBytes / 2);
  // The budget is the top of the usable heap, and all below it is the program's. A container shrinks the budget more than the heap.
  const programBytes = Math.floor(heapLimitBytes() * HEAP_SHARE_MAX) - memoryBudgetBytes;
  return {
    isGuest: true,
    memoryBudgetBytes,
    queueWeight: whole.queueWeight,
    facts: () => whole.facts(),
    heapBytes: () => Math.max(0, whole.heapBytes() - programBytes),
    // Forcing a collection would need a flag.
    collectGarbage: () => void new ArrayBuffer(COLLECTION_HINT_BYTES),
    heapReport: () => whole.heapReport(),
    sleep: (seconds) => whole.sleep(seconds),
  };
}

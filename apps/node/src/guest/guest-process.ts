// The process as a guest sees it. The heap and V8's flags belong to the program.

import type { HostProcess } from '@slotmesh/server';
import { NodeProcess } from '../host/process.ts';

/** V8 begins a full collection when its buffers have grown by more than 64 MiB. A buffer that is never written takes no memory. */
const COLLECTION_HINT_BYTES = 65 * 1024 * 1024;

export function guestProcess(): HostProcess {
  const whole = new NodeProcess();
  // A server's budget is half of the heap. That half is left to the program, and the guest gets half of the rest.
  const programBytes = whole.memoryBudgetBytes;
  return {
    memoryBudgetBytes: Math.floor(programBytes / 2),
    facts: () => whole.facts(),
    heapBytes: () => Math.max(0, whole.heapBytes() - programBytes),
    // Forcing a collection would need a flag.
    collectGarbage: () => void new ArrayBuffer(COLLECTION_HINT_BYTES),
    heapReport: () => whole.heapReport(),
    sleep: (seconds) => whole.sleep(seconds),
  };
}

import { avoidWasmBuffers } from '@slotmesh/arena/internal';
import { avoidKernels } from '@slotmesh/kernels/internal';

/**
 * Keeps all servers of this thread from using WebAssembly, for a host with a limit on its address space. V8 reserves up to 10 GiB
 * for each memory of WebAssembly. A reservation that just fits would leave no room for the data or the heap.
 */
export function spareAddressSpace(): void {
  avoidWasmBuffers();
  avoidKernels();
}

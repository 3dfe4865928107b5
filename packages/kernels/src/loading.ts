// Decides whether a loop runs in WebAssembly, and compiles the module when that pays.

import { MODULE_HEX } from './assembled.ts';
import { type Functions, Kernels, MEMORY_BYTES } from './kernels.ts';

/** For fewer bytes, the copy and the call cost more than a kernel saves. */
const BYTES_MIN = 256;
/** Plain code handles this many bytes first. So a server that only checks its own small files never compiles the module. */
const PLAIN_BYTES: number = 256 * 1024;
const PAGE_BYTES: number = 64 * 1024;

declare const WebAssembly: {
  readonly Memory: new (pages: { initial: number; maximum: number }) => { buffer: ArrayBuffer };
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object, imports: object) => { exports: Functions };
};

/** Undefined before the only attempt to load them. */
let kernels: Kernels | null | undefined;
let plainBytes = 0;

/** The kernels, for a loop over `length` bytes. Null if plain code is faster, or if the runtime cannot run them. */
export function kernelsFor(length: number): Kernels | null {
  if (!(length >= BYTES_MIN)) return null;
  if (kernels === undefined) {
    plainBytes += length;
    if (plainBytes < PLAIN_BYTES) return null;
    kernels = load();
  }
  return kernels;
}

/** Calls `run` as on a runtime without WebAssembly, so that a test or a benchmark can compare both ways. */
export function withoutKernels<Result>(run: () => Result): Result {
  const before = kernels;
  kernels = null;
  try {
    return run();
  } finally {
    kernels = before;
  }
}

/** Keeps the module from being loaded. */
export function avoidKernels(): void {
  kernels ??= null;
}

function load(): Kernels | null {
  const code = Uint8Array.from(MODULE_HEX.match(/\w\w/g)!, (byte) => Number.parseInt(byte, 16));
  const pages = Math.ceil(MEMORY_BYTES / PAGE_BYTES);
  try {
    const compiled = new WebAssembly.Module(code);
    const memory = new WebAssembly.Memory({ initial: pages, maximum: pages });
    const instance = new WebAssembly.Instance(compiled, { host: { memory } });
    return new Kernels(instance.exports, memory.buffer);
  } catch {
    // The runtime lacks WebAssembly or its vectors, a content security policy forbids it, or the address space is limited.
    return null;
  }
}

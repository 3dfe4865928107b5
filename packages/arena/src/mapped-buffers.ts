// Buffers whose memory returns to the OS when V8 frees them.
//
// Ordinary buffers come from the C library, which keeps the memory of freed ones in its heap unless they are very large. V8 maps the
// memory of WebAssembly and of growable buffers by itself.

const WASM_PAGE_BYTES: number = 64 * 1024;
/** The C library gives a buffer of this size a mapping of its own. */
const MAPPED_BYTES_MIN: number = 256 * 1024 * 1024;

interface Wasm {
  readonly Memory: new (pages: { initial: number; maximum: number }) => { buffer: ArrayBuffer };
}

declare const WebAssembly: Wasm | undefined;

/** Undefined if the runtime has no WebAssembly, or has refused its memory once: each reserves several GB of address space. */
let wasm: Wasm | undefined = typeof WebAssembly === 'undefined' ? undefined : WebAssembly;

/** Takes all further buffers from the C library. */
export function avoidWasmBuffers(): void {
  wasm = undefined;
}

/** An ordinary buffer of at least `bytes`. The OS provides each page when it is first written. */
export function mappedBuffer(bytes: number): ArrayBuffer {
  if (wasm !== undefined && bytes < MAPPED_BYTES_MIN) {
    const pages = Math.ceil(bytes / WASM_PAGE_BYTES);
    try {
      return new wasm.Memory({ initial: pages, maximum: pages }).buffer;
    } catch {
      wasm = undefined;
    }
  }
  return new ArrayBuffer(bytes);
}

interface GrowableBuffers {
  new (length: number, options: { readonly maxByteLength: number }): SharedArrayBuffer;
}

/** A buffer for small elements. V8 does not count it, and copies long ranges of it slowly. */
export function mappedSharedBuffer(bytes: number): SharedArrayBuffer | ArrayBuffer {
  // A web page has no SharedArrayBuffer unless it is isolated from other origins.
  if (typeof SharedArrayBuffer !== 'function') return new ArrayBuffer(bytes);
  // A buffer that could grow gets a mapping of its own at any size.
  return new (SharedArrayBuffer as unknown as GrowableBuffers)(bytes, { maxByteLength: bytes });
}

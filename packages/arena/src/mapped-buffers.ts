// Buffers whose memory returns to the OS when V8 frees them.
//
// Ordinary buffers come from the C library. It keeps the memory of freed ones in its heap, unless they have a mapping of their own.
// glibc guarantees that only above 32 MiB. So a smaller buffer is requested at that size, and its tail is never written. The tail costs
// only address space, because the OS provides a page when it is first written.

const MAPPED_BYTES_MIN: number = 33 * 1024 * 1024;

/** An ordinary buffer of at least `bytes`. Only that many may be written. */
export function mappedBuffer(bytes: number): ArrayBuffer {
  try {
    return new ArrayBuffer(Math.max(bytes, MAPPED_BYTES_MIN));
  } catch {
    // The address space of the process is limited.
    return new ArrayBuffer(bytes);
  }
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

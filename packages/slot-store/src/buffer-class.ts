// A Buffer of Node.js has another `toString` and `slice` than a Uint8Array, so a value has to keep its class. This package also runs where
// there is no Buffer, so it takes the class from bytes that have it.

interface BufferClass {
  isBuffer?(bytes: Uint8Array): boolean;
  from(memory: ArrayBufferLike): Uint8Array;
}

const classOf = (bytes: Uint8Array): BufferClass => bytes.constructor as unknown as BufferClass;

export function isBuffer(bytes: Uint8Array): boolean {
  return classOf(bytes).isBuffer?.(bytes) === true;
}

/** Zero bytes: a Buffer if `model` is one. */
export function allocateLike(model: Uint8Array | undefined, length: number): Uint8Array {
  const bytes = new Uint8Array(length);
  return model !== undefined && isBuffer(model) ? classOf(model).from(bytes.buffer) : bytes;
}

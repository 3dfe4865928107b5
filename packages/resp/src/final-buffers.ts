// Large buffers whose bytes never change again. A consumer of a large command can keep views of such a buffer instead of copying it.

const FINAL = new WeakSet<Uint8Array>();

/** Smaller buffers are not worth a note. */
export const FINAL_BYTES_MIN: number = 1024 * 1024;

/** The owner of `buffer` will not write to it any more. */
export function noteFinalBuffer(buffer: Uint8Array): void {
  if (buffer.length >= FINAL_BYTES_MIN) FINAL.add(buffer);
}

/** Whether the `buffer` of a decoded command stays as it is, also after the decoder's next call. True for most commands of 1 MiB or more. */
export function isFinalBuffer(buffer: Uint8Array): boolean {
  return buffer.length >= FINAL_BYTES_MIN && FINAL.has(buffer);
}

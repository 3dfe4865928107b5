// Hot path: per command; bench in apps/slotmesh/bench/rest.bench.ts. Bytes that grow, off the JavaScript heap.

export const NO_BYTES: Uint8Array = new Uint8Array(0);
const CAPACITY_MIN = 256;
/** A larger buffer is given up when it is cleared. */
const KEPT_BYTES_MAX = 32 * 1024;
/** Up to this many bytes a loop copies faster than a call does. */
const LOOP_BYTES_MAX = 32;

const SPARE_BYTES_MAX = 8 * 1024 * 1024;
const SPARES_MAX = 2;

/** A large message passes the buffers of each subscriber in turn. New buffers for each would pile up as garbage. */
const spares: Uint8Array[] = [];

const encoder = new TextEncoder();

export function utf8(text: string): Uint8Array {
  return encoder.encode(text);
}

export class ByteWriter {
  bytes: Uint8Array = NO_BYTES;
  length = 0;

  /** Makes room for this many more bytes, and returns the buffer. */
  reserve(count: number): Uint8Array {
    const needed = this.length + count;
    if (needed > this.bytes.length) {
      const size = Math.max(needed + CAPACITY_MIN, 2 * this.bytes.length);
      const spare = size > KEPT_BYTES_MAX ? spares.pop() : undefined;
      const fits = spare !== undefined && spare.length >= needed && spare.length <= 2 * size;
      const larger = fits ? spare : new Uint8Array(size);
      larger.set(this.view());
      this.bytes = larger;
    }
    return this.bytes;
  }

  append(from: Uint8Array, start = 0, end: number = from.length): void {
    const bytes = this.reserve(end - start);
    if (end - start > LOOP_BYTES_MAX) bytes.set(from.subarray(start, end), this.length);
    else for (let i = start, to = this.length; i < end; i++) bytes[to++] = from[i];
    this.length += end - start;
  }

  ascii(text: string): void {
    const bytes = this.reserve(text.length);
    for (let i = 0, to = this.length; i < text.length; i++) bytes[to++] = text.charCodeAt(i);
    this.length += text.length;
  }

  /** Valid until the next change. */
  view(): Uint8Array {
    return this.bytes.subarray(0, this.length);
  }

  /** Like {@link clear}, but another writer may overwrite the bytes, so no view of them may be in use. */
  release(): void {
    const { length } = this.bytes;
    if (length > KEPT_BYTES_MAX && length <= SPARE_BYTES_MAX && spares.length < SPARES_MAX)
      spares.push(this.bytes);
    this.clear();
  }

  clear(): void {
    this.length = 0;
    if (this.bytes.length > KEPT_BYTES_MAX) this.bytes = NO_BYTES;
  }
}

// Hot path. Lists that grow with a document are typed arrays, so that they take no room on the JavaScript heap.

export const NO_BYTES: Uint8Array = new Uint8Array(0);

const SLAB_BYTES = 64 * 1024;
/** A loop copies fewer bytes than this sooner than a view of them is made. */
const SHORT_COPY_BYTES = 48;

let slab: ArrayBuffer | null = null;
let slabUsed = 0;

/** Small arrays share a buffer, because a buffer of their own costs more than a whole command. No byte is handed out twice. */
function allocate(length: number): Uint8Array {
  if (length > SLAB_BYTES / 8) return new Uint8Array(length);
  if (slab === null || slabUsed + length > SLAB_BYTES) {
    slab = new ArrayBuffer(SLAB_BYTES);
    slabUsed = 0;
  }
  slabUsed += length;
  return new Uint8Array(slab, slabUsed - length, length);
}

/** Bytes that are appended one after the other. */
export class Output {
  bytes: Uint8Array;
  length = 0;

  constructor(capacity = 64) {
    this.bytes = allocate(capacity);
  }

  byte(byte: number): void {
    if (this.length === this.bytes.length) this.#grow(1);
    this.bytes[this.length++] = byte;
  }

  uint32(value: number): void {
    if (this.length + 4 > this.bytes.length) this.#grow(4);
    const { bytes, length } = this;
    bytes[length] = value;
    bytes[length + 1] = value >>> 8;
    bytes[length + 2] = value >>> 16;
    bytes[length + 3] = value >>> 24;
    this.length += 4;
  }

  ascii(text: string): void {
    for (let i = 0; i < text.length; i++) this.byte(text.charCodeAt(i));
  }

  copy(source: Uint8Array, start = 0, end: number = source.length): void {
    const count = end - start;
    if (this.length + count > this.bytes.length) this.#grow(count);
    const { bytes, length } = this;
    if (count < SHORT_COPY_BYTES) {
      for (let i = 0; i < count; i++) bytes[length + i] = source[start + i];
    } else {
      bytes.set(count === source.length ? source : source.subarray(start, end), length);
    }
    this.length += count;
  }

  view(): Uint8Array {
    return this.length === this.bytes.length ? this.bytes : this.bytes.subarray(0, this.length);
  }

  #grow(count: number): void {
    const bytes = allocate(Math.max(this.length + count + 64, 2 * this.length));
    bytes.set(this.bytes);
    this.bytes = bytes;
  }
}

/** A list or stack of 32-bit integers. */
export class IntList {
  items: Int32Array = new Int32Array(16);
  length = 0;

  push(value: number): void {
    if (this.length === this.items.length) {
      const items = new Int32Array(2 * this.length);
      items.set(this.items);
      this.items = items;
    }
    this.items[this.length++] = value;
  }
}

/** The integers of the stored format are below 2^31. */
export function uint32At(bytes: Uint8Array, at: number): number {
  return bytes[at] | (bytes[at + 1] << 8) | (bytes[at + 2] << 16) | (bytes[at + 3] << 24);
}

export function asciiBytes(text: string): Uint8Array {
  const out = new Output(text.length);
  out.ascii(text);
  return out.bytes;
}

export function asciiText(bytes: Uint8Array, start = 0, end: number = bytes.length): string {
  let text = '';
  for (let at = start; at < end; at++) text += String.fromCharCode(bytes[at]);
  return text;
}

export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const shared = Math.min(a.length, b.length);
  for (let i = 0; i < shared; i++) if (a[i] !== b[i]) return a[i] - b[i];
  return a.length - b.length;
}

/** A stable merge sort of a range. The built-in sort would copy the items to the heap. `spare` is as long as `items`. */
export function sortRange(
  items: Int32Array,
  spare: Int32Array,
  start: number,
  end: number,
  compare: (a: number, b: number) => number,
): void {
  if (end - start < 2) return;
  const middle = (start + end) >>> 1;
  sortRange(items, spare, start, middle, compare);
  sortRange(items, spare, middle, end, compare);
  if (compare(items[middle - 1], items[middle]) <= 0) return;
  for (let i = start; i < middle; i++) spare[i] = items[i];
  for (let left = start, right = middle, to = start; left < middle; to++) {
    const isLeft = right === end || compare(spare[left], items[right]) <= 0;
    items[to] = isLeft ? spare[left++] : items[right++];
  }
}

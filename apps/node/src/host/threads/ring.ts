// Hot path (per chunk). A queue of records in shared memory, from one thread to one other; bench in bench/io-threads.bench.ts.
//
// A record is two words, followed by its bytes and padded to eight: its kind and length, and the id of a connection. It never wraps
// around, so its bytes can be copied at once. Positions count all bytes ever written, modulo 2^32.

const RING_BYTES = 1 << 20;
const HEADER_BYTES = 8;
const KIND_BITS = 8;
/** The rest of the ring is unused, and the next record is at its start. */
const SKIP = 0;

/** The most bytes in one record. */
export const RECORD_BYTES_MAX: number = 64 * 1024;
/** Up to this many words a loop copies faster than a call. */
const LOOPED_WORDS_MAX = 48;

/** The words before the records. Each is in a cache line of its own, because different threads write them. */
const PUBLISHED = 0;
const CONSUMED = 16;
const READER_SLEEPS = 32;
const WRITER_WAITS = 48;
const CONTROL_BYTES = 256;

export function createRing(): SharedArrayBuffer {
  const memory = new SharedArrayBuffer(CONTROL_BYTES + RING_BYTES);
  new Int32Array(memory)[READER_SLEEPS] = 1;
  return memory;
}

function paddedSize(length: number): number {
  return (HEADER_BYTES + length + 7) & ~7;
}

export class RingWriter {
  readonly #control: Int32Array;
  readonly #words: Int32Array;
  readonly #bytes: Uint8Array;
  #position = 0;
  /** The reader's position when it was last looked at. */
  #consumed = 0;

  constructor(memory: SharedArrayBuffer) {
    this.#control = new Int32Array(memory, 0, CONTROL_BYTES / 4);
    this.#words = new Int32Array(memory, CONTROL_BYTES);
    this.#bytes = new Uint8Array(memory, CONTROL_BYTES);
  }

  /** `kind` is from 1 to 255. Returns false if there is no room: then {@link RingReader.release} asks for a wake-up when there is. */
  write(kind: number, id: number, bytes: Uint8Array): boolean {
    const size = paddedSize(bytes.length);
    let at = this.#position & (RING_BYTES - 1);
    const skipped = at + size > RING_BYTES ? RING_BYTES - at : 0;
    if (!this.#hasRoom(skipped + size)) return false;
    if (skipped > 0) {
      this.#words[at >> 2] = SKIP;
      at = 0;
    }
    this.#words[at >> 2] = kind | (bytes.length << KIND_BITS);
    this.#words[(at >> 2) + 1] = id;
    this.#bytes.set(bytes, at + HEADER_BYTES);
    this.#position = (this.#position + skipped + size) | 0;
    return true;
  }

  /** Shows the reader what was written. Returns true if the reader has to be woken. */
  publish(): boolean {
    if (Atomics.exchange(this.#control, PUBLISHED, this.#position) === this.#position) return false;
    return Atomics.exchange(this.#control, READER_SLEEPS, 0) === 1;
  }

  #hasRoom(size: number): boolean {
    if (((this.#position - this.#consumed) | 0) + size <= RING_BYTES) return true;
    // Set before the look, so that room that appears after it is reported. That causes a needless wake-up once per round of the ring.
    Atomics.store(this.#control, WRITER_WAITS, 1);
    this.#consumed = Atomics.load(this.#control, CONSUMED);
    return ((this.#position - this.#consumed) | 0) + size <= RING_BYTES;
  }
}

export class RingReader {
  /** The record that {@link next} has read. Its bytes are a copy, which the next record overwrites. */
  kind = 0;
  id = 0;
  bytes: Uint8Array;

  readonly #control: Int32Array;
  readonly #words: Int32Array;
  readonly #copy: Int32Array = new Int32Array(RECORD_BYTES_MAX / 4);
  #position = 0;
  #end = 0;

  constructor(memory: SharedArrayBuffer) {
    this.#control = new Int32Array(memory, 0, CONTROL_BYTES / 4);
    this.#words = new Int32Array(memory, CONTROL_BYTES);
    this.bytes = new Uint8Array(this.#copy.buffer, 0, 0);
  }

  /** Begins a batch: all that is published now. Returns false if that is nothing. */
  acquire(): boolean {
    this.#end = Atomics.load(this.#control, PUBLISHED);
    return this.#end !== this.#position;
  }

  /** Reads the next record of the batch. Returns false at its end. */
  next(): boolean {
    if (this.#position === this.#end) return false;
    const words = this.#words;
    let at = (this.#position & (RING_BYTES - 1)) >> 2;
    if (words[at] === SKIP) {
      this.#position = (this.#position + RING_BYTES - at * 4) | 0;
      at = 0;
    }
    const length = words[at] >> KIND_BITS;
    this.kind = words[at] & 0xff;
    this.id = words[at + 1];
    const copy = this.#copy;
    const first = at + HEADER_BYTES / 4;
    const count = (length + 3) >> 2;
    if (count > LOOPED_WORDS_MAX) copy.set(words.subarray(first, first + count));
    else for (let i = 0; i < count; i++) copy[i] = words[first + i];
    // Commands that come one by one often have the same length.
    if (this.bytes.length !== length) this.bytes = new Uint8Array(copy.buffer, 0, length);
    this.#position = (this.#position + paddedSize(length)) | 0;
    return true;
  }

  /** Frees the records that were read. Returns true if the writer has to be woken. */
  release(): boolean {
    Atomics.store(this.#control, CONSUMED, this.#position);
    return Atomics.exchange(this.#control, WRITER_WAITS, 0) === 1;
  }

  /** Asks for a wake-up at the next record. Returns false if there is one already. */
  sleep(): boolean {
    Atomics.store(this.#control, READER_SLEEPS, 1);
    return !this.acquire();
  }
}

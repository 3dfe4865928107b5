// Hot path: per command written. The tail of the replication stream, as a list of blocks. It is both the backlog for partial
// resynchronizations and the shared output buffer of all replicas.
//
// Blocks are append-only, so sockets can hold views of them for as long as they need. Nothing is copied for a replica, and a
// block is freed when neither the log nor a socket refers to it. Blocks far ahead of a lagging replica are offered to the caller,
// who may park them outside of memory until they are read.
//
// Offsets count bytes from 1, as the protocol does: the byte with offset n is the n-th of the history.

import { assert } from '@slotmesh/machine';
import type { ParkedBlock, ReplicationOptions } from './contract.ts';
import { BLOCK_BYTES_MAX, BLOCK_BYTES_MIN, SEND_WINDOW_BYTES } from './limits.ts';

/** Up to this many bytes a loop is faster than a call that sets up a copy. */
const LOOP_BYTES_MAX = 48;
/** Blocks dropped from the front of the list before it is moved. */
const DROPPED_BLOCKS_MAX = 64;

const NO_BYTES: Uint8Array = new Uint8Array(0);

class Block {
  /** Empty once the block is parked. */
  bytes: Uint8Array;
  /** The offset of its first byte. */
  readonly first: number;
  used = 0;
  parked: ParkedBlock | null = null;

  constructor(bytes: Uint8Array, first: number) {
    this.bytes = bytes;
    this.first = first;
  }
}

/** Takes the place of dropped blocks, so that their memory is freed at once. */
const DROPPED = new Block(NO_BYTES, 0);

/** Keeps at least the last `sizeBytes` of the stream, and everything from `heldFrom` on. */
export class StreamLog {
  /** repl-backlog-size. */
  sizeBytes: number;
  /** The first offset that some replica has not been sent yet; infinite if there is none. */
  heldFrom: number = Number.POSITIVE_INFINITY;
  /** The offset of the last byte. */
  end: number;
  #blocks: Block[] = [];
  #dropped = 0;
  #tail: Block;
  /** Blocks that begin before this offset were offered for parking already. */
  #offeredBelow = 0;
  readonly #buffers: ReplicationOptions['logBuffers'];

  /** An empty log; the next byte will have the offset `end + 1`. */
  constructor(sizeBytes: number, end: number, buffers?: ReplicationOptions['logBuffers']) {
    this.#buffers = buffers;
    this.sizeBytes = sizeBytes;
    this.end = end;
    this.#tail = new Block(NO_BYTES, end + 1);
    this.#blocks.push(this.#tail);
  }

  /** The offset of the first byte that is kept; `end + 1` if there is none. */
  get first(): number {
    return this.#blocks[this.#dropped].first;
  }

  /** How many bytes are kept. */
  get length(): number {
    return this.end - this.first + 1;
  }

  append(bytes: Uint8Array, start: number, end: number): void {
    const length = end - start;
    const tail = this.#tail;
    const room = tail.bytes.length - tail.used;
    if (length > room) {
      if (room > 0) this.#write(bytes, start, start + room);
      this.#grow(length - room);
      start += room;
    }
    this.#write(bytes, start, end);
  }

  /** Appends bytes without a copy. They must never change. */
  adopt(bytes: Uint8Array): void {
    this.#tail = new Block(bytes, this.end + 1);
    this.#blocks.push(this.#tail);
    this.commit(bytes.length);
    this.trim();
    this.#park();
  }

  #write(bytes: Uint8Array, start: number, end: number): void {
    const tail = this.#tail;
    let at = tail.used;
    if (end - start <= LOOP_BYTES_MAX) {
      const to = tail.bytes;
      for (let i = start; i < end; i++) to[at++] = bytes[i];
    } else {
      tail.bytes.set(start === 0 && end === bytes.length ? bytes : bytes.subarray(start, end), at);
      at += end - start;
    }
    tail.used = at;
    this.end += end - start;
  }

  /**
   * Room for `length` bytes in one piece, to be written from `writeAt` on in `writeTo`, and added by `commit`.
   */
  reserve(length: number): void {
    const tail = this.#tail;
    if (tail.bytes.length - tail.used < length) this.#grow(length);
  }

  get writeTo(): Uint8Array {
    return this.#tail.bytes;
  }

  get writeAt(): number {
    return this.#tail.used;
  }

  commit(length: number): void {
    this.#tail.used += length;
    this.end += length;
  }

  /** The contiguous bytes from `offset` on, at most `limit`; empty at the end of the log, and while a parked block is fetched. */
  read(offset: number, limit: number): Uint8Array {
    assert(offset >= this.first && offset <= this.end + 1, `offset ${offset} is not in the log`);
    const block = offset >= this.#tail.first ? this.#tail : this.#fetchFrom(offset);
    const bytes = block.parked === null ? block.bytes : (block.parked.fetch() ?? NO_BYTES);
    const at = offset - block.first;
    return bytes.subarray(at, Math.min(block.used, at + limit));
  }

  /** The full block with this offset. The next one is fetched ahead, so that a replica need not wait for it. */
  #fetchFrom(offset: number): Block {
    const index = this.#indexAt(offset);
    this.#blocks[index].parked?.fetch();
    this.#blocks[index + 1].parked?.fetch();
    return this.#blocks[index];
  }

  /** Drops the blocks that neither the backlog nor a replica needs. */
  trim(): void {
    const blocks = this.#blocks;
    const keepFrom = Math.min(this.heldFrom, this.end - this.sizeBytes + 1);
    let first = this.#dropped;
    while (first < blocks.length - 1 && blocks[first].first + blocks[first].used <= keepFrom) {
      this.#release(blocks[first]);
      blocks[first++] = DROPPED;
    }
    this.#dropped = first;
    if (first >= DROPPED_BLOCKS_MAX && 2 * first >= blocks.length) {
      this.#blocks = blocks.slice(first);
      this.#dropped = 0;
    }
  }

  /** The log is not used any more. */
  close(): void {
    for (const block of this.#blocks.slice(this.#dropped)) this.#release(block);
  }

  #release({ bytes, parked }: Block): void {
    if (parked === null) this.#buffers?.release(bytes);
    else parked.drop();
  }

  /** Offers the blocks between the slowest replica's next bytes and the backlog. */
  #park(): void {
    const offersAll = this.#buffers?.blockBytes !== undefined;
    const first = offersAll ? this.first : this.heldFrom + SEND_WINDOW_BYTES;
    const from = Math.max(this.#offeredBelow, first);
    const until = Math.min(this.#tail.first, this.end - (offersAll ? 0 : this.sizeBytes) + 1);
    if (from >= until) return;
    for (let i = this.#indexAt(from); i < this.#blocks.length - 1; i++) {
      const block = this.#blocks[i];
      if (block.first + block.used > until) return;
      if (block.first < from || block.used === 0) continue;
      this.#offeredBelow = block.first + block.used;
      block.parked = this.#buffers?.park?.(block.bytes.subarray(0, block.used)) ?? null;
      if (block.parked !== null) block.bytes = NO_BYTES;
    }
  }

  #grow(length: number): void {
    const size = Math.min(Math.max(2 * this.#tail.bytes.length, BLOCK_BYTES_MIN), BLOCK_BYTES_MAX);
    const wanted = Math.max(this.#buffers?.blockBytes ?? size, length);
    const waiting = this.end - this.heldFrom - this.sizeBytes;
    const bytes = this.#buffers?.allocate(wanted, waiting) ?? new Uint8Array(wanted);
    this.#tail = new Block(bytes, this.end + 1);
    this.#blocks.push(this.#tail);
    this.trim();
    this.#park();
  }

  #indexAt(offset: number): number {
    const blocks = this.#blocks;
    let low = this.#dropped;
    let high = blocks.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (blocks[middle].first <= offset) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  /** Stops with an AssertionError where the blocks do not make one stream. */
  invariants(): void {
    const blocks = this.#blocks;
    for (let i = this.#dropped; i < blocks.length; i++) {
      const { first, used, bytes, parked } = blocks[i];
      const next = i + 1 < blocks.length ? blocks[i + 1].first : this.end + 1;
      assert(parked !== null || used <= bytes.length, 'a block has more bytes than room');
      assert(first + used === next, `the log has a gap before offset ${next}`);
    }
    assert(this.heldFrom >= this.first, `offset ${this.heldFrom} is still to be sent and gone`);
  }
}

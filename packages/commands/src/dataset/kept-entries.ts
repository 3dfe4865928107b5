// A queue of entries that a snapshot has handed over and that are written later. Keeping an entry takes no long time and no room on the
// heap: short keys and values are copied into chunks of bytes, the blocks of a collection are shared, and a long string is held.

import { type Blocks, releaseTrees, shareTrees } from '@slotmesh/collections';
import {
  copyBytes,
  HeldValue,
  QUEUE_BUFFERS,
  type SnapshotEntry,
  ValueKind,
  writeBytes,
} from '@slotmesh/keyspace';
import { STRING_BYTES_MAX } from '../data/registry/slices.ts';

/** The key and the value of an entry, with its expiry. */
export type EntryBytes = Omit<SnapshotEntry, 'slot' | 'type'>;

/** An entry that has left the queue. It is valid until it is released. */
export interface KeptEntry extends EntryBytes {
  readonly database: number;
  /** A long string. Then the range of the value is empty. */
  readonly held: HeldValue | null;
}

// A record has a head, the key and the value. A long key or value has the length LONG, and is stored beside the chunk.
const DATABASE_AT = 0;
const KEY_LENGTH_AT = 4;
const VALUE_LENGTH_AT = 8;
const KIND_AT = 12;
const IS_BIGINT_AT = 13;
const EXPIRY_AT = 14;
const HEAD_BYTES = 22;
const LONG = -1;
const CHUNK_BYTES: number = 64 * 1024;
const NO_BYTES: Uint8Array = new Uint8Array(0);

interface Chunk {
  readonly bytes: Uint8Array;
  readonly view: DataView;
  /** The records that are still queued are `bytes[start, end)`. */
  start: number;
  end: number;
  /** The long keys and values of these records, in order. */
  readonly long: (Uint8Array | HeldValue)[];
}

export class KeptEntries {
  /** The memory that only this queue and its unreleased entries need, without shared blocks. */
  heldBytes = 0;
  readonly #blocks: Blocks;
  readonly #chunks: Chunk[] = [];
  #chunkBytes = 0;

  constructor(blocks: Blocks) {
    this.#blocks = blocks;
  }

  get isEmpty(): boolean {
    const first = this.#chunks.at(0);
    return first === undefined || (first.start === first.end && this.#chunks.length === 1);
  }

  push(database: number, entry: EntryBytes): void {
    const { kind, keyBytes, keyStart, keyEnd, valueBytes, valueStart, valueEnd } = entry;
    const keyLength = keyEnd - keyStart > STRING_BYTES_MAX ? LONG : keyEnd - keyStart;
    const valueLength = valueEnd - valueStart > STRING_BYTES_MAX ? LONG : valueEnd - valueStart;
    const chunk = this.#reserve(HEAD_BYTES + Math.max(0, keyLength) + Math.max(0, valueLength));
    const { bytes, view, long, end: at } = chunk;
    view.setInt32(at + DATABASE_AT, database);
    view.setInt32(at + KEY_LENGTH_AT, keyLength);
    view.setInt32(at + VALUE_LENGTH_AT, valueLength);
    bytes[at + KIND_AT] = kind;
    const { expireAtMs } = entry;
    bytes[at + IS_BIGINT_AT] = typeof expireAtMs === 'bigint' ? 1 : 0;
    if (typeof expireAtMs === 'bigint') view.setBigInt64(at + EXPIRY_AT, expireAtMs);
    else view.setFloat64(at + EXPIRY_AT, expireAtMs);
    chunk.end += HEAD_BYTES;
    // A long key has a buffer of its own, which never changes.
    if (keyLength === LONG) long.push(keyBytes.subarray(keyStart, keyEnd));
    else append(chunk, keyBytes, keyStart, keyEnd);
    if (valueLength !== LONG) append(chunk, valueBytes, valueStart, valueEnd);
    else if (kind === ValueKind.string) long.push(new HeldValue(valueBytes, valueEnd, this));
    else {
      long.push(copyBytes(valueBytes, valueStart, valueEnd));
      this.heldBytes += valueEnd - valueStart;
    }
    if (kind !== ValueKind.string) shareTrees(this.#blocks, valueBytes, valueStart);
  }

  /** Takes the oldest entry; null if there is none. Pass it to {@link release} when it is written. */
  shift(): KeptEntry | null {
    if (this.isEmpty) return null;
    if (this.#chunks[0].start === this.#chunks[0].end) this.#dropChunk();
    const chunk = this.#chunks[0];
    const { bytes, view, start: at } = chunk;
    chunk.start += HEAD_BYTES;
    const keyBytes = take(chunk, view.getInt32(at + KEY_LENGTH_AT)) as Uint8Array;
    const value = take(chunk, view.getInt32(at + VALUE_LENGTH_AT));
    const valueBytes = value instanceof HeldValue ? NO_BYTES : value;
    const isBigint = bytes[at + IS_BIGINT_AT] === 1;
    return {
      database: view.getInt32(at + DATABASE_AT),
      kind: bytes[at + KIND_AT] as ValueKind,
      keyBytes,
      keyStart: 0,
      keyEnd: keyBytes.length,
      valueBytes,
      valueStart: 0,
      valueEnd: valueBytes.length,
      held: value instanceof HeldValue ? value : null,
      expireAtMs: isBigint ? view.getBigInt64(at + EXPIRY_AT) : view.getFloat64(at + EXPIRY_AT),
    };
  }

  release({ kind, valueBytes, held }: KeptEntry): void {
    held?.release();
    if (valueBytes.length > STRING_BYTES_MAX) this.heldBytes -= valueBytes.length;
    if (kind !== ValueKind.string) releaseTrees(this.#blocks, valueBytes, 0);
  }

  /** Releases all entries that are queued. */
  clear(): void {
    for (let entry = this.shift(); entry !== null; entry = this.shift()) this.release(entry);
    if (this.#chunks.length > 0) this.#dropChunk();
  }

  #reserve(length: number): Chunk {
    const last = this.#chunks.at(-1);
    if (last !== undefined && last.end + length <= last.bytes.length) return last;
    const bytes = QUEUE_BUFFERS.allocate(Math.max(CHUNK_BYTES, length), this.#chunkBytes);
    const chunk = { bytes, view: new DataView(bytes.buffer), start: 0, end: 0, long: [] };
    this.#chunks.push(chunk);
    this.heldBytes += bytes.length;
    this.#chunkBytes += bytes.length;
    return chunk;
  }

  #dropChunk(): void {
    const { bytes } = this.#chunks.shift()!;
    this.heldBytes -= bytes.length;
    this.#chunkBytes -= bytes.length;
    QUEUE_BUFFERS.release(bytes);
  }
}

function append(chunk: Chunk, bytes: Uint8Array, start: number, end: number): void {
  writeBytes(chunk.bytes, chunk.end, bytes, start, end);
  chunk.end += end - start;
}

function take(chunk: Chunk, length: number): Uint8Array | HeldValue {
  if (length === LONG) return chunk.long.shift()!;
  chunk.start += length;
  return chunk.bytes.subarray(chunk.start - length, chunk.start);
}

// Hot path: per entry of an import; bench in apps/cluster/bench/import.bench.ts. Copies chosen entries of a file into small files,
// without encoding them again. A newer version is lowered, so that replicas of slotmesh 0.5.0 read them.
//
// The bytes of an entry are all those behind the entry before it. So they include its expiry, and any other opcode in between.

import { HEADER_BYTES, lowerHeader } from './decoding/decode-header.ts';
import { FOOTER_BYTES } from './dump.ts';
import { RdbEncoder } from './encoding/encoder.ts';
import { NO_EXPIRY, Opcode } from './format.ts';
import type { RdbEntryHead } from './visitor.ts';

const FIRST_BYTES: number = 64 * 1024;
/** The end of a file without a checksum. */
const END = Uint8Array.of(Opcode.end, 0, 0, 0, 0, 0, 0, 0, 0);

/** Gets the same chunks as a reader. Call {@link keep}, {@link replace} or {@link skip} for each entry, and {@link take} after each chunk. */
export class RdbExcerpts {
  readonly #header = new Uint8Array(HEADER_BYTES);
  /** The input from `#chunksStart` to `#chunksEnd`. There are many chunks while a large value arrives. */
  #chunks: Uint8Array[] = [];
  #chunksStart = 0;
  #chunksEnd = 0;
  /** The adjacent entries that are kept, and not copied yet. The next entry begins at `#runEnd`. */
  #runStart: number = HEADER_BYTES;
  #runEnd: number = HEADER_BYTES;
  /** Null while the next excerpt has no entry. */
  #encoder: RdbEncoder | null = null;
  #database = -1;

  /** The chunk must not change until {@link take}. */
  push(chunk: Uint8Array): void {
    const at = this.#chunksEnd;
    if (at < HEADER_BYTES) this.#header.set(chunk.subarray(0, HEADER_BYTES - at), at);
    this.#chunks.push(chunk);
    this.#chunksEnd += chunk.length;
  }

  /** The next entry belongs into the excerpt. `end` is the reader's `entryEnd`. */
  keep(end: number, database: number): void {
    if (database !== this.#database) {
      const encoder = this.#encoder ?? this.#begin();
      this.#copyRun();
      encoder.byte(Opcode.selectDatabase);
      encoder.length(database);
      this.#database = database;
    }
    this.#runEnd = end;
  }

  /** Like {@link keep}, with the value of a payload. For an entry that does not stand alone, or that the lowered version lacks. */
  replace(end: number, head: RdbEntryHead, payload: Uint8Array): void {
    this.skip(end);
    this.keep(end, head.database);
    const encoder = this.#encoder!;
    if (head.expireAtMs !== NO_EXPIRY) {
      encoder.byte(Opcode.expireTimeMs);
      encoder.int64(head.expireAtMs);
    }
    encoder.byte(payload[0]);
    encoder.string(head.keyBytes, head.keyStart, head.keyEnd);
    encoder.raw(payload, 1, payload.length - FOOTER_BYTES);
  }

  skip(end: number): void {
    this.#copyRun();
    this.#runStart = end;
    this.#runEnd = end;
  }

  /** A file with the entries that were kept since the last call, or null if there are none. */
  take(): Uint8Array | null {
    const encoder = this.#encoder;
    this.#copyRun();
    this.#keepRest();
    if (encoder === null) return null;
    this.#encoder = null;
    this.#database = -1;
    encoder.raw(END);
    return encoder.bytes.subarray(0, encoder.at);
  }

  #begin(): RdbEncoder {
    this.#encoder = new RdbEncoder(false, FIRST_BYTES);
    this.#encoder.raw(lowerHeader(this.#header));
    return this.#encoder;
  }

  #copyRun(): void {
    if (this.#runStart === this.#runEnd) return;
    const encoder = this.#encoder!;
    encoder.reserve(this.#runEnd - this.#runStart + END.length);
    let offset = this.#chunksStart;
    for (const chunk of this.#chunks) {
      const start = Math.max(0, this.#runStart - offset);
      const end = Math.min(chunk.length, this.#runEnd - offset);
      if (start < end) encoder.raw(chunk, start, end);
      offset += chunk.length;
    }
    this.#runStart = this.#runEnd;
  }

  /** Keeps a copy of the entry that is incomplete. Only the last chunk can have the end of another entry. */
  #keepRest(): void {
    const last = this.#chunks.pop();
    if (last === undefined) return;
    const lastStart = this.#chunksEnd - last.length;
    const restStart = Math.min(Math.max(this.#runEnd, lastStart), this.#chunksEnd);
    if (this.#runEnd >= lastStart) {
      this.#chunks = [];
      this.#chunksStart = restStart;
    }
    this.#chunks.push(new Uint8Array(last.subarray(restStart - lastStart)));
  }
}

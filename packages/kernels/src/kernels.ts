// Hot path: calls the functions of the folder `wat`; bench in commands/bench/kernels.bench.ts.
//
// WebAssembly reads only its own memory, so bytes are copied in and out. Most loops do that in chunks that stay in the CPU's first cache.

const KIB = 1024;
const CHUNK_BYTES: number = 16 * KIB;
const ROW_BYTES: number = 8 * KIB;
/** What a function of bits.wat takes per round. */
const ROUND_BYTES = 64;
const REGISTER_COUNT = 16_384;
const PACKED_REGISTERS_BYTES = 12_288;
const CRC_ROUND_BYTES = 16;
const CRC_TABLES_BYTES: number = 32 * KIB;
/** With their bits reversed: that of zlib, and that of Jones. */
const POLYNOMIALS = { 32: 0xedb88320n, 64: 0x95ac9329ac4bc9b5n } as const;
const XXH3_LANES = 8;
const XXH3_STRIPE_BYTES = 64;
const XXH3_LAST_SECRET_AT = 121;
const LZF_BYTES_MAX: number = 1024 * KIB;
const LZF_DISTANCE_MAX: number = 8 * KIB;
const LZF_BASE_MAX: number = 2 ** 30;
/** With room for LZF's control bytes, and for vectors that reach beyond the end. */
const AREA_BYTES: number = LZF_BYTES_MAX + 64 * KIB;

// The memory begins with the hash table of LZF. The OS provides each page when it is first used.
const LZF_TABLE_END: number = 256 * KIB;
const CRC32_TABLES: number = LZF_TABLE_END;
const CRC64_TABLES: number = CRC32_TABLES + CRC_TABLES_BYTES;
const STATE: number = CRC64_TABLES + CRC_TABLES_BYTES;
const INPUT: number = STATE + 4 * KIB;
/** A second input, or the output. */
const OTHER: number = INPUT + AREA_BYTES;
export const MEMORY_BYTES: number = OTHER + AREA_BYTES;

/** How two bits become one. */
export type BitOperation = 'AND' | 'OR' | 'XOR';

/** Working memory for bitmaps. Fill rows, combine them, and copy the result out before any other kernel runs. */
export interface BitRows {
  /** Three rows of equal length. */
  readonly rows: readonly Uint8Array[];
  /** Combines the first `length` bytes of row number `to` with those of row `from`. Later bytes of `to` may change too. */
  combineRows(operation: BitOperation, to: number, from: number, length: number): void;
}

/** The halves of a CRC, as signed integers. In a CRC-32, `high` is 0. */
export interface CrcState {
  high: number;
  low: number;
}

/** What the module exports. */
export interface Functions
  extends Record<BitOperation, (to: number, from: number, length: number) => void> {
  countBits(at: number, length: number): number;
  equalLength(start: number, other: number, length: number): number;
  raiseRegisters(registers: number, packed: number): void;
  packRegisters(registers: number, packed: number): void;
  countRegisters(registers: number, value: number): number;
  fillCrcTables(tables: number, polynomial: bigint): void;
  crc(tables: number, state: number, at: number, length: number): void;
  addStripes(lanes: number, secret: number, start: number, length: number): void;
  compress(start: number, end: number, out: number, limit: number, base: number): number;
  unpack(at: number, end: number, first: number, out: number, limit: number): number;
}

/** Loops over bytes. Ranges are `[start, end)`, and must be inside their arrays. */
export class Kernels implements BitRows {
  readonly rows: readonly Uint8Array[];
  readonly #functions: Functions;
  readonly #memory: Uint8Array;
  readonly #view: DataView;
  /** Grows with each string, so that LZF's table need not be cleared between them. */
  #lzfBase = 0;

  constructor(functions: Functions, memory: ArrayBuffer) {
    this.#functions = functions;
    this.#memory = new Uint8Array(memory);
    this.#view = new DataView(memory);
    this.rows = [0, 1, 2].map((row) => new Uint8Array(memory, INPUT + row * ROW_BYTES, ROW_BYTES));
    functions.fillCrcTables(CRC32_TABLES, POLYNOMIALS[32]);
    functions.fillCrcTables(CRC64_TABLES, POLYNOMIALS[64]);
  }

  /** The number of set bits. */
  countBits(bytes: Uint8Array, start: number, end: number): number {
    let count = 0;
    for (let at = start; at < end; at += CHUNK_BYTES) {
      const length = this.#copyChunk(INPUT, bytes, at, end);
      if (length < CHUNK_BYTES) this.#memory.fill(0, INPUT + length, INPUT + length + ROUND_BYTES);
      count += this.#functions.countBits(INPUT, length);
    }
    return count;
  }

  /** The position of the first byte that is not `skipped`, or `end`. */
  skipBytes(bytes: Uint8Array, start: number, end: number, skipped: number): number {
    this.#memory.fill(skipped, OTHER, OTHER + Math.min(end - start, CHUNK_BYTES));
    for (let at = start; at < end; at += CHUNK_BYTES) {
      const length = this.#copyChunk(INPUT, bytes, at, end);
      const equal = this.#functions.equalLength(INPUT, OTHER, length);
      if (equal < length) return at + equal;
    }
    return end;
  }

  /** Whether `others` has the bytes of the range at `othersStart`. */
  sameBytes(
    others: Uint8Array,
    othersStart: number,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): boolean {
    const distance = othersStart - start;
    for (let at = start; at < end; at += CHUNK_BYTES) {
      const length = this.#copyChunk(INPUT, bytes, at, end);
      this.#copyChunk(OTHER, others, at + distance, end + distance);
      if (this.#functions.equalLength(INPUT, OTHER, length) < length) return false;
    }
    return true;
  }

  combineRows(operation: BitOperation, to: number, from: number, length: number): void {
    this.#functions[operation](INPUT + to * ROW_BYTES, INPUT + from * ROW_BYTES, length);
  }

  /** Raises the 16,384 `registers` of a HyperLogLog to those at `packed[start]`, which have 6 bits each. */
  raiseRegisters(registers: Uint8Array, packed: Uint8Array, start: number): void {
    this.#memory.set(registers, OTHER);
    this.#copyChunk(INPUT, packed, start, start + PACKED_REGISTERS_BYTES);
    this.#functions.raiseRegisters(OTHER, INPUT);
    registers.set(this.#memory.subarray(OTHER, OTHER + REGISTER_COUNT));
  }

  /** Writes `registers` to `packed[start]`, with 6 bits each. */
  packRegisters(registers: Uint8Array, packed: Uint8Array, start: number): void {
    this.#memory.set(registers, OTHER);
    this.#functions.packRegisters(OTHER, INPUT);
    packed.set(this.#memory.subarray(INPUT, INPUT + PACKED_REGISTERS_BYTES), start);
  }

  /** Adds the number of registers with the value v to `counts[v]`. */
  countRegisters(registers: Uint8Array, counts: Int32Array): void {
    this.#memory.set(registers, OTHER);
    for (let value = 0, left = REGISTER_COUNT; left > 0 && value < counts.length; value++) {
      const count = this.#functions.countRegisters(OTHER, value);
      counts[value] += count;
      left -= count;
    }
  }

  /** Continues zlib's CRC-32 or Redis's CRC-64, without any inversion. Returns where it stopped: up to 15 bytes before `end`. */
  crc(bits: 32 | 64, state: CrcState, bytes: Uint8Array, start: number, end: number): number {
    const view = this.#view;
    const tables = bits === 32 ? CRC32_TABLES : CRC64_TABLES;
    const stop = end - ((end - start) % CRC_ROUND_BYTES);
    view.setInt32(STATE, state.low, true);
    view.setInt32(STATE + 4, state.high, true);
    for (let at = start; at < stop; at += CHUNK_BYTES) {
      this.#functions.crc(tables, STATE, INPUT, this.#copyChunk(INPUT, bytes, at, stop));
    }
    state.low = view.getInt32(STATE, true);
    state.high = view.getInt32(STATE + 4, true);
    return stop;
  }

  /** The eight lanes of XXH3 after an input of more than 240 bytes. The secret has 192 bytes. */
  xxh3Lanes(
    lanes: readonly bigint[],
    secret: Uint8Array,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): bigint[] {
    const view = this.#view;
    for (let i = 0; i < XXH3_LANES; i++) view.setBigUint64(STATE + 8 * i, lanes[i], true);
    this.#memory.set(secret, OTHER);
    // The last stripe ends with the input, and may overlap the one before it.
    const stop = end - 1 - ((end - 1 - start) % XXH3_STRIPE_BYTES);
    for (let at = start; at < stop; at += CHUNK_BYTES) {
      this.#functions.addStripes(STATE, OTHER, INPUT, this.#copyChunk(INPUT, bytes, at, stop));
    }
    this.#copyChunk(INPUT, bytes, end - XXH3_STRIPE_BYTES, end);
    this.#functions.addStripes(STATE, OTHER + XXH3_LAST_SECRET_AT, INPUT, XXH3_STRIPE_BYTES);
    return lanes.map((_, i) => view.getBigUint64(STATE + 8 * i, true));
  }

  /** Compresses with LZF to `to[at, limit)`. Returns the end of the output, 0 if it does not fit, or null for more than 1 MiB. */
  compress(
    from: Uint8Array,
    start: number,
    end: number,
    to: Uint8Array,
    at: number,
    limit: number,
  ): number | null {
    const length = end - start;
    if (length > LZF_BYTES_MAX) return null;
    if (this.#lzfBase > LZF_BASE_MAX) {
      this.#memory.fill(0, 0, LZF_TABLE_END);
      this.#lzfBase = 0;
    }
    this.#memory.set(from.subarray(start, end), INPUT);
    const room = Math.max(0, Math.min(limit - at, AREA_BYTES));
    const stop = this.#functions.compress(
      INPUT,
      INPUT + length,
      OTHER,
      OTHER + room,
      this.#lzfBase,
    );
    this.#lzfBase += length;
    if (stop === 0) return 0;
    to.set(this.#memory.subarray(OTHER, stop), at);
    return at + stop - OTHER;
  }

  /**
   * Unpacks LZF to `to[at]`, as the next part of the string `to[first, toEnd)`. Returns the end of the output, -1 if the input is
   * damaged, or null if the input or the rest of the string has more than 1 MiB.
   */
  unpack(
    from: Uint8Array,
    start: number,
    end: number,
    to: Uint8Array,
    first: number,
    at: number,
    toEnd: number,
  ): number | null {
    if (Math.max(end - start, toEnd - at) > LZF_BYTES_MAX) return null;
    const known = Math.min(at - first, LZF_DISTANCE_MAX);
    if (known > 0) this.#copyChunk(OTHER, to, at - known, at);
    this.#memory.set(from.subarray(start, end), INPUT);
    const out = OTHER + known;
    const stop = this.#functions.unpack(INPUT, INPUT + end - start, OTHER, out, out + toEnd - at);
    if (stop === 0) return -1;
    to.set(this.#memory.subarray(out, stop), at);
    return at + stop - out;
  }

  /** Copies the first chunk of a range to an address. Returns its length. */
  #copyChunk(address: number, bytes: Uint8Array, start: number, end: number): number {
    const length = Math.min(end - start, CHUNK_BYTES);
    this.#memory.set(bytes.subarray(start, start + length), address);
    return length;
  }
}

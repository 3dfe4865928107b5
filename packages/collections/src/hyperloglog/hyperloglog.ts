// Hot path: HyperLogLogs, which are strings in the format of Redis; bench in bench/hyperloglog.bench.ts.
//
//   0      "HYLL"
//   4      encoding: 0 = dense, 1 = sparse; then three zero bytes
//   8      the number of elements as counted last, little-endian; the highest bit is set if registers have changed since
//   16     the registers: see registers.ts and sparse-registers.ts

import { viewOf, writeBytes } from '@slotmesh/arena';
import { BufferCell } from '../buffer-cell.ts';
import type { CollectionLimits } from '../limits.ts';
import { readUint32 } from '../little-endian.ts';
import type { ValueCell } from '../value.ts';
import { estimate, HASH_BITS } from './estimate.ts';
import { MurmurHash } from './murmur-hash.ts';
import {
  countRegisters,
  REGISTER_BYTES,
  REGISTER_COUNT,
  raiseToDense,
  readRegister,
  writeRegister,
  writeRegisters,
} from './registers.ts';
import { describeRuns, forEachRun, NO_REGISTERS, SparseRegisters } from './sparse-registers.ts';

const MAGIC: readonly number[] = [0x48, 0x59, 0x4c, 0x4c];
const ENCODING_AT = 4;
const DENSE = 0;
const SPARSE = 1;
const COUNT_AT = 8;
const COUNT_BYTES = 8;
/** In the last byte of the count. */
const OUTDATED = 0x80;
const HEADER_BYTES = 16;
const DENSE_BYTES: number = HEADER_BYTES + REGISTER_BYTES;
/** The low bits of a hash choose the register. */
const INDEX_BITS = 14;
/** The bit that ends the search for the lowest bit that is set, within the high half. */
const LAST_BIT: number = 1 << (HASH_BITS - 32);

/** A byte for each register, for the length of one call. To allocate them takes longer than to fill them. */
const UNPACKED = new Uint8Array(REGISTER_COUNT);
const UNPACKED_VIEW = new DataView(UNPACKED.buffer);

/** Reads and changes one HyperLogLog at a time: {@link open} selects it. */
export class HyperLogLog {
  /** Length of one without elements. */
  static readonly EMPTY_BYTES: number = HEADER_BYTES + NO_REGISTERS.length;

  readonly #limits: CollectionLimits;
  readonly #hash: MurmurHash = new MurmurHash();
  readonly #sparse: SparseRegisters = new SparseRegisters();
  readonly #counts: Int32Array = new Int32Array(64);
  readonly #draft: BufferCell = new BufferCell();
  #cell!: ValueCell;

  constructor(limits: CollectionLimits) {
    this.#limits = limits;
  }

  /** Makes an empty HyperLogLog of a string. */
  create(cell: ValueCell): void {
    cell.resize(HyperLogLog.EMPTY_BYTES);
    const { bytes, start, end } = cell;
    bytes.fill(0, start, end);
    bytes.set(MAGIC, start);
    bytes[start + ENCODING_AT] = SPARSE;
    bytes.set(NO_REGISTERS, start + HEADER_BYTES);
    this.#cell = cell;
  }

  /** Returns false if the string is not a HyperLogLog. */
  open(cell: ValueCell): boolean {
    this.#cell = cell;
    const { bytes, start, end } = cell;
    if (end - start < HEADER_BYTES) return false;
    for (let i = 0; i < MAGIC.length; i++) if (bytes[start + i] !== MAGIC[i]) return false;
    const encoding = bytes[start + ENCODING_AT];
    return encoding === SPARSE || (encoding === DENSE && end - start === DENSE_BYTES);
  }

  get isDense(): boolean {
    const { bytes, start } = this.#cell;
    return bytes[start + ENCODING_AT] === DENSE;
  }

  /** Adds `bytes[start, end)`. Returns whether a register has changed. @throws DamagedHyperLogLogError */
  add(bytes: Uint8Array, start: number, end: number): boolean {
    const hash = this.#hash;
    hash.compute(bytes, start, end);
    const { low, high } = hash;
    const rest = (low >>> INDEX_BITS) | (high << (32 - INDEX_BITS));
    const zeros = rest === 0 ? 32 + lowestBit((high >>> INDEX_BITS) | LAST_BIT) : lowestBit(rest);
    return this.#raise(low & (REGISTER_COUNT - 1), zeros + 1);
  }

  /** Runs many changes. A sparse value changes in a copy meanwhile, because in its own place it would move every few bytes that it grows. */
  inOneStep(change: () => void): void {
    if (this.isDense) {
      change();
      return;
    }
    const cell = this.#cell;
    const draft = this.#draft;
    draft.show(cell.bytes, cell.start, cell.end);
    this.#cell = draft;
    try {
      change();
    } finally {
      this.#cell = cell;
      if (draft.bytes !== cell.bytes) {
        cell.resize(draft.end);
        writeBytes(cell.bytes, cell.start, draft.bytes, 0, draft.end);
      }
      draft.clear();
    }
  }

  #raise(index: number, value: number): boolean {
    const cell = this.#cell;
    if (!this.isDense) {
      const { hllSparseMaxBytes } = this.#limits;
      const outcome = this.#sparse.raise(cell, HEADER_BYTES, index, value, hllSparseMaxBytes);
      if (outcome !== 'full') return outcome === 'raised';
      this.makeDense();
    }
    const { bytes, start } = cell;
    if (readRegister(bytes, start + HEADER_BYTES, index) >= value) return false;
    // Snapshots read the old value first.
    cell.resize(DENSE_BYTES);
    writeRegister(cell.bytes, cell.start + HEADER_BYTES, index, value);
    return true;
  }

  /** The stored number of elements is wrong from now on: call this after registers have changed. */
  markOutdated(): void {
    const { bytes, start } = this.#cell;
    bytes[start + COUNT_AT + COUNT_BYTES - 1] |= OUTDATED;
  }

  /** Whether {@link storedCount} is the number of elements. */
  get isCounted(): boolean {
    const { bytes, start } = this.#cell;
    return bytes[start + COUNT_AT + COUNT_BYTES - 1] < OUTDATED;
  }

  /** The number of elements that was counted last. A bigint only where clients have written the string themselves. */
  get storedCount(): number | bigint {
    const { bytes, start } = this.#cell;
    const at = start + COUNT_AT;
    const low = readUint32(bytes, at);
    const high = readUint32(bytes, at + 4);
    return high < 2 ** 21 ? high * 2 ** 32 + low : (BigInt(high) << 32n) | BigInt(low);
  }

  /** Counts the elements, and stores the result. @throws DamagedHyperLogLogError */
  count(): number {
    const cell = this.#cell;
    const count = this.#estimate();
    cell.resize(cell.end - cell.start);
    const { bytes, start } = cell;
    for (let i = 0, left = count; i < COUNT_BYTES; i++, left = Math.floor(left / 256)) {
      bytes[start + COUNT_AT + i] = left % 256;
    }
    return count;
  }

  #estimate(): number {
    if (this.isDense) return this.countOf(this.#unpack());
    const { bytes, start, end } = this.#cell;
    const counts = this.#counts.fill(0);
    forEachRun(bytes, start + HEADER_BYTES, end, (_first, length, value) => {
      counts[value] += length;
    });
    return estimate(counts);
  }

  #unpack(): Uint8Array {
    this.mergeInto(UNPACKED.fill(0));
    return UNPACKED;
  }

  /** The number of elements of a HyperLogLog with these registers, a byte for each. */
  countOf(registers: Uint8Array): number {
    countRegisters(registers, this.#counts);
    return estimate(this.#counts);
  }

  /** Raises registers to those of the open HyperLogLog. @throws DamagedHyperLogLogError */
  mergeInto(registers: Uint8Array): void {
    const { bytes, start, end } = this.#cell;
    if (this.isDense) {
      raiseToDense(registers, bytes, start + HEADER_BYTES);
      return;
    }
    forEachRun(bytes, start + HEADER_BYTES, end, (first, length, value) => {
      if (value === 0) return;
      for (let i = first; i < first + length; i++) {
        if (value > registers[i]) registers[i] = value;
      }
    });
  }

  /** Raises the registers of the open HyperLogLog to others. @throws DamagedHyperLogLogError */
  merge(registers: Uint8Array): void {
    if (!this.isDense) this.inOneStep(() => this.#mergeSparse(registers));
    if (!this.isDense) return;
    const cell = this.#cell;
    UNPACKED.set(registers);
    this.mergeInto(UNPACKED);
    // Snapshots read the old value first.
    cell.resize(DENSE_BYTES);
    writeRegisters(cell.bytes, cell.start + HEADER_BYTES, UNPACKED);
  }

  /** Stops when the value becomes dense. To find a register in the sparse form takes long, so only those that change are searched. */
  #mergeSparse(registers: Uint8Array): void {
    const present = this.#unpack();
    const view = viewOf(registers);
    for (let at = nextDifference(view, 0); at < REGISTER_COUNT; at = nextDifference(view, at + 8)) {
      for (let i = at; i < at + 8; i++) {
        if (registers[i] <= present[i]) continue;
        this.#raise(i, registers[i]);
        if (this.isDense) return;
      }
    }
  }

  /** Returns false if it is dense already. @throws DamagedHyperLogLogError */
  makeDense(): boolean {
    if (this.isDense) return false;
    const cell = this.#cell;
    const registers = this.#unpack();
    cell.resize(DENSE_BYTES);
    const { bytes, start } = cell;
    bytes[start + ENCODING_AT] = DENSE;
    writeRegisters(bytes, start + HEADER_BYTES, registers);
    return true;
  }

  /** The runs of a sparse HyperLogLog, for PFDEBUG. Does not check them. */
  describeRuns(): string {
    const { bytes, start, end } = this.#cell;
    return describeRuns(bytes, start + HEADER_BYTES, end);
  }
}

/** The next group of eight registers that differs from {@link UNPACKED}. Bytes below 64 never form NaN or -0. */
function nextDifference(registers: DataView, from: number): number {
  let at = from;
  while (
    at < REGISTER_COUNT &&
    registers.getFloat64(at, true) === UNPACKED_VIEW.getFloat64(at, true)
  )
    at += 8;
  return at;
}

/** Number of zero bits below the lowest bit that is set. */
function lowestBit(bits: number): number {
  return 31 - Math.clz32(bits & -bits);
}

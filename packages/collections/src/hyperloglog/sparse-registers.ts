// Hot path: the registers of a sparse HyperLogLog; bench in bench/hyperloglog.bench.ts.
//
// Sparse HyperLogLogs store runs of equal registers:
//
//   00nnnnnn            n + 1 registers are 0
//   01nnnnnn nnnnnnnn   the same, for longer runs
//   1vvvvvnn            n + 1 registers are v + 1
//
// Replicas and other servers compare bytes, so a change results in exactly the runs that Redis would write.

import { recognizeCopies } from '@slotmesh/resp/internal';
import { splice } from '../listpack/splice.ts';
import type { ValueCell } from '../value.ts';
import { REGISTER_COUNT } from './registers.ts';

const LONG_ZEROS = 0x40;
const VALUES = 0x80;
const SHORT_ZEROS_MAX = 64;
const EQUAL_VALUES_MAX = 4;
/** Greater values need a dense HyperLogLog. */
export const SPARSE_VALUE_MAX = 32;
/** Zeros before a register, the register, and zeros behind it. */
const REPLACEMENT_BYTES_MAX = 5;
/** From the run before a change on, so many runs are looked at to join equal ones. */
const JOINED_RUNS_MAX = 5;

/** The registers of a new HyperLogLog: one run of zeros. */
export const NO_REGISTERS: readonly number[] = [
  LONG_ZEROS | ((REGISTER_COUNT - 1) >>> 8),
  (REGISTER_COUNT - 1) & 0xff,
];

/** The runs do not have the right number of registers. Clients can write any bytes with SETRANGE. */
export class DamagedHyperLogLogError extends Error {
  static {
    recognizeCopies(DamagedHyperLogLogError, 'DamagedHyperLogLogError');
  }

  override readonly name = 'DamagedHyperLogLogError';
}

/** The length of a run by its first byte; 0 if it has two. A search meets the kinds of runs in an order that no CPU predicts. */
const SHORT_LENGTHS = Uint8Array.from({ length: 256 }, (_, head) => {
  if (head >= VALUES) return (head & 3) + 1;
  return head < LONG_ZEROS ? head + 1 : 0;
});

function runLength(bytes: Uint8Array, at: number): number {
  const head = bytes[at];
  return SHORT_LENGTHS[head] || (((head & 0x3f) << 8) | bytes[at + 1]) + 1;
}

function runBytes(head: number): number {
  return SHORT_LENGTHS[head] === 0 ? 2 : 1;
}

/** The value of the registers in a run. */
function runValue(head: number): number {
  return head < VALUES ? 0 : ((head >>> 2) & 0x1f) + 1;
}

function valuesRun(value: number, length: number): number {
  return VALUES | ((value - 1) << 2) | (length - 1);
}

/** Calls `visit` with each run in `bytes[start, end)`. @throws DamagedHyperLogLogError */
export function forEachRun(
  bytes: Uint8Array,
  start: number,
  end: number,
  visit: (first: number, length: number, value: number) => void,
): void {
  let first = 0;
  for (let at = start; at < end; at += runBytes(bytes[at])) {
    const length = runLength(bytes, at);
    if (first + length > REGISTER_COUNT) throw new DamagedHyperLogLogError();
    visit(first, length, runValue(bytes[at]));
    first += length;
  }
  if (first !== REGISTER_COUNT) throw new DamagedHyperLogLogError();
}

/** The runs as PFDEBUG DECODE prints them. Does not check them. */
export function describeRuns(bytes: Uint8Array, start: number, end: number): string {
  const runs: string[] = [];
  for (let at = start; at < end; at += runBytes(bytes[at])) {
    const head = bytes[at];
    const length = runLength(bytes, at);
    if (head >= VALUES) runs.push(`v:${runValue(head)},${length}`);
    else runs.push(`${head < LONG_ZEROS ? 'z' : 'Z'}:${length}`);
  }
  return runs.join(' ');
}

export class SparseRegisters {
  /** The run that {@link #find} has found, as an offset from the start of the value, and its first register. */
  #at = 0;
  #first = 0;
  /** The run before it, or the same one if it is the first. */
  #previous = 0;
  /** The runs that replace it. */
  readonly #replacement: Uint8Array = new Uint8Array(REPLACEMENT_BYTES_MAX);
  #replacementBytes = 0;

  /**
   * Raises a register of the HyperLogLog whose registers begin `headerBytes` behind the start of its value. Returns false, without
   * a change, if the value would become longer than `bytesMax`, or cannot hold the register.
   * @throws DamagedHyperLogLogError
   */
  raise(
    cell: ValueCell,
    headerBytes: number,
    index: number,
    value: number,
    bytesMax: number,
  ): 'raised' | 'unchanged' | 'full' {
    if (value > SPARSE_VALUE_MAX) return 'full';
    this.#find(cell, headerBytes, index);
    const { bytes, start, end } = cell;
    const at = this.#at;
    const old = runValue(bytes[start + at]);
    if (old >= value) return 'unchanged';
    this.#divide(index, value, old, runLength(bytes, start + at));
    const oldBytes = runBytes(bytes[start + at]);
    const newBytes = this.#replacementBytes;
    if (newBytes > oldBytes && end - start + newBytes - oldBytes > bytesMax) return 'full';
    splice(cell, at, at + oldBytes, this.#replacement, newBytes);
    this.#joinEqual(cell);
    return 'raised';
  }

  /** Finds the run with a register. */
  #find({ bytes, start, end }: ValueCell, headerBytes: number, index: number): void {
    let at = (start + headerBytes) | 0;
    let previous = at;
    let first = 0;
    while (at < end) {
      // Most runs have one byte. Four of them are skipped at a time.
      for (; ((at + 4) | 0) < end; at = (at + 4) | 0) {
        const a = SHORT_LENGTHS[bytes[at]];
        const b = SHORT_LENGTHS[bytes[(at + 1) | 0]];
        const c = SHORT_LENGTHS[bytes[(at + 2) | 0]];
        const d = SHORT_LENGTHS[bytes[(at + 3) | 0]];
        const behind = (first + a + b + c + d) | 0;
        if (a * b * c * d === 0 || index < behind) break;
        previous = (at + 3) | 0;
        first = behind;
      }
      const head = bytes[at];
      const next = first + runLength(bytes, at);
      if (index < next) {
        this.#at = at - start;
        this.#first = first;
        this.#previous = previous - start;
        return;
      }
      previous = at;
      at += runBytes(head);
      first = next;
    }
    throw new DamagedHyperLogLogError();
  }

  /** Divides a run of `length` registers into one with the new value and what is left on both sides. */
  #divide(index: number, value: number, old: number, length: number): void {
    const before = index - this.#first;
    this.#replacementBytes = 0;
    if (before > 0) this.#addRun(before, old);
    this.#addRun(1, value);
    if (before + 1 < length) this.#addRun(length - before - 1, old);
  }

  #addRun(length: number, value: number): void {
    const bytes = this.#replacement;
    if (value > 0) bytes[this.#replacementBytes++] = valuesRun(value, length);
    else if (length <= SHORT_ZEROS_MAX) bytes[this.#replacementBytes++] = length - 1;
    else {
      bytes[this.#replacementBytes++] = LONG_ZEROS | ((length - 1) >>> 8);
      bytes[this.#replacementBytes++] = length - 1;
    }
  }

  /** Joins runs of the same value around a change. */
  #joinEqual(cell: ValueCell): void {
    const { bytes, start } = cell;
    let { end } = cell;
    let at = start + this.#previous;
    for (let runs = 0; runs < JOINED_RUNS_MAX && at < end; runs++) {
      const value = runValue(bytes[at]);
      const next = at + 1;
      const isEqual = value > 0 && next < end && runValue(bytes[next]) === value;
      const length = isEqual ? runLength(bytes, at) + runLength(bytes, next) : 0;
      if (isEqual && length <= EQUAL_VALUES_MAX) {
        bytes[next] = valuesRun(value, length);
        bytes.copyWithin(at, next, end);
        end--;
      } else at += runBytes(bytes[at]);
    }
    if (end < cell.end) cell.resize(end - start);
  }
}

// Combines bitmaps for BITOP, a few kilobytes of all of them at a time. Shorter bitmaps continue with zeros.

import { clearBytes, writeBytes } from '@slotmesh/arena';
import { type BitOperation, type BitRows, kernelsFor } from '@slotmesh/kernels';

export type Operation = BitOperation | 'NOT' | 'DIFF' | 'DIFF1' | 'ANDOR' | 'ONE';

/** `bytes[start, end)` */
export interface Bitmap {
  readonly bytes: Uint8Array;
  readonly start: number;
  readonly end: number;
}

// The rows.
const RESULT = 0;
const OPERAND = 1;
const UNION = 2;

class PlainRows implements BitRows {
  readonly #words = [RESULT, OPERAND, UNION].map(() => new Int32Array(1024));
  readonly rows = this.#words.map(({ buffer }) => new Uint8Array(buffer));

  combineRows(operation: BitOperation, to: number, from: number, length: number): void {
    const target = this.#words[to];
    const words = this.#words[from];
    const count = (length + 3) >> 2;
    if (operation === 'AND') for (let i = 0; i < count; i++) target[i] &= words[i];
    else if (operation === 'OR') for (let i = 0; i < count; i++) target[i] |= words[i];
    else for (let i = 0; i < count; i++) target[i] ^= words[i];
  }
}

let plainRows: PlainRows | undefined;

/** Whether the operation is one between the first bitmap and the union of all others. */
export function takesUnion(operation: Operation): boolean {
  return operation === 'DIFF' || operation === 'DIFF1' || operation === 'ANDOR';
}

/** Fills `target`, which may be one of the sources. */
export function combineBitmaps(
  operation: Operation,
  sources: readonly Bitmap[],
  target: Bitmap,
): void {
  const total = target.end - target.start;
  plainRows ??= new PlainRows();
  const work = kernelsFor(total) ?? plainRows;
  const result = work.rows[RESULT];
  for (let at = 0; at < total; at += result.length) {
    const length = Math.min(total - at, result.length);
    if (operation === 'ONE') keepSingles(work, sources, at, length);
    else combinePart(work, operation, sources, at, length);
    writeBytes(target.bytes, target.start + at, result, 0, length);
  }
}

function combinePart(
  work: BitRows,
  operation: Operation,
  sources: readonly Bitmap[],
  at: number,
  length: number,
): void {
  const { rows } = work;
  const first = takesUnion(operation) ? 1 : 0;
  const step = operation === 'AND' || operation === 'XOR' ? operation : 'OR';
  load(rows[RESULT], sources[first], at, length);
  for (let i = first + 1; i < sources.length; i++) {
    if (hasEnded(sources[i], at) && step !== 'AND') continue;
    load(rows[OPERAND], sources[i], at, length);
    work.combineRows(step, RESULT, OPERAND, length);
  }
  if (operation === 'NOT') {
    rows[OPERAND].fill(0xff, 0, length);
    work.combineRows('XOR', RESULT, OPERAND, length);
  } else if (first === 1) {
    // With the first bitmap x and the union u: ANDOR is u & x, DIFF is (u & x) ^ x, and DIFF1 is (u | x) ^ x.
    load(rows[OPERAND], sources[0], at, length);
    work.combineRows(operation === 'DIFF1' ? 'OR' : 'AND', RESULT, OPERAND, length);
    if (operation !== 'ANDOR') work.combineRows('XOR', RESULT, OPERAND, length);
  }
}

/** The bits that exactly one source has: all bits but the repeated ones, which the result collects first. */
function keepSingles(work: BitRows, sources: readonly Bitmap[], at: number, length: number): void {
  const { rows } = work;
  clearBytes(rows[RESULT], 0, length);
  load(rows[UNION], sources[0], at, length);
  for (let i = 1; i < sources.length; i++) {
    if (hasEnded(sources[i], at)) continue;
    load(rows[OPERAND], sources[i], at, length);
    work.combineRows('AND', OPERAND, UNION, length);
    work.combineRows('OR', RESULT, OPERAND, length);
    load(rows[OPERAND], sources[i], at, length);
    work.combineRows('OR', UNION, OPERAND, length);
  }
  work.combineRows('XOR', RESULT, UNION, length);
}

function hasEnded({ start, end }: Bitmap, at: number): boolean {
  return start + at >= end;
}

function load(row: Uint8Array, { bytes, start, end }: Bitmap, at: number, length: number): void {
  const present = Math.max(0, Math.min(end - start - at, length));
  writeBytes(row, 0, bytes, start + at, start + at + present);
  clearBytes(row, present, length);
}

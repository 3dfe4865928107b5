// Integers of any width at any bit of a string. Narrow fields are numbers, because each step with a bigint allocates.

const NARROW_BITS_MAX = 32;
const POWERS_OF_TWO: readonly number[] = Array.from(
  { length: NARROW_BITS_MAX + 1 },
  (_, i) => 2 ** i,
);

export type Overflow = 'WRAP' | 'SAT' | 'FAIL';

export interface Field {
  readonly signed: boolean;
  readonly bits: number;
  readonly offset: number;
}

/** The value of a field of `bytes[start, end)`. Bits beyond the end are zero. */
export function readField(
  bytes: Uint8Array,
  start: number,
  end: number,
  field: Field,
): number | bigint {
  const { signed, bits, offset } = field;
  if (bits <= NARROW_BITS_MAX) return wrapped(readBits(bytes, start, end, offset, bits), field);
  const highBits = bits - NARROW_BITS_MAX;
  const high = readBits(bytes, start, end, offset, highBits) >>> 0;
  const low = readBits(bytes, start, end, offset + highBits, NARROW_BITS_MAX) >>> 0;
  const value = (BigInt(high) << 32n) | BigInt(low);
  return signed ? BigInt.asIntN(bits, value) : value;
}

/** Writes a result of {@link fittedSum} into the string that begins at `start`. */
export function writeField(
  bytes: Uint8Array,
  start: number,
  { bits, offset }: Field,
  value: number | bigint,
): void {
  if (typeof value === 'number') {
    writeBits(bytes, start, offset, bits, value);
    return;
  }
  const highBits = bits - NARROW_BITS_MAX;
  writeBits(bytes, start, offset, highBits, Number(value >> 32n));
  writeBits(bytes, start, offset + highBits, NARROW_BITS_MAX, Number(value & 0xffff_ffffn));
}

/** What the field stores of a sum that may not fit; null = nothing. */
export function fittedSum(
  a: number | bigint,
  b: number | bigint,
  field: Field,
  overflow: Overflow,
): number | bigint | null {
  const { signed, bits } = field;
  if (bits > NARROW_BITS_MAX) return fittedWide(BigInt(a) + BigInt(b), field, overflow);
  // A sum that is not exact is far out of range. Its low bits are added separately.
  const sum = Number(a) + Number(b);
  const value = wrapped(lowBits(a) + lowBits(b), field);
  if (value === sum || overflow === 'WRAP') return value;
  if (overflow === 'FAIL') return null;
  const limit = POWERS_OF_TWO[signed ? bits - 1 : bits];
  if (sum > 0) return limit - 1;
  return signed ? -limit : 0;
}

function fittedWide(sum: bigint, { signed, bits }: Field, overflow: Overflow): bigint | null {
  const value = signed ? BigInt.asIntN(bits, sum) : BigInt.asUintN(bits, sum);
  if (value === sum || overflow === 'WRAP') return value;
  if (overflow === 'FAIL') return null;
  const limit = 1n << BigInt(signed ? bits - 1 : bits);
  if (sum > 0n) return limit - 1n;
  return signed ? -limit : 0n;
}

function lowBits(value: number | bigint): number {
  return typeof value === 'number' ? value | 0 : Number(BigInt.asIntN(32, value));
}

/** The low bits of a number as the value of a narrow field. */
function wrapped(value: number, { signed, bits }: Field): number {
  const unused = NARROW_BITS_MAX - bits;
  return signed ? (value << unused) >> unused : (value << unused) >>> unused;
}

/** Up to 32 bits. */
function readBits(
  bytes: Uint8Array,
  start: number,
  end: number,
  offset: number,
  bits: number,
): number {
  let value = 0;
  let at = start + Math.floor(offset / 8);
  for (let left = bits, room = 8 - (offset & 7); left > 0; left -= room, room = 8, at++) {
    const count = Math.min(left, room);
    const byte = at < end ? bytes[at] : 0;
    value = (value << count) | ((byte >> (room - count)) & ((1 << count) - 1));
  }
  return value;
}

function writeBits(
  bytes: Uint8Array,
  start: number,
  offset: number,
  bits: number,
  value: number,
): void {
  let at = start + Math.floor(offset / 8);
  for (let left = bits, room = 8 - (offset & 7); left > 0; left -= room, room = 8, at++) {
    const count = Math.min(left, room);
    const mask = ((1 << count) - 1) << (room - count);
    bytes[at] = (bytes[at] & ~mask) | (((value >> (left - count)) << (room - count)) & mask);
  }
}

// Hot path: integers in the byte order of Redis's formats, at any offset; bench in bench/collections.bench.ts.

export function readUint32(bytes: Uint8Array, at: number): number {
  return (bytes[at] | (bytes[at + 1] << 8) | (bytes[at + 2] << 16) | (bytes[at + 3] << 24)) >>> 0;
}

export function writeUint32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value;
  bytes[at + 1] = value >>> 8;
  bytes[at + 2] = value >>> 16;
  bytes[at + 3] = value >>> 24;
}

/** Reads a signed integer of 2, 3, 4 or 8 bytes: a number where it is exact, else a bigint. */
export function readSigned(bytes: Uint8Array, at: number, size: number): number | bigint {
  if (size === 2) return ((bytes[at] | (bytes[at + 1] << 8)) << 16) >> 16;
  if (size === 3) return ((bytes[at] | (bytes[at + 1] << 8) | (bytes[at + 2] << 16)) << 8) >> 8;
  if (size === 4) return readUint32(bytes, at) | 0;
  const high = readUint32(bytes, at + 4) | 0;
  const low = readUint32(bytes, at);
  const value = high * 2 ** 32 + low;
  return Number.isSafeInteger(value) ? value : (BigInt(high) << 32n) | BigInt(low);
}

/** Writes an integer into 2, 3, 4 or 8 bytes, which must have room for it. */
export function writeSigned(
  bytes: Uint8Array,
  at: number,
  size: number,
  value: number | bigint,
): void {
  let low: number;
  let high = 0;
  if (typeof value === 'number') {
    // Keeps the low 32 bits, also of negative numbers.
    low = value >>> 0;
    if (size === 8) high = Math.floor(value / 2 ** 32);
  } else {
    low = Number(BigInt.asIntN(32, value));
    high = Number(BigInt.asIntN(32, value >> 32n));
  }
  bytes[at] = low;
  bytes[at + 1] = low >>> 8;
  if (size > 2) bytes[at + 2] = low >>> 16;
  if (size > 3) bytes[at + 3] = low >>> 24;
  if (size === 8) writeUint32(bytes, at + 4, high);
}

// The registers of a HyperLogLog. Its bytes differ between servers: they have a cached count, and a setting chooses the encoding.

const MAGIC = [0x48, 0x59, 0x4c, 0x4c];
const ENCODING_AT = 4;
const HEADER_BYTES = 16;
const REGISTERS = 16384;
const REGISTER_BITS = 6;
const DENSE_BYTES = HEADER_BYTES + (REGISTERS * REGISTER_BITS) / 8;

/** A byte per register. Null if the string is no valid HyperLogLog. */
export function registersOf(bytes: Uint8Array): Uint8Array | null {
  if (bytes.length <= HEADER_BYTES || MAGIC.some((byte, i) => bytes[i] !== byte)) return null;
  if (bytes[ENCODING_AT] === 1) return ofSparse(bytes);
  if (bytes[ENCODING_AT] !== 0 || bytes.length !== DENSE_BYTES) return null;
  return new Uint8Array(REGISTERS).map((_, i) => {
    const at = HEADER_BYTES + ((i * REGISTER_BITS) >> 3);
    return ((bytes[at] | ((bytes[at + 1] ?? 0) << 8)) >> ((i * REGISTER_BITS) & 7)) & 63;
  });
}

/** Runs of registers: `00nnnnnn` and `01nnnnnn nnnnnnnn` are zeros, and `1vvvvvnn` has a value. All numbers count from 1. */
function ofSparse(bytes: Uint8Array): Uint8Array | null {
  const registers = new Uint8Array(REGISTERS);
  let count = 0;
  for (let at = HEADER_BYTES; at < bytes.length; at++) {
    const byte = bytes[at];
    if (byte >= 0x80) {
      const run = (byte & 3) + 1;
      registers.fill(((byte >> 2) & 31) + 1, count, count + run);
      count += run;
    } else if (byte >= 0x40) count += ((byte & 63) << 8) + bytes[++at] + 1;
    else count += byte + 1;
  }
  return count === REGISTERS ? registers : null;
}

// Hot path: the registers of a dense HyperLogLog, of 6 bits each; bench in bench/hyperloglog.bench.ts.

import { kernelsFor } from '@slotmesh/kernels';

/** Registers of a HyperLogLog. */
export const REGISTER_COUNT = 16_384;
const REGISTER_BITS = 6;
const REGISTER_MASK = 0x3f;
export const REGISTER_BYTES: number = (REGISTER_COUNT * REGISTER_BITS) / 8;

/** Register `index` of those that begin at an offset. */
export function readRegister(bytes: Uint8Array, start: number, index: number): number {
  const bit = index * REGISTER_BITS;
  const at = start + (bit >>> 3);
  // The last register ends with the last byte.
  const next = (bit & 7) > 2 ? bytes[at + 1] : 0;
  return ((bytes[at] | (next << 8)) >>> (bit & 7)) & REGISTER_MASK;
}

export function writeRegister(
  bytes: Uint8Array,
  start: number,
  index: number,
  value: number,
): void {
  const bit = index * REGISTER_BITS;
  const shift = bit & 7;
  const at = start + (bit >>> 3);
  bytes[at] = (bytes[at] & ~(REGISTER_MASK << shift)) | (value << shift);
  if (shift <= 2) return;
  bytes[at + 1] = (bytes[at + 1] & ~(REGISTER_MASK >>> (8 - shift))) | (value >>> (8 - shift));
}

/** Raises each register of `registers`, which has a byte for each, to that of a dense HyperLogLog. */
export function raiseToDense(registers: Uint8Array, bytes: Uint8Array, start: number): void {
  const kernels = kernelsFor(REGISTER_COUNT);
  if (kernels !== null) {
    kernels.raiseRegisters(registers, bytes, start);
    return;
  }
  for (let i = 0, at = start; i < REGISTER_COUNT; i += 4, at += 3) {
    const four = bytes[at] | (bytes[at + 1] << 8) | (bytes[at + 2] << 16);
    for (let k = 0; k < 4; k++) {
      const value = (four >>> (k * REGISTER_BITS)) & REGISTER_MASK;
      if (value > registers[i + k]) registers[i + k] = value;
    }
  }
}

/** Sets `counts[v]` to the number of registers with the value v. */
export function countRegisters(registers: Uint8Array, counts: Int32Array): void {
  counts.fill(0);
  const kernels = kernelsFor(REGISTER_COUNT);
  if (kernels !== null) kernels.countRegisters(registers, counts);
  else for (let i = 0; i < REGISTER_COUNT; i++) counts[registers[i]]++;
}

/** Writes all registers of a dense HyperLogLog. */
export function writeRegisters(bytes: Uint8Array, start: number, registers: Uint8Array): void {
  const kernels = kernelsFor(REGISTER_COUNT);
  if (kernels !== null) {
    kernels.packRegisters(registers, bytes, start);
    return;
  }
  for (let i = 0, at = start; i < REGISTER_COUNT; i += 4, at += 3) {
    const four =
      registers[i] | (registers[i + 1] << 6) | (registers[i + 2] << 12) | (registers[i + 3] << 18);
    bytes[at] = four;
    bytes[at + 1] = four >>> 8;
    bytes[at + 2] = four >>> 16;
  }
}

// Hot path: per byte of a file. CRC-32 as in zlib, eight bytes per round.

import { kernelsFor } from '@slotmesh/kernels';

const POLYNOMIAL = 0xedb88320;
/** Between two turns the tables leave the CPU's cache. Up to this length, fetching all of them takes longer than using one. */
const SHORT_BYTES_MAX = 512;

/** Eight tables of 256 entries. Table k has the CRC of a byte that is followed by k zeros. */
const TABLES = new Int32Array(8 * 256);
for (let byte = 0; byte < 256; byte++) {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ POLYNOMIAL : crc >>> 1;
  TABLES[byte] = crc;
}
for (let i = 256; i < TABLES.length; i++) {
  TABLES[i] = (TABLES[i - 256] >>> 8) ^ TABLES[TABLES[i - 256] & 0xff];
}

/** Continues the checksum `previous` over `bytes[start, end)`. The result is unsigned. */
export function crc32(
  previous: number,
  bytes: Uint8Array,
  start = 0,
  end: number = bytes.length,
): number {
  if (end - start <= SHORT_BYTES_MAX) return shortCrc32(previous, bytes, start, end);
  const kernels = kernelsFor(end - start);
  if (kernels !== null) {
    const state = { high: 0, low: ~previous };
    const stop = kernels.crc(32, state, bytes, start, end);
    return shortCrc32(~state.low, bytes, stop, end);
  }
  const tables = TABLES;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let at = start;
  let crc = ~previous;
  for (const last = end - 8; at <= last; at += 8) {
    const low = crc ^ view.getInt32(at, true);
    const high = view.getInt32(at + 4, true);
    crc =
      tables[1792 + (low & 0xff)] ^
      tables[1536 + ((low >>> 8) & 0xff)] ^
      tables[1280 + ((low >>> 16) & 0xff)] ^
      tables[1024 + (low >>> 24)] ^
      tables[768 + (high & 0xff)] ^
      tables[512 + ((high >>> 8) & 0xff)] ^
      tables[256 + ((high >>> 16) & 0xff)] ^
      tables[high >>> 24];
  }
  return shortCrc32(~crc, bytes, at, end);
}

/** The same, byte by byte. */
export function shortCrc32(
  previous: number,
  bytes: Uint8Array,
  start: number,
  end: number,
): number {
  let crc = ~previous;
  for (let at = start; at < end; at++) crc = (crc >>> 8) ^ TABLES[(crc ^ bytes[at]) & 0xff];
  return ~crc >>> 0;
}

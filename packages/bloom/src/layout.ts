// The bytes of a filter. They are a stored format: files and other nodes have them.
//
//   version (1 byte) | header | one record per layer | the bitmaps, oldest first
//
// All that follows the version is what BF.SCANDUMP returns: header and records are its first chunk. Numbers are little-endian.

import { CommandError, type Value, type WritableValue } from '@slotmesh/extension';

export const LAYOUT_VERSION = 1;

// Positions in the value. The number of items has 8 bytes, the others 4.
export const HEADER_AT = 1;
export const ITEMS_AT = 1;
export const LAYER_COUNT_AT = 9;
export const OPTIONS_AT = 13;
export const EXPANSION_AT = 17;
const RECORDS_AT = 21;

/** Positions in a layer's record. The number of probes has 4 bytes, the exponent 1, the others 8. */
export const Field = {
  bytes: 0,
  bits: 8,
  items: 16,
  errorRate: 24,
  bitsPerItem: 32,
  probes: 40,
  capacity: 44,
  exponent: 52,
} as const;
const RECORD_BYTES = 53;

/** The bits of the options. Old filters lack the first two: their sizes are powers of two, and their hashes have 32 bits. */
export const Option = { exactSize: 1, wideHashes: 4, nonScaling: 8 } as const;

/** Each layer halves the error rate and adds a probe. So a filter cannot grow past this many of either before its rate is 0. */
export const LAYERS_MAX = 1075;
/** Positions in a filter have 31 bits. */
const FILTER_BYTES_MAX = 2 ** 31 - 1;

/** A plain Bloom filter. New items go into the last layer. */
export interface Layer {
  readonly bytes: number;
  readonly bits: number;
  readonly items: number;
  readonly errorRate: number;
  readonly bitsPerItem: number;
  readonly probes: number;
  readonly capacity: number;
  /** Unless it is 0, only 2^exponent of the bits are used. */
  readonly exponent: number;
}

/** Where the record of a layer begins. */
export function recordAt(index: number): number {
  return RECORDS_AT + index * RECORD_BYTES;
}

/** Where the first bitmap begins. */
export function bitmapsAt(filter: Value): number {
  return recordAt(filter.getUint32(LAYER_COUNT_AT));
}

export function hasOption(filter: Value, option: number): boolean {
  return (filter.getUint8(OPTIONS_AT) & option) !== 0;
}

export function getUint64(filter: Value, at: number): number {
  return filter.getUint32(at) + filter.getUint32(at + 4) * 2 ** 32;
}

export function setUint64(filter: WritableValue, at: number, count: number): void {
  filter.setUint32(at, count >>> 0);
  // Numbers only grow, so the high half of a small one is 0 already.
  if (count >= 2 ** 32) filter.setUint32(at + 4, Math.floor(count / 2 ** 32));
}

export function layersOf(filter: Value): Layer[] {
  return Array.from({ length: filter.getUint32(LAYER_COUNT_AT) }, (_, index) => {
    const at = recordAt(index);
    return {
      bytes: getUint64(filter, at + Field.bytes),
      bits: getUint64(filter, at + Field.bits),
      items: getUint64(filter, at + Field.items),
      errorRate: filter.getFloat64(at + Field.errorRate),
      bitsPerItem: filter.getFloat64(at + Field.bitsPerItem),
      probes: filter.getUint32(at + Field.probes),
      capacity: getUint64(filter, at + Field.capacity),
      exponent: filter.getUint8(at + Field.exponent),
    };
  });
}

/** The sum of a field over all layers. */
export function totalOf(filter: Value, field: keyof Layer): number {
  return layersOf(filter).reduce((sum, layer) => sum + layer[field], 0);
}

/** Makes an empty value a filter without layers. */
export function writeHeader(
  filter: WritableValue,
  header: { options: number; expansion: number },
): void {
  filter.resize(RECORDS_AT);
  filter.setUint8(0, LAYOUT_VERSION);
  filter.setUint32(OPTIONS_AT, header.options);
  filter.setUint32(EXPANSION_AT, header.expansion);
}

/** Adds a layer, by default with an empty bitmap. */
export function appendLayer(filter: WritableValue, layer: Layer, bitmap?: Uint8Array): void {
  const at = bitmapsAt(filter);
  filter.splice(at, at, new Uint8Array(RECORD_BYTES));
  setUint64(filter, at + Field.bytes, layer.bytes);
  setUint64(filter, at + Field.bits, layer.bits);
  setUint64(filter, at + Field.items, layer.items);
  filter.setFloat64(at + Field.errorRate, layer.errorRate);
  filter.setFloat64(at + Field.bitsPerItem, layer.bitsPerItem);
  filter.setUint32(at + Field.probes, layer.probes);
  setUint64(filter, at + Field.capacity, layer.capacity);
  filter.setUint8(at + Field.exponent, layer.exponent);
  filter.setUint32(LAYER_COUNT_AT, filter.getUint32(LAYER_COUNT_AT) + 1);
  if (bitmap === undefined) appendZeros(filter, layer.bytes);
  else filter.splice(filter.length, filter.length, bitmap);
}

export function appendZeros(filter: WritableValue, bytes: number): void {
  const length = filter.length + bytes;
  if (length > FILTER_BYTES_MAX) {
    throw new CommandError(`ERR the filter would need ${length} bytes, and the limit is 2 GiB`);
  }
  filter.resize(length);
}

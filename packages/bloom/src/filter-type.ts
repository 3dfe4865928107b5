// The type, and its form in RDB files and DUMP. All parts are integers, except where noted:
//
//   items, layers, options (from version 2 on), expansion (from 4 on)
//   per layer: capacity, error rate (double), probes, bits per item (double), bits and exponent (from 1 on), bitmap (string), items

import {
  CommandError,
  type LongString,
  type RdbPart,
  type Value,
  type ValueType,
  type WritableValue,
} from '@slotmesh/extension';
import { encodeLayer, totalOf } from './layer.ts';
import { EXPANSION_AT, LAYERS_MAX, layersOf, OPTIONS_AT, writeHeader } from './layout.ts';
import { isValidFilter } from './validation.ts';

const RDB_VERSION = 4;
const UINT32_MAX = 2 ** 32 - 1;

export const FILTER: ValueType = {
  name: 'MBbloom--',
  rdb: { version: RDB_VERSION, save, load },
};

/** For commands that need an existing filter. */
export function notFound(): never {
  throw new CommandError('ERR not found');
}

export function badData(): never {
  throw new CommandError('ERR received bad data');
}

function* save(filter: Value): Iterable<RdbPart | LongString> {
  const layers = layersOf(filter);
  yield BigInt(totalOf(layers, 'items'));
  yield BigInt(layers.length);
  yield BigInt(filter.getUint32(OPTIONS_AT));
  yield BigInt(filter.getUint32(EXPANSION_AT));
  for (const layer of layers) {
    yield* [BigInt(layer.capacity), layer.errorRate, BigInt(layer.probes), layer.bitsPerItem];
    yield* [BigInt(layer.bits), BigInt(layer.exponent)];
    yield {
      length: layer.bytes,
      chunks: chunksOf(filter, layer.bitmapAt, layer.bitmapAt + layer.bytes),
    };
    yield BigInt(layer.items);
  }
}

function* chunksOf(filter: Value, start: number, end: number): Iterable<Uint8Array> {
  for (let at = start; at < end; ) {
    const chunk = filter.chunkAt(at).subarray(0, end - at);
    at += chunk.length;
    yield chunk;
  }
}

function* load(
  parts: Iterable<RdbPart>,
  filter: WritableValue,
  version: number,
): Iterable<Uint8Array> {
  if (version > RDB_VERSION)
    throw new CommandError(`ERR unknown version ${version} of a Bloom filter`);
  const iterator = parts[Symbol.iterator]();
  const next = (): RdbPart | undefined => iterator.next().value;
  let itemsLeft = integerOf(next());
  const count = integerOf(next(), LAYERS_MAX);
  const options = version >= 2 ? integerOf(next(), UINT32_MAX) : 0;
  const expansion = version >= 4 ? integerOf(next(), UINT32_MAX) : 2;
  writeHeader(filter, { options, expansion });
  for (let index = 0; index < count; index++) {
    const capacity = integerOf(next());
    const errorRate = doubleOf(next());
    const probes = integerOf(next(), UINT32_MAX);
    const bitsPerItem = doubleOf(next());
    const statedBits = version >= 1 ? integerOf(next()) : Math.floor(capacity * bitsPerItem);
    const exponent = version >= 1 ? integerOf(next(), 63) : 0;
    const bitmap = next();
    if (!(bitmap instanceof Uint8Array) || !Number.isSafeInteger(statedBits)) badData();
    const bytes = bitmap.length;
    // Old filters state only the exponent.
    const bits = statedBits === 0 && exponent > 0 ? bytes * 8 : statedBits;
    const items = integerOf(next());
    itemsLeft -= items;
    const layer = { bytes, bits, items, errorRate, bitsPerItem, probes, capacity, exponent };
    yield* [bitmap, encodeLayer(layer)];
  }
  if (next() !== undefined || itemsLeft !== 0 || !isValidFilter(filter)) badData();
}

function integerOf(part: RdbPart | undefined, max = Number.MAX_SAFE_INTEGER): number {
  return typeof part === 'bigint' && part <= max ? Number(part) : badData();
}

function doubleOf(part: RdbPart | undefined): number {
  return typeof part === 'number' ? part : badData();
}

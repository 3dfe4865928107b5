// Hot path: per item; bench in apps/node/bench/bloom.bench.ts. A scalable Bloom filter: when a layer is full, a larger one with half the
// error rate follows. So the rates of all layers add up to less than twice that of the first.

import { CommandError, type Value, type WritableValue } from '@slotmesh/extension';
import { hashItem, probeOf } from './item-hashes.ts';
import { Field, RECORD_BYTES } from './layer.ts';
import {
  appendLayer,
  EXPANSION_AT,
  HEADER_BYTES,
  hasOption,
  LAYERS_MAX,
  layersOf,
  Option,
  writeHeader,
} from './layout.ts';
import { planLayer } from './sizing.ts';

/** What a client chooses for a new filter. */
export interface FilterSettings {
  capacity: number;
  errorRate: number;
  expansion: number;
  isNonScaling: boolean;
}

/** Makes an empty value a filter. */
export function initialize(filter: WritableValue, settings: FilterSettings): void {
  const { capacity, expansion } = settings;
  const isNonScaling = settings.isNonScaling || expansion === 0;
  const errorRate = isNonScaling ? settings.errorRate : settings.errorRate / 2;
  if (errorRate === 0) throw new CommandError('ERR could not create filter');
  const options = Option.exactSize | Option.wideHashes | (isNonScaling ? Option.nonScaling : 0);
  writeHeader(filter, { options, expansion });
  appendLayer(filter, planLayer({ capacity, errorRate, hasExactSize: true }));
}

/** False if the item was never added. */
export function mayContain(filter: Value, item: Uint8Array): boolean {
  hashItem(item, hasOption(filter, Option.wideHashes));
  // The last layer is the largest, so it has most items.
  for (let bitmapAt = filter.length; bitmapAt > HEADER_BYTES; ) {
    const record = bitmapAt - RECORD_BYTES;
    const probes = filter.getUint32(record + Field.probes);
    const bits = usedBitsOf(filter, record);
    bitmapAt = record - filter.getUint32(record + Field.bytes);
    let i = 0;
    for (; i < probes; i++) {
      const bit = probeOf(i, bits);
      if ((filter.getUint8(bitmapAt + ((bit / 8) | 0)) & (1 << (bit & 7))) === 0) break;
    }
    if (i === probes) return true;
  }
  return false;
}

/** Adds an item. Returns whether it is new, or null if the filter is full and cannot grow. */
export function add(filter: WritableValue, item: Uint8Array): boolean | null {
  if (mayContain(filter, item)) return false;
  const record = filter.length - RECORD_BYTES;
  const items = getUint64(filter, record + Field.items);
  if (items >= getUint64(filter, record + Field.capacity)) {
    return grow(filter, record) ? add(filter, item) : null;
  }
  const low = (items + 1) >>> 0;
  filter.setUint32(record + Field.items, low);
  if (low === 0) filter.setUint32(record + Field.items + 4, (items + 1) / 2 ** 32);
  const probes = filter.getUint32(record + Field.probes);
  const bits = usedBitsOf(filter, record);
  const bitmapAt = record - filter.getUint32(record + Field.bytes);
  for (let i = 0; i < probes; i++) {
    const bit = probeOf(i, bits);
    const at = bitmapAt + ((bit / 8) | 0);
    const byte = filter.getUint8(at);
    const mask = 1 << (bit & 7);
    if ((byte & mask) === 0) filter.setUint8(at, byte | mask);
  }
  return true;
}

/** Appends the layer that follows the one of `record`. Returns whether there can be one. */
function grow(filter: WritableValue, record: number): boolean {
  if (hasOption(filter, Option.nonScaling)) return false;
  const capacity = getUint64(filter, record + Field.capacity) * filter.getUint32(EXPANSION_AT);
  const errorRate = filter.getFloat64(record + Field.errorRate) / 2;
  if (capacity === 0 || errorRate === 0 || layersOf(filter).length === LAYERS_MAX) return false;
  const hasExactSize = hasOption(filter, Option.exactSize);
  appendLayer(filter, planLayer({ capacity, errorRate, hasExactSize }));
  return true;
}

function getUint64(filter: Value, at: number): number {
  return filter.getUint32(at) + filter.getUint32(at + 4) * 2 ** 32;
}

function usedBitsOf(filter: Value, record: number): number {
  const exponent = filter.getUint8(record + Field.exponent);
  return exponent === 0 ? getUint64(filter, record + Field.bits) : 2 ** exponent;
}

// Filters also come from clients and files. A valid one keeps every probe inside its bitmap, and stays valid when items are added.

import type { Value } from '@slotmesh/extension';
import {
  bitmapsAt,
  getUint64,
  ITEMS_AT,
  LAYER_COUNT_AT,
  LAYERS_MAX,
  LAYOUT_VERSION,
  type Layer,
  layersOf,
  OPTIONS_AT,
  Option,
  recordAt,
  totalOf,
} from './layout.ts';
import { probesFor } from './sizing.ts';

/** More than a layer of 2 GiB can hold. The sum over all layers is still a safe integer. */
const CAPACITY_MAX = 2 ** 42;

export function isValidFilter(filter: Value): boolean {
  return hasValidRecords(filter) && filter.length === bitmapsAt(filter) + totalOf(filter, 'bytes');
}

/** Checks all that precedes the bitmaps. */
export function hasValidRecords(filter: Value): boolean {
  if (filter.length < recordAt(0) || filter.getUint8(0) !== LAYOUT_VERSION) return false;
  const count = filter.getUint32(LAYER_COUNT_AT);
  const knownOptions = Option.exactSize | Option.wideHashes | Option.nonScaling;
  return (
    count >= 1 &&
    count <= LAYERS_MAX &&
    filter.length >= recordAt(count) &&
    (filter.getUint32(OPTIONS_AT) & ~knownOptions) === 0 &&
    layersOf(filter).every(isValidLayer) &&
    getUint64(filter, ITEMS_AT) === totalOf(filter, 'items')
  );
}

function isValidLayer(layer: Layer): boolean {
  const unusedBits = layer.bytes * 8 - layer.bits;
  return (
    layer.errorRate > 0 &&
    layer.errorRate < 1 &&
    layer.bits >= 2 ** layer.exponent &&
    unusedBits >= 0 &&
    unusedBits < 64 &&
    layer.probes === probesFor(layer.bitsPerItem) &&
    layer.probes >= 1 &&
    layer.probes <= LAYERS_MAX &&
    Math.max(layer.items, layer.capacity) <= CAPACITY_MAX
  );
}

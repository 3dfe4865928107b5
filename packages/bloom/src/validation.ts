// Filters also come from clients and files. A valid one keeps every probe inside its bitmap, and stays valid when items are added.

import type { Value } from '@slotmesh/extension';
import type { Layer } from './layer.ts';
import {
  HEADER_BYTES,
  LAYERS_MAX,
  LAYOUT_VERSION,
  layersOf,
  OPTIONS_AT,
  Option,
} from './layout.ts';
import { probesFor } from './sizing.ts';

/** More than a layer of 2 GiB can hold. The sum over all layers is still a safe integer. */
const CAPACITY_MAX = 2 ** 42;

export function isValidFilter(filter: Value): boolean {
  const layers = layersOf(filter);
  return (
    layers[0]?.bitmapAt === HEADER_BYTES &&
    filter.getUint8(0) === LAYOUT_VERSION &&
    isValidShape(filter.getUint32(OPTIONS_AT), layers)
  );
}

/** Checks what can be checked before the bitmaps are allocated. */
export function isValidShape(options: number, layers: readonly Layer[]): boolean {
  const knownOptions = Option.exactSize | Option.wideHashes | Option.nonScaling;
  return (options & ~knownOptions) === 0 && layers.length > 0 && layers.every(isValidLayer);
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

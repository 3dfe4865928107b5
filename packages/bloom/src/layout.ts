// The bytes of a filter. They are a stored format: files and other nodes have them. Numbers are little-endian.
//
//   version (1 byte) | options (4) | expansion (4) | per layer, oldest first: bitmap, record (53)
//
// A filter grows only at its end. So the server's chunks stay full, and it finds the one with a bit by a division.

import { CommandError, type Value, type WritableValue } from '@slotmesh/extension';
import { decodeLayer, encodeLayer, type Layer, RECORD_BYTES } from './layer.ts';

export const LAYOUT_VERSION = 1;
export const OPTIONS_AT = 1;
export const EXPANSION_AT = 5;
export const HEADER_BYTES = 9;

/** The bits of the options. Old filters lack the first two: their sizes are powers of two, and their hashes have 32 bits. */
export const Option = { exactSize: 1, wideHashes: 4, nonScaling: 8 } as const;

/** Each layer halves the error rate and adds a probe. So a filter cannot grow past this many of either before its rate is 0. */
export const LAYERS_MAX = 1075;
/** Positions in a filter have 31 bits. */
const FILTER_BYTES_MAX = 2 ** 31 - 1;

export interface StoredLayer extends Layer {
  readonly bitmapAt: number;
}

export function hasOption(filter: Value, option: number): boolean {
  return (filter.getUint8(OPTIONS_AT) & option) !== 0;
}

/** Oldest first. If the value is damaged, the first bitmap may not follow the header. */
export function layersOf(filter: Value): StoredLayer[] {
  const layers: StoredLayer[] = [];
  for (let end = filter.length; end > RECORD_BYTES && layers.length < LAYERS_MAX; ) {
    const layer = decodeLayer(filter.slice(end - RECORD_BYTES, end));
    end -= RECORD_BYTES + layer.bytes;
    layers.push(Object.assign(layer, { bitmapAt: end }));
  }
  return layers.reverse();
}

/** Makes an empty value a filter without layers. */
export function writeHeader(
  filter: WritableValue,
  header: { options: number; expansion: number },
): void {
  filter.resize(HEADER_BYTES);
  filter.setUint8(0, LAYOUT_VERSION);
  filter.setUint32(OPTIONS_AT, header.options);
  filter.setUint32(EXPANSION_AT, header.expansion);
}

/** Adds a layer with an empty bitmap. */
export function appendLayer(filter: WritableValue, layer: Layer): void {
  const end = filter.length + layer.bytes + RECORD_BYTES;
  if (end > FILTER_BYTES_MAX)
    throw new CommandError(`ERR the filter would need ${end} bytes, and the limit is 2 GiB`);
  filter.resize(end);
  filter.splice(end - RECORD_BYTES, end, encodeLayer(layer));
}

// Copies a filter in chunks: first its header and records, then the bitmaps. No chunk spans two layers.
// The iterator of a chunk is 1 plus the number of bitmap bytes up to its end.

import {
  arg,
  type Command,
  defineCommand,
  reply,
  type Value,
  type WritableValue,
} from '@slotmesh/extension';
import { badData, FILTER, notFound } from '../filter-type.ts';
import { decodeLayer, encodeLayer, RECORD_BYTES, totalOf } from '../layer.ts';
import {
  appendLayer,
  EXPANSION_AT,
  LAYERS_MAX,
  layersOf,
  OPTIONS_AT,
  writeHeader,
} from '../layout.ts';
import { isValidShape } from '../validation.ts';
import { WRITE } from './items.ts';
import { fail, parseInteger } from './words.ts';

const CHUNK_BYTES_MAX = 16 * 1024 * 1024;
/** Positions in the first chunk. */
const Header = { items: 0, layers: 8, options: 12, expansion: 16, records: 20 } as const;

export const CHUNK_COMMANDS: readonly Command[] = [
  defineCommand({
    name: 'bf.scandump',
    summary:
      'Returns the next iterator and chunk of a Bloom filter. The first and the last iterator are 0.',
    args: { key: arg.key(), iterator: arg.bytes() },
    run(args) {
      const filter = args.key.read(FILTER) ?? notFound();
      const iterator = parseInteger(args.iterator) ?? fail('Second argument must be numeric');
      if (iterator === 0) return [1, firstChunkOf(filter)];
      const rest = restOfBitmap(filter, iterator);
      if (rest === null) return [0, ''];
      const length = Math.min(rest.length, CHUNK_BYTES_MAX);
      return [iterator + length, filter.slice(rest.at, rest.at + length)];
    },
  }),
  defineCommand({
    name: 'bf.loadchunk',
    summary: 'Restores a chunk that BF.SCANDUMP has returned.',
    args: { key: arg.writableKey(), iterator: arg.bytes(), data: arg.bytes() },
    ...WRITE,
    run({ key, data, ...args }) {
      const iterator = parseInteger(args.iterator) ?? fail('ERR Second argument must be numeric');
      const filter = key.edit(FILTER);
      if (filter === null && iterator === 1) loadFirstChunk(key.create(FILTER), data);
      else loadBits(filter ?? notFound(), iterator, data);
      return reply.status('OK');
    },
  }),
];

function firstChunkOf(filter: Value): Uint8Array {
  const layers = layersOf(filter);
  const chunk = new Uint8Array(recordAt(layers.length));
  const view = new DataView(chunk.buffer);
  view.setBigUint64(Header.items, BigInt(totalOf(layers, 'items')), true);
  view.setUint32(Header.layers, layers.length, true);
  view.setUint32(Header.options, filter.getUint32(OPTIONS_AT), true);
  view.setUint32(Header.expansion, filter.getUint32(EXPANSION_AT), true);
  for (const [i, layer] of layers.entries()) chunk.set(encodeLayer(layer), recordAt(i));
  return chunk;
}

function loadFirstChunk(filter: WritableValue, chunk: Uint8Array): void {
  if (chunk.length < Header.records) badData();
  const view = new DataView(chunk.buffer, chunk.byteOffset);
  const length = view.getUint32(Header.layers, true);
  if (length > LAYERS_MAX || chunk.length !== recordAt(length)) badData();
  const layers = Array.from({ length }, (_, i) =>
    decodeLayer(chunk.subarray(recordAt(i), recordAt(i + 1))),
  );
  const items = Number(view.getBigUint64(Header.items, true));
  const options = view.getUint32(Header.options, true);
  if (!isValidShape(options, layers) || items !== totalOf(layers, 'items')) badData();
  writeHeader(filter, { options, expansion: view.getUint32(Header.expansion, true) });
  for (const layer of layers) appendLayer(filter, layer);
}

function recordAt(index: number): number {
  return Header.records + index * RECORD_BYTES;
}

function loadBits(filter: WritableValue, iterator: number, data: Uint8Array): void {
  if (iterator <= 0 || iterator < data.length) badData();
  const rest =
    restOfBitmap(filter, iterator - data.length) ?? fail('ERR invalid offset - no link found');
  if (data.length > rest.length) fail('ERR invalid chunk - Too big for current filter');
  filter.splice(rest.at, rest.at + data.length, data);
}

/** The bytes from an iterator to the end of its layer. Null if it points into none. */
function restOfBitmap(filter: Value, iterator: number): { at: number; length: number } | null {
  if (iterator < 1) return null;
  let offset = iterator - 1;
  for (const { bytes, bitmapAt } of layersOf(filter)) {
    if (offset < bytes) return { at: bitmapAt + offset, length: bytes - offset };
    offset -= bytes;
  }
  return null;
}

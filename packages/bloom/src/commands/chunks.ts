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
import {
  appendZeros,
  bitmapsAt,
  HEADER_AT,
  LAYERS_MAX,
  LAYOUT_VERSION,
  layersOf,
  recordAt,
  totalOf,
} from '../layout.ts';
import { hasValidRecords } from '../validation.ts';
import { WRITE } from './items.ts';
import { fail, parseInteger } from './words.ts';

const CHUNK_BYTES_MAX = 16 * 1024 * 1024;

export const CHUNK_COMMANDS: readonly Command[] = [
  defineCommand({
    name: 'bf.scandump',
    summary:
      'Returns the next iterator and chunk of a Bloom filter. The first and the last iterator are 0.',
    args: { key: arg.key(), iterator: arg.bytes() },
    run(args) {
      const filter = args.key.read(FILTER) ?? notFound();
      const iterator = parseInteger(args.iterator) ?? fail('Second argument must be numeric');
      if (iterator === 0) return [1, filter.slice(HEADER_AT, bitmapsAt(filter))];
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
      if (filter === null && iterator === 1) loadRecords(key.create(FILTER, HEADER_AT), data);
      else loadBits(filter ?? notFound(), iterator, data);
      return reply.status('OK');
    },
  }),
];

function loadRecords(filter: WritableValue, data: Uint8Array): void {
  if (data.length > recordAt(LAYERS_MAX)) badData();
  filter.setUint8(0, LAYOUT_VERSION);
  filter.splice(HEADER_AT, HEADER_AT, data);
  if (!hasValidRecords(filter) || filter.length !== bitmapsAt(filter)) badData();
  appendZeros(filter, totalOf(filter, 'bytes'));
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
  let end = bitmapsAt(filter);
  const at = end + iterator - 1;
  for (const { bytes } of layersOf(filter)) {
    end += bytes;
    if (at < end) return { at, length: end - at };
  }
  return null;
}

// The registration of an extension's type. RDB files and DUMP hold its values as those of a module, in one of three formats:
//
//   version 0          two strings: the mark of the extension, and the bytes
//   its own version    the parts of its `rdb` format, if it has one
//   version 1023       as version 0, for a partial value: a node may save while a migration sends it a large value

import type { Collections, ValueCell } from '@slotmesh/collections';
import type { RdbFormat, ValueType } from '@slotmesh/extension';
import { VALUE_BYTES_MAX, type ValueKind } from '@slotmesh/keyspace';
import { type RdbModule, RdbType } from '@slotmesh/rdb';
import { EXTENSION_MARK, moduleId, moduleParts } from '@slotmesh/rdb/internal';
import { latin1Bytes } from '../bytes/bytes.ts';
import { collectionSize, type DataType, type ModuleLoad } from '../data/registry/data-type.ts';
import { joined, saveParts } from '../data/registry/module-format.ts';
import { BlobValue, isBytes, type ValueOwner } from './blob-value.ts';
import { patchesOf } from './patch.ts';

export const PARTIAL_VERSION = 1023;
/** A load may pause after it has appended this many bytes. */
const SLICE_BYTES: number = 64 * 1024;

const LOADER: ValueOwner = {
  beforeChange(value, start, end, length) {
    if (value.length - (end - start) + length > VALUE_BYTES_MAX) {
      throw new RangeError('the value is too large');
    }
  },
};

export function registrationOf(type: ValueType, extension: string, kind: ValueKind): DataType {
  const { name } = type;
  const complete = type.rdb ?? plainFormat(extension, 0);
  const partial = plainFormat(extension, PARTIAL_VERSION);
  const [completeId, partialId] = [complete, partial].map(({ version }) => moduleId(name, version));
  const partsOf = (value: BlobValue) => (value.isPartial ? partial : complete).save(value);

  function* load(stored: RdbModule, cell: ValueCell, collections: Collections): ModuleLoad {
    const value = new BlobValue(collections, cell, LOADER);
    const isPartial = stored.encodingVersion === PARTIAL_VERSION;
    try {
      const format = isPartial ? partial : complete;
      const pieces = format.load(moduleParts(stored), value, stored.encodingVersion) ?? [];
      for (const pause of append(value, pieces)) {
        yield pause;
        value.forgetChunk();
      }
      value.isPartial = isPartial;
      value.owner = null;
      return isPartial || (type.isValid?.(value) ?? true);
    } catch (thrown) {
      if (value.isTorn) throw thrown;
      return false;
    } finally {
      value.close();
    }
  }

  return {
    name,
    extension,
    kind,
    commands: {},
    encoding: () => 'raw',
    size: collectionSize,
    // A value that was loaded from an `rdb` format may have other bytes than the one that was saved, but it has the same parts.
    digest(cell, digest, collections) {
      digest.mixText(name);
      for (const part of partsOf(new BlobValue(collections, cell))) {
        if (typeof part !== 'object') digest.mixText(String(part));
        else if (part !== null) digest.mix(joined(part));
      }
    },
    rdbType: () => RdbType.module2,
    save(cell, out, collections) {
      const value = new BlobValue(collections, cell);
      return saveParts(value.isPartial ? partialId : completeId, partsOf(value), out);
    },
    load: (collections) => ({ module: (stored, cell) => load(stored, cell, collections) }),
    rebuild: (cell, out, collections) =>
      patchesOf(new BlobValue(collections, cell), out, { name, extension }),
  };
}

function* append(value: BlobValue, pieces: Iterable<Uint8Array | null>): Generator<void> {
  let pauseAt = SLICE_BYTES;
  for (const piece of pieces) {
    if (piece === null) {
      yield;
      continue;
    }
    if (!isBytes(piece)) throw new TypeError('load yields a Uint8Array or null');
    for (let at = 0; at < piece.length; at += SLICE_BYTES) {
      const slice = piece.length <= SLICE_BYTES ? piece : piece.subarray(at, at + SLICE_BYTES);
      value.splice(value.length, value.length, slice);
      if (value.length < pauseAt) continue;
      pauseAt = value.length + SLICE_BYTES;
      yield;
    }
  }
}

function plainFormat(extension: string, version: number): RdbFormat {
  const mark = latin1Bytes(EXTENSION_MARK + extension);
  return {
    version,
    save: (value) => [mark, { length: value.length, chunks: (value as BlobValue).chunks() }],
    load([first, bytes, more], _value, storedVersion) {
      if (storedVersion !== version || !isBytes(first) || !isBytes(bytes) || more !== undefined) {
        throw new TypeError('the value has another format');
      }
      return [bytes];
    },
  };
}

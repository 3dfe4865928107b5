// The registration of an extension's type. RDB files and DUMP hold its values as those of a module, in one of three formats:
//
//   version 0 to 31    two strings: the mark of the extension, and the bytes. The version is that of the value
//   its own version    the parts of its `rdb` format, if it has one
//   version 1023       two strings, for a partial value: a node may save while a migration sends it a large value

import type { Collections, ValueCell } from '@slotmesh/collections';
import type { RdbFormat, ValueType } from '@slotmesh/extension';
import type { ValueKind } from '@slotmesh/keyspace';
import { type RdbModule, RdbType } from '@slotmesh/rdb';
import { EXTENSION_MARK, moduleId, moduleParts, PARTIAL_VERSION } from '@slotmesh/rdb/internal';
import { latin1Bytes } from '../bytes/bytes.ts';
import { collectionSize, type DataType, type ModuleLoad } from '../data/registry/data-type.ts';
import { joined, saveParts } from '../data/registry/module-format.ts';
import { BlobValue, isBytes, LOADER, versionOf } from './blob-value.ts';
import { patchesOf } from './patch.ts';
import { invalidText, isValid } from './validity.ts';

/** A load may pause after it has appended this many bytes. */
const SLICE_BYTES: number = 64 * 1024;

export function registrationOf(type: ValueType, extension: string, kind: ValueKind): DataType {
  const { name, version = 0 } = type;
  const plain = plainFormat(extension);
  const complete = type.rdb ?? plain;
  const partialId = moduleId(name, PARTIAL_VERSION);
  const ids = Array.from({ length: version + 1 }, (_, i) => moduleId(name, type.rdb?.version ?? i));
  const partsOf = (value: BlobValue) => (value.isPartial ? plain : complete).save(value);

  function* load(stored: RdbModule, cell: ValueCell, collections: Collections): ModuleLoad {
    const value = new BlobValue(collections, cell, LOADER);
    const isPartial = stored.encodingVersion === PARTIAL_VERSION;
    try {
      const format = isPartial ? plain : complete;
      const pieces = format.load(moduleParts(stored), value, stored.encodingVersion) ?? [];
      for (const pause of append(value, pieces)) {
        yield pause;
        value.forgetChunk();
      }
      value.isPartial = isPartial;
      if (isPartial) return true;
      value.version = type.rdb === undefined ? stored.encodingVersion : version;
      return isValid(type, value, value.version);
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
    declared: type,
    versionOf,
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
      if (value.isPartial) return saveParts(partialId, partsOf(value), out);
      if (!isValid(type, value, value.version)) throw new TypeError(invalidText(type));
      return saveParts(ids[value.version], partsOf(value), out);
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

function plainFormat(extension: string): Omit<RdbFormat, 'version'> {
  const mark = latin1Bytes(EXTENSION_MARK + extension);
  return {
    save: (value) => [mark, { length: value.length, chunks: (value as BlobValue).chunks() }],
    load([first, bytes, more]) {
      if (!isBytes(first) || !isBytes(bytes) || more !== undefined) {
        throw new TypeError('the value has another format');
      }
      return [bytes];
    },
  };
}

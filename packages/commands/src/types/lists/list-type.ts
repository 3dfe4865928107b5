// The type of lists.

import { LARGE_ENCODING, List } from '@slotmesh/collections';
import { ValueKind } from '@slotmesh/keyspace';
import { type RdbRange, RdbType } from '@slotmesh/rdb';
import { collectionSize, type DataType } from '../../data/registry/data-type.ts';
import { LISTS } from './index.ts';
import { saveList } from './save.ts';

/** A list begins as one listpack up to this size; up to half of it if `list-max-listpack-size` is -1. */
const LISTPACK_BYTES_MAX = 8192;
const NO_BYTES: Uint8Array = new Uint8Array(0);

export const LIST_TYPE: DataType = {
  name: 'list',
  kind: ValueKind.list,
  commands: LISTS,
  size: collectionSize,
  // A list may be a tree here while it is a listpack in Valkey.
  encoding: ({ bytes, start }) => (bytes[start] >= LARGE_ENCODING ? 'quicklist' : 'listpack'),

  digest(value, digest, { list }) {
    const { element } = list;
    digest.mixNumber(1);
    list.open(value);
    list.seek(0);
    while (list.next()) digest.mix(element.bytes, element.start, element.end);
  },

  rdbType: () => RdbType.listQuicklist2,
  save: saveList,

  load({ list, blocks, limits }) {
    const source = new List(blocks, limits);
    const text = { buffer: NO_BYTES, starts: [0], ends: [0] };
    const element = ({ bytes, start, end }: RdbRange): true => {
      text.buffer = bytes;
      text.starts[0] = start;
      text.ends[0] = end;
      list.push(false, text, 0, 1);
      text.buffer = NO_BYTES;
      return true;
    };
    return {
      reader: list,
      element,
      keepsPacked(elements, sizeBytes) {
        const size = limits.listMaxListpackSize;
        const bytesMax = size === -1 ? LISTPACK_BYTES_MAX / 2 : LISTPACK_BYTES_MAX;
        return sizeBytes <= bytesMax && (size < 0 || elements <= size);
      },
      unpack(packed) {
        source.open(packed);
        source.seek(0);
        while (source.next()) element(source.element);
      },
    };
  },

  rebuild(value, out, { list }) {
    const { element } = list;
    list.open(value);
    const next = (): boolean => list.next();
    const seek = (index: number): boolean => {
      if (index >= list.length) return false;
      list.seek(index);
      return next();
    };
    return out.addAll('RPUSH', { seek, next }, (command) =>
      command.bytes(element.bytes, element.start, element.end),
    );
  },
};

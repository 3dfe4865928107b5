// The type of sets.

import { Form, formOf, isLarge, type Sets } from '@slotmesh/collections';
import { ValueKind } from '@slotmesh/keyspace';
import { RdbType } from '@slotmesh/rdb';
import { collectionSize, type DataType } from '../../data/registry/data-type.ts';
import type { Slicer } from '../../data/registry/slices.ts';
import { SETS } from './index.ts';
import { MEMBER_UNDO } from './member-undo.ts';

export const SET_TYPE: DataType = {
  name: 'set',
  kind: ValueKind.set,
  commands: SETS,
  size: collectionSize,
  elementUndo: MEMBER_UNDO,

  encoding({ bytes, start }) {
    if (formOf(bytes, start) === Form.intset) return 'intset';
    return isLarge(bytes, start) ? 'hashtable' : 'listpack';
  },

  digest(value, digest, { sets }) {
    digest.mixNumber(2);
    sets.open(value);
    for (let more = sets.seek(0); more; more = sets.next()) {
      digest.xor(sets.memberBytes, sets.memberStart, sets.memberEnd);
    }
  },

  rdbType: ({ bytes, start }) =>
    formOf(bytes, start) === Form.intset ? RdbType.setIntset : RdbType.set,

  save(value, out, { sets }) {
    if (out.type === RdbType.setIntset) return out.packed(value);
    sets.open(value);
    return saveMembers(sets, out);
  },

  load: ({ sets, otherSets: source, limits }) => ({
    reader: sets,
    element: ({ bytes, start, end }) => sets.add(bytes, start, end),
    keepsPacked: (elements, _sizeBytes, isIntset) =>
      elements <= (isIntset ? limits.setMaxIntsetEntries : limits.setMaxListpackEntries),
    unpack(packed) {
      source.open(packed);
      for (let more = source.seek(0); more; more = source.next()) {
        sets.add(source.memberBytes, source.memberStart, source.memberEnd);
      }
    },
  }),

  rebuild(value, out, { sets }) {
    sets.open(value);
    return out.addAll('SADD', sets, (command) =>
      command.bytes(sets.memberBytes, sets.memberStart, sets.memberEnd),
    );
  },
};

function* saveMembers(sets: Sets, out: Slicer): Generator<void> {
  const { count } = sets;
  out.encoder.length(count);
  for (let done = 0; done < count; yield) {
    sets.seek(done);
    do {
      const member = out.string(sets.memberBytes, sets.memberStart, sets.memberEnd);
      if (member !== null) yield* member;
    } while (++done < count && !out.endsSlice() && sets.next());
  }
}

// The type of sorted sets. The geo commands work on them too.

import { isLarge, type SortedSets } from '@slotmesh/collections';
import { ValueKind } from '@slotmesh/keyspace';
import { RdbType } from '@slotmesh/rdb';
import { formatDouble } from '@slotmesh/resp';
import { collectionSize, type DataType } from '../../data/registry/data-type.ts';
import { Digest } from '../../data/registry/digest.ts';
import type { Slicer } from '../../data/registry/slices.ts';
import { GEO } from './geo/index.ts';
import { SORTED_SETS } from './index.ts';
import { SortedSetLoader } from './load.ts';
import { SCORE_UNDO } from './score-undo.ts';

export const SORTED_SET_TYPE: DataType = {
  name: 'zset',
  kind: ValueKind.zset,
  commands: { ...SORTED_SETS, ...GEO },
  size: collectionSize,
  elementUndo: SCORE_UNDO,
  encoding: ({ bytes, start }) => (isLarge(bytes, start) ? 'skiplist' : 'listpack'),

  digest(value, digest, { sortedSets: sets }) {
    digest.mixNumber(3);
    sets.open(value);
    for (let more = sets.seek(0); more; more = sets.next()) {
      const pair = new Digest().mix(sets.memberBytes, sets.memberStart, sets.memberEnd);
      digest.xor(pair.mixText(formatDouble(sets.score)).bytes);
    }
  },

  rdbType: ({ bytes, start }) => (isLarge(bytes, start) ? RdbType.zset2 : RdbType.zsetListpack),

  save(value, out, { sortedSets: sets }) {
    if (out.type === RdbType.zsetListpack) return out.packed(value);
    sets.open(value);
    return saveMembers(sets, out);
  },

  load: (collections) => new SortedSetLoader(collections),

  rebuild(value, out, { sortedSets: sets }) {
    sets.open(value);
    return out.addAll('ZADD', sets, (command) => {
      command.word(formatDouble(sets.score));
      command.bytes(sets.memberBytes, sets.memberStart, sets.memberEnd);
    });
  },
};

/** The member with the greatest score comes first, as in Redis, which loads that faster. */
function* saveMembers(sets: SortedSets, out: Slicer): Generator<void> {
  out.encoder.length(sets.count);
  for (let left = sets.count; left > 0; yield) {
    sets.seek(left - 1);
    do {
      const { memberBytes, memberStart, memberEnd, score } = sets;
      const member = out.string(memberBytes, memberStart, memberEnd);
      if (member !== null) yield* member;
      out.encoder.double(score);
    } while (--left > 0 && !out.endsSlice() && sets.previous());
  }
}

// Hot path: saves and restores single members; bench in apps/node/bench/leaderboard.bench.ts.

import type { ElementUndo } from '../../data/registry/data-type.ts';

export const SCORE_UNDO: ElementUndo = {
  // An option of ZADD may be saved like a member, which does no harm.
  commands: new Map([
    ['zadd', { fromEnd: 1, step: 2 }],
    ['zincrby', { fromEnd: 1, step: 2 }],
    ['zrem', { fromEnd: 1, step: 1 }],
  ]),

  open(value, { sortedSets }) {
    sortedSets.open(value);
    return sortedSets.count;
  },

  save: ({ sortedSets }, bytes, start, end) =>
    sortedSets.find(bytes, start, end) ? sortedSets.score : null,

  restore({ sortedSets }, name, state) {
    const exists = sortedSets.find(name, 0, name.length);
    if (state !== null) sortedSets.set(state as number);
    else if (exists) sortedSets.remove();
  },
};

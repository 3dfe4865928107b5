// Hot path: saves and restores single members.

import type { ElementUndo } from '../../data/registry/data-type.ts';

export const MEMBER_UNDO: ElementUndo = {
  commands: new Map([
    ['sadd', { fromEnd: 1, step: 1 }],
    ['srem', { fromEnd: 1, step: 1 }],
  ]),

  open(value, { sets }) {
    sets.open(value);
    return sets.count;
  },

  save: ({ sets }, bytes, start, end) => (sets.has(bytes, start, end) ? 1 : null),

  restore({ sets }, name, state) {
    if (state === null) sets.remove(name, 0, name.length);
    else sets.add(name, 0, name.length);
  },
};

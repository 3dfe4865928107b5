// Hot path: saves and restores single fields; bench in apps/node/bench/leaderboard.bench.ts.

import { copyBytes } from '@slotmesh/arena';
import type { ElementUndo } from '../../data/registry/data-type.ts';

export const FIELD_UNDO: ElementUndo = {
  commands: new Map([
    ['hset', { fromEnd: 2, step: 2 }],
    ['hmset', { fromEnd: 2, step: 2 }],
    ['hsetnx', { fromEnd: 2, step: 2 }],
    ['hincrby', { fromEnd: 2, step: 2 }],
    ['hincrbyfloat', { fromEnd: 2, step: 2 }],
    ['hdel', { fromEnd: 1, step: 1 }],
  ]),

  open(value, { hashes }) {
    hashes.open(value);
    return hashes.nextExpiryMs === 0 ? hashes.count : 0;
  },

  save({ hashes }, bytes, start, end) {
    if (!hashes.find(bytes, start, end)) return null;
    return copyBytes(hashes.valueBytes, hashes.valueStart, hashes.valueEnd);
  },

  restore({ hashes }, name, state) {
    const exists = hashes.find(name, 0, name.length);
    const value = state as Uint8Array | null;
    if (value !== null) hashes.put(value, 0, value.length);
    else if (exists) hashes.remove();
  },
};

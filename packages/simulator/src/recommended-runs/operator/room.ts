// The room that the first shard has below its `maxmemory`.

import { infoOf } from '@slotmesh/resp/internal';
import type { Story } from '../../story.ts';
import type { Scene } from '../scene.ts';
import { keyOf, write } from './steps.ts';

const FREED_FILLERS = 90;

/** In a full store, deletes enough keys for the writes of an incident. */
export function* freeRoom(scene: Scene): Story {
  if (scene.world.options.fill !== 'memory') return;
  const keys = Array.from({ length: FREED_FILLERS }, (_, i) => keyOf(scene, `filler${i}`));
  yield* write(scene, [['DEL', ...keys]]);
}

/** Lowers `maxmemory` until this many bytes are left. Returns the function that raises it again. */
export function* leaveRoom({ shard }: Scene, roomBytes: number): Story<() => void> {
  const [primary] = shard;
  const setLimit = (bytes: string): void => {
    for (const node of shard) node.send([['CONFIG', 'SET', 'maxmemory', bytes]]);
  };
  const usual = primary.server.config.text('maxmemory');
  let usedBytes = 0;
  yield (resume) =>
    primary.send([['INFO', 'memory']], (reply) => {
      const number = (field: string): number => Number(infoOf(reply).get(field));
      usedBytes = number('used_memory') - number('mem_not_counted_for_evict');
      resume();
    });
  setLimit(`${usedBytes + Math.round(roomBytes)}`);
  return () => setLimit(usual);
}

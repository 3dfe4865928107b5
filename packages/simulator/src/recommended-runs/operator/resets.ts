// S17. The operator changes a setting by command or by flag, and takes that back. The model is the manual's table of a new cluster's values.

import type { Config } from '@slotmesh/server';
import { countUp } from '../../collections.ts';
import { firstFault } from '../../invariants/invariant.ts';
import { demand } from '../../join-runs/rules.ts';
import type { Dice } from '../../random.ts';
import type { Story } from '../../story.ts';
import type { SimulatedNode } from '../../world/simulated-node.ts';
import { markTime } from '../rewinds.ts';
import type { Scene } from '../scene.ts';
import { setFlag } from '../stored-settings.ts';
import { freeRoom } from './room.ts';
import { configure, keyOf, restart, rewindToFirst, SAVED_AFTER_MS, write } from './steps.ts';
import { correctClocks, disturbClocks } from './wall-clocks.ts';

type Name = Parameters<Config['text']>[0];

interface Setting {
  readonly name: Name;
  readonly atFounding: string;
  readonly other: string;
}

export const HISTORY_LENGTH: Setting = {
  name: 'slotmesh-aof-history-seconds',
  atFounding: '86400',
  other: '604800',
};
const OF_ALL: Setting = { name: 'slowlog-max-len', atFounding: '128', other: '500' };
const OF_STORE: readonly Setting[] = [
  HISTORY_LENGTH,
  { name: 'slotmesh-aof-history-disk-percent', atFounding: '25', other: '40' },
];
const OF_CACHE: Setting = {
  name: 'maxmemory-policy',
  atFounding: 'allkeys-lru',
  other: 'allkeys-lfu',
};

function* expectValue(scene: Scene, name: Name, value: string): Story {
  yield scene.rest('S17');
  yield scene.eventually('S17', () =>
    firstFault(scene.pods.active, ({ index, server: { config } }) => {
      const found = config.text(name);
      return found !== value && `${index} has ${name} ${found}, and not ${value}`;
    }),
  );
  yield SAVED_AFTER_MS;
}

/** Deletes a key, and has only replaced files remember it. Returns a time at which it existed. */
function* buryKey(scene: Scene, key: string): Story<number> {
  yield* freeRoom(scene);
  yield* write(scene, [['SET', key, 'paid']]);
  const atMs = yield* markTime(scene);
  yield* write(scene, [['DEL', key]]);
  for (const node of scene.shard) node.send([['BGREWRITEAOF']]);
  yield 500 + (scene.world.options.workMs ?? 0);
  return atMs;
}

export function* undoSetting(scene: Scene, dice: Dice): Story {
  const { world, pods } = scene;
  const { cache } = world.options;
  const { name, atFounding, other } = dice.pick(
    cache ? [OF_ALL, OF_CACHE] : [OF_ALL, ...OF_STORE, HISTORY_LENGTH],
  );
  const key = keyOf(scene, `order${world.nowMs}`);
  const atMs = cache ? null : yield* buryKey(scene, key);
  const flagged: SimulatedNode[] = dice.sample(scene.shard, dice.pick([0, 1, 1, 2]));
  const restartWith = function* (value: string | null): Story {
    for (const node of flagged) {
      setFlag(node, name, value);
      restart(node, dice);
      yield* expectValue(scene, name, value ?? atFounding);
    }
  };
  const order = function* (value: string | null): Story {
    const action =
      value === null
        ? ({ action: 'reset', names: [name] } as const)
        : ({ action: 'set', pairs: [[name, value]] } as const);
    yield* configure(scene, dice, { name: 'config', ...action });
    yield* expectValue(scene, name, value ?? atFounding);
  };

  disturbClocks(scene, dice);
  yield* flagged.length > 0 ? restartWith(other) : order(other);
  disturbClocks(scene, dice);
  if (flagged.length > 0 && dice.chance(0.7)) yield* restartWith(null);
  else {
    yield* order(null);
    // A flag that stays does not undo the reset.
    if (flagged.length > 0) restart(flagged[0], dice);
    yield* expectValue(scene, name, atFounding);
  }
  correctClocks(scene);
  for (const node of pods.all) setFlag(node, name, null);
  countUp(scene.outcomes, 'undone settings');
  if (atMs === null) return;

  const tool = yield* rewindToFirst(scene, dice, {
    until: { atMs },
    match: key,
    missingOnly: true,
  });
  demand('S17', tool.ending !== 'done' && `the history is gone: ${tool.text}`);
  const [value] = yield* scene.insist([['GET', key]]);
  demand('S17', value !== 'paid' && `the history has ${value} at ${key}`);
}

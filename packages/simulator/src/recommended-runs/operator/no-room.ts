// S20. Newer keys have taken the room of deleted ones. The model is an image of the keys at that time, and one before the rewind.

import { countUp } from '../../collections.ts';
import { demand } from '../../join-runs/rules.ts';
import type { Dice } from '../../random.ts';
import type { Story } from '../../story.ts';
import { APPLICATION_PREFIX } from '../../world/keys.ts';
import { differenceTo, type Images, imagesOf, markTime } from '../rewinds.ts';
import type { Scene } from '../scene.ts';
import { freeRoom, leaveRoom } from './room.ts';
import { keyOf, rewindToFirst, write } from './steps.ts';
import { correctClocks, disturbClocks } from './wall-clocks.ts';

const VALUE_BYTES = 16 * 1024;
const ELEMENTS = 64;

/** A file compresses both kinds, so its size says nothing about the memory. */
function fillingOf(key: string, isList: boolean): string[] {
  const element = 'x'.repeat(VALUE_BYTES / ELEMENTS);
  return isList
    ? ['RPUSH', key, ...Array<string>(ELEMENTS).fill(element)]
    : ['SETRANGE', key, `${VALUE_BYTES}`, 'x'];
}

function withMissing(present: Images, past: Images): Images {
  return new Map(
    [...present].map(([shard, keys]) => [shard, new Map([...(past.get(shard) ?? []), ...keys])]),
  );
}

export function* rewindWithoutRoom(scene: Scene, dice: Dice): Story {
  const stem = `room${scene.world.nowMs}-`;
  const keysOf = (age: string, length: number): string[] =>
    Array.from({ length }, (_, i) => keyOf(scene, `${stem}${age}${i}`));
  const [old, isList] = [keysOf('old', dice.between(4, 12)), dice.chance(0.4)];
  const newer = keysOf('new', dice.between(1, 2 * old.length));
  yield* freeRoom(scene);
  yield* write(
    scene,
    old.map((key) => fillingOf(key, isList)),
  );
  const past = imagesOf(scene);
  const atMs = yield* markTime(scene);
  yield* write(scene, [['DEL', ...old], ...newer.map((key) => fillingOf(key, false))]);
  const before = imagesOf(scene);
  disturbClocks(scene, dice);
  const raiseLimit = yield* leaveRoom(scene, dice.logarithmic(0.1, 4) * old.length * VALUE_BYTES);

  const match = `${APPLICATION_PREFIX}${stem}*`;
  const scope = dice.pick([{ match, missingOnly: true }, { missingOnly: true }, { match }, {}]);
  const command = { until: { atMs }, ...scope };
  let tool = yield* rewindToFirst(scene, dice, command);
  yield 200;
  countUp(scene.outcomes, `rewinds with little room: ${tool.ending}`);
  raiseLimit();
  if (tool.ending !== 'done') {
    const change = differenceTo(scene, before);
    demand('S20', change !== null && `${change}, after a rewind has failed: ${tool.text}`);
    demand(
      'S20',
      !/memory/.test(tool.text) && `the refusal does not name the memory: ${tool.text}`,
    );
    tool = yield* rewindToFirst(scene, dice, command);
    demand('S20', tool.ending !== 'done' && `with room, the rewind ends with: ${tool.text}`);
  }
  correctClocks(scene);
  yield scene.rest('S20');
  demand('S18', differenceTo(scene, 'missingOnly' in scope ? withMissing(before, past) : past));
}

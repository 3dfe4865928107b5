// S18. The operator counts in a key while clocks jump. The model is what the primary's clock has shown while the key had each number.

import type { RewindCommand } from '@slotmesh/operator/internal';
import { countUp } from '../../collections.ts';
import { demand } from '../../join-runs/rules.ts';
import type { Dice } from '../../random.ts';
import type { Story } from '../../story.ts';
import { differenceTo, type Images, imagesOf } from '../rewinds.ts';
import type { Scene } from '../scene.ts';
import { freeRoom } from './room.ts';
import { keyOf, rewind, write } from './steps.ts';
import { correctClocks, drawClockError, setClocks, wallMsOf } from './wall-clocks.ts';

/** An idle primary notices a jump of its clock at its next tick. */
const NOTICED_AFTER_MS = 250;

interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

/** The key had this number while the clock went from one time to the other. */
interface Reading extends Span {
  readonly number: number;
}

type Until = RewindCommand['until'];

function* count(scene: Scene, dice: Dice, key: string): Story<Reading[]> {
  const readings: Reading[] = [];
  const read = function* (number: number): Story {
    const [primary] = scene.shard;
    const fromMs = wallMsOf(primary);
    yield dice.logarithmic(100, 1500);
    readings.push({ number, fromMs, toMs: wallMsOf(primary) });
  };
  const last = dice.between(3, 6);
  let isWrong = false;
  for (let number = 0; number <= last; number++) {
    yield* write(scene, [['SET', key, `${number}`]]);
    yield* read(number);
    const { shard } = scene;
    if (dice.chance(0.2)) for (const node of shard) node.send([['BGREWRITEAOF']]);
    if (number === 0 || dice.chance(0.5) || (isWrong && number === last - 1)) {
      if (isWrong) correctClocks(scene);
      else setClocks(scene, dice.chance(0.3) ? shard : [shard[0]], drawClockError(dice));
      isWrong = !isWrong;
      yield NOTICED_AFTER_MS;
      if (dice.chance(0.5)) yield* read(number);
    }
    // The successor has another clock.
    if (dice.chance(0.12)) {
      shard[0].stop('killed', dice);
      scene.world.after(dice.between(1, 6000), () => shard[0].start());
      yield scene.rest('S18');
    }
  }
  return readings;
}

/** What each two readings have in common. Most of these spans are empty. */
function overlapsOf(readings: readonly Reading[]): Span[] {
  return readings.flatMap((a, i) =>
    readings
      .slice(i + 1)
      .map((b) => ({ fromMs: Math.max(a.fromMs, b.fromMs), toMs: Math.min(a.toMs, b.toMs) })),
  );
}

/** Rewinds the key, and returns its number. It is -1 for a position before the counting. */
function* numberAt(scene: Scene, dice: Dice, key: string, until: Until): Story<number | Until[]> {
  const { ending, text, choices } = yield* rewind(scene, dice, { until, match: key });
  if (choices.length > 0) return choices;
  demand('S18', ending !== 'done' && `the rewind to ${JSON.stringify(until)} ends with: ${text}`);
  const [value] = yield* scene.insist([['GET', key]]);
  return Number(value ?? -1);
}

function* goToReading(scene: Scene, dice: Dice, key: string, all: Reading[], atMs: number): Story {
  const shown = all.filter(({ fromMs, toMs }) => fromMs < atMs && atMs < toMs);
  const wanted = [...new Set(shown.map(({ number }) => number))];
  const subject = `the key had ${wanted.join(' and ')} at ${atMs}`;
  const found = yield* numberAt(scene, dice, key, { atMs });
  if (typeof found === 'number') {
    demand('S18', wanted.join() !== `${found}` && `${subject}, and a rewind gives ${found}`);
    return countUp(scene.outcomes, 'rewinds to a time, after a wrong clock');
  }
  const numbers: number[] = [];
  for (const choice of found) {
    const number = yield* numberAt(scene, dice, key, choice);
    if (typeof number === 'number') numbers.push(number);
    else demand('S18', `the position ${JSON.stringify(choice)} is ambiguous`);
  }
  const given = numbers.filter((number) => wanted.includes(number));
  demand(
    'S18',
    [...new Set(given)].join() !== wanted.join() &&
      `${subject}, and its positions give ${numbers.join(', ')}`,
  );
  countUp(scene.outcomes, 'rewinds to a listed position');
}

/** The list names the place just before a flush, and a whole rewind names the place that undoes it, whatever the clocks have shown. */
function* undoFlush(scene: Scene, dice: Dice): Story {
  const goTo = function* (until: Until, images: Images): Story<Until> {
    const { ending, text, undoMs = 0 } = yield* rewind(scene, dice, { until });
    demand('S18', ending !== 'done' && `the rewind to ${JSON.stringify(until)} ends with: ${text}`);
    yield scene.rest('S18');
    demand('S18', differenceTo(scene, images));
    return { atMs: undoMs };
  };
  const [primary] = scene.shard;
  const [right, fromMs] = [imagesOf(scene), wallMsOf(primary)];
  yield* write(scene, [['FLUSHALL']]);
  const [empty, toMs] = [imagesOf(scene), wallMsOf(primary)];
  if (dice.chance(0.5)) correctClocks(scene);
  const { steps } = yield* rewind(scene, dice, { until: 'list' });
  const flush = (steps as { what?: string; atMs: number; positions?: string[] }[]).findLast(
    ({ what, atMs }) => what === 'FLUSHALL' && fromMs <= atMs && atMs <= toMs,
  );
  if (flush === undefined) return demand('S18', 'the list lacks the flush');
  const undo = yield* goTo(flush, right);
  if (dice.chance(0.4)) yield* goTo(yield* goTo(undo, empty), right);
  countUp(scene.outcomes, 'undone flushes, after a wrong clock');
}

export function* rewindAfterWrongClock(scene: Scene, dice: Dice): Story {
  const { world, pods, slots } = scene;
  const key = keyOf(scene, `count${world.nowMs}`);
  const clocksOfOthers = (): number[] =>
    pods.active.filter((node) => !scene.shard.includes(node)).map(wallMsOf);
  yield* freeRoom(scene);
  const firstMs = Math.max(...clocksOfOthers());
  const readings = yield* count(scene, dice, key);
  // A rewind needs the data of all shards, and the clocks of the others were right.
  const lastMs = Math.min(...clocksOfOthers());
  const timesIn = (spans: readonly Span[]): number[] =>
    spans
      .filter(({ fromMs, toMs }) => fromMs + 1 < toMs)
      .map(({ fromMs, toMs }) => dice.between(fromMs + 1, toMs - 1))
      .filter((atMs) => firstMs < atMs && atMs < lastMs);
  const times = [
    ...dice.sample(timesIn(overlapsOf(readings)), 1),
    ...dice.shuffle(timesIn(readings)),
  ];
  for (const atMs of times.slice(0, 2)) yield* goToReading(scene, dice, key, readings, atMs);
  if (slots.length === 1 && dice.chance(0.5)) yield* undoFlush(scene, dice);
  correctClocks(scene);
}

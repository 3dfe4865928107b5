// Processes that end, stall, or run with other options, and their clocks.

import { UNIX_START_MS } from '@slotmesh/memory-host';
import { anyOf } from '../operators/operator.ts';
import type { Dice } from '../random.ts';
import { Timers } from '../story.ts';
import type { SimNode } from '../world/contract.ts';
import { type Fault, fault, groupFault, namesOf, startAll, timeouts, upNodes } from './fault.ts';

const STALL_MS_MIN = 10;

/** Stops processes. Returns a function that lets those go on that have not ended since. */
export function pauseAll(nodes: readonly SimNode[]): () => void {
  const lives = nodes.map(({ life }) => life);
  for (const node of nodes) node.pause();
  return () => {
    for (const [i, node] of nodes.entries()) if (node.life === lives[i]) node.resume();
  };
}

export const PROCESS_FAULTS: readonly Fault[] = [
  groupFault({
    name: 'crash',
    title: 'processes are killed, or machines lose their power, and come back later',
    everyMs: { min: 1000, max: 60_000 },
    among: upNodes,
    draw: (dice) => ({
      // Probability that the machine loses its power.
      powerLoss: dice.fraction(),
      nodesMax: dice.between(1, 4),
      timeoutsMax: dice.logarithmic(0.1, 8),
    }),
    strikeAll(nodes, { powerLoss, timeoutsMax }, dice, world) {
      const end = dice.chance(powerLoss) ? 'powerLost' : 'killed';
      for (const node of nodes) node.stop(end, dice);
      // The shortest absences are not noticed by other nodes.
      const forMs = timeouts(world, dice, 0.001, timeoutsMax);
      return { what: `${end} ${namesOf(nodes)}`, forMs, undo: () => startAll(nodes) };
    },
  }),

  // A supervisor restarts a process again and again. What a process does at its start happens many times, often not to the end.
  fault({
    name: 'crash-loop',
    title: 'a process is killed soon after each of its starts',
    everyMs: { min: 3000, max: 60_000 },
    draw: (dice) => ({
      livesMax: dice.between(2, 30),
      // Mean times that the process is up and down.
      lifeMs: dice.logarithmic(1, 2000),
      pauseMs: dice.logarithmic(1, 2000),
    }),
    strike(world, { livesMax, lifeMs, pauseMs }, dice) {
      const node = anyOf(world.upNodes(), dice);
      if (node === null) return null;
      const lives = dice.between(1, livesMax);
      let left = lives;
      const timers = new Timers(world);
      const die = (): void => {
        node.stop('killed', dice);
        timers.after(dice.exponential(pauseMs), live);
      };
      const live = (): void => {
        node.start();
        if (left-- > 0) timers.after(dice.exponential(lifeMs), die);
      };
      die();
      timers.atStop(() => node.start());
      const forMs = 2 * lives * (lifeMs + pauseMs) + pauseMs;
      return { what: `${node.index}, ${lives} times`, forMs, undo: timers.stop };
    },
  }),

  // The process is paused while its machine swaps. It is killed with all input that has piled up, and restarted at once.
  fault({
    name: 'oom',
    title: 'a process stands still, is killed with all that waits for it, and starts again',
    everyMs: { min: 2000, max: 60_000 },
    draw: (dice) => ({
      timeoutsMax: dice.logarithmic(0.05, 2),
      restartMsMax: dice.logarithmic(1, 3000),
    }),
    strike(world, { timeoutsMax, restartMsMax }, dice) {
      const node = anyOf(world.liveNodes(), dice);
      if (node === null) return null;
      const { life } = node;
      node.pause();
      const undo = (): void => {
        if (node.life !== life || !node.isUp) return;
        node.stop('killed', dice);
        world.after(dice.fraction() * restartMsMax, () => node.start());
      };
      return { what: `${node.index}`, forMs: timeouts(world, dice, 0.01, timeoutsMax), undo };
    },
  }),

  groupFault({
    name: 'pause',
    title: 'processes stand still, from some milliseconds to several node timeouts',
    everyMs: { min: 500, max: 60_000 },
    among: (world) => world.liveNodes(),
    draw: (dice) => ({
      nodesMax: dice.between(1, 3),
      timeoutsMax: dice.logarithmic(0.05, 5),
    }),
    strikeAll(nodes, { timeoutsMax }, dice, { options }) {
      const undo = pauseAll(nodes);
      const forMs = dice.logarithmic(10, timeoutsMax * options.cluster.nodeTimeoutMs);
      return { what: `${namesOf(nodes)} for ${Math.round(forMs)} ms`, forMs, undo };
    },
  }),

  // Garbage collection, large values, or a busy machine.
  fault({
    name: 'stall',
    title: 'event loops stall again and again, from milliseconds to a node timeout',
    everyMs: null,
    draw: (dice) => ({
      nodesMax: dice.between(1, 5),
      // Mean time between two stalls of a node.
      everyMs: Math.round(dice.logarithmic(200, 10_000)),
      timeoutsMax: dice.logarithmic(0.02, 1),
    }),
    begin(world, { nodesMax, everyMs, timeoutsMax }, dice) {
      const nodes = dice.sample(world.nodes, dice.between(1, nodesMax));
      const longestMs = Math.max(STALL_MS_MIN, timeoutsMax * world.options.cluster.nodeTimeoutMs);
      const timers = new Timers(world);
      const pauseMs = (): number => dice.exponential(everyMs);
      for (const node of nodes) {
        timers.repeat(pauseMs, () => {
          const forMs = dice.logarithmic(STALL_MS_MIN, longestMs);
          if (node.isUp) world.after(forMs, pauseAll([node]));
        });
      }
      return { what: `${namesOf(nodes)} now and then`, undo: timers.stop };
    },
  }),

  // A cluster in the middle of an upgrade: some nodes have no lease, as redis-server has none.
  groupFault({
    name: 'peer-rules',
    title: 'nodes are restarted with the other choice of each switch back to the peers',
    everyMs: { min: 5000, max: 60_000 },
    among: upNodes,
    draw: (dice) => ({ nodesMax: dice.between(1, 4) }),
    strikeAll(nodes, _options, dice, world) {
      for (const node of nodes) {
        const { lease } = node.core.options;
        node.stop('killed', dice);
        node.configure({ lease: !lease });
        node.start();
      }
      const { lease } = world.options.cluster;
      const undo = (): void => {
        for (const node of nodes) node.configure({ lease });
      };
      const what = nodes
        .map((node) => `${node.index}: lease ${node.core.options.lease}`)
        .join(', ');
      return { what, forMs: dice.logarithmic(1000, 60_000), undo };
    },
  }),
];

const HOUR_MS = 3_600_000;
const YEAR_MS = 365 * 24 * HOUR_MS;
/** Shortly before seconds exceed 31 bits. */
const Y2038_MS = 2 ** 31 * 1000 - 30_000;
const Y2100_MS = 4_102_444_800_000;

export const CLOCK_FAULTS: readonly Fault[] = [
  // A process reads the wall clock only at its start, which may be at once (redis#6416).
  fault({
    name: 'wall-jump',
    title: 'wall clocks are set, by seconds up to decades',
    everyMs: { min: 2000, max: 60_000 },
    // Probability that the process is restarted at once.
    draw: (dice) => ({ restart: dice.fraction() }),
    strike({ nodes, nowMs }, { restart }, dice) {
      const node = dice.pick(nodes);
      const { clock } = node;
      const before = clock.wallOffsetMs;
      clock.wallOffsetMs = offsetFor(dice, before, UNIX_START_MS + nowMs);
      if (node.isUp && dice.chance(restart)) {
        node.stop('killed', dice);
        node.start();
      }
      return { what: `${node.index} by ${clock.wallOffsetMs - before} ms` };
    },
  }),

  // The node handles messages between two ticks that are far apart.
  groupFault({
    name: 'late-ticks',
    title: 'timers are late, by up to five seconds',
    everyMs: { min: 2000, max: 60_000 },
    draw: (dice) => ({
      nodesMax: dice.between(1, 6),
      // Probability that a timer is late, and by how much.
      chance: dice.logarithmic(0.01, 1),
      lateMsMax: Math.round(dice.logarithmic(50, 5000)),
    }),
    strikeAll(nodes, { chance, lateMsMax }, dice) {
      const lateMs = (): number => (dice.chance(chance) ? dice.below(lateMsMax + 1) : 0);
      for (const node of nodes) node.clock.lateMs = lateMs;
      const undo = (): void => {
        for (const { clock } of nodes) if (clock.lateMs === lateMs) clock.lateMs = null;
      };
      return { forMs: dice.logarithmic(500, 20_000), undo };
    },
  }),
];

/** `trueMs`: Unix time without any jump. The wall clock never shows a time before 1970. */
function offsetFor(dice: Dice, before: number, trueMs: number): number {
  const sign = dice.chance(0.5) ? 1 : -1;
  const offsetMs = dice.pick([
    ...[before + sign * 1000, before + sign * HOUR_MS, before + sign * YEAR_MS],
    ...[-trueMs, Y2038_MS - trueMs, Y2100_MS - trueMs],
    // The clock is corrected.
    0,
  ]);
  return Math.max(offsetMs, -trueMs);
}

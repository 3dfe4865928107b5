// Faults of disks, and of what is stored on them.

import { type DiskFaultOptions, type NodeDisk, SOUND_DISK } from '../disk/node-disk.ts';
import { flipBit } from '../disk/sector-file.ts';
import type { Dice } from '../random.ts';
import { NODES_FILE, type SimNode } from '../world/contract.ts';
import { type Fault, fault, groupFault, type Strike, timeouts } from './fault.ts';

/** Changes some options of the disk faults of nodes. Returns a function that sets them back, and leaves the others as they are. */
function troubleDisks(nodes: readonly SimNode[], trouble: Partial<DiskFaultOptions>): () => void {
  const change = (options: Partial<DiskFaultOptions>): void => {
    for (const { disk } of nodes) disk.faults.options = { ...disk.faults.options, ...options };
  };
  change(trouble);
  const names = Object.keys(trouble) as (keyof DiskFaultOptions)[];
  return () => change(Object.fromEntries(names.map((name) => [name, SOUND_DISK[name]])));
}

/** Ends trouble after a while, and restarts processes that have ended because of it. */
function untilRepaired(nodes: readonly SimNode[], dice: Dice, repair: (disk: NodeDisk) => void) {
  const undo = (): void => {
    for (const { disk } of nodes) repair(disk);
    for (const node of nodes) {
      node.disk.faults.isBroken = false;
      node.start();
    }
  };
  return { forMs: dice.logarithmic(100, 20_000), undo };
}

export const DISK_FAULTS: readonly Fault[] = [
  // Saving hangs, and everything that depends on it waits.
  groupFault({
    name: 'slow-disk',
    title: 'operations of disks hang, for up to ten seconds',
    everyMs: { min: 1000, max: 60_000 },
    draw: (dice) => ({
      nodesMax: dice.between(1, 6),
      stallChance: dice.logarithmic(0.01, 1),
      stallMsMax: Math.round(dice.logarithmic(10, 10_000)),
    }),
    strikeAll: (nodes, options, dice) => ({
      undo: troubleDisks(nodes, options),
      forMs: dice.logarithmic(500, 30_000),
    }),
  }),

  // Nothing is wrong, but a program that ignores the result of a write saves half a file.
  fault({
    name: 'partial-writes',
    title: 'disks write less than they were given, and are interrupted',
    everyMs: null,
    draw: (dice) => ({
      shortWriteChance: dice.logarithmic(0.05, 0.9),
      interruptedChance: dice.chance(0.5) ? dice.fraction() * 0.5 : 0,
    }),
    begin: ({ nodes }, options) => ({ what: 'on all disks', undo: troubleDisks(nodes, options) }),
  }),

  groupFault({
    name: 'disk-errors',
    title: 'syncs and other operations of disks fail with EIO, once or until repaired',
    everyMs: { min: 2000, max: 60_000 },
    draw: (dice) => ({
      syncErrorChance: dice.logarithmic(0.001, 0.5),
      ioErrorChance: dice.chance(0.5) ? dice.logarithmic(0.001, 0.1) : 0,
      stickyChance: dice.fraction(),
      nodesMax: dice.between(1, 4),
    }),
    strikeAll: (nodes, options, dice) => untilRepaired(nodes, dice, troubleDisks(nodes, options)),
  }),

  // A few bytes still fit, so a write fails with ENOSPC in the middle of a file (valkey#1032).
  groupFault({
    name: 'disk-full',
    title: 'disks have no room left',
    everyMs: { min: 3000, max: 60_000 },
    draw: (dice) => ({
      nodesMax: dice.between(1, 4),
      freeBytesMax: Math.round(dice.logarithmic(1, 20_000)),
    }),
    strikeAll(nodes, { freeBytesMax }, dice) {
      for (const { disk } of nodes) disk.fill(dice.below(freeBytesMax + 1));
      return untilRepaired(nodes, dice, (disk) => disk.fill(Number.POSITIVE_INFINITY));
    },
  }),

  // As Linux remounts a file system after an error: changes fail with EROFS, reads work.
  groupFault({
    name: 'disk-read-only',
    title: 'file systems turn read-only',
    everyMs: { min: 3000, max: 60_000 },
    draw: (dice) => ({ nodesMax: dice.between(1, 4) }),
    strikeAll(nodes, _options, dice) {
      for (const { disk } of nodes) disk.faults.isReadOnly = true;
      return untilRepaired(nodes, dice, ({ faults }) =>
        Object.assign(faults, { isReadOnly: false }),
      );
    },
  }),

  // The node must refuse to start from such a file. The end of the run replaces it by a new node.
  fault({
    name: 'damage',
    title: "a bit of a node's file turns over, or its end is lost",
    everyMs: { min: 20_000, max: 120_000 },
    // Probability that it is a bit.
    draw: (dice) => ({ flip: dice.fraction() }),
    strike(world, { flip }, dice) {
      const up = world.upNodes();
      // The addresses of the cluster must survive on another node.
      if (up.length < 2) return null;
      const node = dice.pick(up);
      node.stop('killed', dice);
      const what = spoil(node, dice, dice.chance(flip));
      return { what: `${node.index} ${what}: ${node.start() ? 'starts' : 'does not start'}` };
    },
  }),

  // The disk confirms syncs that have not happened. A power failure then loses more than POSIX allows, such as names of files.
  groupFault({
    name: 'lying-disk',
    title: 'syncs that have written nothing, and power failures that lose names',
    everyMs: { min: 5000, max: 60_000 },
    breaks: 'disk',
    draw: (dice) => ({
      nodesMax: dice.between(1, 3),
      syncLostChance: dice.logarithmic(0.01, 1),
      // Probability that the power fails at the end.
      powerLoss: dice.fraction(),
    }),
    strikeAll(nodes, { syncLostChance, powerLoss }, dice, { history }) {
      for (const node of nodes) {
        node.disk.losesNames = true;
        history.rewound.add(node);
      }
      const repairs = nodes.map((node) => troubleDisks([node], { syncLostChance }));
      const undo = (): void => {
        for (const [i, node] of nodes.entries()) {
          if (node.isUp && dice.chance(powerLoss)) node.stop('powerLost', dice);
          repairs[i]();
          node.disk.losesNames = false;
          node.start();
        }
      };
      return { forMs: dice.logarithmic(500, 20_000), undo };
    },
  }),

  // The node returns with an old identity, epoch and slots, and does not know what it has announced since.
  fault({
    name: 'stale-snapshot',
    title: 'a node is started from an older state of its disk',
    everyMs: { min: 5000, max: 60_000 },
    breaks: 'disk',
    draw: (dice) => ({ ageMsMax: Math.round(dice.logarithmic(500, 40_000)) }),
    strike({ nodes, history }, { ageMsMax }, dice) {
      const node = dice.pick(nodes);
      const image = node.disk.files.image();
      const undo = (): void => {
        node.stop('killed', dice);
        node.disk.files.restore(image);
        history.rewound.add(node);
        node.start();
      };
      return { what: `of ${node.index}`, forMs: dice.between(1, ageMsMax), undo };
    },
  }),

  // Volumes are mixed up. After a copy, two processes have one id until one of them notices (A17).
  fault({
    name: 'swapped-files',
    title: "nodes start from each other's files, or from copies of them",
    everyMs: { min: 8000, max: 60_000 },
    breaks: 'disk',
    // `copy`: probability that it is a copy.
    draw: (dice) => ({ copy: dice.fraction(), timeoutsMax: dice.logarithmic(0.5, 5) }),
    strike(world, { copy, timeoutsMax }, dice) {
      if (world.nodes.length < 2) return null;
      const [one, other] = dice.sample(world.nodes, 2);
      const forMs = timeouts(world, dice, 0.1, timeoutsMax);
      for (const node of [one, other]) world.history.rewound.add(node);
      return { ...(dice.chance(copy) ? copied : swapped)(one, other, dice), forMs };
    },
  }),
];

/** Damages the nodes.conf of a node, and describes how. */
function spoil({ disk: { files } }: SimNode, dice: Dice, flips: boolean): string {
  const bytes = files.image().get(NODES_FILE);
  if (bytes === undefined || bytes.length === 0) return 'has no file';
  if (flips) {
    const bit = dice.below(bytes.length * 8);
    files.put(NODES_FILE, flipBit(bytes, bit));
    return `has another bit ${bit}`;
  }
  const zeros = dice.chance(0.5);
  const left = dice.below(bytes.length);
  files.put(NODES_FILE, zeros ? bytes.fill(0, left) : bytes.slice(0, left));
  return `${left} bytes${zeros ? ', then zeros' : ''}`;
}

function swapped(one: SimNode, other: SimNode, dice: Dice): Strike {
  const swap = (): void => {
    for (const node of [one, other]) node.stop('killed', dice);
    const contents = [one, other].map(({ disk }) => disk.files.image().get(NODES_FILE) ?? null);
    one.disk.files.put(NODES_FILE, contents[1]);
    other.disk.files.put(NODES_FILE, contents[0]);
    for (const node of [one, other]) node.start();
  };
  swap();
  return { what: `those of ${one.index} and ${other.index}`, undo: swap };
}

function copied(one: SimNode, other: SimNode, dice: Dice): Strike {
  const own = one.disk.files.image();
  const restartFrom = (image: typeof own): void => {
    one.stop('killed', dice);
    one.disk.files.restore(image);
    one.start();
  };
  restartFrom(other.disk.files.image());
  return {
    what: `${one.index} has a copy of that of ${other.index}`,
    undo: () => restartFrom(own),
  };
}

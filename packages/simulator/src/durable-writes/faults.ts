// Faults that aim at a shard which clients use. Runs with durable writes have them beside those of `faults/`.

import { SOUND_DISK } from '../disk/node-disk.ts';
import { apart, holdRoutes, type Route } from '../faults/cuts.ts';
import { type Fault, fault, namesOf, type Strike, startAll, timeouts } from '../faults/fault.ts';
import { pauseAll } from '../faults/processes.ts';
import type { RecordedWorld } from '../history/history.ts';
import { canSpareVolume } from '../join-runs/faults.ts';
import { isLive, restartLater } from '../operators/operator.ts';
import type { Dice } from '../random.ts';
import { Timers } from '../story.ts';
import type { SimNode } from '../world/contract.ts';
import { DATA_FILE } from '../world/node-host.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { machineOf, nodesWithIds, primaryOf, replicasOf } from './shards.ts';

interface Target {
  readonly world: RecordedWorld;
  readonly dice: Dice;
  readonly primary: SimNode;
  readonly replicas: readonly SimNode[];
  /** They stop when the strike ends, unless it has its own `undo`. */
  readonly timers: Timers;
}

/** A fault of the shard of a slot that clients use. */
export function shardFault(
  name: string,
  title: string,
  strike: (target: Target) => Strike | null,
): Fault {
  return fault({
    ...{ name, title, everyMs: { min: 1500, max: 6000 }, draw: () => ({}) },
    strike(world, _options, dice) {
      const primary = primaryOf(world, dice.pick(world.history.busySlots));
      if (primary === undefined) return null;
      const timers = new Timers(world);
      const struck = strike({ world, dice, timers, primary, replicas: replicasOf(world, primary) });
      return struck && { undo: timers.stop, ...struck };
    },
  });
}

/** At least one, unless there is none. */
export function someOf(nodes: readonly SimNode[], dice: Dice): SimNode[] {
  return dice.sample(nodes, dice.between(1, Math.max(1, nodes.length)));
}

/** What the nodes have sent and was held back is lost with their power. Returns a function that starts them again. */
export function crash(world: RecordedWorld, nodes: readonly SimNode[], dice: Dice): () => void {
  const end = dice.chance(0.6) ? 'powerLost' : 'killed';
  const { network } = world;
  const dead = network.connections().filter(({ from, to }) => {
    return end === 'powerLost' && (nodes.includes(from) || nodes.includes(to));
  });
  for (const connection of dead) network.reset(connection, 'nobody');
  for (const node of nodes) node.stop(end, dice);
  return () => {
    for (const connection of dead) network.mend(connection);
    startAll(nodes);
  };
}

export function isolate({ nodes, network }: RecordedWorld, group: readonly SimNode[]): () => void {
  const others = nodes.filter((node) => !group.includes(node));
  return holdRoutes(network, apart(group, others));
}

/** What may happen to a node in the middle of a record's change. Each returns what ends it. */
const MISHAPS: Readonly<
  Record<string, (world: RecordedWorld, node: SimNode, dice: Dice) => () => void>
> = {
  crashes: (world, node, dice) => crash(world, [node], dice),
  'is cut off': (world, node) => isolate(world, [node]),
  'is paused': (_world, node) => pauseAll([node]),
};

export const DURABLE_FAULTS: readonly Fault[] = [
  shardFault(
    'link-cut',
    'only the replication link is cut; often the primary crashes meanwhile',
    ({ world, dice, timers, primary, replicas }) => {
      const cut = someOf(replicas, dice);
      const routes = cut.flatMap((replica): Route[] =>
        dice.sample(apart([primary], [replica]), dice.between(1, 2)),
      );
      const release = timers.atStop(holdRoutes(world.network, routes, 'replication'));
      const cutMs = timeouts(world, dice, 0.05, 1.5);
      const what = `${primary.index} and ${namesOf(cut)}`;
      if (dice.chance(0.4)) return { what, forMs: cutMs };
      timers.after(cutMs, () => {
        timers.atStop(crash(world, [primary], dice));
        release();
      });
      return { what: `${what}, then a crash`, forMs: cutMs + timeouts(world, dice, 0.2, 4) };
    },
  ),

  shardFault(
    'link-flaps',
    'a replication link comes and goes, so its replica keeps leaving and joining',
    ({ world, dice, timers, primary, replicas }) => {
      const routes = apart([primary], dice.sample(replicas, 1));
      const cut = (): void => {
        const release = timers.atStop(holdRoutes(world.network, routes, 'replication'));
        timers.after(dice.logarithmic(100, 1500), () => {
          release();
          timers.after(dice.logarithmic(30, 300), cut);
        });
      };
      cut();
      return { what: `${primary.index}`, forMs: timeouts(world, dice, 1, 3) };
    },
  ),

  // Without writes nothing at the former primary is unacknowledged, so only a mark can hold its reads back.
  shardFault(
    'takeover',
    'a primary is cut off from all but readers, and an operator replaces it at once',
    ({ world, dice, timers, primary, replicas }) => {
      const [replica] = dice.sample(replicas.filter(isLive), 1);
      const { readOnlyNodes } = world.history.guarantees;
      if (replica === undefined || readOnlyNodes.has(primary)) return null;
      readOnlyNodes.add(primary);
      timers.atStop(() => readOnlyNodes.delete(primary));
      timers.after(dice.logarithmic(20, 200), () => {
        timers.atStop(isolate(world, [primary]));
        if (isLive(replica)) replica.execute({ kind: 'failover', mode: 'takeover' });
      });
      return { what: namesOf([primary, replica]), forMs: timeouts(world, dice, 0.2, 2) };
    },
  ),

  shardFault(
    'lost-primary',
    'a primary is cut off, alone or with replicas; it may get a greater config epoch there',
    ({ world, dice, timers, primary, replicas }) => {
      const group = [primary, ...dice.sample(replicas, dice.below(Math.max(1, replicas.length)))];
      const forMs = timeouts(world, dice, 1, 5);
      // BUMPEPOCH does nothing at a node that has the greatest epoch.
      timers.after(forMs - 1, () => {
        if (isLive(primary) && dice.chance(0.5)) primary.execute({ kind: 'bumpEpoch' });
      });
      timers.atStop(isolate(world, group));
      return { what: namesOf(group), forMs };
    },
  ),

  shardFault(
    'paused-primary',
    'a primary is paused while commands pile up for it; it may wake up cut off',
    ({ world, dice, timers, primary }) => {
      const pausedMs = timeouts(world, dice, 0.5, 4);
      const resume = timers.atStop(pauseAll([primary]));
      const what = `${primary.index} for ${Math.round(pausedMs)} ms`;
      if (dice.chance(0.4)) return { what, forMs: pausedMs };
      timers.after(pausedMs, resume);
      timers.atStop(isolate(world, [primary]));
      return { what: `${what}, and cut off`, forMs: pausedMs + dice.logarithmic(10, 1000) };
    },
  ),

  shardFault(
    'member-crash',
    'a node of a shard crashes, and may lose its files; often another one follows',
    ({ world, dice, timers, primary, replicas }) => {
      const [first, second] = dice.shuffle([primary, ...replicas]);
      // Nobody accepts a loss in a recommended setup, so the last copy has to stay.
      const mayLose = !world.options.recommended || canSpareVolume(world, first as SimulatedNode);
      const restart = timers.atStop(crash(world, [first], dice));
      if (dice.chance(0.3) && mayLose) first.loseDataFile();
      const forMs = timeouts(world, dice, 0.005, 3);
      if (second === undefined || dice.chance(0.5)) return { what: `${first.index}`, forMs };
      const laterMs = forMs + timeouts(world, dice, 0.005, 1);
      timers.after(forMs, restart);
      timers.after(laterMs, () => timers.atStop(crash(world, [second], dice)));
      return { what: namesOf([first, second]), forMs: laterMs + timeouts(world, dice, 0.1, 4) };
    },
  ),

  shardFault(
    'old-file',
    'a node saves its data, or stops cleanly; later it is restarted with a copy of that file',
    ({ world, dice, primary, replicas }) => {
      const node = dice.pick([primary, primary, ...replicas]) as SimulatedNode;
      // An old copy of an append-only file is outside the promise.
      if (world.options.appendfsync !== undefined || !isLive(node)) return null;
      const { files } = node.dataDisk;
      const forMs = timeouts(world, dice, 0.3, 2);
      let copy: Uint8Array | null = null;
      if (dice.chance(0.5)) node.saveData();
      else restartLater(world, node, dice, 1);
      world.after(forMs / 2, () => {
        copy = files.image().get(DATA_FILE) ?? null;
      });
      const isClean = dice.chance(0.5);
      const restore = (): void => {
        node.loseDataFile();
        files.put(DATA_FILE, copy);
      };
      const undo = (): void => {
        if (isClean) restartLater(world, node, dice, 1, restore);
        else {
          node.stop('killed', dice);
          restore();
          node.start();
        }
      };
      return { what: `${node.index}`, forMs, undo };
    },
  ),

  shardFault('keeper-disk', 'the disks of keepers are full', ({ world, dice, primary }) => {
    const keepers = someOf(nodesWithIds(world, machineOf(primary).record?.keepers ?? []), dice);
    for (const { disk } of keepers) disk.fill(dice.below(2000));
    const undo = (): void => {
      for (const { disk } of keepers) disk.files.capacityBytes = Number.POSITIVE_INFINITY;
    };
    return { what: namesOf(keepers), forMs: timeouts(world, dice, 0.2, 3), undo };
  }),

  shardFault(
    'append-disk',
    'syncs of append-only files hang or fail, or their disks are full; often a crash follows',
    ({ world, dice, primary, replicas }) => {
      if (world.options.appendfsync === undefined) return null;
      const nodes = someOf([primary, ...replicas], dice) as SimulatedNode[];
      const trouble = dice.pick(['hangs', 'fails', 'is full']);
      for (const { appendDisk, appendFaults } of nodes) {
        const hanging = { stallChance: 0.3, stallMsMax: Math.round(timeouts(world, dice, 0.1, 1)) };
        const failing = { syncErrorChance: dice.logarithmic(0.05, 1) };
        if (trouble === 'is full')
          appendDisk.capacityBytes = appendDisk.usedBytes + dice.below(500);
        else appendFaults.options = { ...SOUND_DISK, ...(trouble === 'hangs' ? hanging : failing) };
      }
      const undo = (): void => {
        const restart = crash(world, dice.chance(0.5) ? nodes : [], dice);
        for (const { appendDisk, appendFaults } of nodes) {
          appendFaults.heal();
          appendDisk.capacityBytes = Number.POSITIVE_INFINITY;
        }
        restart();
      };
      return { what: `${namesOf(nodes)} ${trouble}`, forMs: timeouts(world, dice, 0.1, 2), undo };
    },
  ),

  shardFault(
    'blackout',
    'all nodes of a shard, or of the cluster, crash at once',
    ({ world, dice, primary, replicas }) => {
      const nodes = dice.chance(0.8) ? [primary, ...replicas] : world.upNodes();
      const forMs = timeouts(world, dice, 0.01, 2);
      const restart = crash(world, nodes, dice);
      for (const node of nodes) world.after(dice.fraction() * forMs, () => node.start());
      return { what: namesOf(nodes), forMs, undo: restart };
    },
  ),

  shardFault(
    'clean-stop',
    'all nodes of a shard get SIGTERM, at about the same time',
    ({ world, dice, timers, primary, replicas }) => {
      const forMs = dice.logarithmic(1, 500);
      for (const node of [primary, ...replicas]) {
        timers.after(dice.fraction() * forMs, () => {
          restartLater(world, node, dice, timeouts(world, dice, 0.05, 2));
        });
      }
      return { what: namesOf([primary, ...replicas]), forMs: forMs + 1 };
    },
  ),

  ambushFault({
    name: 'ambush',
    title: "at a step of a record's change, the node crashes, is cut off or is paused",
    mishaps: MISHAPS,
    isStep: () => true,
  }),
];

/** Only runs that move slots have it. */
export const MOVE_AMBUSH: Fault = ambushFault({
  name: 'move-ambush',
  title: 'the same at a step of a move of slots; its whole shard may crash too',
  mishaps: {
    ...MISHAPS,
    'crashes with its replicas': (world, node, dice) =>
      crash(world, [node, ...replicasOf(world, node)], dice),
  },
  isStep(node) {
    const { holdsReplies, record, proposal } = machineOf(node);
    return holdsReplies && Boolean(record?.move ?? proposal?.move);
  },
});

interface Ambush {
  readonly name: string;
  readonly title: string;
  readonly mishaps: typeof MISHAPS;
  readonly isStep: (node: SimNode) => boolean;
}

function ambushFault({ mishaps, isStep, ...row }: Ambush): Fault {
  return fault({
    ...row,
    everyMs: { min: 700, max: 3000 },
    draw: () => ({}),
    strike(world, _options, dice) {
      const { ambushes } = world.history.guarantees;
      const [name, mishap] = dice.pick(Object.entries(mishaps));
      let steps = dice.below(10);
      const timers = new Timers(world);
      const ambush = (node: SimNode): void => {
        if (!isStep(node) || steps-- > 0) return;
        ambushes.delete(ambush);
        // The save that the step has begun may or may not have ended by then.
        timers.after(dice.chance(0.5) ? 0 : dice.exponential(world.options.disk.meanMs), () => {
          world.note('ambush', `${node.index} ${name}`);
          const end = timers.atStop(mishap(world, node, dice));
          timers.after(timeouts(world, dice, 0.01, 3), end);
        });
      };
      ambushes.add(ambush);
      timers.atStop(() => ambushes.delete(ambush));
      const forMs = timeouts(world, dice, 2, 5);
      return { what: `after ${steps} steps`, forMs, undo: timers.stop };
    },
  });
}

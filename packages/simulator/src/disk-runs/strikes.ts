// What happens to the machines of a run with append-only files: faults, and actions of an operator. A crash is often placed at a
// system call of the disk, shortly after something has begun that takes many of them.

import { SOUND_DISK } from '../disk/node-disk.ts';
import { CLONES } from '../faults/clones.ts';
import type { Fault } from '../faults/fault.ts';
import { passAddressesOn } from '../faults/peers.ts';
import { VOLUME } from '../faults/volumes.ts';
import type { Dice } from '../random.ts';
import { play, type Story } from '../story.ts';
import { isPrimary } from '../tables.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { changeByte } from './changed-byte.ts';
import { type Scene, sceneOf } from './scene.ts';
import { moveAtomically, moveKeyByKey } from './slot-moves.ts';

/** A start or a rewrite makes about this many system calls. */
const OPERATIONS_MAX = 40;
const REWRITE_MS_MAX = 20_000;
const USUAL_DISK = { ...SOUND_DISK, shortWriteChance: 0.1 };

/** The faults of the registry that these runs have too. */
export const NETWORK_TROUBLES: readonly string[] = [
  'partition',
  'clog',
  'late-connection',
  'reset',
  'replication-cut',
];

/** The faults of a single server, of a cluster, or (undefined) of both. */
export function diskFaults(general: readonly Fault[], standalone: boolean | undefined): Fault[] {
  const own = STRIKES.filter(({ only }) => !only || standalone !== (only === 'cluster'));
  const ofNetwork = general.filter(({ name }) => !standalone && NETWORK_TROUBLES.includes(name));
  return [...own.map(asFault), ...ofNetwork.map(reported), ...(standalone ? [] : [VOLUME, CLONES])];
}

function asFault({ name, title, strike }: DiskStrike): Fault {
  return {
    name,
    title,
    everyMs: { min: 1000, max: 6000 },
    draw: () => ({}),
    strike(world, _options, dice) {
      const scene = sceneOf(world);
      if (scene.isReserved || scene.isHealed) return null;
      const node = dice.pick(scene.world.nodes);
      play(world, strike(scene, node, dice));
      return { what: `${node.index}` };
    },
  };
}

/** The auditor learns for how long the network is disturbed. */
function reported(fault: Fault): Fault {
  return {
    ...fault,
    strike(world, options, dice) {
      const strike = fault.strike?.(world, options, dice) ?? null;
      const { auditor } = sceneOf(world);
      auditor.cutUntilMs = Math.max(auditor.cutUntilMs, world.nowMs + (strike?.forMs ?? 0));
      return strike;
    },
  };
}

interface DiskStrike {
  readonly name: string;
  readonly title: string;
  /** It is only drawn for this kind of run. */
  readonly only?: 'single' | 'cluster';
  /** The node may be down. */
  strike(scene: Scene, node: SimulatedNode, dice: Dice): Story;
}

/** Crashes now, and starts again. The start may crash too. */
function* crash(
  scene: Scene,
  node: SimulatedNode,
  dice: Dice,
  ending: 'killed' | 'powerLost' = 'powerLost',
): Story {
  if (scene.isReserved || scene.isHealed || scene.outages.has(node)) return;
  if (ending === 'killed') node.stop(ending, dice);
  else node.losePower(dice);
  // Mostly before the cluster notices.
  yield dice.logarithmic(
    5,
    dice.chance(0.85) ? 300 : 3 * scene.world.options.cluster.nodeTimeoutMs,
  );
  if (scene.isReserved || scene.isHealed || node.isUp) return;
  node.start();
  if (dice.chance(0.3)) crashSoon(scene, node, dice, OPERATIONS_MAX / 2);
}

/** Strikes one of these nodes that can be replaced. */
function* outage(scene: Scene, nodes: readonly SimulatedNode[], dice: Dice): Story {
  const { world, auditor } = scene;
  const [node] = dice.shuffle(
    nodes.filter((one) => isPrimary(one) && auditor.othersOf(one).length),
  );
  if (!node || scene.isHealed || world.nodes.some((one) => isPrimary(one) && !one.isUp)) return;
  node.losePower(dice);
  scene.outages.add(node);
  const limitMs = 2000 + 2 * world.options.cluster.nodeTimeoutMs;
  yield* scene.until(() => auditor.othersOf(node).some(isPrimary), limitMs);
  yield dice.logarithmic(1, 1000);
  scene.outages.delete(node);
  node.start();
}

export function healDisk({ world, auditor }: Scene, node: SimulatedNode): void {
  node.appendFaults.options = USUAL_DISK;
  node.appendDisk.capacityBytes = Number.POSITIVE_INFINITY;
  auditor.of(node).hangsUntilMs = Math.min(auditor.of(node).hangsUntilMs, world.nowMs);
}

/** Crashes at one of the next system calls of the disk. */
export function crashSoon(
  scene: Scene,
  node: SimulatedNode,
  dice: Dice,
  operations: number = OPERATIONS_MAX,
): void {
  const ending = dice.chance(0.65) ? 'powerLost' : 'killed';
  const act = (): void => play(scene.world, crash(scene, node, dice, ending));
  scene.traps.set(node, { left: dice.below(operations), act });
}

const STRIKES: readonly DiskStrike[] = [
  {
    name: 'power-loss',
    title: 'a machine loses its power, and with it what was not synced',
    strike: crash,
  },
  {
    name: 'kill',
    title: 'a process is killed; sometimes the power fails soon afterwards',
    *strike(scene, node, dice) {
      yield* crash(scene, node, dice, 'killed');
      if (dice.chance(0.5)) return;
      yield dice.logarithmic(10, 1500);
      yield* crash(scene, node, dice);
    },
  },
  {
    name: 'blackout',
    title: 'all machines, or all of a shard, lose their power at once',
    only: 'cluster',
    *strike(scene, node, dice) {
      const victims = dice.chance(0.5) ? scene.world.nodes : scene.auditor.shardOf(node);
      for (const victim of victims) play(scene.world, crash(scene, victim, dice));
      yield 0;
    },
  },
  {
    name: 'shutdown',
    title: 'a server is stopped in good order; sometimes it crashes meanwhile',
    *strike(scene, node, dice) {
      if (!node.isServing || node.server.state !== 'running') return;
      if (dice.chance(0.4)) crashSoon(scene, node, dice, 8);
      node.shutDown(dice, false, 'nosave');
      const isDown = yield* scene.until(() => !node.isUp, 3000);
      if (isDown && dice.chance(0.5)) yield* crash(scene, node, dice);
    },
  },
  {
    name: 'failing-disk',
    title: 'syncs fail and drop their sectors; sometimes other calls fail too',
    *strike(scene, node, dice) {
      const syncErrorChance = dice.logarithmic(0.05, 1);
      const ioErrorChance = dice.chance(0.5) ? dice.logarithmic(0.02, 0.5) : 0;
      node.appendFaults.options = { ...USUAL_DISK, syncErrorChance, ioErrorChance };
      if (dice.chance(0.3)) crashSoon(scene, node, dice);
      yield dice.logarithmic(20, 3000);
      node.appendFaults.options = USUAL_DISK;
    },
  },
  {
    name: 'full-disk',
    title: 'only a few more bytes fit on the disk',
    *strike(_scene, { appendDisk: disk }, dice) {
      disk.capacityBytes = disk.usedBytes + Math.floor(dice.logarithmic(1, 20_000));
      yield dice.logarithmic(20, 3000);
      disk.capacityBytes = Number.POSITIVE_INFINITY;
    },
  },
  {
    name: 'hanging-disk',
    title: 'syncs take up to five seconds; often the power fails before they end',
    *strike(scene, node, dice) {
      const forMs = dice.between(300, 5000);
      scene.auditor.of(node).hangsUntilMs = scene.world.nowMs + forMs;
      yield forMs - 1;
      if (dice.chance(0.6)) yield* crash(scene, node, dice);
    },
  },
  {
    name: 'rewrite',
    title: 'BGREWRITEAOF; often a crash follows at one of its system calls',
    *strike(scene, node, dice) {
      if (dice.chance(0.6)) crashSoon(scene, node, dice);
      yield* scene.call(node, 'BGREWRITEAOF');
    },
  },
  {
    name: 'off-and-on',
    title: 'CONFIG SET appendonly no, then yes; often with a crash',
    only: 'single',
    *strike(scene, node, dice) {
      const crashMaybe = (): void => {
        if (dice.chance(0.4)) crashSoon(scene, node, dice);
      };
      yield* turnOffAndOn(scene, node, dice.logarithmic(1, 300), crashMaybe);
    },
  },
  {
    name: 'changed-byte',
    title: 'a synced byte changes while the server is down, and is repaired',
    only: 'single',
    strike(scene, node, dice) {
      healDisk(scene, node);
      return changeByte(scene, node, dice);
    },
  },
  {
    name: 'outage',
    title: 'a primary has no power until its replica is elected',
    only: 'cluster',
    strike: (scene, _node, dice) => outage(scene, scene.world.nodes, dice),
  },
  {
    name: 'swapped-addresses',
    title: 'nodes of two shards are killed, and each comes back at the address of the other',
    only: 'cluster',
    *strike(scene, node, dice) {
      const shard = scene.auditor.shardOf(node);
      const others = scene.world.nodes.filter((one) => one.isUp && !shard.includes(one));
      if (!node.isUp || others.length === 0) return;
      const pair = [node, dice.pick(others)];
      for (const one of pair) play(scene.world, crash(scene, one, dice, 'killed'));
      if (pair.every(({ isUp }) => !isUp)) passAddressesOn(pair);
      yield 0;
    },
  },
  {
    name: 'failover',
    title: 'CLUSTER FAILOVER; often the power of the new primary fails at once',
    only: 'cluster',
    *strike(scene, _node, dice) {
      const replicas = scene.world.nodes.filter((node) => node.isServing && !isPrimary(node));
      if (replicas.length === 0) return;
      const replica = dice.pick(replicas);
      if ((yield* scene.call(replica, 'CLUSTER', 'FAILOVER')) !== 'OK' || dice.chance(0.4)) return;
      if (yield* scene.until(() => isPrimary(replica), 2000)) yield* crash(scene, replica, dice);
    },
  },
  ...([moveAtomically, moveKeyByKey] as const).map(
    (move, i): DiskStrike => ({
      name: ['migrate-slots', 'reshard'][i],
      title: `a slot moves ${['as a whole', 'key by key'][i]}; often the power of one side fails`,
      only: 'cluster',
      *strike(scene, _node, dice) {
        const sides = yield* move(scene, dice);
        if (sides.length === 0 || dice.chance(0.3)) return;
        const side = dice.pick(sides);
        const hangMs = dice.chance(0.3) ? dice.between(200, 1000) : 0;
        if (hangMs > 0) scene.auditor.of(side).hangsUntilMs = scene.world.nowMs + hangMs + 1;
        yield hangMs || dice.logarithmic(1, 200);
        yield* dice.chance(0.3) ? outage(scene, sides, dice) : crash(scene, side, dice);
      },
    }),
  ),
];

/** Turns the file off for a while. `beforeSwitch` is called before each CONFIG SET. */
export function* turnOffAndOn(
  scene: Scene,
  node: SimulatedNode,
  offMs: number,
  beforeSwitch: () => void,
): Story {
  const dossier = scene.auditor.of(node);
  const { life } = node;
  const isSameLife = (): boolean => node.life === life && node.isServing;
  if (!isSameLife() || dossier.offSinceMs <= scene.world.nowMs) return;
  dossier.offSinceMs = scene.world.nowMs;
  beforeSwitch();
  yield* scene.call(node, 'CONFIG', 'SET', 'appendonly', 'no');
  yield offMs;
  if (!isSameLife() || scene.isHealed) return;
  beforeSwitch();
  yield* scene.call(node, 'CONFIG', 'SET', 'appendonly', 'yes');
  // As an operator finds out that the first base is complete.
  const isComplete = /aof_enabled:1.*aof_rewrite_in_progress:0.*aof_rewrite_scheduled:0/s;
  for (const endMs = scene.world.nowMs + REWRITE_MS_MAX; scene.world.nowMs < endMs; yield 100) {
    const info = yield* scene.call(node, 'INFO', 'persistence');
    if (!isSameLife()) return;
    if (!isComplete.test(String(info))) continue;
    dossier.offSinceMs = Number.POSITIVE_INFINITY;
    return;
  }
}

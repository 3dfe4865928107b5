// What happens to the machines of a run with append-only files: faults, and actions of an operator. A crash is often placed at a
// system call of the disk, shortly after something has begun that takes many of them.

import { SOUND_DISK } from '../disk/node-disk.ts';
import type { Dice } from '../random.ts';
import { changeByte } from './changed-byte.ts';
import type { DiskWorld, Story } from './disk-world.ts';
import type { Machine } from './machine.ts';
import { moveAtomically, moveKeyByKey } from './slot-moves.ts';

/** A start or a rewrite makes about this many system calls. */
const OPERATIONS_MAX = 40;
const REWRITE_MS_MAX = 20_000;

export interface DiskStrike {
  readonly name: string;
  readonly title: string;
  /** It is only drawn for this kind of run. */
  readonly only?: 'single' | 'cluster';
  /** `machine` is not reserved, and may be down. */
  strike(world: DiskWorld, machine: Machine, dice: Dice): Story;
}

/** Crashes now, and starts again. The start may crash too. */
function* crash(
  world: DiskWorld,
  machine: Machine,
  dice: Dice,
  ending: 'killed' | 'powerLost',
): Story {
  if (machine.isReserved || world.isHealed) return;
  machine.stop(ending);
  yield* restart(world, machine, dice);
}

function* restart(world: DiskWorld, machine: Machine, dice: Dice): Story {
  // Mostly before the cluster notices.
  yield dice.logarithmic(5, dice.chance(0.85) ? 300 : 3 * world.options.cluster.nodeTimeoutMs);
  if (machine.isReserved || machine.state !== 'down') return;
  machine.start();
  if (dice.chance(0.3)) crashSoon(world, machine, dice, OPERATIONS_MAX / 2);
}

/** Crashes at one of the next system calls of the disk. */
export function crashSoon(
  world: DiskWorld,
  machine: Machine,
  dice: Dice,
  operations: number = OPERATIONS_MAX,
): void {
  const ending = dice.chance(0.65) ? 'powerLost' : 'killed';
  machine.afterOperations(dice.below(operations), () =>
    world.play(crash(world, machine, dice, ending)),
  );
}

export const DISK_STRIKES: readonly DiskStrike[] = [
  {
    name: 'power-loss',
    title: 'a machine loses its power, and with it what was not synced',
    strike: (world, machine, dice) => crash(world, machine, dice, 'powerLost'),
  },
  {
    name: 'kill',
    title: 'a process is killed; sometimes the power fails soon afterwards',
    *strike(world, machine, dice) {
      yield* crash(world, machine, dice, 'killed');
      if (dice.chance(0.5)) return;
      yield dice.logarithmic(10, 1500);
      yield* crash(world, machine, dice, 'powerLost');
    },
  },
  {
    name: 'blackout',
    title: 'all machines, or all of a shard, lose their power at once',
    only: 'cluster',
    *strike(world, machine, dice) {
      const victims = dice.chance(0.5) ? world.machines : world.shardOf(machine);
      for (const victim of victims) world.play(crash(world, victim, dice, 'powerLost'));
      yield 0;
    },
  },
  {
    name: 'shutdown',
    title: 'a server is stopped in good order; sometimes it crashes meanwhile',
    *strike(world, machine, dice) {
      if (machine.state !== 'running') return;
      if (dice.chance(0.4)) crashSoon(world, machine, dice, 8);
      machine.shutDown();
      const isDown = yield* world.until(() => machine.state === 'down', 3000);
      if (isDown && dice.chance(0.5)) yield* crash(world, machine, dice, 'powerLost');
    },
  },
  {
    name: 'failing-disk',
    title: 'syncs fail and drop their sectors; sometimes other calls fail too',
    *strike(world, machine, dice) {
      const syncErrorChance = dice.logarithmic(0.05, 1);
      const ioErrorChance = dice.chance(0.5) ? dice.logarithmic(0.02, 0.5) : 0;
      machine.faults.options = { ...SOUND_DISK, syncErrorChance, ioErrorChance };
      if (dice.chance(0.3)) crashSoon(world, machine, dice);
      yield dice.logarithmic(20, 3000);
      machine.faults.options = SOUND_DISK;
    },
  },
  {
    name: 'full-disk',
    title: 'only a few more bytes fit on the disk',
    *strike(_world, { disk }, dice) {
      disk.capacityBytes = disk.usedBytes + Math.floor(dice.logarithmic(1, 20_000));
      yield dice.logarithmic(20, 3000);
      disk.capacityBytes = Number.POSITIVE_INFINITY;
    },
  },
  {
    name: 'hanging-disk',
    title: 'syncs take up to five seconds; often the power fails before they end',
    *strike(world, machine, dice) {
      const forMs = dice.between(300, 5000);
      machine.faults.hangsUntilMs = world.nowMs + forMs;
      yield forMs - 1;
      if (dice.chance(0.6)) yield* crash(world, machine, dice, 'powerLost');
    },
  },
  {
    name: 'rewrite',
    title: 'BGREWRITEAOF; often a crash follows at one of its system calls',
    *strike(world, machine, dice) {
      if (dice.chance(0.6)) crashSoon(world, machine, dice);
      yield* world.call(machine, 'BGREWRITEAOF');
    },
  },
  {
    name: 'off-and-on',
    title: 'CONFIG SET appendonly no, then yes; often with a crash',
    only: 'single',
    *strike(world, machine, dice) {
      const crashMaybe = (): void => {
        if (dice.chance(0.4)) crashSoon(world, machine, dice);
      };
      yield* turnOffAndOn(world, machine, dice.logarithmic(1, 300), crashMaybe);
    },
  },
  {
    name: 'changed-byte',
    title: 'a synced byte changes while the server is down, and is repaired',
    only: 'single',
    strike: changeByte,
  },
  {
    name: 'failover',
    title: 'CLUSTER FAILOVER; often the power of the new primary fails at once',
    only: 'cluster',
    *strike(world, _machine, dice) {
      const replicas = world.running().filter(({ isPrimary }) => !isPrimary);
      if (replicas.length === 0) return;
      const replica = dice.pick(replicas);
      if ((yield* world.call(replica, 'CLUSTER', 'FAILOVER')) !== 'OK' || dice.chance(0.4)) return;
      if (yield* world.until(() => replica.isPrimary, 2000))
        yield* crash(world, replica, dice, 'powerLost');
    },
  },
  ...([moveAtomically, moveKeyByKey] as const).map(
    (move, i): DiskStrike => ({
      name: ['migrate-slots', 'reshard'][i],
      title: `a slot moves ${['as a whole', 'key by key'][i]}; often the power of one side fails`,
      only: 'cluster',
      *strike(world, _machine, dice) {
        const sides = yield* move(world, dice);
        if (sides.length === 0 || dice.chance(0.3)) return;
        yield dice.logarithmic(1, 200);
        yield* crash(world, dice.pick(sides), dice, 'powerLost');
      },
    }),
  ),
];

/** Turns the file off for a while. `beforeSwitch` is called before each CONFIG SET. */
export function* turnOffAndOn(
  world: DiskWorld,
  machine: Machine,
  offMs: number,
  beforeSwitch: () => void,
): Story {
  const dossier = world.watcher.of(machine);
  const { life } = machine;
  const isSameLife = (): boolean => machine.life === life && machine.state === 'running';
  if (!isSameLife() || dossier.offSinceMs <= world.nowMs) return;
  dossier.offSinceMs = world.nowMs;
  beforeSwitch();
  yield* world.call(machine, 'CONFIG', 'SET', 'appendonly', 'no');
  yield offMs;
  if (!isSameLife()) return;
  beforeSwitch();
  yield* world.call(machine, 'CONFIG', 'SET', 'appendonly', 'yes');
  // As an operator finds out that the first base is complete.
  const isComplete = /aof_enabled:1.*aof_rewrite_in_progress:0.*aof_rewrite_scheduled:0/s;
  for (const endMs = world.nowMs + REWRITE_MS_MAX; world.nowMs < endMs; yield 100) {
    const info = yield* world.call(machine, 'INFO', 'persistence');
    if (!isSameLife()) return;
    if (!isComplete.test(String(info))) continue;
    dossier.offSinceMs = Number.POSITIVE_INFINITY;
    return;
  }
}

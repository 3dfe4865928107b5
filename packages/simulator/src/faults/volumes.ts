// A node comes back with a volume that is lost, shortened or older, while another node of its shard has an intact copy.
//
// Nodes can only compare the copies that they reach, so such a fault amid others could cost writes with no node to blame. Therefore it has
// two parts. During the faults it only makes backups, which get many histories old. The damage follows in the cluster at rest.
// The shard has to serve again by itself, with every write, on all its nodes. It may go back to a backup only if an operator restores that,
// or if it works without its best copy for a while. Then W1 demands the later writes in a file.

import { latin1 } from '@slotmesh/resp';
import { bytesOf } from '../applications/line.ts';
import { getOrAdd } from '../collections.ts';
import { TracedLog } from '../custody/traced-log.ts';
import type { DiskImage } from '../disk/virtual-disk.ts';
import type { Verdict } from '../invariants/invariant.ts';
import { convergenceBoundMs, replicationBoundMs } from '../liveness/bounds.ts';
import type { Wait } from '../liveness/drill.ts';
import type { Phases } from '../phases.ts';
import type { Dice } from '../random.ts';
import type { Story } from '../story.ts';
import { idOfPrimary, isPrimary, owns } from '../tables.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { World } from '../world/contract.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { type Fault, fault, namesOf, timeouts } from './fault.ts';

/** The rule that {@link damageVolume} checks. */
export const VOLUME_RULES = {
  V1: 'A volume that is lost, shortened or older costs no write while its shard has an intact copy; also for --judge durable',
} as const;

/** Longer than a primary waits for replicas that do not answer, in node timeouts. */
const LATE_TIMEOUTS = 9;
/** By then every file has the last write and its offset. */
const SEALED_MS = 2500;
/** The share of drills with volumes of several ages. */
const AGES_CHANCE = 0.4;

interface Backup {
  readonly node: SimulatedNode;
  readonly id: string;
  readonly epoch: number;
  readonly table: DiskImage;
  readonly data: DiskImage;
  readonly appended: DiskImage;
}

const BACKUPS = new WeakMap<World, Backup[]>();

function backUp(node: SimulatedNode): Backup {
  const [table, data] = [node.disk.files.image(), node.dataDisk.files.image()];
  return {
    node,
    id: node.id,
    epoch: node.topology.currentEpoch,
    table,
    data,
    appended: node.appendDisk.image(),
  };
}

export const VOLUME: Fault = fault({
  name: 'volume',
  title: 'backups are made; in the end a volume is lost, shortened or replaced by one of them',
  everyMs: { min: 2000, max: 6000 },
  draw: () => ({}),
  strike(world) {
    const nodes = (world as ClusterWorld).nodes.filter(({ isServing }) => isServing);
    getOrAdd(BACKUPS, world, () => []).push(...nodes.map(backUp));
    return { what: `backups of ${namesOf(nodes)}` };
  },
});

/** `recent` was made in the cluster at rest, `earlier` amid the faults. The node is down. */
type Damage = (recent: Backup, earlier: Backup, dice: Dice, world: ClusterWorld) => void;

function restoreData({ node, data, appended }: Backup): void {
  node.loseDataFile();
  node.dataDisk.files.restore(data);
  node.appendDisk.restore(appended);
}

function restoreFolder(backup: Backup, { history }: ClusterWorld): void {
  restoreData(backup);
  backup.node.disk.files.restore(backup.table);
  history.restoredFolders.add(backup.node);
}

const DAMAGES: Readonly<Record<string, Damage>> = {
  'loses its data': ({ node }) => node.loseDataFile(),
  'gets older data': restoreData,
  'gets much older data': (_recent, earlier) => restoreData(earlier),
  'gets an older folder': (recent, _earlier, _dice, world) => restoreFolder(recent, world),
  'gets a shortened file': (recent, _earlier, dice) => {
    const disk = recent.node.appendDisk;
    const manifest = latin1(disk.read('appendonlydir/appendonly.aof.manifest') ?? bytesOf(''));
    const [, name] = [...manifest.matchAll(/^file (\S+) .* type i$/gm)].at(-1) ?? [];
    const bytes = name === undefined ? null : disk.read(`appendonlydir/${name}`);
    if (bytes === null) return restoreData(recent);
    // A start refuses a part of the first seal as damage.
    const head = /#SEAL.*\r\n/.exec(latin1(bytes));
    const least = head === null ? 0 : head.index + head[0].length;
    const length = dice.chance(0.2) ? 0 : dice.between(least, bytes.length);
    disk.put(`appendonlydir/${name}`, bytes.slice(0, length));
  },
};

/** Without an append-only file, these replace the RDB file and leave nodes.conf alone. */
const OLDER_RDB_FILES = ['gets older data', 'gets much older data', 'gets a shortened file'];

/** The last phase of a run with the fault {@link VOLUME}. It strikes the shard of this slot, if that has a replica. */
export function* damageVolume(phases: Phases, slot: number): Story {
  const world = phases.world as ClusterWorld;
  if (!world.options.faults.some(({ name }) => name === VOLUME.name)) return;
  yield* phases.beforeDrill();
  const primary = world.nodes.find((node) => node.isServing && owns(node, slot));
  const replicas = world.nodes.filter((node) => idOfPrimary(node) === primary?.id);
  if (primary === undefined || replicas.length === 0) return;
  phases.enter('drilling');
  yield* new VolumeDrill(world, [primary, ...replicas], slot).play();
  yield* phases.account();
}

class VolumeDrill {
  readonly #world: ClusterWorld;
  readonly #shard: readonly SimulatedNode[];
  readonly #slot: number;
  readonly #log: TracedLog;
  readonly #dice: Dice;
  /** The writes that every node of the shard has to get. */
  #required: readonly number[] = [];

  constructor(world: ClusterWorld, shard: readonly SimulatedNode[], slot: number) {
    this.#world = world;
    this.#shard = shard;
    this.#slot = slot;
    this.#log = new TracedLog(world, slot);
    this.#dice = world.dice('volume');
  }

  *play(): Story {
    const world = this.#world;
    // The nodes start with their configured settings, which operators may have changed.
    if (world.options.durable) for (const node of this.#shard) yield* this.#restart(node);
    yield* this.#write();
    yield* world.dice('volume ages').chance(AGES_CHANCE) ? this.#mixAges() : this.#damageOne();
    yield this.#eventually(() => this.#gap());
    yield* this.#write();
  }

  *#damageOne(): Story {
    const [world, dice] = [this.#world, this.#dice];
    const victim = dice.chance(0.7) ? this.#primary : dice.pick(this.#shard);
    const recent = backUp(victim);
    const inRecent = this.#required;
    if (dice.chance(0.3)) yield* this.#restart(victim);
    yield* this.#write();
    const backups = (BACKUPS.get(world) ?? []).filter(({ id }) => id === victim.id);
    const earlier = dice.pick([recent, ...backups.filter(({ node }) => node === victim)]);
    const [what, damage] = dice.pick(Object.entries(DAMAGES));
    const others = dice.chance(0.75) ? this.#shard.filter((node) => node !== victim) : [];
    const isLate = dice.chance(0.4);
    world.note('drill', `${victim.index} ${what}; ${namesOf(others) || 'no others'} restart`);
    const mayRestore =
      OLDER_RDB_FILES.includes(what) && others.length > 0 && this.#takesRestores(victim);
    const hasCrashed = yield* this.#stop([victim, ...others], dice.chance(0.5));
    damage(recent, earlier, dice, world);
    victim.start();
    for (const node of others) {
      const delayMs = timeouts(world, dice, 0.01, 0.5);
      world.after(delayMs + (isLate ? LATE_TIMEOUTS * this.#timeoutMs : 0), () => node.start());
    }
    if (mayRestore && !hasCrashed) this.#required = what === 'gets much older data' ? [] : inRecent;
  }

  /** All nodes but one come back from backups, each of any age. They return one by one, and work in between. */
  *#mixAges(): Story {
    const [world, dice, shard] = [this.#world, this.#dice, this.#shard];
    const inOldest = this.#required;
    const ages: Backup[][] = [];
    for (let left = dice.between(1, 3); left > 0; left--) {
      ages.push(shard.map(backUp));
      if (dice.chance(0.5)) yield* this.#changeHistory();
      yield this.#eventually(() => this.#gap());
      yield* this.#write();
    }
    yield* this.#stop(shard, dice.chance(0.5));
    const order = dice.sample(shard, shard.length);
    const intact = dice.chance(0.7) ? order.at(-1) : dice.pick(order);
    for (const node of order.filter((one) => one !== intact)) {
      const age = dice.below(ages.length);
      const backup = ages[age][shard.indexOf(node)];
      // A node that forgets an epoch breaks an assumption of the cluster's rules.
      const isWhole = dice.chance(0.5) && backup.epoch === node.topology.currentEpoch;
      world.note('drill', `${node.index} gets the ${isWhole ? 'folder' : 'data'} of backup ${age}`);
      if (isWhole) restoreFolder(backup, world);
      else restoreData(backup);
    }
    this.#required = inOldest;
    for (const node of order) {
      const isLate = node !== order[0] && dice.chance(node === intact ? 0.8 : 0.3);
      if (isLate) yield* this.#workIncomplete();
      node.start();
      yield timeouts(world, dice, 0.01, 0.5);
    }
  }

  /** Some nodes are down, so the shard may refuse each of these steps. */
  *#workIncomplete(): Story {
    const dice = this.#dice;
    yield dice.between(2, LATE_TIMEOUTS) * this.#timeoutMs;
    for (let left = dice.between(1, 4); left > 0; left--) {
      if (dice.chance(0.5)) yield* this.#changeHistory();
      else this.#log.append(this.#primary, dice.below(400));
      yield timeouts(this.#world, dice, 0.1, 2);
    }
  }

  /** A handover or a restart among the nodes that run. */
  *#changeHistory(): Story {
    const [world, dice] = [this.#world, this.#dice];
    const node = dice.pick(this.#shard.filter(({ isUp }) => isUp));
    if (!isPrimary(node) && dice.chance(0.7)) {
      world.note('drill', `${node.index} asks for a handover`);
      node.send([['CLUSTER', 'FAILOVER']]);
    } else {
      world.note('drill', `${node.index} restarts`);
      yield* this.#stop([node], dice.chance(0.3));
      node.start();
    }
    yield this.#timeoutMs;
  }

  /** Whether a node takes an older RDB file for an operator's restore, after a clean stop of its shard. */
  #takesRestores(node: SimulatedNode): boolean {
    const isDurable = (node.server.cluster?.durable?.isMember ?? null) !== null;
    return node === this.#primary && !isDurable && this.#world.options.appendfsync === undefined;
  }

  get #timeoutMs(): number {
    return Math.max(1000, this.#world.options.cluster.nodeTimeoutMs);
  }

  /** It may be a node that was still following a former primary when the drill began. */
  get #primary(): SimulatedNode {
    return this.#world.nodes.find((node) => node.isUp && owns(node, this.#slot)) ?? this.#shard[0];
  }

  /** With durable writes, only `appendfsync always` keeps a node a member over a crash. Returns whether the nodes have crashed. */
  *#stop(nodes: readonly SimulatedNode[], wantsCrash: boolean): Story<boolean> {
    const { durable, appendfsync } = this.#world.options;
    const crashes = wantsCrash && (!durable || appendfsync === 'always');
    for (const node of nodes) if (crashes) node.stop('killed', this.#dice);
    yield this.#eventually(() => {
      const running = nodes.filter(({ isUp }) => isUp);
      for (const node of running) node.shutDown(this.#dice, false, appendfsync ? 'nosave' : 'save');
      return running.length === 0 ? null : `${namesOf(running)} do not stop`;
    });
    return crashes;
  }

  /** A restart begins another replication history, and often causes a failover. */
  *#restart(node: SimulatedNode): Story {
    yield this.#eventually(() => this.#gap());
    yield* this.#stop([node], false);
    node.start();
    yield this.#eventually(() => this.#gap());
  }

  /** Writes, and waits until all files have that. */
  *#write(): Story {
    const { acknowledged } = this.#log;
    const count = acknowledged.length;
    const padding = this.#dice.between(1, 200);
    yield this.#eventually(() => {
      if (acknowledged.length > count) return null;
      this.#log.append(this.#primary, padding);
      return `node ${this.#primary.index} takes no write`;
    });
    this.#required = [...this.#required, ...acknowledged.slice(count)];
    yield this.#eventually(() => this.#gap());
    if (this.#world.options.appendfsync === undefined) {
      for (const node of this.#shard) yield (resume) => node.saveData(resume);
    }
    yield SEALED_MS;
    yield this.#eventually(() => this.#gap());
  }

  /** Why the shard is not whole: each node follows the one primary, is a member, and has the required writes. */
  #gap(): Verdict {
    for (const node of this.#shard) {
      if (!node.isServing) return `node ${node.index} does not run`;
      const { durable } = node.server.cluster ?? {};
      const isLinked = node === this.#primary ? isPrimary(node) : node.replication.isLinkUp;
      const memberCount = durable?.machine.record?.members.length ?? this.#shard.length;
      if (!isLinked || durable?.isMember === false || memberCount < this.#shard.length) {
        return `node ${node.index} has not joined its shard`;
      }
      const marks = this.#log.key.marksAt(node.server);
      const missing = this.#required.find((mark) => !marks.has(mark));
      if (missing !== undefined) return `node ${node.index} lacks write ${missing}`;
    }
    return null;
  }

  #eventually(ask: () => Verdict): Wait {
    const { options } = this.#world;
    const boundMs = convergenceBoundMs(options) + replicationBoundMs(options);
    return { rule: 'V1', withinMs: boundMs + LATE_TIMEOUTS * this.#timeoutMs, ask };
  }
}

// Further processes start on copies of volumes, so two processes have one node id.
//
// No node can tell a clone from a restart while it cannot reach the original. So during the faults the volumes are only copied, and the
// clones start in the cluster at rest: beside their originals, or in place of one that returns later.

import { keyForSlot } from '@slotmesh/crc16-slots';
import { bytesOf } from '../applications/line.ts';
import { getOrAdd } from '../collections.ts';
import type { DiskImage } from '../disk/virtual-disk.ts';
import { firstFault, InvariantError, type Verdict } from '../invariants/invariant.ts';
import { convergenceBoundMs, replicationBoundMs } from '../liveness/bounds.ts';
import type { Wait } from '../liveness/drill.ts';
import type { Phases } from '../phases.ts';
import type { Dice } from '../random.ts';
import type { Story } from '../story.ts';
import { idOfPrimary, owns } from '../tables.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { World } from '../world/contract.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { type Fault, fault, namesOf, timeouts } from './fault.ts';

/** The rule that {@link startClones} checks. */
export const CLONE_RULES = {
  V3: 'A second process with a node id displaces no working one, confirms nothing for it, and costs no write; also for --judge durable',
} as const;

/** By then every file has the last write. */
const SEALED_MS = 2500;
const ATTEMPT_MS = 400;

interface Volume {
  readonly node: SimulatedNode;
  /** The ids and addresses in the node's table. A clone with other ones may never reach the cluster. */
  readonly members: string;
  readonly images: readonly DiskImage[];
}

const VOLUMES = new WeakMap<World, Volume[]>();

function volumeOf(node: SimulatedNode): Volume {
  const members = (node.saved?.nodes ?? []).map(({ id, host, port }) => `${id} ${host} ${port}`);
  const images = node.disks.map(({ files }) => files.image());
  return { node, members: members.sort().join(), images };
}

export const CLONES: Fault = fault({
  name: 'clones',
  title: 'volumes are copied; in the end further processes start on the copies',
  everyMs: { min: 2000, max: 6000 },
  draw: () => ({}),
  strike(world) {
    const nodes = (world as ClusterWorld).nodes.filter(({ isServing }) => isServing);
    getOrAdd(VOLUMES, world, () => []).push(...nodes.map(volumeOf));
    return { what: `copies of ${namesOf(nodes)}` };
  },
});

/** The last phase of a run with the fault {@link CLONES}. It writes to the shard of this slot, if that has a replica. */
export function* startClones(phases: Phases, slot: number): Story {
  const world = phases.world as ClusterWorld;
  if (!world.options.faults.some(({ name }) => name === CLONES.name)) return;
  yield* phases.beforeDrill();
  const drill = new CloneDrill(world, slot);
  if (drill.shard.length < 2) return;
  phases.enter('drilling');
  yield* drill.play();
}

class CloneDrill {
  readonly #world: ClusterWorld;
  readonly #slot: number;
  readonly #dice: Dice;
  /** For each id, the process that the cluster has to talk to. */
  #holders: readonly SimulatedNode[];
  /** The keys that must not be lost. */
  readonly #keys: string[] = [];
  #keyCount = 0;

  constructor(world: ClusterWorld, slot: number) {
    this.#world = world;
    this.#slot = slot;
    this.#dice = world.dice('clones');
    this.#holders = world.upNodes();
  }

  /** The primary first; empty while there is none. */
  get shard(): SimulatedNode[] {
    const primary = this.#holders.find((node) => node.isServing && owns(node, this.#slot));
    if (primary === undefined) return [];
    return [primary, ...this.#holders.filter((node) => idOfPrimary(node) === primary.id)];
  }

  *play(): Story {
    yield* this.#write();
    yield* this.#dice.chance(0.5) ? this.#besideOriginals() : this.#inPlaceOfOriginal();
    yield* this.#write();
  }

  /** Some nodes are cloned, or the whole cluster. Then the replicas of the shard stall. */
  *#besideOriginals(): Story {
    const [world, dice] = [this.#world, this.#dice];
    const originals = dice.pick([this.#holders, this.shard, dice.sample(this.#holders, 2)]);
    const clones = originals.map((node) => this.#clone(dice.pick(this.#volumesOf(node))));
    // A copy of a failing disk may be refused at the start.
    yield this.#eventually(() =>
      firstFault(clones.entries(), ([i, one]) => one.isUp && this.#unreported(originals[i], one)),
    );
    yield* this.#write();
    const [primary, ...replicas] = this.shard;
    world.note('drill', `${namesOf(replicas)} are paused`);
    for (const node of replicas) node.pause();
    yield* this.#keepTrying(primary, SEALED_MS + timeouts(world, dice, 0.5, 3));
    for (const node of replicas) node.resume();
    yield* this.#write();
    for (const clone of clones) clone.stop('killed', dice);
  }

  /** The clone takes the id of a node that is paused or down. That node returns beside the clone, or after it. */
  *#inPlaceOfOriginal(): Story {
    const [world, dice] = [this.#world, this.#dice];
    const original = dice.pick(dice.chance(0.8) ? this.shard : this.#holders);
    const isOfShard = this.shard.includes(original);
    // Another shard may have no second copy of its data.
    const isPaused = isOfShard && dice.chance(0.3);
    if (isPaused) original.pause();
    else yield* this.#stop([original]);
    const clone = this.#clone(volumeOf(original));
    this.#replace(original, clone);
    yield* this.#write();
    if (isPaused || !isOfShard || dice.chance(0.3)) {
      world.note('drill', `${original.index} returns beside its clone`);
      if (isPaused) original.resume();
      else original.start();
      yield this.#eventually(() => this.#unreported(clone, original));
      yield* this.#write();
      original.stop('killed', dice);
      return;
    }
    // Only durable writes promise that a node waits for the copies that it cannot reach. An operator may have turned them off.
    const others = this.shard[0]?.holdsReplies ? this.shard.filter((node) => node !== clone) : [];
    world.note(
      'drill',
      `${original.index} returns after its clone, and before ${namesOf(others) || 'no others'}`,
    );
    yield* this.#stop([clone, ...others]);
    this.#replace(clone, original);
    original.start();
    if (others.length > 0)
      yield* this.#keepTrying(original, SEALED_MS + timeouts(world, dice, 2, 4));
    for (const node of others) node.start();
  }

  #volumesOf(node: SimulatedNode): Volume[] {
    const now = volumeOf(node);
    const earlier = VOLUMES.get(this.#world) ?? [];
    return [now, ...earlier.filter((one) => one.node === node && one.members === now.members)];
  }

  #clone({ node, images }: Volume): SimulatedNode {
    const clone = this.#world.createNode();
    for (const [i, { files }] of clone.disks.entries()) files.restore(images[i]);
    // A first life would begin with an empty data file.
    clone.life = 1;
    this.#world.history.originals.set(clone, node);
    this.#world.note('drill', `${clone.index} is a clone of ${node.index}`);
    clone.start();
    return clone;
  }

  #replace(former: SimulatedNode, holder: SimulatedNode): void {
    this.#holders = this.#holders.map((node) => (node === former ? holder : node));
  }

  /** With durable writes, a node is killed only if it stays a member over a crash. */
  *#stop(nodes: readonly SimulatedNode[]): Story {
    const { durable, appendfsync } = this.#world.options;
    const survives = ({ server: { config } }: SimulatedNode): boolean =>
      appendfsync === 'always' &&
      config.isOn('appendonly') &&
      config.text('appendfsync') === 'always';
    if (this.#dice.chance(0.5) && (!durable || nodes.every(survives))) {
      for (const node of nodes) node.stop('killed', this.#dice);
    }
    yield this.#eventually(() => {
      const running = nodes.filter(({ isUp }) => isUp);
      for (const node of running) node.shutDown(this.#dice);
      return running.length === 0 ? null : `${namesOf(running)} do not stop`;
    });
  }

  /** Writes a key, and waits until all nodes of the shard have it in their files. */
  *#write(): Story {
    yield this.#eventually(() => this.#gap());
    const key = this.#newKey();
    let isAcknowledged = false;
    yield this.#eventually(() => {
      if (isAcknowledged) return null;
      this.shard[0]?.send([['SET', key, '1']], (reply) => {
        isAcknowledged ||= reply === 'OK';
      });
      return 'the shard takes no write';
    });
    this.#keys.push(key);
    yield SEALED_MS;
    yield this.#eventually(() => this.#gap());
  }

  /** The node need not take these writes. If it does, it has the earlier ones, and WAIT counts only holders that have them. */
  *#keepTrying(node: SimulatedNode, forMs: number): Story {
    const world = this.#world;
    const demand = (verdict: Verdict | false): void => {
      if (verdict) world.fail(new InvariantError('V3', node.index, verdict));
    };
    for (const endMs = world.nowMs + forMs; world.nowMs < endMs; yield ATTEMPT_MS) {
      const [key, awaited] = [this.#newKey(), this.#newKey()];
      node.send([['SET', key, '1']], (reply) => {
        if (reply !== 'OK') return;
        demand(this.#lackOf(node));
        if (world.options.durable) this.#keys.push(key);
      });
      node.send(
        [
          ['SET', awaited, '1'],
          ['WAIT', '1', `${ATTEMPT_MS}`],
        ],
        (count) => {
          if (typeof count !== 'number' || !this.#has(node, awaited)) return;
          const copies = this.#holders.filter((one) => one !== node && this.#has(one, awaited));
          demand(
            count > copies.length &&
              `WAIT counts ${count} replicas, and ${copies.length} have the write`,
          );
        },
      );
    }
  }

  /** Both processes have to know of each other, and the second has to stand aside. */
  #unreported(first: SimulatedNode, second: SimulatedNode): Verdict {
    const isAside = ({ server }: SimulatedNode) => server.cluster?.duplicate?.standsAside;
    if (isAside(first))
      throw new InvariantError('V3', first.index, `yields to node ${second.index}`);
    if (isAside(first) === undefined) return `node ${first.index} reports no duplicate`;
    return isAside(second) ? null : `node ${second.index} does not stand aside`;
  }

  /** Why the cluster is not whole: the holders know each other's addresses, and those of the shard are members with all keys. */
  #gap(): Verdict {
    const { shard } = this;
    if (shard.length === 0) return 'the shard has no primary';
    return firstFault(this.#holders, (node) => {
      if (!node.isServing) return `node ${node.index} does not run`;
      const { topology, replication, server } = node;
      const lost = this.#holders.find(({ id, place }) => {
        const row = topology.find(id);
        return id !== node.id && topology.has(row) && topology.addressOf(row).host !== place.host;
      });
      if (lost !== undefined) return `node ${node.index} has another address for ${lost.index}`;
      if (node !== shard[0] && owns(node, this.#slot)) return 'the shard has two primaries';
      if (!shard.includes(node)) return null;
      const isLinked = node === shard[0] || replication.isLinkUp;
      const isJoined = isLinked && server.cluster?.durable?.isMember !== false;
      return isJoined ? this.#lackOf(node) : `node ${node.index} has not joined its shard`;
    });
  }

  #lackOf(node: SimulatedNode): Verdict {
    return firstFault(
      this.#keys,
      (key) => !this.#has(node, key) && `node ${node.index} lacks ${key}`,
    );
  }

  #has({ server }: SimulatedNode, key: string): boolean {
    return server.keyspace.databases[0].find(this.#slot, bytesOf(key), 0, key.length, 0);
  }

  #newKey(): string {
    return `clone{${keyForSlot(this.#slot)}}${this.#keyCount++}`;
  }

  #eventually(ask: () => Verdict): Wait {
    const { options } = this.#world;
    return { rule: 'V3', withinMs: convergenceBoundMs(options) + replicationBoundMs(options), ask };
  }
}

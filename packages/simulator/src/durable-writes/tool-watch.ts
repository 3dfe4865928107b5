// Judges one run of the cluster tool by what the simulator sees and the tool has to find out (N13, N14), and records what its orders separate.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { AdminCommand } from '@slotmesh/operator';
import { ReplyError } from '@slotmesh/resp';
import { type ClusterReply, NoReply } from '@slotmesh/slot-migration';
import { InvariantError } from '../invariants/invariant.ts';
import { severFromAll } from '../operators/operator.ts';
import { isSamePlace, ownSlots } from '../tables.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import type { Place, SimNode } from '../world/contract.ts';
import { machineOf } from './shards.ts';

/** A shard that serves cannot do without this node. */
interface Need {
  readonly node: SimNode;
  readonly leader: SimNode;
  /** A keeper may change its shard, and a member may not. */
  readonly as: 'keeper' | 'member';
  /** Equal as long as the record is the same, and no node has started. */
  readonly cause: string;
}

export class ToolWatch {
  readonly #world: ClusterWorld;
  /** The needs that have lasted since the tool last paused. It reads the nodes after each pause, so it must know them. */
  #needs: readonly Need[] = [];

  constructor(world: ClusterWorld) {
    this.#world = world;
  }

  /** Whether a node knows no cluster, while another node has slots. */
  isOutside(node: SimNode): boolean {
    const isAlone = node.topology.size === 1 && ownSlots(node).count === 0;
    return isAlone && this.#world.nodes.some((one) => ownSlots(one).count > 0);
  }

  /** N14. The tool has steps for a cluster of which it was given only `seed`, which was outside. */
  planned({ name }: AdminCommand, seed: SimNode): void {
    if (!this.isOutside(seed)) return;
    this.#world.fail(
      new InvariantError('N14', seed.index, `is in no cluster, and ${name} has a plan for it`),
    );
  }

  /** To be called before the tool gets each answer. */
  look(hasPaused: boolean): void {
    if (!hasPaused && this.#needs.length === 0) return;
    const now = needsIn(this.#world);
    const lasts = ({ node, cause }: Need) =>
      now.some((one) => one.node === node && one.cause === cause);
    this.#needs = hasPaused ? now : this.#needs.filter(lasts);
  }

  /** Only a leader knows its latest record. */
  answered(address: Place, replies: readonly ClusterReply[]): void {
    const [first] = replies;
    if (!(first instanceof NoReply || first instanceof ReplyError)) return;
    this.#needs = this.#needs.filter(({ leader }) => !isSamePlace(leader.place, address));
  }

  sending(address: Place, [name, order, ...rest]: readonly string[]): void {
    if (name !== 'CLUSTER') return;
    const world = this.#world;
    const node = world.upNodes().find(({ place }) => isSamePlace(place, address));
    if (order === 'MIGRATESLOTS') world.history.contestedSlots.add(slotsIn(rest));
    if (order === 'FORGET') {
      for (const one of world.nodes) if (one.id === rest[0]) severFromAll(world, one);
    }
    if (node === undefined || (order !== 'RESET' && order !== 'REPLICATE')) return;
    this.look(false);
    const need = this.#needs.find(
      (one) => one.node === node && (order === 'RESET' || one.as === 'member'),
    );
    if (need !== undefined) {
      const what = `gets ${order} from the tool, although node ${need.leader.index} needs it as a ${need.as}`;
      world.fail(new InvariantError('N13', node.index, what));
    }
    if (order !== 'RESET') return;
    severFromAll(world, node);
    world.history.abandonedIds.add(node.id);
  }
}

function needsIn(world: ClusterWorld): Need[] {
  const up = world.upNodes();
  const lives = world.nodes.map(({ life }) => life);
  const replicasMin = Number(world.options.directives?.['min-replicas-to-write'] ?? 0);
  return world.liveNodes().flatMap((leader) => {
    const { record, isLeading, isDown } = machineOf(leader);
    if (!isLeading || isDown || record?.phase !== 'on' || ownSlots(leader).count === 0) return [];
    const cause = `${record.shard} ${record.term} ${record.version} ${lives} ${up.length}`;
    const others = (ids: readonly string[]) =>
      up.filter((one) => one !== leader && ids.includes(one.id));
    const keepers = others(record.keepers);
    const replicas = others(record.members.map(({ node }) => node));
    // The leader is a keeper too, so `keepers.length` of them are left without one.
    const neededKeepers = keepers.length * 2 > record.keepers.length ? [] : keepers;
    const neededReplicas =
      replicas.length === replicasMin
        ? replicas.filter(({ replication }) => replication.isLinkUp)
        : [];
    return [
      ...neededReplicas.map((node): Need => ({ node, leader, as: 'member', cause })),
      ...neededKeepers.map((node): Need => ({ node, leader, as: 'keeper', cause })),
    ];
  });
}

/** Reads `SLOTSRANGE START END ... NODE ID`. */
function slotsIn(words: readonly string[]): SlotSet {
  const bounds = words.slice(1, words.indexOf('NODE')).map(Number);
  return SlotSet.fromRanges(
    bounds.flatMap((start, i) => (i % 2 === 0 ? [{ start, end: bounds[i + 1] }] : [])),
  );
}

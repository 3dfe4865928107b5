// Slots that two nodes may both own, until all tables and files agree on one owner again. They are contested if operators have given them
// to a second node: with ADDSLOTS, or by giving a config epoch to an owner that has not heard of its successor. A failover leaves two
// owners as well, but the lease keeps the former one from writing, unless the failover was forced.

import type { ClusterNotice, OperatorCommand, OperatorOutcome } from '@slotmesh/cluster-core';
import { SLOT_COUNT, SlotSet } from '@slotmesh/crc16-slots';
import { ownSlots } from '../tables.ts';
import type { Observer, SimNode, World } from '../world/contract.ts';

/** Two looks in a row must find agreement, because older claims may be in flight. */
const LOOK_EVERY_MS = 500;

export class ContestedSlots implements Observer {
  /** Slots whose owner was replaced, and those of them for which an operator has forced that. */
  replaced: SlotSet = SlotSet.EMPTY;
  forced: SlotSet = SlotSet.EMPTY;
  readonly #world: World;
  /** Slots that had an owner before. */
  readonly #given = new Uint8Array(SLOT_COUNT);
  /** The config epochs that BUMPEPOCH gave to nodes. */
  readonly #bumped = new Map<SimNode, number>();
  readonly #decided: (owner: SimNode, slots: SlotSet) => void;
  #contested = SlotSet.EMPTY;
  #agreed = SlotSet.EMPTY;
  #lookMs = 0;

  /** `decided` is called just before slots cease to be contested. */
  constructor(world: World, decided: (owner: SimNode, slots: SlotSet) => void) {
    this.#world = world;
    this.#decided = decided;
  }

  has(slot: number): boolean {
    return this.#contested.has(slot);
  }

  add(slots: Iterable<number>): void {
    const added = SlotSet.from(slots);
    this.#contested = this.#contested.union(added);
    this.#agreed = this.#agreed.difference(added);
  }

  replace(slots: SlotSet, isForced: boolean): void {
    this.replaced = this.replaced.union(slots);
    if (isForced) this.forced = this.forced.union(slots);
    this.#agreed = this.#agreed.difference(slots);
  }

  ticking(): void {
    const { nowMs, nodes } = this.#world;
    if (nowMs < this.#lookMs || this.#contested.count + this.replaced.count === 0) return;
    this.#lookMs = nowMs + LOOK_EVERY_MS;
    const open = this.#contested.union(this.replaced);
    const before = this.#agreed;
    this.#agreed = SlotSet.EMPTY;
    for (const owner of this.#world.upNodes()) {
      const agreed = undisputed(nodes, owner, ownSlots(owner).intersection(open));
      if (agreed.count === 0) continue;
      const ended = agreed.intersection(before);
      if (ended.intersects(this.#contested))
        this.#decided(owner, ended.intersection(this.#contested));
      this.#agreed = this.#agreed.union(agreed);
      this.#contested = this.#contested.difference(ended);
      this.replaced = this.replaced.difference(ended);
      this.forced = this.forced.difference(ended);
    }
  }

  started(node: SimNode): void {
    for (const slot of ownSlots(node)) this.#given[slot] = 1;
  }

  executed(node: SimNode, command: OperatorCommand, outcome: OperatorOutcome): void {
    if (!outcome.ok) return;
    if (command.kind === 'bumpEpoch') {
      this.#bumped.set(node, node.topology.configEpochOf(node.topology.self));
      this.#contest(node, Number.NEGATIVE_INFINITY);
    }
    if (command.kind !== 'addSlots') return;
    this.add(command.slots.filter((slot) => this.#given[slot] === 1));
    for (const slot of command.slots) this.#given[slot] = 1;
  }

  /** The winner of an election competes with an owner to which an operator gave an equal or greater epoch. */
  noticed(node: SimNode, notice: ClusterNotice): void {
    if (notice.kind === 'configEpochTaken') this.#contest(node, notice.configEpoch);
  }

  /** Marks the slots that the node owns and that another node owns too, with a bumped epoch of at least `epoch`. */
  #contest(node: SimNode, epoch: number): void {
    const own = ownSlots(node);
    for (const other of this.#world.nodes) {
      if (other === node || (this.#bumped.get(other) ?? 0) < epoch) continue;
      this.add(own.intersection(ownSlots(other)));
    }
  }
}

/** Those of an owner's slots that no node moves, and that no table or file gives to another node. */
function undisputed(nodes: readonly SimNode[], owner: SimNode, slots: SlotSet): SlotSet {
  const started = nodes.filter(({ life }) => life > 0);
  let left = slots;
  const dispute = (id: string | null, those: SlotSet): void => {
    if (id !== owner.id && left.intersects(those)) left = left.difference(those);
  };
  for (const { topology, movingSlots } of left.count > 0 ? started : []) {
    for (const row of topology.nodes()) dispute(topology.idOf(row), topology.slotsOf(row));
    for (const slot of topology.importingSlots.keys()) left = left.without(slot);
    dispute(null, movingSlots);
  }
  for (const { saved } of left.count > 0 ? started : []) {
    for (const line of saved?.nodes ?? []) dispute(line.id, line.slots);
  }
  return left;
}

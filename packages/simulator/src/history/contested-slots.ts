// Slots that operators have given to a second node: with ADDSLOTS, or by giving a config epoch to an owner that has not heard
// of its successor. Two nodes may both own such a slot until the tables agree again, because operators' commands need no
// agreement. All other slots have at most one owner.

import type { ClusterNotice, OperatorCommand, OperatorOutcome } from '@slotmesh/cluster-core';
import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { ownSlots } from '../tables.ts';
import type { Observer, SimNode, World } from '../world/contract.ts';

export class ContestedSlots implements Observer {
  readonly #world: World;
  /** Slots that had an owner before. */
  readonly #given = new Uint8Array(SLOT_COUNT);
  /** The config epochs that BUMPEPOCH gave to nodes. */
  readonly #bumped = new Map<SimNode, number>();
  readonly #contested = new Uint8Array(SLOT_COUNT);

  constructor(world: World) {
    this.#world = world;
  }

  has(slot: number): boolean {
    return this.#contested[slot] !== 0;
  }

  add(slots: Iterable<number>): void {
    for (const slot of slots) this.#contested[slot] = 1;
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
    for (const slot of command.slots) {
      if (this.#given[slot] === 0) this.#given[slot] = 1;
      else this.#contested[slot] = 1;
    }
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
      for (const slot of own.intersection(ownSlots(other))) this.#contested[slot] = 1;
    }
  }
}

// Decides when a slot may lose writes, and by which exemption of `history/exemptions.ts`.
//
// Moving slots, manual failovers, broken connections and slow links lose none. A disturbance ends when all nodes agree on the owner.

import type { ClusterNotice, OperatorCommand, OperatorOutcome } from '@slotmesh/cluster-core';
import { UNIX_START_MS } from '@slotmesh/memory-host';
import { latin1 } from '@slotmesh/resp';
import type { ExemptionName } from '../history/exemptions.ts';
import { isLive } from '../operators/operator.ts';
import { idAt, isOpen, isPrimary, owns, slotsTaken } from '../tables.ts';
import type { Observer, Position, SimNode, World } from '../world/contract.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import type { SlotModel } from './slot-model.ts';

export class Disturbances implements Observer {
  readonly #world: World;
  readonly #slots: readonly SlotModel[];
  /** Replicas in a manual failover that have everything from their paused primary. */
  readonly #caughtUp = new Set<SimNode>();
  readonly #forced = new Set<SimNode>();

  constructor(world: World, slots: readonly SlotModel[]) {
    this.#world = world;
    this.#slots = slots;
  }

  wrote(node: SimNode, position: Position): void {
    for (const model of this.#slots) model.wrote(node, position);
  }

  stopped(node: SimNode): void {
    for (const model of this.#slots) model.forget(node);
    this.#caughtUp.delete(node);
    this.#forced.delete(node);
    if (isPrimary(node)) this.#disturb(node, 'durability');
  }

  streamBegun(node: SimNode): void {
    for (const model of this.#slots) model.synchronized(node);
  }

  dataReplaced(node: SimNode, position: Position | null): void {
    if (position === null) for (const model of this.#slots) model.forget(node);
  }

  started(node: SimulatedNode): void {
    const files = [node.dataDisk.files, node.appendDisk].flatMap((disk) => [
      ...disk.image().values(),
    ]);
    const text = files.map((bytes) => latin1(bytes)).join();
    for (const model of this.#slots) model.started(node, text);
    if (node.life > 1 && isPrimary(node)) this.#disturb(node, 'durability');
  }

  noticed(node: SimNode, notice: ClusterNotice): void {
    switch (notice.kind) {
      case 'manualFailoverAccepted':
        this.#caughtUp.delete(node);
        if (notice.mode === 'graceful') this.#forced.delete(node);
        else this.#forced.add(node);
        break;
      case 'manualFailoverReady':
        this.#caughtUp.add(node);
        break;
      case 'manualFailoverTimedOut':
        this.#caughtUp.delete(node);
        if (isPrimary(node)) this.#resumed(node);
        break;
      case 'reconfigured':
        this.#caughtUp.delete(node);
        break;
      case 'configEpochTaken':
        if (this.#forced.delete(node)) this.#disturb(node, 'admin');
        else if (!this.#caughtUp.has(node)) this.#disturb(node, 'async');
        this.#caughtUp.delete(node);
        break;
      default:
    }
  }

  executed(node: SimulatedNode, command: OperatorCommand, { ok }: OperatorOutcome): void {
    const wallMs = UNIX_START_MS + this.#world.nowMs;
    const taken = slotsTaken(node, command);
    for (const model of ok ? this.#slots : []) {
      if (taken.has(model.keys.slot)) model.taken(node, wallMs);
      // The shard may have had the slot before, and has deleted its keys since.
      if (beginsImport(node, command, model.keys.slot)) model.changedAt(node, true, wallMs);
    }
    if (ok && command.kind === 'endHandover' && command.isTargetLost) {
      this.#disturb(node, 'lost-target');
    }
  }

  /** A primary has ended its pause. That matters if its replica has won already, or still can. */
  #resumed(primary: SimNode): void {
    const isReplaced = this.#slots.some(({ keys: { slot } }) => {
      const claims = this.#world.nodes.filter((node) => owns(node, slot));
      return claims.includes(primary) && claims.length > 1;
    });
    if (isReplaced) this.#disturb(primary, 'minority');
    this.#caughtUp.clear();
  }

  /** Disturbs the slots that the shard of a node has, gets or gives away. */
  #disturb(node: SimNode, cause: ExemptionName): void {
    for (const model of this.#slots) {
      const { slot } = model.keys;
      const isMoving = this.#isMoving(slot);
      if (!owns(node, slot) && !isMoving && !node.data.keysOf(slot).length) continue;
      model.disturbance = cause;
    }
  }

  /** The slot is open somewhere, or the nodes disagree on its shard. */
  #isMoving(slot: number): boolean {
    const { nodes } = this.#world;
    if (nodes.some((node) => isOpen(node, slot) || node.movingSlots.has(slot))) return true;
    return new Set(nodes.map(({ topology }) => idAt(topology, topology.ownerOf(slot)))).size > 1;
  }

  /** A node is about to execute a command, and the model agrees with its data. */
  agrees(node: SimNode, model: SlotModel): void {
    if (!model.isExempt) return;
    const { slot } = model.keys;
    if (!this.#world.nodes.every(isLive) || this.#isMoving(slot) || !owns(node, slot)) return;
    model.endExemptions();
  }
}

function beginsImport(node: SimNode, command: OperatorCommand, slot: number): boolean {
  if (command.kind !== 'setSlot' || command.slot !== slot) return false;
  return command.state === 'importing' && isPrimary(node) && node.data.keysOf(slot).length === 0;
}

// When a node of a single shard may answer CROSSSLOT: the scopes of two exemptions.
//
// - `split-shard`: its table does not give all slots to one primary. Operators cause that with ADDSLOTS at a node that has left.
// - `unknown-mode`: it is new or was reset, and has not learned the mode on the bus yet. The proxy passes the reply on if the reset came after the last command across slots that it has served.

import type { OperatorCommand, OperatorOutcome } from '@slotmesh/cluster-core';
import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { isSamePlace, ownSlots } from '../tables.ts';
import type { Observer, Place, SimNode, World } from '../world/contract.ts';

/** For each node, until when it has met a condition. */
class Spells {
  readonly #holds: (node: SimNode) => boolean;
  /** Infinity while it does. */
  readonly #untilMs = new Map<SimNode, number>();

  constructor(holds: (node: SimNode) => boolean) {
    this.#holds = holds;
  }

  look(node: SimNode, nowMs: number): void {
    if (this.#holds(node)) this.#untilMs.set(node, Number.POSITIVE_INFINITY);
    else if (this.#untilMs.get(node) === Number.POSITIVE_INFINITY) this.#untilMs.set(node, nowMs);
  }

  nodesSince(sinceMs: number): SimNode[] {
    return [...this.#untilMs].filter(([, untilMs]) => untilMs >= sinceMs).map(([node]) => node);
  }
}

export class CrossSlotRefusals implements Observer {
  readonly #world: World;
  readonly #proxy: Place | null;
  readonly #split = new Spells(isSplit);
  readonly #unaware = new Spells(isUnaware);
  /** When an operator has last reset a node. */
  #resetMs = Number.NEGATIVE_INFINITY;
  /** When the last command across slots that the proxy has served was sent. */
  #proxyServedMs = 0;

  constructor(world: World, proxy: Place | null) {
    this.#world = world;
    this.#proxy = proxy;
  }

  started(node: SimNode): void {
    this.settled(node);
  }

  settled(node: SimNode): void {
    this.#split.look(node, this.#world.nowMs);
    this.#unaware.look(node, this.#world.nowMs);
  }

  executed(_node: SimNode, { kind }: OperatorCommand, { ok }: OperatorOutcome): void {
    if (ok && kind === 'reset') this.#resetMs = this.#world.nowMs;
  }

  /** A command across slots has been served. */
  crossed(place: Place, sentMs: number): void {
    if (place === this.#proxy) this.#proxyServedMs = Math.max(this.#proxyServedMs, sentMs);
  }

  /** What permits CROSSSLOT as the reply to a command that was sent to this place; null if nothing does. */
  exemptionOf(place: Place, sentMs: number): 'split-shard' | 'unknown-mode' | null {
    if (place === this.#proxy) {
      // The proxy asks any node for the mode, and keeps the answer until it gets another.
      const sinceMs = Math.min(sentMs, this.#proxyServedMs);
      if (this.#split.nodesSince(sinceMs).length > 0) return 'split-shard';
      // Its table may still name a former primary.
      return this.#resetMs >= sinceMs ? 'unknown-mode' : null;
    }
    const isThere = (node: SimNode): boolean => isSamePlace(node.place, place);
    if (this.#split.nodesSince(sentMs).some(isThere)) return 'split-shard';
    return this.#unaware.nodesSince(sentMs).some(isThere) ? 'unknown-mode' : null;
  }
}

function isSplit({ topology }: SimNode): boolean {
  for (const row of topology.nodes()) {
    const { count } = topology.slotsOf(row);
    if (count > 0 && count < SLOT_COUNT) return true;
  }
  return false;
}

function isUnaware(node: SimNode): boolean {
  return !node.saved?.singleShard && ownSlots(node).count === 0;
}

// A node of a single shard refuses commands across slots while its table does not give all slots to one primary. Operators cause that
// with ADDSLOTS at a node that has left the cluster. This file keeps the scope of the exemption `split-shard`.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { isSamePlace } from '../tables.ts';
import type { Observer, Place, SimNode, World } from '../world/contract.ts';

export class SplitTables implements Observer {
  readonly #world: World;
  readonly #proxy: Place | null;
  /** When the table of a node was last split. Infinity while it is. */
  readonly #untilMs = new Map<SimNode, number>();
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
    if (isSplit(node)) this.#untilMs.set(node, Number.POSITIVE_INFINITY);
    else if (this.#untilMs.get(node) === Number.POSITIVE_INFINITY) {
      this.#untilMs.set(node, this.#world.nowMs);
    }
  }

  /** A command across slots has been served. */
  crossed(place: Place, sentMs: number): void {
    if (place === this.#proxy) this.#proxyServedMs = Math.max(this.#proxyServedMs, sentMs);
  }

  /** Whether a command may have met a split table. The proxy asks any node for the mode, and keeps the answer until it gets another. */
  mayHaveMet(place: Place, sentMs: number): boolean {
    return [...this.#untilMs].some(([node, untilMs]) =>
      place === this.#proxy
        ? untilMs >= Math.min(sentMs, this.#proxyServedMs)
        : untilMs >= sentMs && isSamePlace(node.place, place),
    );
  }
}

function isSplit({ topology }: SimNode): boolean {
  for (const row of topology.nodes()) {
    const { count } = topology.slotsOf(row);
    if (count > 0 && count < SLOT_COUNT) return true;
  }
  return false;
}

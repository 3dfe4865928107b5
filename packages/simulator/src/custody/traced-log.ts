// A string to which a client appends unique numbers: for runs whose other writes leave no mark.

import type { ClusterWorld } from '../world/cluster-world.ts';
import type { SimNode } from '../world/contract.ts';
import { tagOf } from '../world/keys.ts';
import { MarkedKey } from './marks.ts';

export class TracedLog {
  readonly key: MarkedKey;
  /** In the order of the replies. */
  readonly acknowledged: number[] = [];
  readonly #world: ClusterWorld;
  #lastMark = 0;

  constructor(world: ClusterWorld, slot: number) {
    this.#world = world;
    this.key = new MarkedKey(`trace{${tagOf(slot)}}`);
  }

  /** `padding` makes the command longer. */
  append(node: SimNode, padding = 0): void {
    if (!node.isUp || node.isPaused) return;
    const write = this.#world.custody.trace(this.key.name, ++this.#lastMark);
    node.send([['APPEND', this.key.name, `${write.mark},${' '.repeat(padding)}`]], (reply) => {
      if (typeof reply !== 'number') return;
      write.isAcknowledged = true;
      this.acknowledged.push(write.mark);
    });
  }
}

// The nodes that a refresh can ask. The slot table is not enough: a primary that is cut off lists none of its replicas, and one of them
// is its successor.

import type { Millis, Random } from '@slotmesh/machine';
import { addressOf, type NodeAddress } from './cluster-view.ts';
import type { NodeReport } from './node-report.ts';

/** Without CLUSTER NODES, a node that has left looks like one that has failed. It is forgotten after this time. */
const MEMORY_MS = 600_000;

interface Entry {
  node: NodeAddress;
  listedMs: Millis;
  askedMs: Millis;
}

export class KnownNodes {
  readonly #byAddress: Map<string, Entry> = new Map();

  /** Adds the nodes that the reports name, and forgets those that have left the cluster. */
  learn(nowMs: Millis, reports: readonly NodeReport[]): void {
    const listed = reports.flatMap((report) => report.addresses());
    this.add(nowMs, listed);
    const present = new Set(listed.map(addressOf));
    const isComplete = reports.every(({ members }) => members !== null);
    for (const [address, { listedMs }] of this.#byAddress) {
      const hasLeft = isComplete ? !present.has(address) : nowMs - listedMs > MEMORY_MS;
      if (hasLeft) this.#byAddress.delete(address);
    }
  }

  add(nowMs: Millis, nodes: Iterable<NodeAddress>): void {
    for (const node of nodes) {
      const askedMs = this.#byAddress.get(addressOf(node))?.askedMs ?? -1;
      this.#byAddress.set(addressOf(node), { node, listedMs: nowMs, askedMs });
    }
  }

  asked(nowMs: Millis, node: NodeAddress): void {
    const entry = this.#byAddress.get(addressOf(node));
    if (entry !== undefined) entry.askedMs = nowMs;
  }

  /** All nodes, first those that were not asked for longest. So each gets its turn, and many clients spread their questions. */
  inTurn(random: Random): NodeAddress[] {
    const shuffled: Entry[] = [];
    for (const entry of this.#byAddress.values()) {
      shuffled.splice(random.below(shuffled.length + 1), 0, entry);
    }
    return shuffled.sort((a, b) => a.askedMs - b.askedMs).map(({ node }) => node);
  }

  clear(): void {
    this.#byAddress.clear();
  }
}

// Spreads the keepers of all shards over the nodes. Each leader chooses alone, from the records that all nodes store.
//
// 1. Leaders that choose at the same time take different nodes, because each begins to look at the shard after its own.
// 2. A leader leaves a keeper only for the shards that rank before its own, and counts all shards against a new one. So the first shard
//    never gives way, the second only to the first, and so on. The choices come to rest, and no two shards chase each other.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import type { ShardRecord } from '@slotmesh/durability';
import { NO_NODE, type NodeIndex, type Topology } from '@slotmesh/topology';

/** A replica is preferred, because the crash of a primary is the moment at which keepers are needed. An even load counts for more. */
const BURDEN = { record: 2, primary: 1 } as const;

/** A snapshot of what the nodes keep for shards other than their own. */
export class KeeperBurdens {
  readonly #topology: Topology;
  readonly #ofAll = new Map<string, number>();
  readonly #ofEarlier = new Map<string, number>();

  constructor(topology: Topology, records: readonly ShardRecord[]) {
    this.#topology = topology;
    const home = this.#headOf(topology.self);
    const shardOf = (id: string): NodeIndex => this.#headOf(topology.find(id));
    const own = records.find(({ leader }) => shardOf(leader) === home);
    for (const record of records) {
      if (record === own) continue;
      const isEarlier = own !== undefined && record.lineage < own.lineage;
      for (const node of record.keepers) {
        if (shardOf(node) === shardOf(record.leader)) continue;
        this.#ofAll.set(node, (this.#ofAll.get(node) ?? 0) + 1);
        if (isEarlier) this.#ofEarlier.set(node, (this.#ofEarlier.get(node) ?? 0) + 1);
      }
    }
  }

  /** See `DurabilityFacts.burdenOf`. */
  of(id: string, isKeeper: boolean): number {
    const topology = this.#topology;
    const node = topology.find(id);
    if (node === NO_NODE) return 0;
    // A replica that has dropped out of the members usually returns.
    if (isKeeper && this.#headOf(node) === this.#headOf(topology.self)) return 0;
    const records = (isKeeper ? this.#ofEarlier : this.#ofAll).get(id) ?? 0;
    return records * BURDEN.record + (topology.isVoter(node) ? BURDEN.primary : 0);
  }

  /** Sorts nodes by their shards in the order of the slots, beginning after this node's. Nodes without slots come last. */
  inRingOrder(nodes: readonly NodeIndex[]): NodeIndex[] {
    const topology = this.#topology;
    const slotsOf = (node: NodeIndex) => topology.slotsOf(this.#headOf(node));
    const own = slotsOf(topology.self);
    const start = own.count === 0 ? 0 : own.first;
    const distanceOf = (node: NodeIndex): number => {
      const slots = slotsOf(node);
      return slots.count === 0 ? SLOT_COUNT : (slots.first - start + SLOT_COUNT) % SLOT_COUNT;
    };
    return nodes
      .map((node) => ({ node, distance: distanceOf(node) }))
      .sort((a, b) => a.distance - b.distance)
      .map(({ node }) => node);
  }

  #headOf(node: NodeIndex): NodeIndex {
    const primary = node === NO_NODE ? NO_NODE : this.#topology.primaryOf(node);
    return primary === NO_NODE ? node : primary;
  }
}

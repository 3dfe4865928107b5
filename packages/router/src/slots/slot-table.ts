// Hot path: per command. Which nodes serve a slot.
//
// - MOVED changes its slot at once, and the next update does not undo that: its views may be older.
// - If several nodes were asked, the rank decides for each slot, and then the majority. On a tie the present owner stays.
// - A wrong owner answers with MOVED, so a mistake costs one redirection.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import type { Redirection } from '../redirections/refusal.ts';
import { ClusterNode } from './cluster-node.ts';
import { addressOf, type ClusterView, type NodeAddress, type SlotsView } from './cluster-view.ts';
import { OwnerVote } from './owner-vote.ts';
import { Shard } from './shard.ts';

/** The nodes of a cluster by slot. Learns from views and redirections. */
export class SlotTable {
  readonly #bySlot: (Shard | null)[] = new Array<Shard | null>(SLOT_COUNT).fill(null);
  #byPrimary: Map<ClusterNode, Shard> = new Map();
  #byAddress: Map<string, ClusterNode> = new Map();
  /** Slots that MOVED has changed since the last update. */
  readonly #moved: Set<number> = new Set();
  /** Nodes that a redirection has named since the last update. Views omit the target of ASK if it has no slots yet. */
  readonly #named: Set<ClusterNode> = new Set();

  /** All known nodes. */
  get nodes(): Iterable<ClusterNode> {
    return this.#byAddress.values();
  }

  /** Each shard once, for commands that concern the whole cluster. */
  get shards(): Iterable<Shard> {
    return this.#byPrimary.values();
  }

  /** The nodes that serve a slot. Null if no owner is known. */
  shardOf(slot: number): Shard | null {
    return this.#bySlot[slot];
  }

  /**
   * The node that a redirection names, or null if it contains no address. `from` is the node that has sent it.
   *
   * MOVED makes the node the owner of the slot. Refresh the table soon, because slots rarely move alone. ASK changes nothing:
   * send this one command to the node, and ASKING before it.
   */
  follow({ kind, slot, host, port }: Redirection, from: NodeAddress): ClusterNode | null {
    if (host === null) return null;
    const node = this.#nodeAt(host || from.host, port);
    this.#named.add(node);
    if (kind === 'moved') {
      const shard = this.#byPrimary.get(node) ?? new Shard(node);
      this.#byPrimary.set(node, shard);
      this.#bySlot[slot] = shard;
      this.#moved.add(slot);
    }
    return node;
  }

  /**
   * Replaces the table by the views of one or more nodes. Ignores views without slots, which come from nodes that have left
   * the cluster.
   *
   * Returns the nodes that are no longer part of the cluster. Close their connections when all replies have arrived.
   */
  update(views: readonly ClusterView[]): ClusterNode[] {
    const useful = views.filter((view) => view.length > 0);
    if (useful.length === 0) return [];
    const former = [...this.nodes];
    const vote = new OwnerVote();
    for (const view of useful) vote.add(view);
    const shards = vote.owners.map((owner) => owner && this.#shardOfView(owner));
    const indexes = new Map(shards.map((shard, index) => [shard?.primary, index]));
    const bySlot = this.#bySlot;
    const moved = this.#moved;
    let present: Shard | null = null;
    let index = -1;
    let winner = vote.winner(0, index);
    for (let slot = 0; slot < SLOT_COUNT; slot++) {
      // Neighbouring slots usually have the same owner.
      if (bySlot[slot] !== present || vote.borders[slot] === 1) {
        present = bySlot[slot];
        index = present === null ? -1 : (indexes.get(present.primary) ?? -1);
        winner = vote.winner(slot, index);
      }
      if (moved.size === 0 || !moved.has(slot)) bySlot[slot] = shards[winner];
      else if (index >= 0) bySlot[slot] = shards[index];
    }
    this.#forgetUnused();
    return former.filter((node) => this.#byAddress.get(addressOf(node)) !== node);
  }

  #shardOfView({ primary, replicas }: SlotsView): Shard {
    const [head, ...others] = [primary, ...replicas].map((view) => {
      const node = this.#nodeAt(view.host, view.port);
      node.identify(view.id ?? '');
      node.hostname = view.hostname;
      node.zone = view.zone ?? '';
      return node;
    });
    return new Shard(head, others);
  }

  #nodeAt(host: string, port: number): ClusterNode {
    const address = addressOf({ host, port });
    let node = this.#byAddress.get(address);
    if (node === undefined) {
      node = new ClusterNode(host, port);
      this.#byAddress.set(address, node);
    }
    return node;
  }

  #forgetUnused(): void {
    const used = new Set(this.#named);
    this.#byPrimary = new Map();
    let last: Shard | null = null;
    for (const shard of this.#bySlot) {
      if (shard === last || shard === null) continue;
      last = shard;
      this.#byPrimary.set(shard.primary, shard);
      for (const node of shard.nodes) used.add(node);
    }
    this.#byAddress = new Map([...used].map((node) => [addressOf(node), node]));
    this.#moved.clear();
    this.#named.clear();
  }
}

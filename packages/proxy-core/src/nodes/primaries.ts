// The primaries of the cluster, for everything that needs all of them or one that all proxies agree on.
//
// The slot table alone does not do: it learns of a new primary only when a command is redirected there, or at its next refresh.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { encodeCommand } from '@slotmesh/resp';
import { ClusterNode, readClusterView } from '@slotmesh/router';
import { decodeTextReply } from '../protocol/merge-replies.ts';
import { delay, startTask, type Task } from '../runtime/task.ts';
import type { Turn } from '../runtime/turn.ts';
import { callSlot, type Routing } from './call-slot.ts';
import { addressOf, listMembers } from './members.ts';
import type { NamedNetwork } from './named-network.ts';

const CLUSTER_SLOTS: Uint8Array = encodeCommand(['CLUSTER', 'SLOTS']);
/** Two refreshes of the slot table are at most a second apart. */
const REFRESH_MS_MAX = 2_000;
const TABLE_CHECK_MS = 10;

interface WatchedCluster extends Routing {
  readonly namedNetwork: NamedNetwork;
  readonly turn: Turn;
  /** The slot table may be wrong. */
  refresh(): void;
}

/** Something that depends on the primaries. */
export interface PrimariesWatcher {
  /** Whether it must learn of every primary within a second. Then a node is asked that often. */
  readonly needsAllPrimaries: boolean;
  /** The hub has changed, or {@link Primaries.reachable} has. */
  primariesChanged(): void;
}

export class Primaries {
  readonly watchers: Set<PrimariesWatcher> = new Set();
  readonly #cluster: WatchedCluster;
  /** Primaries without slots at the last poll, by address. */
  #empty: Map<string, ClusterNode> = new Map();
  #isPolling = false;
  /** The state of which the watchers were notified last. */
  #notified = '';
  #isComparing = false;

  constructor(cluster: WatchedCluster) {
    this.#cluster = cluster;
  }

  /**
   * A slot of the hub: the node that has all subscriptions to channels and gets every PUBLISH, so that it counts the receivers. It is
   * the owner of the highest slot that can be reached, which every proxy finds by itself.
   */
  hubSlot(): number {
    const { table } = this.#cluster;
    for (let slot = SLOT_COUNT - 1; slot >= 0; slot--) {
      if (table.shardOf(slot)?.primary.isReachable) return slot;
    }
    return SLOT_COUNT - 1;
  }

  /** Null if no node is known. */
  get hub(): ClusterNode | null {
    return this.#cluster.table.shardOf(this.hubSlot())?.primary ?? null;
  }

  /** The primaries that can be reached, also those without slots. */
  get reachable(): ClusterNode[] {
    const shards = [...this.#cluster.table.shards];
    const owners = new Map(shards.map(({ primary }) => [addressOf(primary), primary]));
    // After a failover MOVED names the replica, and the table keeps the former primary until it is refreshed.
    const current = shards.filter(
      ({ replicas }) => !replicas.some((one) => owners.has(addressOf(one))),
    );
    const empty = [...this.#empty.values()].filter((node) => !owners.has(addressOf(node)));
    return [...current.map(({ primary }) => primary), ...empty].filter((node) => node.isReachable);
  }

  /** Whether a node has no slots any more, or the table has some of them at its replica. */
  isReplaced(node: ClusterNode): boolean {
    const shards = [...this.#cluster.table.shards];
    const owners = new Set(shards.map(({ primary }) => addressOf(primary)));
    const shard = shards.find(({ primary }) => addressOf(primary) === addressOf(node));
    return shard?.replicas.some((one) => owners.has(addressOf(one))) ?? true;
  }

  readonly isEmptyPrimary = (node: ClusterNode): boolean => this.#empty.has(addressOf(node));

  /** Notifies the watchers at the end of the turn, if something has changed. */
  compare(): void {
    if (this.#isComparing) return;
    this.#isComparing = true;
    this.#cluster.turn.defer(() => {
      this.#isComparing = false;
      const state = [this.hub, ...this.reachable].map((node) => node && addressOf(node)).join();
      if (state === this.#notified) return;
      this.#notified = state;
      for (const watcher of this.watchers) watcher.primariesChanged();
    });
  }

  /** Call this regularly. Asks a node for the primaries, if the caller or a watcher needs them. */
  check(isNeeded: boolean): void {
    this.compare();
    if (this.#isPolling) return;
    if (isNeeded || [...this.watchers].some((one) => one.needsAllPrimaries)) {
      startTask(this.#cluster.turn, this.#poll());
    } else this.#empty.clear();
  }

  *#poll(): Task<void> {
    this.#isPolling = true;
    const listed = yield* listMembers(this.#cluster, this.hubSlot());
    const members = listed?.filter(({ hasFailed }) => !hasFailed);
    this.#isPolling = false;
    if (members !== undefined) this.#cluster.namedNetwork.learn(members);
    const empty = members?.filter(({ role }) => role === 'emptyPrimary') ?? [];
    this.#empty = new Map(
      empty.map((one) => [addressOf(one), new ClusterNode(one.host, one.port)]),
    );
    const owners = members?.filter(({ role }) => role === 'primary').map(addressOf);
    if (owners === undefined || !this.#areKnown(owners)) this.#cluster.refresh();
    this.compare();
  }

  /** Ends when the slot table has every primary with slots that a node knows of now, or when the nodes do not agree on them. */
  *update(): Task<void> {
    const cluster = this.#cluster;
    const slot = this.hubSlot();
    const reply = decodeTextReply(yield* callSlot(cluster, slot, CLUSTER_SLOTS));
    if (!Array.isArray(reply)) return;
    const view = readClusterView(reply, { host: cluster.table.shardOf(slot)?.primary.host ?? '' });
    const owners = view.map(({ primary }) => addressOf(primary));
    const giveUpAtMs = cluster.time.monotonicMs() + REFRESH_MS_MAX;
    while (!this.#areKnown(owners) && cluster.time.monotonicMs() < giveUpAtMs) {
      cluster.refresh();
      yield* delay(TABLE_CHECK_MS);
    }
  }

  /** Whether the slot table has exactly these primaries. */
  #areKnown(addresses: readonly string[]): boolean {
    const known = [...this.#cluster.table.shards].map(({ primary }) => addressOf(primary));
    const given = new Set(addresses);
    return known.length === given.size && known.every((address) => given.has(address));
  }
}

// What the keepers' election asks, answered from the bus, from replication and from the state of the files.

import type { ElectionFacts } from '@slotmesh/durability';
import { NO_NODE, type NodeIndex, StatusBit } from '@slotmesh/topology';
import type { DiskHealth } from './disk-health.ts';
import type { DurableParts } from './parts.ts';

/** Enough for a replica to reach its primary after its start. */
const START_MS = 2000;

export class ServerElectionFacts implements ElectionFacts {
  readonly #parts: DurableParts;
  readonly #disk: DiskHealth;
  /** The voters that have no link to this node, and since when. */
  readonly #unlinkedMs = new Map<string, number>();
  #startedMs: number | null = null;

  constructor(parts: DurableParts, disk: DiskHealth) {
    this.#parts = parts;
    this.#disk = disk;
  }

  tick(): void {
    const { cluster, server } = this.#parts;
    const { topology } = cluster;
    this.#startedMs ??= server.clocks.clusterNow();
    // A replica applies nothing during a script, so its primary may resign for want of it, as before its start.
    if (server.processor.availability.isBusy) this.#startedMs = server.clocks.clusterNow();
    const former = new Map(this.#unlinkedMs);
    this.#unlinkedMs.clear();
    for (const node of topology.nodes()) {
      if (node === topology.self || !topology.isVoter(node)) continue;
      if (cluster.core.hasLinkFrom(node) || this.#replicatesWith(node)) continue;
      const id = topology.idOf(node);
      this.#unlinkedMs.set(id, former.get(id) ?? server.clocks.clusterNow());
    }
  }

  primary(): string | null {
    const { topology } = this.#parts.cluster;
    const primary = topology.primaryOf(topology.self);
    return primary !== NO_NODE && topology.isVoter(primary) ? topology.idOf(primary) : null;
  }

  /** Hot path in the mode. */
  lossOf(id: string): 'refused' | 'silent' | null {
    const { topology, core } = this.#parts.cluster;
    const node = topology.find(id);
    if (node === NO_NODE) return null;
    if (core.isRefusedBy(node) && !this.#replicatesWith(node)) return 'refused';
    return this.#isSilent(node) || this.#isStuckInStart(id) ? 'silent' : null;
  }

  /** A node answers PINGs as soon as it listens, and opens links only when its files are loaded and saved. On a disk that hangs, that is never. */
  #isStuckInStart(id: string): boolean {
    const { cluster, server } = this.#parts;
    const sinceMs = this.#unlinkedMs.get(id);
    if (sinceMs === undefined) return false;
    return server.clocks.clusterNow() - sinceMs > cluster.core.options.nodeTimeoutMs;
  }

  /** A member whose bus port alone is blocked still acknowledges. It would leave and join for ever. */
  #replicatesWith(node: NodeIndex): boolean {
    const { cluster, server } = this.#parts;
    const { topology } = cluster;
    if (node === topology.primaryOf(topology.self)) return server.replication.isLinkUp;
    return server.replication.machine.hasReplica(topology.idOf(node));
  }

  /** The flag FAIL alone may be another node's opinion, or outlast the failure. */
  #isSilent(node: NodeIndex): boolean {
    const { cluster, server } = this.#parts;
    const { topology, core } = cluster;
    if (!topology.isPfail(node) && !topology.isFail(node)) return false;
    const pingSentMs = topology.pingSentMs(node);
    const sinceMs = Math.max(pingSentMs, topology.dataReceivedMs(node));
    return pingSentMs !== 0 && server.clocks.clusterNow() - sinceMs > core.options.nodeTimeoutMs;
  }

  compareCopy(id: string): number | null {
    const { topology, copies } = this.#parts.cluster;
    const node = topology.find(id);
    return node === NO_NODE ? null : (copies?.compareCopy(node) ?? null);
  }

  mayStand(): boolean {
    const { cluster, server } = this.#parts;
    const isWilling = !cluster.core.options.replicaNoFailover && !server.persistence.isEnding;
    // It could not serve, and has not applied all that it has received.
    if (server.processor.availability.isBusy) return false;
    return isWilling && cluster.saveError === null && !cluster.isLoading && !this.awaitsLoad;
  }

  /** After a power failure the members compare their copies when all have loaded. A winner before that would cost a better copy a snapshot. */
  get awaitsLoad(): boolean {
    const { topology, copies, durable } = this.#parts.cluster;
    if (!copies?.isInDoubt) return false;
    const members = durable?.machine.record?.members ?? [];
    return members.some(({ node }) => copies.awaitsLoadOf(topology.find(node)));
  }

  hasJustStarted(): boolean {
    const { cluster, server } = this.#parts;
    const { topology } = cluster;
    const primary = topology.primaryOf(topology.self);
    if (primary !== NO_NODE && topology.hasStatus(primary, StatusBit.steppedDown)) return false;
    return this.#startedMs === null || server.clocks.clusterNow() - this.#startedMs < START_MS;
  }

  hasSteppedDown(): boolean {
    return this.#parts.cluster.core.hasSteppedDown;
  }

  isStuckInScript(): boolean {
    return this.#parts.server.slowScripts.isOverdue;
  }

  isDiskFailing(): boolean {
    return this.#disk.isFailing;
  }
}

// What the rules of durable writes ask, answered from the cluster's table and from replication.

import type { SlotSet } from '@slotmesh/crc16-slots';
import type { DurabilityFacts, Member, Place, Register, ShardRecord } from '@slotmesh/durability';
import { type LinkId, NO_NODE, type NodeIndex, StatusBit } from '@slotmesh/topology';
import type { DataIdentity } from './data-identity.ts';
import type { DiskHealth } from './disk-health.ts';
import { KeeperBurdens } from './keeper-burdens.ts';
import type { DurableParts } from './parts.ts';
import { brokenSetting } from './settings.ts';

/** A replica that works sends something every second. */
const ADVANCED_MS = 1200;
/** A cache serves nothing while it waits for an absent member, so it waits only for this share of the patience. */
const PATIENCE_SHARE = 0.1;

export class ShardFacts implements DurabilityFacts {
  /** Until the data are loaded this node is only a keeper. */
  isLoaded = false;
  readonly #parts: DurableParts;
  readonly #identity: DataIdentity;
  readonly #disk: DiskHealth;
  /** The nodes that were reachable at the last {@link look}, with their links. */
  #links = new Map<string, LinkId>();
  /** The places of all nodes at the last {@link look}. The rules ask for them in every batch. */
  #places = new Map<string, Place>();
  #burdens: KeeperBurdens | null = null;
  /** All that the last {@link look} depended on. It rarely changes between two ticks. */
  #seen: readonly unknown[] = [];
  #shared: ReadonlyMap<string, Register> | null = null;

  constructor(parts: DurableParts, identity: DataIdentity, disk: DiskHealth) {
    this.#parts = parts;
    this.#identity = identity;
    this.#disk = disk;
  }

  /** Updates {@link reachableNodes}. Returns the nodes that have a new link. */
  look(records: readonly ShardRecord[]): string[] {
    const { topology, core } = this.#parts.cluster;
    const { self } = topology;
    const reachable = [...topology.nodes()].filter(
      (node) => node !== self && core.reachesOwnKind(node) && !this.#isFailing(node),
    );
    const seen = [
      records,
      topology.revision,
      ...reachable.map((node) => topology.outboundLink(node)),
    ];
    const before = this.#seen;
    if (seen.length === before.length && seen.every((one, i) => one === before[i])) return [];
    this.#seen = seen;
    this.#burdens = new KeeperBurdens(topology, records);
    const nodes = this.#burdens.inRingOrder(reachable);
    this.#places = new Map();
    for (const node of topology.nodes()) {
      const { availabilityZone: zone, machine = '' } = topology.labelsOf(node);
      this.#places.set(topology.idOf(node), { host: topology.addressOf(node).host, machine, zone });
    }
    const former = this.#links;
    this.#links = new Map(nodes.map((node) => [topology.idOf(node), topology.outboundLink(node)]));
    return [...this.#links].filter(([id, link]) => former.get(id) !== link).map(([id]) => id);
  }

  /** Puts the versions of the records into the digest that heartbeats carry. */
  share(registers: ReadonlyMap<string, Register>): void {
    if (registers === this.#shared) return;
    this.#shared = registers;
    const versions = [...registers.values()].map(
      ({ chosen }) => `${chosen.shard} ${chosen.term} ${chosen.version}`,
    );
    this.#parts.cluster.core.share(versions.sort().join());
  }

  hasSameRecords(id: string): boolean {
    const { topology, core } = this.#parts.cluster;
    return core.agreesWith(topology.find(id));
  }

  self(): Member {
    const { topology } = this.#parts.cluster;
    const { id: dataId, formerIds } = this.#identity;
    return { node: topology.idOf(topology.self), dataId, formerIds };
  }

  slots(): SlotSet {
    const { topology } = this.#parts.cluster;
    return topology.slotsOf(this.#primaryOrSelf(topology.self));
  }

  isPrimary(): boolean {
    const { cluster, server } = this.#parts;
    const { topology } = cluster;
    return (
      this.isLoaded && topology.isPrimary(topology.self) && server.replication.role === 'primary'
    );
  }

  mayLead(): boolean {
    const { cluster, server } = this.#parts;
    const { topology } = cluster;
    const isAlone = topology.isVoter(topology.self) || this.primaryWithSlots() === NO_NODE;
    return isAlone && !cluster.core.withholdsData && brokenSetting(server.config) === null;
  }

  lacksLease(): boolean {
    return this.#parts.cluster.lacksLease;
  }

  isEnding(): boolean {
    return this.#parts.server.persistence.isEnding;
  }

  isDiskHanging(): boolean {
    return this.#disk.isHanging;
  }

  mayAcknowledge(): boolean {
    return this.#identity.acknowledges !== 'nothing';
  }

  isPrimaryFailing(): boolean {
    const { topology } = this.#parts.cluster;
    const primary = topology.primaryOf(topology.self);
    if (!this.isLoaded || primary === NO_NODE) return false;
    // A primary without slots neither steps down nor is replaced by an election: see empty-shard.ts.
    if (!topology.isVoter(primary) && !this.#parts.server.replication.isLinkUp) return true;
    return this.#isFailing(primary) || topology.hasStatus(primary, StatusBit.steppedDown);
  }

  offset(): number {
    return this.#parts.server.replication.offset;
  }

  markOffset(): number {
    return this.#parts.server.replication.machine.markOffset;
  }

  isStreamHeld(): boolean {
    return this.#parts.server.processor.availability.isBusy;
  }

  replicas(): string[] {
    const { topology } = this.#parts.cluster;
    return topology.replicasOf(topology.self).map((node) => topology.idOf(node));
  }

  shardNodes(): string[] {
    const { topology } = this.#parts.cluster;
    const { self } = topology;
    const isLeftBehind = (node: NodeIndex): boolean =>
      topology.shardIdOf(node) === topology.shardIdOf(self) &&
      !topology.isVoter(this.#primaryOrSelf(node));
    const nodes = [...topology.nodes()].filter((node) => node !== self && isLeftBehind(node));
    return [...new Set([...this.replicas(), ...nodes.map((node) => topology.idOf(node))])];
  }

  isOfShard(id: string): boolean {
    const { topology } = this.#parts.cluster;
    const node = topology.find(id);
    if (node === NO_NODE) return false;
    // A new replica of a primary without slots may not have its shard id yet.
    if (node === topology.primaryOf(topology.self)) return true;
    return topology.shardIdOf(node) === topology.shardIdOf(topology.self);
  }

  /** The data id under which the record of its slots lists this primary; null if there is none, or if this is a replica. */
  listedDataId(records: readonly ShardRecord[]): string | null {
    const { topology } = this.#parts.cluster;
    const record = records.find(({ slots }) => slots.intersects(topology.slotsOf(topology.self)));
    const self = topology.idOf(topology.self);
    return record?.members.find(({ node }) => node === self)?.dataId ?? null;
  }

  /** A primary of this shard that has slots, or NO_NODE. */
  primaryWithSlots(): NodeIndex {
    const { topology } = this.#parts.cluster;
    const isIt = (node: NodeIndex): boolean =>
      topology.isVoter(node) && this.isOfShard(topology.idOf(node));
    return [...topology.nodes()].find(isIt) ?? NO_NODE;
  }

  reachableNodes(): string[] {
    return [...this.#links.keys()];
  }

  isGone(id: string): boolean {
    const { topology } = this.#parts.cluster;
    const node = topology.find(id);
    if (node === NO_NODE || topology.isFail(node)) return true;
    // Without a majority of the voters no node is ever marked as failed.
    return topology.isPfail(node) && topology.census.reachableVoters < topology.census.majority;
  }

  isLoading(id: string): boolean {
    const { topology, loads } = this.#parts.cluster;
    return loads?.isLoading(topology.find(id)) ?? false;
  }

  isReplicaCatchingUp(): boolean {
    const { replication, clocks } = this.#parts.server;
    return replication.machine.hasReplicaAdvancedSince(clocks.clusterNow() - ADVANCED_MS);
  }

  isRolledBack(): boolean {
    return this.#identity.isRolledBack && this.isPrimary();
  }

  isDisposable(): boolean {
    return this.#parts.server.config.isOn('slotmesh-disposable');
  }

  /**
   * Another node answers at its address. Or a blank node stands in for it: one that alone shares its host name and port, as a pod does
   * that has lost its volume, or a spare node of `--join`.
   */
  isReplaced(id: string): boolean {
    const { topology } = this.#parts.cluster;
    const node = topology.find(id);
    if (node === NO_NODE || !this.#isFailing(node) || topology.pingSentMs(node) === 0) return false;
    if (topology.hasStatus(node, StatusBit.noAddress)) return true;
    if (this.#hasSpareFor(node)) return true;
    const { hostname } = topology.labelsOf(node);
    const namesakes = [...topology.nodes()].filter(
      (other) =>
        !this.#isFailing(other) &&
        topology.labelsOf(other).hostname === hostname &&
        topology.addressOf(other).busPort === topology.addressOf(node).busPort,
    );
    if (hostname === '' || namesakes.length !== 1) return false;
    return this.#isBlank(namesakes[0]);
  }

  /** The automation replaces no node while a shard is down. Each absent node needs its own spare. */
  #hasSpareFor(node: NodeIndex): boolean {
    const { topology } = this.#parts.cluster;
    const { config, clocks } = this.#parts.server;
    const absentMs = clocks.clusterNow() - topology.pingSentMs(node);
    const patienceMs = 1000 * config.number('slotmesh-join-patience') * PATIENCE_SHARE;
    if (config.text('slotmesh-join') === '' || absentMs < patienceMs) return false;
    const nodes = [...topology.nodes()].filter(
      (one) => !topology.hasStatus(one, StatusBit.handshake),
    );
    const absent = nodes.filter((one) => this.#isFailing(one));
    const spares = nodes.filter((one) => !this.#isFailing(one) && this.#isBlank(one));
    return spares.length >= absent.length;
  }

  #isBlank(node: NodeIndex): boolean {
    const { topology } = this.#parts.cluster;
    return topology.isPrimary(node) && !topology.isVoter(node);
  }

  isUnknown(id: string): boolean {
    return this.#parts.cluster.topology.find(id) === NO_NODE;
  }

  placeOf(id: string): Place | undefined {
    return this.#places.get(id);
  }

  burdenOf(id: string, isKeeper: boolean): number {
    return this.#burdens?.of(id, isKeeper) ?? 0;
  }

  /** Whether a primary that has stepped down or failed has this node's config epoch. It takes no other one, so the two could claim the same slots for ever. */
  isTied(): boolean {
    const { topology } = this.#parts.cluster;
    const epoch = topology.configEpochOf(topology.self);
    return [...topology.nodes()].some(
      (node) =>
        (topology.hasStatus(node, StatusBit.steppedDown) || this.#isFailing(node)) &&
        topology.isPrimary(node) &&
        topology.configEpochOf(node) === epoch,
    );
  }

  #primaryOrSelf(node: NodeIndex): NodeIndex {
    const primary = this.#parts.cluster.topology.primaryOf(node);
    return primary === NO_NODE ? node : primary;
  }

  #isFailing(node: NodeIndex): boolean {
    const { topology } = this.#parts.cluster;
    return topology.isPfail(node) || topology.isFail(node);
  }
}

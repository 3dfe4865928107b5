// The one table that all rules of a node share: the members with their role and health, the owner
// of each slot, and the epochs. The table keeps its own invariants. Rules read it freely and change
// it only through its methods.
//
// In a simulation each of a thousand nodes knows a thousand. So the state of nodes is in typed
// columns indexed by NodeIndex. Addresses, labels and slot bitmaps are immutable objects that equal
// tables share.

import { SLOT_COUNT, SlotSet } from '@slotmesh/crc16-slots';
import { Census } from './census.ts';
import { HOT_FIELDS, Hot, NodeColumns, StatusBit } from './columns.ts';
import { TopologyError } from './errors.ts';
import { FailureReports } from './failure-reports.ts';
import { IdHints, type NamedNode } from './id-hints.ts';
import { type Handover, TopologyImage } from './image.ts';
import {
  type LinkId,
  type NewNode,
  NO_LABELS,
  NO_LINK,
  NO_NODE,
  type NodeAddress,
  type NodeIndex,
  type NodeLabels,
  type Succession,
} from './node.ts';
import { NodeTimes } from './node-times.ts';
import { RowIterator } from './row-iterator.ts';

const UNOWNED = 0xffff;

/** The slot table holds 16-bit numbers. */
export const NODES_MAX = 0xfffe;

/** The table of a cluster as one node knows it: nodes, slots and epochs. */
export class Topology extends NodeTimes {
  /** The node whose table this is. */
  readonly self: NodeIndex;
  /** The greatest epoch that this node knows. */
  currentEpoch = 0;
  /** The last epoch in which this node voted. */
  lastVoteEpoch = 0;
  /** False if {@link lastVoteEpoch} was lost, or if this node has a new identity and may have voted under the old one. */
  hasVoteMemory = true;
  /** This node has had neither slots nor a primary since CLUSTER RESET or REPLICATE NO ONE. Its RDB file may still hold keys of its former shard. */
  wasReset = false;
  /** They are saved, so that a node that restarts asks the target before it serves the slots. */
  handovers: readonly Handover[] = [];
  /** Addresses that members have had, the latest first. A member without an address may be at one of them. */
  formerAddresses: readonly NodeAddress[] = [];
  /** The election of this node, while the primary that it replaced may still vote; otherwise null. */
  succession: Succession | null = null;
  /** Whether the cluster is served, as this node sees it. */
  clusterState: 'ok' | 'fail' = 'fail';
  /**
   * Increases with each change of members, roles, flags, addresses, slots, epochs and outbound
   * links. Times, inbound links, the cluster's state and the current epoch do not change it.
   * Offsets do only if they change from or to 0, because CLUSTER SLOTS leaves out replicas without
   * data.
   */
  revision = 0;
  /** Increases when the id or the address of an existing row may have changed. */
  nameRevision = 0;

  readonly #columns: NodeColumns;
  #pfailCount = 0;
  #linkedCount = 0;
  readonly #census = new Census();
  /** Increases with each change of roles or slots, which decide who votes. */
  #voterRevision = 0;
  readonly #indexById = new Map<string, NodeIndex>();
  readonly #idHints = new IdHints();
  readonly #slotOwner = new Uint16Array(SLOT_COUNT).fill(UNOWNED);
  /** Keyed by the failing node. Nodes without reports are missing. */
  readonly #failureReports = new Map<NodeIndex, FailureReports>();
  readonly #migrating = new Map<number, NodeIndex>();
  readonly #importing = new Map<number, NodeIndex>();
  /** Slots that their owner no longer announces. */
  #relinquished: SlotSet = SlotSet.EMPTY;

  constructor(self: NewNode) {
    const columns = new NodeColumns();
    super(columns);
    this.#columns = columns;
    this.self = this.addNode(self);
  }

  /** The number of nodes in the table, including this one and those in handshake. */
  get size(): number {
    return this.#indexById.size;
  }

  /** One above the largest index in use: `for (let i = 0; i < limit; i++) if (has(i)) ...`. */
  get indexLimit(): number {
    return this.#columns.limit;
  }

  has(node: NodeIndex): boolean {
    return this.#columns.isUsed(node);
  }

  /** All nodes, by index. The table may be changed during the iteration. */
  nodes(): IterableIterator<NodeIndex> {
    return new RowIterator(this.#columns);
  }

  /** The node with this id, or {@link NO_NODE}. */
  find(id: string): NodeIndex {
    const hints = this.#idHints;
    const place = hints.placeOf(id);
    const hint = hints.at(place);
    if (this.#columns.id[hint] === id && this.has(hint)) return hint;
    const node = this.#indexById.get(id) ?? NO_NODE;
    if (node !== NO_NODE) hints.set(place, node);
    return node;
  }

  /** Loads rows into the processor's cache: see `NodeColumns.prefetch`. */
  prefetch(rows: Int32Array, count: number): void {
    this.#columns.prefetch(rows, count);
  }

  /**
   * Looks up the rows of many nodes at once, and loads them into the processor's cache. {@link
   * NO_NODE} means that the hint was wrong; then {@link find} has to be used.
   */
  findByHint(nodes: readonly NamedNode[], rows: Int32Array): void {
    const { id, status } = this.#columns;
    this.#idHints.findByHint(nodes, rows);
    for (let i = 0; i < nodes.length; i++) {
      const row = rows[i];
      const isRight = id[row] === nodes[i].node && (status[row] & StatusBit.used) !== 0;
      if (!isRight) rows[i] = NO_NODE;
    }
    this.#columns.prefetch(rows, nodes.length);
  }

  /**
   * Adds a node, as a primary without slots. Throws {@link TopologyError} if the id is taken or the
   * table is full.
   */
  addNode(entry: NewNode): NodeIndex {
    if (this.#indexById.has(entry.id)) {
      throw new TopologyError('DUPLICATE_NODE', `node ${entry.id} is in the table already`);
    }
    if (this.size >= NODES_MAX) {
      throw new TopologyError('TOO_MANY_NODES', `the table is full at ${NODES_MAX} nodes`);
    }
    const node = this.#columns.take(entry) as NodeIndex;
    const columns = this.#columns;
    columns.id[node] = entry.id;
    columns.address[node] = entry.address;
    columns.labels[node] = entry.labels ?? NO_LABELS;
    columns.shardId[node] = entry.shardId ?? '';
    columns.createdMs[node] = entry.createdMs;
    columns.configEpoch[node] = entry.configEpoch ?? 0;
    this.currentEpoch = Math.max(this.currentEpoch, columns.configEpoch[node]);
    columns.status[node] = StatusBit.used | (entry.handshake ? StatusBit.handshake : 0);
    this.#indexById.set(entry.id, node);
    this.#idHints.fit(columns.limit);
    this.revision++;
    return node;
  }

  /**
   * Removes a node. Its slots become unassigned, its replicas lose their primary, and its failure
   * reports are deleted.
   */
  removeNode(node: NodeIndex): void {
    this.#require(node);
    if (node === this.self)
      throw new TopologyError('NOT_ALLOWED', 'a table cannot lose its own node');
    this.unassignSlots(this.slotsOf(node));
    for (const other of this.nodes()) {
      if (this.#columns.primary[other] === node) this.#columns.primary[other] = NO_NODE;
    }
    for (const marks of [this.#migrating, this.#importing]) {
      for (const [slot, peer] of marks) if (peer === node) marks.delete(slot);
    }
    if (this.isPfail(node)) this.#pfailCount--;
    if (this.isLinked(node)) this.#linkedCount--;
    this.#failureReports.delete(node);
    for (const reports of this.#failureReports.values()) reports.delete(node);
    this.#indexById.delete(this.#columns.id[node]);
    if (this.succession?.predecessor === node) this.succession = null;
    this.#columns.release(node);
    this.nameRevision++;
    this.revision++;
  }

  idOf(node: NodeIndex): string {
    return this.#columns.id[node];
  }

  /** Changes a node's id, at the end of a handshake and by CLUSTER RESET HARD. */
  renameNode(node: NodeIndex, id: string): void {
    this.#require(node);
    if (this.#indexById.has(id)) {
      throw new TopologyError('DUPLICATE_NODE', `node ${id} is in the table already`);
    }
    this.#indexById.delete(this.#columns.id[node]);
    this.#columns.id[node] = id;
    this.#indexById.set(id, node);
    this.nameRevision++;
    this.revision++;
  }

  addressOf(node: NodeIndex): NodeAddress {
    return this.#columns.address[node];
  }

  setAddress(node: NodeIndex, address: NodeAddress): void {
    this.#columns.address[node] = address;
    this.nameRevision++;
    this.revision++;
  }

  labelsOf(node: NodeIndex): NodeLabels {
    return this.#columns.labels[node];
  }

  setLabels(node: NodeIndex, labels: NodeLabels): void {
    this.#columns.labels[node] = labels;
    this.revision++;
  }

  /** '' = unknown. */
  shardIdOf(node: NodeIndex): string {
    return this.#columns.shardId[node];
  }

  setShardId(node: NodeIndex, shardId: string): void {
    this.#columns.shardId[node] = shardId;
    this.revision++;
  }

  isReplica(node: NodeIndex): boolean {
    return (this.#columns.status[node] & StatusBit.replica) !== 0;
  }

  isPrimary(node: NodeIndex): boolean {
    return !this.isReplica(node);
  }

  /**
   * Whether the node is a primary with at least one slot. Only such nodes vote, and only their
   * failure reports count.
   */
  isVoter(node: NodeIndex): boolean {
    return this.isPrimary(node) && this.slotsOf(node).count > 0;
  }

  /** The primary that a replica follows. {@link NO_NODE} for a primary, and if it is unknown. */
  primaryOf(node: NodeIndex): NodeIndex {
    return this.#columns.primary[node] as NodeIndex;
  }

  /** The direct replicas of a primary, by index. */
  replicasOf(primary: NodeIndex): NodeIndex[] {
    const replicas: NodeIndex[] = [];
    for (const node of this.nodes()) if (this.primaryOf(node) === primary) replicas.push(node);
    return replicas;
  }

  setPrimary(node: NodeIndex): void {
    this.setStatus(node, StatusBit.replica, false);
    this.#setPrimaryOf(node, NO_NODE);
    this.revision++;
  }

  /** A primary may receive spare replicas from its first replica on, until its last one has left. */
  #setPrimaryOf(node: NodeIndex, primary: NodeIndex): void {
    const former = this.primaryOf(node);
    this.#columns.primary[node] = primary;
    if (primary !== NO_NODE) this.setStatus(primary, StatusBit.migrateTo, true);
    if (former === NO_NODE || former === primary || this.replicasOf(former).length > 0) return;
    this.setStatus(former, StatusBit.migrateTo, false);
  }

  /**
   * Makes a node a replica of `primary`; {@link NO_NODE} = of an unknown one. The slots of the node
   * become unassigned. Throws {@link TopologyError} if this would close a cycle.
   */
  setReplicaOf(node: NodeIndex, primary: NodeIndex): void {
    this.#require(node);
    if (primary !== NO_NODE) this.#require(primary);
    for (let above = primary; above !== NO_NODE; above = this.primaryOf(above)) {
      if (above === node) {
        throw new TopologyError('REPLICATION_CYCLE', `${this.idOf(node)} would replicate itself`);
      }
    }
    this.unassignSlots(this.slotsOf(node));
    this.setStatus(node, StatusBit.replica, true);
    this.#setPrimaryOf(node, primary);
    if (node === this.self) this.succession = null;
    this.revision++;
  }

  /** Whether a {@link StatusBit} is set. */
  hasStatus(node: NodeIndex, bit: number): boolean {
    return (this.#columns.status[node] & bit) !== 0;
  }

  /** All {@link StatusBit}s of a row; 0 if there is no such row. Below {@link STATUS_LIMIT}. */
  statusOf(node: NodeIndex): number {
    return this.#columns.status[node] ?? 0;
  }

  /** Sets or clears a {@link StatusBit}. Returns true if it changed. */
  setStatus(node: NodeIndex, bit: number, on: boolean): boolean {
    const before = this.#columns.status[node];
    const after = on ? before | bit : before & ~bit;
    if (after === before) return false;
    this.#census.subtract(this.#columns, node);
    this.#columns.status[node] = after;
    this.#census.add(this.#columns, node);
    if (bit === StatusBit.pfail) this.#pfailCount += on ? 1 : -1;
    if (bit === StatusBit.replica) this.#voterRevision++;
    this.revision++;
    return true;
  }

  isPfail(node: NodeIndex): boolean {
    return this.hasStatus(node, StatusBit.pfail);
  }

  isFail(node: NodeIndex): boolean {
    return this.hasStatus(node, StatusBit.fail);
  }

  /** The number of nodes that are marked pfail. */
  get pfailCount(): number {
    return this.#pfailCount;
  }

  /** The number of voters and of served slots. */
  get census(): Readonly<Census> {
    return this.#census;
  }

  /** Marks a node as possibly failing, unless it is already marked as failed. */
  markPfail(node: NodeIndex): boolean {
    return !this.isFail(node) && this.setStatus(node, StatusBit.pfail, true);
  }

  /** Marks a node as failed. */
  markFail(node: NodeIndex, nowMs: number): void {
    this.setStatus(node, StatusBit.pfail, false);
    if (this.setStatus(node, StatusBit.fail, true)) this.#columns.failTimeMs[node] = nowMs;
  }

  clearPfail(node: NodeIndex): boolean {
    return this.setStatus(node, StatusBit.pfail, false);
  }

  clearFail(node: NodeIndex): boolean {
    return this.setStatus(node, StatusBit.fail, false);
  }

  /** Notes that `reporter` sees `node` failing. Returns true if it had not reported that before. */
  addFailureReport(node: NodeIndex, reporter: NodeIndex, nowMs: number): boolean {
    let reports = this.#failureReports.get(node);
    if (reports === undefined) {
      reports = new FailureReports();
      this.#failureReports.set(node, reports);
    }
    if (!this.isVoter(reporter)) reports.voterRevision = -1;
    return reports.set(reporter, nowMs);
  }

  /** Deletes the report of a node. Returns true if there was one. */
  removeFailureReport(node: NodeIndex, reporter: NodeIndex): boolean {
    if (this.#failureReports.size === 0) return false;
    const reports = this.#failureReports.get(node);
    if (reports === undefined || !reports.delete(reporter)) return false;
    if (reports.size === 0) this.#failureReports.delete(node);
    return true;
  }

  /** The number of reports that are not older than `oldestMs`. Older ones are deleted. */
  failureReportCount(node: NodeIndex, oldestMs: number): number {
    if (this.#failureReports.size === 0) return 0;
    const reports = this.#failureReports.get(node);
    if (reports === undefined) return 0;
    reports.dropBefore(oldestMs);
    if (reports.size === 0) this.#failureReports.delete(node);
    return reports.size;
  }

  /**
   * Deletes the reports of nodes that do not vote (any more). To be called before {@link
   * failureReportCount} if a majority of voters matters.
   */
  dropReportsOfNonVoters(node: NodeIndex): void {
    const reports = this.#failureReports.get(node);
    if (reports === undefined || reports.voterRevision === this.#voterRevision) return;
    for (const reporter of reports.reporters()) {
      if (!this.isVoter(reporter)) reports.delete(reporter);
    }
    reports.voterRevision = this.#voterRevision;
    if (reports.size === 0) this.#failureReports.delete(node);
  }

  /** The config epoch of a node. For a replica: its primary's, as the replica last announced it. */
  configEpochOf(node: NodeIndex): number {
    return this.#columns.configEpoch[node];
  }

  setConfigEpoch(node: NodeIndex, epoch: number): void {
    this.#columns.configEpoch[node] = epoch;
    if (epoch > this.currentEpoch) this.currentEpoch = epoch;
    this.revision++;
  }

  /** The greatest epoch in the table, including the current one. */
  maxEpoch(): number {
    let max = this.currentEpoch;
    for (const node of this.nodes()) max = Math.max(max, this.configEpochOf(node));
    return max;
  }

  offsetOf(node: NodeIndex): number {
    return this.#columns.offset[node];
  }

  setOffset(node: NodeIndex, offset: number): void {
    if ((this.#columns.offset[node] === 0) !== (offset === 0)) this.revision++;
    this.#columns.offset[node] = offset;
  }

  /** The link that this node opened to `node`. {@link inboundLink} is the one that `node` opened. */
  outboundLink(node: NodeIndex): LinkId {
    return this.#columns.hot[node * HOT_FIELDS + Hot.outboundLink] as LinkId;
  }

  setOutboundLink(node: NodeIndex, link: LinkId): void {
    this.#linkedCount += (link === NO_LINK ? 0 : 1) - (this.isLinked(node) ? 1 : 0);
    this.#columns.hot[node * HOT_FIELDS + Hot.outboundLink] = link;
    this.revision++;
  }

  inboundLink(node: NodeIndex): LinkId {
    return this.#columns.inboundLink[node] as LinkId;
  }

  setInboundLink(node: NodeIndex, link: LinkId): void {
    this.#columns.inboundLink[node] = link;
  }

  isLinked(node: NodeIndex): boolean {
    return this.outboundLink(node) !== NO_LINK;
  }

  /** The number of nodes with an outbound link. */
  get linkedCount(): number {
    return this.#linkedCount;
  }

  /** The owner of a slot, or {@link NO_NODE}. */
  ownerOf(slot: number): NodeIndex {
    const owner = this.#slotOwner[slot];
    return (owner === UNOWNED ? NO_NODE : owner) as NodeIndex;
  }

  slotsOf(node: NodeIndex): SlotSet {
    return this.#columns.slots[node];
  }

  /** The number of slots that have an owner. */
  get assignedSlotCount(): number {
    let count = 0;
    for (const node of this.nodes()) count += this.slotsOf(node).count;
    return count;
  }

  /**
   * Assigns slots to a primary and removes them from their former owners. `claim` is the set that
   * the owner announced. If the result equals it, the table keeps that object, so that equal tables
   * share it.
   */
  assignSlots(slots: SlotSet, owner: NodeIndex, claim?: SlotSet): void {
    this.#require(owner);
    if (this.isReplica(owner)) throw new TopologyError('NOT_ALLOWED', 'a replica owns no slots');
    const columns = this.#columns;
    for (const loser of this.#takeOver(slots, owner)) {
      if (loser !== owner) this.#setSlots(loser, columns.slots[loser].difference(slots));
    }
    const merged = columns.slots[owner].union(slots);
    this.#setSlots(owner, claim?.equals(merged) ? claim : merged);
    this.#relinquished = this.#relinquished.difference(slots);
    this.#voterRevision++;
    this.revision++;
  }

  /** Removes the owner of slots. */
  unassignSlots(slots: SlotSet): void {
    if (slots.count === 0) return;
    for (const owner of this.#takeOver(slots, UNOWNED)) {
      this.#setSlots(owner, this.#columns.slots[owner].difference(slots));
    }
    this.#relinquished = this.#relinquished.difference(slots);
    this.#voterRevision++;
    this.revision++;
  }

  /** Changes the owner of slots. Returns the former owners, in the order of their first slot. */
  #takeOver(slots: SlotSet, owner: number): NodeIndex[] {
    const owners = this.#slotOwner;
    const former: NodeIndex[] = [];
    let last = UNOWNED;
    // By range, because a table that is read from a file assigns all slots.
    for (const { start, end } of slots.ranges()) {
      for (let slot = start; slot <= end; slot++) {
        const before = owners[slot];
        if (before === last) continue;
        last = before;
        if (before !== UNOWNED && !former.includes(before as NodeIndex)) {
          former.push(before as NodeIndex);
        }
      }
      owners.fill(owner, start, end + 1);
    }
    return former;
  }

  #setSlots(node: NodeIndex, slots: SlotSet): void {
    this.#census.subtract(this.#columns, node);
    this.#columns.slots[node] = slots;
    this.#census.add(this.#columns, node);
  }

  /**
   * Replaces a node's slots by an equal object from a message, so that the next comparison is one
   * of references. The revision does not change.
   */
  shareSlots(node: NodeIndex, same: SlotSet): void {
    this.#columns.slots[node] = same;
  }

  /** Slots that their owner no longer announces, and that no other primary has claimed yet. */
  get relinquishedSlots(): SlotSet {
    return this.#relinquished;
  }

  setRelinquishedSlots(slots: SlotSet): void {
    this.#relinquished = slots;
  }

  /** Slots of this node that are being migrated, with their targets. */
  get migratingSlots(): ReadonlyMap<number, NodeIndex> {
    return this.#migrating;
  }

  /** Slots that this node imports, with their sources. */
  get importingSlots(): ReadonlyMap<number, NodeIndex> {
    return this.#importing;
  }

  /** Marks a slot as migrating to `node`. A slot is never migrating and importing. */
  setMigrating(slot: number, node: NodeIndex): void {
    this.#require(node);
    this.#importing.delete(slot);
    this.#migrating.set(slot, node);
    this.revision++;
  }

  setImporting(slot: number, node: NodeIndex): void {
    this.#require(node);
    this.#migrating.delete(slot);
    this.#importing.set(slot, node);
    this.revision++;
  }

  /** Ends migrating and importing of a slot. */
  closeSlot(slot: number): void {
    if (this.#migrating.delete(slot) || this.#importing.delete(slot)) this.revision++;
  }

  /** A copy of the parts of the table that are saved. */
  image(): TopologyImage {
    return new TopologyImage(this, this.#columns);
  }

  /** @deprecated Has no effect: remove the call. */
  touch(_rows: Int32Array, _count: number): void {}

  /** @deprecated Use `find` for each node. */
  guess(nodes: readonly NamedNode[], rows: Int32Array): void {
    for (const [i, { node }] of nodes.entries()) rows[i] = this.find(node);
  }

  /** @deprecated Has no effect: remove the call. */
  keepSlots(_node: number, _same: SlotSet): void {}

  #require(node: NodeIndex): void {
    if (!this.has(node)) throw new TopologyError('NO_SUCH_NODE', `no node has index ${node}`);
  }
}

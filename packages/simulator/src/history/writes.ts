// Every acknowledged write, and what became of it. Where a write is lost, the event that lost it gives the cause. A loss
// that no cause permits is a fault, reported at once.

import type {
  ClusterNotice,
  FailoverMode,
  OperatorCommand,
  OperatorOutcome,
  SetSlot,
} from '@slotmesh/cluster-core';
import { SlotSet } from '@slotmesh/crc16-slots';
import type { ReplicationNotice } from '@slotmesh/replication';
import { getOrAdd } from '../collections.ts';
import { hasHappened, isOfSameShard, ownerOf, ownSlots, slotsTaken } from '../tables.ts';
import type { Change, Observer, Position, SimNode, World } from '../world/contract.ts';
import { collectionOf } from '../world/keys.ts';
import type { ContestedSlots } from './contested-slots.ts';
import type { LeaseRecord } from './lease-record.ts';
import type { ReplicationHistories } from './replication-histories.ts';

/** Why an acknowledged write may be lost: the names of exemptions. */
export type LossCause =
  | 'async'
  | 'minority'
  | 'durability'
  | 'admin'
  | 'lost-target'
  | 'doubled-key';

export interface Write extends Change {
  /** The node that acknowledged it, and the life of its process. */
  readonly node: SimNode;
  readonly life: number;
  readonly atMs: number;
  /** By the clock of the node. */
  readonly clockMs: number;
  readonly position: Position;
  /** The number of its transaction; 0 = none. */
  readonly group: number;
  /** The nodes that WAIT counted, with their lives. */
  covered: ReadonlyMap<SimNode, number> | null;
  lost: LossCause | null;
}

/** How a node replaced another one. */
type Mode = 'election' | FailoverMode;

/** The parts of the history that explain losses. */
interface Evidence {
  readonly streams: ReplicationHistories;
  readonly contestedSlots: ContestedSlots;
  readonly releasedSlots: ReadonlySet<number>;
  readonly copies: Set<number>;
  readonly lease: LeaseRecord;
}

export class Writes implements Observer {
  /** Acknowledged commands; a transaction counts once. */
  acknowledgedCount = 0;
  readonly #world: World;
  readonly #evidence: Evidence;
  #lastValue = 0;
  #groups = 0;
  readonly #bySlot = new Map<number, Write[]>();
  /** Keys that clients have sent a deletion of. It may have been executed, whether it was acknowledged or not. */
  readonly #deleted = new Set<number>();
  /** The owner of each slot: the node that was promoted last, or the first one that acknowledged a write. */
  readonly #owners = new Map<number, SimNode>();
  /** For each slot that moves key by key: the node that some of its keys have moved to. */
  readonly #importers = new Map<number, SimNode>();
  /** The oldest histories of the data of each owner's shard. */
  readonly #roots = new Map<SimNode, Set<string>>();
  /** Replicas that have everything from their paused primary, in a manual failover. */
  readonly #ready = new Set<SimNode>();
  readonly #manual = new Map<SimNode, FailoverMode>();
  /** Claims that a takeover has made against an owner in another shard, until one of the two yields. */
  readonly #takeovers = new Set<{ readonly node: SimNode; readonly slot: number }>();
  /** When a replica asked a primary for the handover, and when the primary gave it up. */
  readonly #asked = new Map<SimNode, number>();
  readonly #resumed = new Map<SimNode, number>();
  #fault: string | null = null;

  constructor(world: World, evidence: Evidence) {
    this.#world = world;
    this.#evidence = evidence;
  }

  /** The first loss that nothing permits; reported once. */
  takeFault(): string | null {
    const fault = this.#fault;
    this.#fault = null;
    return fault;
  }

  /** A number for a new key; from 1, never repeated. */
  nextValue(): number {
    return ++this.#lastValue;
  }

  all(): Write[] {
    return [...this.#bySlot.values()].flat();
  }

  of(slot: number): readonly Write[] {
    return this.#bySlot.get(slot) ?? [];
  }

  /** A client is about to send the deletion of a key. */
  deletionSent(value: number): void {
    this.#deleted.add(value);
  }

  /** Whether a client may have deleted the key. */
  isDeleted(value: number): boolean {
    return this.#deleted.has(value);
  }

  // ---- clients

  acknowledged(node: SimNode, changes: readonly Change[], position: Position): void {
    const { nowMs } = this.#world;
    const { contestedSlots, copies, streams } = this.#evidence;
    const group = changes.length > 1 ? ++this.#groups : 0;
    for (const change of changes) {
      const { slot } = change;
      if (change.kind === 'remove') this.#deleted.add(change.value);
      const isImporter = this.#importers.get(slot) === node;
      const isOwner = isImporter || getOrAdd(this.#owners, slot, () => node) === node;
      // The node may have been replaced and not know it: then no other node will ever have this write.
      const isHalf = change.kind === 'remove' && copies.has(change.value);
      const ofRival = contestedSlots.has(slot) ? 'admin' : 'minority';
      const lost = isOwner ? (isHalf ? 'doubled-key' : null) : ofRival;
      if (lost === null && change.kind === 'remove' && this.#isGone(change)) {
        this.#fault ??= `${change.value} of slot ${slot} was removed a second time, by node ${node.index}`;
      }
      this.#rootsOf(node).add(streams.rootOf(position));
      getOrAdd(this.#bySlot, slot, () => []).push({
        ...{ ...change, node, position, group, lost, covered: null },
        ...{ life: node.life, atMs: nowMs, clockMs: node.clockMs },
      });
    }
    this.acknowledgedCount++;
  }

  /** Whether its removal was acknowledged, and nothing has undone that. */
  #isGone({ slot, value }: Change): boolean {
    return this.of(slot).some((write) => {
      return write.kind === 'remove' && write.value === value && write.lost === null;
    });
  }

  waited(node: SimNode, changes: readonly Change[], position: Position, replicas: number): void {
    if (replicas === 0) return;
    const those = this.#world.nodes.filter(
      (one) => one !== node && one.isUp && this.#evidence.streams.hasReached(one, position),
    );
    // WAIT does not tell which replicas it counted: it is only known if all that have the write were counted.
    if (those.length !== replicas) return;
    const covered = new Map(those.map((one) => [one, one.life]));
    for (const change of changes) {
      const write = this.of(change.slot).find(({ kind, value }) => {
        return kind === change.kind && value === change.value;
      });
      if (write !== undefined) write.covered = covered;
    }
  }

  // ---- events that lose writes

  started(node: SimNode): void {
    this.#manual.delete(node);
    this.#asked.delete(node);
    for (const [slot, writes] of this.#bySlot) {
      if (this.#owners.get(slot) !== node && this.#importers.get(slot) !== node) continue;
      for (const write of writes) {
        if (!this.#isRemoved(write) && !this.#hasHappened(write)) write.lost ??= 'durability';
        this.#noteCopies(write);
      }
    }
  }

  settled(): void {
    for (const takeover of this.#takeovers) {
      const { node, slot } = takeover;
      const isClaimed = ownSlots(node).has(slot);
      const owner = this.#owners.get(slot) ?? node;
      if (isClaimed && owner !== node && ownSlots(owner).has(slot)) continue;
      this.#takeovers.delete(takeover);
      if (isClaimed) this.keep(node, SlotSet.of(slot), 'admin');
    }
  }

  executed(node: SimNode, command: OperatorCommand, { ok }: OperatorOutcome): void {
    if (!ok) return;
    if (command.kind === 'failover') this.#manual.set(node, command.mode);
    if (['replicate', 'detach', 'reset'].includes(command.kind)) this.#manual.delete(node);
    if (command.kind === 'setSlot' && command.mode === 'do') this.#setSlot(node, command);
    this.#take(node, slotsTaken(node, command));
    if (command.kind !== 'endHandover' || !command.isTargetLost) return;
    const taken = [...command.slots].filter((slot) => (this.#owners.get(slot) ?? node) !== node);
    this.#evidence.contestedSlots.replace(command.slots, false);
    this.keep(node, SlotSet.from(taken), 'lost-target');
  }

  #setSlot(node: SimNode, { slot, state, id }: SetSlot): void {
    if (state === 'stable' && this.#importers.get(slot) === node) this.#importers.delete(slot);
    if (state !== 'importing') return;
    const source = this.#world.nodes.find((one) => one.id === id);
    if (source !== undefined) getOrAdd(this.#owners, slot, () => source);
    this.#importers.set(slot, node);
    // The keys of a transaction move one by one.
    const writes = this.of(slot).map((write) => ({ ...write, group: 0 }));
    this.#bySlot.set(slot, writes);
    this.#rootsOf(node).add(this.#evidence.streams.rootOf(node.position));
  }

  /** Whether the data reflect a change. While a slot moves key by key, each of its keys is at one of two nodes. */
  #hasHappened({ kind, slot, value, isElement }: Change): boolean {
    const holders = [this.#owners.get(slot), this.#importers.get(slot)];
    // A MIGRATE that has timed out may leave an older collection at the target. No client sees it while the source has the key.
    const mayBeStale = kind === 'remove' && isElement && holders[1]?.data.has(slot, value);
    if (mayBeStale && holders[0]?.data.keysOf(slot).includes(collectionOf(slot).key)) holders.pop();
    return holders.some((node) => node?.data.has(slot, value)) === (kind === 'add');
  }

  /** A key that had moved may be back at the source, whose data are older now. */
  #noteCopies({ slot, value }: Change): void {
    const holders = [this.#owners.get(slot), this.#importers.get(slot)];
    if (holders.every((node) => node?.data.has(slot, value))) this.#evidence.copies.add(value);
  }

  /**
   * The target of a migration takes the slots. It has every write that the source has acknowledged, and from now on it may lose them
   * for the same reasons as its own.
   */
  #take(node: SimNode, slots: SlotSet): void {
    const { position, life, clockMs } = node;
    const here = { node, life, clockMs, position, atMs: this.#world.nowMs };
    this.#rootsOf(node).add(this.#evidence.streams.rootOf(position));
    for (const slot of slots) {
      if (this.#reverse(node, slot)) continue;
      this.#owners.set(slot, node);
      this.#importers.delete(slot);
      const writes = this.of(slot);
      if (writes.length === 0) continue;
      const moved = writes.map((write): Write => {
        // A primary without its data seems to have every removal.
        if (write.kind === 'remove' && write.lost && node.core.hasSteppedDown) return write;
        if (hasHappened(node, write)) return { ...write, ...here, covered: null, lost: null };
        const isExplained = write.lost !== null || this.#isRemoved(write);
        if (!isExplained && !this.#evidence.contestedSlots.has(slot)) {
          this.#fault ??= `${nameOf(write)}, has not moved to node ${node.index}`;
        }
        return write;
      });
      this.#bySlot.set(slot, moved);
    }
  }

  /**
   * The source of an open slot has released it with keys, and the target takes it to send its own keys back. The two swap their parts,
   * and no write is excused: the source must have them all when it takes the slot again.
   */
  #reverse(node: SimNode, slot: number): boolean {
    const { releasedSlots, contestedSlots } = this.#evidence;
    const source = this.#owners.get(slot);
    if (source === undefined || this.#importers.get(slot) !== node) return false;
    const isReleased = releasedSlots.has(slot) && !ownSlots(source).has(slot);
    if (!isReleased || contestedSlots.has(slot) || source.data.keysOf(slot).length === 0)
      return false;
    this.#owners.set(slot, node);
    this.#importers.set(slot, source);
    return true;
  }

  /** A node keeps slots that another one had as well. The writes that it lacks are lost. */
  keep(node: SimNode, slots: SlotSet, cause: LossCause): void {
    for (const slot of slots) {
      for (const write of this.of(slot)) {
        if (!this.#isRemoved(write) && !hasHappened(node, write)) write.lost ??= cause;
      }
    }
    this.#take(node, slots);
  }

  /** Keeps only the writes that the owners of their slots have now. */
  forgetLosses(): void {
    for (const [slot, writes] of this.#bySlot) {
      const owner = ownerOf(this.#world, slot);
      this.#bySlot.set(slot, owner ? writes.filter((write) => hasHappened(owner, write)) : []);
    }
    for (const node of this.#world.nodes) this.#take(node, ownSlots(node));
    this.#fault = null;
  }

  noticed(node: SimNode, notice: ClusterNotice): void {
    switch (notice.kind) {
      case 'manualFailoverRequested':
        this.#asked.set(node, this.#world.nowMs);
        this.#resumed.delete(node);
        break;
      case 'manualFailoverTimedOut':
        this.#manual.delete(node);
        this.#resumed.set(node, this.#world.nowMs);
        break;
      case 'manualFailoverAccepted':
        this.#ready.delete(node);
        break;
      case 'manualFailoverReady':
        this.#ready.add(node);
        break;
      case 'reconfigured':
        // A manual failover ends when the replica follows another primary.
        this.#manual.delete(node);
        this.#ready.delete(node);
        break;
      case 'importsFinished':
        this.#take(node, SlotSet.from(notice.slots));
        break;
      case 'configEpochTaken':
        this.#replace(node, this.#modeOf(node));
        this.#manual.delete(node);
        this.#ready.delete(node);
        break;
      default:
    }
  }

  /** A new backlog begins a history that continues none. A replica can get it before any write is acknowledged in it. */
  replicationNoticed(node: SimNode, { kind }: ReplicationNotice): void {
    if (kind !== 'backlogCreated') return;
    const { streams } = this.#evidence;
    const root = streams.rootOf(node.position);
    const roots = this.#rootsOf(node);
    if (streams.earlierRootsOf(root).some((earlier) => roots.has(earlier))) roots.add(root);
  }

  deleting(node: SimNode, slots: readonly number[] | 'all'): void {
    const { contestedSlots, releasedSlots } = this.#evidence;
    for (const [slot, writes] of this.#bySlot) {
      if (this.#owners.get(slot) !== node || (slots !== 'all' && !slots.includes(slot))) continue;
      const isReleased = releasedSlots.has(slot) && !ownSlots(node).has(slot);
      const isOrdered = slots === 'all' || contestedSlots.has(slot) || isReleased;
      if (!isOrdered) continue;
      for (const write of writes) if (write.kind === 'add') write.lost ??= 'admin';
    }
  }

  /** If the primary fails before the replica is ready, the handover becomes an ordinary election. */
  #modeOf(node: SimNode): Mode {
    const mode = this.#manual.get(node);
    if (mode === undefined || (mode === 'graceful' && !this.#ready.has(node))) return 'election';
    return mode;
  }

  #rootsOf(node: SimNode): Set<string> {
    return getOrAdd(this.#roots, node, () => new Set());
  }

  /** A replica was promoted: the writes that it does not have are lost. */
  #replace(node: SimNode, mode: Mode): void {
    const root = this.#evidence.streams.rootOf(node.position);
    const replaceAt = (holders: Map<number, SimNode>, slot: number): void => {
      const former = holders.get(slot) ?? node;
      // The node does not know yet that the slot has left its shard. A takeover may win it nevertheless.
      if (ownSlots(former).has(slot) && !isOfSameShard(node, former)) {
        if (mode === 'takeover' && this.#bySlot.has(slot)) this.#takeovers.add({ node, slot });
        return;
      }
      holders.set(slot, node);
      const isForeign = former !== node && !this.#rootsOf(former).has(root);
      for (const write of this.of(slot)) {
        if (this.#isRemoved(write)) continue;
        if (this.#hasHappened(write)) write.lost = null;
        else write.lost ??= this.#causeOf(write, node, { mode, isForeign });
        this.#noteCopies(write);
      }
      if (former !== node) for (const one of this.#rootsOf(former)) this.#rootsOf(node).add(one);
    };
    const own = ownSlots(node);
    // The loser of a takeover may stay down, and so never yield. The successor of the winner inherits what that takeover has lost.
    for (const takeover of this.#takeovers) {
      const isInherited = own.has(takeover.slot) && isOfSameShard(node, takeover.node);
      if (!isInherited || takeover.node === node) continue;
      this.#takeovers.delete(takeover);
      this.keep(takeover.node, SlotSet.of(takeover.slot), 'admin');
    }
    this.#evidence.contestedSlots.replace(own, mode === 'takeover' || mode === 'force');
    for (const [slot, former] of this.#importers) {
      if (isOfSameShard(node, former)) replaceAt(this.#importers, slot);
      // The slot was just about to be taken.
      if (own.has(slot) && this.#importers.get(slot) === node) this.#take(node, SlotSet.of(slot));
    }
    for (const slot of own) replaceAt(this.#owners, slot);
    this.#rootsOf(node).add(root);
  }

  /** A client may have deleted the key since. */
  #isRemoved({ kind, value }: Write): boolean {
    return kind === 'add' && this.#deleted.has(value);
  }

  #causeOf(
    write: Write,
    node: SimNode,
    { mode, isForeign }: { readonly mode: Mode; readonly isForeign: boolean },
  ): LossCause {
    const isOrdered = mode === 'takeover' || mode === 'force';
    if (isOrdered || this.#evidence.contestedSlots.has(write.slot)) return 'admin';
    const name = `${nameOf(write)} at ${write.position.offset}`;
    if (isForeign) {
      this.#fault ??= `${name}, is lost: node ${node.index} was elected with data of another shard, or none`;
    }
    if (write.covered?.get(node) === node.life) {
      this.#fault ??= `${name}, is lost, though WAIT counted node ${node.index}, which was elected`;
    }
    if (mode === 'graceful' && this.#precedesHandover(write)) {
      this.#fault ??= `${name}, is lost in a handover to node ${node.index} at ${node.position.offset}`;
    }
    return this.#isOfMinority(write) ? 'minority' : 'async';
  }

  /** The write was acknowledged before the handover ended, so the replica had to wait for it. */
  #precedesHandover({ node, life, atMs }: Write): boolean {
    if (node.life !== life) return false;
    const askedMs = this.#asked.get(node);
    const resumedMs = this.#resumed.get(node) ?? Number.POSITIVE_INFINITY;
    return askedMs !== undefined && atMs <= resumedMs;
  }

  /** No majority has answered the primary since the write. */
  #isOfMinority({ node, life, clockMs }: Write): boolean {
    if (!node.isUp || node.life !== life) return false;
    return this.#evidence.lease.lackOfMajority(node, clockMs) !== null;
  }
}

function nameOf({ value, slot, node }: Write): string {
  return `the write of ${value} to slot ${slot}, acknowledged by node ${node.index}`;
}

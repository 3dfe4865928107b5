// The owners of slots. In the table of a node, a slot gets another owner for one of three reasons: the new owner has a greater config
// epoch, the old owner has stopped announcing the slot (`owner_not_claiming_slot` in Redis), or an operator says so at this node. A
// late message on the other link, or a message of a former owner that comes back, changes nothing. A slot that the node imports goes
// to its shard without a claim if the source has stopped announcing it, or has failed and been replaced.
//
// The rule is evaluated here a second time, from the messages. A slot that moves without a message that explains it is a failure.
// Forged messages can explain anything, so the rule is not checked where messages are forged.
//
// An announcement is what the rules read for slots: the header of a PING, PONG or MEET, and an UPDATE that is newer than the table. A
// message that its sender wrote before it had its known config epoch is no announcement. The last announcement to arrive counts. An
// UPDATE on a link that is not proven yet waits, and counts with a later message on that link.
//
// One case passes although the first sentence forbids it. Of two messages with equal epochs on the two links, the older one may arrive
// last, and then takes a slot from its owner until the owner's next message. Nothing in the messages tells which one is older
// (valkey#1777).

import type { BusMessage } from '@slotmesh/cluster-bus';
import { SlotSet } from '@slotmesh/crc16-slots';
import { type LinkId, NO_NODE, type NodeIndex, type Topology } from '@slotmesh/topology';
import { getOrAdd, PerNode } from '../collections.ts';
import { idOfPrimary, isPrimary } from '../tables.ts';
import type { SimNode } from '../world/contract.ts';
import type { Invariant, Verdict } from './invariant.ts';

export const slotsChangeHandsByRule: Invariant = {
  id: 'A6',
  title: 'A slot goes to another owner only by a greater config epoch or its owner’s own word',
  source: 'cluster specification, "Hash slots configuration propagation"; valkey#1777, valkey#2811',
  assumes: ['bus'],
  watch({ history }) {
    const views = new PerNode<View>();
    const viewOf = (node: SimNode): View => views.get(node) as View;
    return {
      started: (node) => views.set(node, new View(node)),
      receiving: (node, link, message) => viewOf(node).receive(link, message),
      executed: (node) => viewOf(node).accept(),
      reclaiming: (node) => viewOf(node).judge(),
      reclaimed: (node) => viewOf(node).judge() && history.tally.excuse('A6', 'reclaimed-slots'),
      settled: (node) => viewOf(node).judgeClaim(),
      tableChanged: (node) => viewOf(node).judge(),
    };
  },
};

/** Whether the node knows which member is at the other end of a link. */
function isProven(node: SimNode, link: LinkId): boolean {
  for (const known of node.core.links()) if (known.link === link) return true;
  return false;
}

/** The slots that a message announces for a primary. */
interface Claim {
  readonly id: string;
  readonly configEpoch: number;
  readonly slots: SlotSet;
}

/** `held`: the UPDATEs that the node may handle just before this message. */
function claimOf(
  message: BusMessage,
  topology: Topology,
  held: readonly Claim[] = [],
): Claim | null {
  const epochOf = (id: string): number => {
    const row = topology.find(id);
    return row === NO_NODE ? -1 : topology.configEpochOf(row);
  };
  if (message.kind === 'update') {
    const { node: id, configEpoch, slots } = message;
    return epochOf(id) < configEpoch ? { id, configEpoch, slots } : null;
  }
  if (message.kind !== 'ping' && message.kind !== 'pong' && message.kind !== 'meet') return null;
  const { sender: id, configEpoch, currentEpoch, slots, replicaOf } = message.header;
  if (currentEpoch < epochOf(id)) return null;
  if (replicaOf === null) return { id, configEpoch, slots };
  // A former primary speaks for its successor, about its own slots.
  const row = topology.find(id);
  if (row === NO_NODE || slots.count === 0) return null;
  const owned = topology.slotsOf(row);
  const left = held.reduce((rest, claim) => rest.difference(claim.slots), owned);
  return owned.equals(slots) || left.equals(slots) ? { id: replicaOf, configEpoch, slots } : null;
}

/** A row of a table. Slot sets are immutable, so the same object means the same slots. */
type Row = Claim;

/** Slots that a primary owns in the table and has not announced. Recomputed when one of the two sets changes. */
interface Drop {
  readonly owned: SlotSet;
  readonly announced: SlotSet;
  readonly dropped: SlotSet;
}

/** The last correct state of the table of one process, and the announcement that may change it. */
class View {
  readonly #node: SimNode;
  readonly #topology: Topology;
  #revision = -1;
  #rows: ReadonlyMap<NodeIndex, Row> = new Map();
  /** The id of the primary that the node followed. */
  #primary: string | null = null;
  /** The slots that the node imported. */
  #imported: SlotSet = SlotSet.EMPTY;
  /** By id of the primary. */
  readonly #dropped = new Map<string, Drop>();
  #claim: Claim | null = null;
  /** UPDATEs that arrived on links that are not proven yet. */
  readonly #held = new Map<LinkId, Claim[]>();
  /** Those of them that may count now. */
  #released: readonly Claim[] = [];
  /** The link that the present message may prove. */
  #releasing: LinkId | null = null;
  /** What that message announces itself. It is later than the UPDATEs that have waited. */
  #laterClaim: Claim | null = null;

  constructor(node: SimNode) {
    this.#node = node;
    this.#topology = node.topology;
    this.accept();
  }

  /** Takes the present table as correct. */
  accept(): void {
    this.#countHeld();
    const topology = this.#topology;
    this.#claim = null;
    this.#released = [];
    if (this.#revision === topology.revision) return;
    this.#revision = topology.revision;
    const rows = new Map<NodeIndex, Row>();
    for (const row of topology.nodes()) {
      const [id, slots] = [topology.idOf(row), topology.slotsOf(row)];
      rows.set(row, { id, slots, configEpoch: topology.configEpochOf(row) });
    }
    this.#rows = rows;
    const { importingSlots } = topology;
    this.#imported =
      importingSlots.size === 0 ? SlotSet.EMPTY : SlotSet.from(importingSlots.keys());
    this.#primary = idOfPrimary(this.#node);
  }

  /** The node is about to handle a message. */
  receive(link: LinkId, message: BusMessage): Verdict {
    this.#countHeld();
    const claim = claimOf(message, this.#topology, this.#held.get(link));
    const verdict = this.judgeClaim();
    if (verdict !== null) return verdict;
    if (claim !== null && message.kind === 'update' && !isProven(this.#node, link)) {
      getOrAdd(this.#held, link, () => []).push(claim);
      return null;
    }
    const held = this.#held.get(link);
    if (held === undefined) return claim && this.#expect(claim, link);
    const fault = this.judge() ?? (claim && this.#expect(claim, link));
    this.#releasing = link;
    this.#laterClaim = claim;
    this.#claim = claim ?? held[0];
    this.#released = held;
    return fault;
  }

  /** If the last message has proven its link, the UPDATEs that waited there count as announcements. */
  #countHeld(): void {
    const link = this.#releasing;
    this.#releasing = null;
    if (link === null || !isProven(this.#node, link)) return;
    const topology = this.#topology;
    for (const claim of this.#held.get(link) ?? []) {
      const row = topology.find(claim.id);
      const before = this.#rows.get(row);
      // Older UPDATEs were ignored.
      const isTaken = row !== NO_NODE && topology.configEpochOf(row) === claim.configEpoch;
      if (!isTaken || claim.configEpoch <= (before?.configEpoch ?? 0)) continue;
      if (before?.id === claim.id) this.#drop(claim, before.slots);
    }
    const later = this.#laterClaim;
    const sender = later === null ? NO_NODE : topology.find(later.id);
    if (later !== null && sender !== NO_NODE) this.#drop(later, topology.slotsOf(sender));
    this.#held.delete(link);
  }

  /** Most messages announce what is in the table already. */
  #expect(claim: Claim, link: LinkId): Verdict {
    const topology = this.#topology;
    const claimant = topology.find(claim.id);
    if (claimant !== NO_NODE) {
      const owned = topology.slotsOf(claimant);
      const earlier = this.#dropped.get(claim.id)?.dropped;
      // The node may ignore a message on an unproven link, so such a message takes no drop back.
      const staysDropped = earlier !== undefined && !isProven(this.#node, link);
      if (owned === claim.slots || owned.equals(claim.slots)) {
        if (!staysDropped) this.#dropped.delete(claim.id);
        return null;
      }
      this.#drop(
        staysDropped ? { ...claim, slots: claim.slots.difference(earlier) } : claim,
        owned,
      );
    }
    const verdict = this.judge();
    this.#claim = claim;
    return verdict;
  }

  #drop({ id, slots }: Claim, owned: SlotSet): void {
    const known = this.#dropped.get(id);
    if (known?.owned === owned && known.announced === slots) return;
    this.#dropped.set(id, { owned, announced: slots, dropped: owned.difference(slots) });
  }

  /** After a message. Does nothing if the message was no announcement, no slot is imported, and the node follows the same primary. */
  judgeClaim(): Verdict {
    this.#countHeld();
    const hasMoved = this.#primary !== idOfPrimary(this.#node);
    return this.#claim !== null || this.#imported.count > 0 || hasMoved ? this.judge() : null;
  }

  /** Looks for a reason for each slot that has another owner than before. */
  judge(): Verdict {
    this.#countHeld();
    const topology = this.#topology;
    let verdict: Verdict = null;
    if (topology.revision !== this.#revision) {
      for (const node of topology.nodes()) {
        const row = this.#rows.get(node);
        const before = row?.id === topology.idOf(node) ? row.slots : SlotSet.EMPTY;
        const now = topology.slotsOf(node);
        if (now !== before) verdict ??= this.#gained(node, now.difference(before));
      }
    }
    this.accept();
    return verdict;
  }

  #gained(node: NodeIndex, gained: SlotSet): Verdict {
    const topology = this.#topology;
    const id = topology.idOf(node);
    for (const [former, row] of gained.count === 0 ? [] : this.#rows) {
      // The former owner is not in the table any more.
      if (former === node || topology.find(row.id) !== former) continue;
      const taken = gained.intersection(row.slots);
      const fault = taken.count === 0 ? null : this.#explain(id, row, taken);
      if (fault !== null) return `slots ${taken} went from ${row.id} to ${id}: ${fault}`;
    }
    return null;
  }

  #isReleasedImport({ id, configEpoch }: Row, taken: SlotSet): boolean {
    if (!this.#imported.includes(taken)) return false;
    if (this.#dropped.get(id)?.dropped.includes(taken)) return true;
    const topology = this.#topology;
    const source = topology.find(id);
    const isSuccessor = (node: NodeIndex): boolean =>
      topology.isVoter(node) &&
      topology.shardIdOf(node) === topology.shardIdOf(source) &&
      topology.configEpochOf(node) > configEpoch;
    return topology.isFail(source) && [...topology.nodes()].some(isSuccessor);
  }

  #explain(id: string, former: Row, taken: SlotSet): Verdict {
    const node = this.#node;
    // The node itself has replaced its primary, with a greater config epoch.
    const isPromoted = id === node.id && former.id === this.#primary && isPrimary(node);
    const { self } = this.#topology;
    if (isPromoted && this.#topology.configEpochOf(self) > former.configEpoch) return null;
    if (id === (this.#primary ?? node.id) && this.#isReleasedImport(former, taken)) return null;
    const faults = [...this.#released, this.#claim].map((claim): Verdict => {
      if (claim?.id !== id) return 'nobody said so';
      if (!claim.slots.includes(taken)) return 'it does not claim them';
      if (claim.configEpoch > former.configEpoch) return null;
      if (this.#dropped.get(former.id)?.dropped.includes(taken)) return null;
      return `claimed with config epoch ${claim.configEpoch}, owned with ${former.configEpoch}`;
    });
    return faults.includes(null) ? null : (faults.at(-1) ?? null);
  }
}

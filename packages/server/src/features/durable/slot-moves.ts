// Slots of a shard with durable writes: which migrations may begin, and how gossip, clients and keys follow the shard's record.
//
// Only a leader deletes keys. Any other primary may not know yet that its shard has been given their slots.

import type { DurableMovePort, IncomingSlots } from '@slotmesh/commands';
import { SlotSet } from '@slotmesh/crc16-slots';
import { type Move, type Moves, parseParty, type ShardRecord } from '@slotmesh/durability';
import { NO_NODE } from '@slotmesh/topology';
import type { EmptyShard } from './empty-shard.ts';
import type { DurableParts, RuleOwner } from './parts.ts';

const MODES_DIFFER = 'Slots only move between shards that both have durable writes, or both do not';
/** A source tries again after this code. */
const NOT_READY = 'BUSY The target does not lead its shard with durable writes yet';
const OTHER_MOVE = "BUSY The target's shard is ending another move of slots";

export class SlotMoves implements DurableMovePort {
  readonly #parts: DurableParts;
  readonly #emptyShard: EmptyShard;
  readonly #owner: RuleOwner;
  /** As commands were last told. */
  #withheld = SlotSet.EMPTY;
  #wasDown = false;
  #wasOn = false;
  /** The move that the numbered messages were last told of. */
  #noted: Move | null = null;
  /** The term and the note at the last search for keys of other shards. */
  #swept: { readonly moves: Moves | null; readonly note: Move | null } = {
    moves: null,
    note: null,
  };

  constructor(parts: DurableParts, emptyShard: EmptyShard, owner: RuleOwner) {
    this.#parts = parts;
    this.#emptyShard = emptyShard;
    this.#owner = owner;
  }

  // ---- migrations --------------------------------------------------------------------------------------------------

  get isInMode(): boolean {
    return this.#owner.machine.record !== null;
  }

  exportRefusal(slots: SlotSet, targetId: string): string | null {
    const { topology } = this.#parts.cluster;
    const theirs = topology.slotsOf(topology.find(targetId));
    if (theirs.count === 0 || this.#isPromised(theirs) === this.#isPromised(slots)) return null;
    return `${MODES_DIFFER}. They are off at ${this.isInMode ? targetId : 'this node'}`;
  }

  #isPromised(slots: SlotSet): boolean {
    const { machine } = this.#owner;
    return machine.liveRecords.some((record) => machine.slotsOf(record).intersects(slots));
  }

  admit(slots: SlotSet, isSourceDurable: boolean): string | null {
    const { record, moves } = this.#owner.machine;
    if (!isSourceDurable) {
      return record === null && !this.#isPromised(slots) ? null : `ERR ${MODES_DIFFER}`;
    }
    this.#emptyShard.noteSource();
    if (record === null) {
      if (!this.#emptyShard.mayBegin) return `ERR ${MODES_DIFFER}`;
      const refusal = this.#owner.beginEmpty();
      return refusal === null ? NOT_READY : `BUSY ${refusal}`;
    }
    if (moves === null || record.phase !== 'on') return NOT_READY;
    // A migration begins by deleting the keys of its slots.
    return slots.intersects(this.#keptSlots(record, moves)) ? OTHER_MOVE : null;
  }

  prepare({ name, slots }: IncomingSlots, source: string): string | null {
    const { moves } = this.#owner.machine;
    const party = parseParty(source);
    if (party === null) return `ERR ${MODES_DIFFER}`;
    if (moves === null) return NOT_READY;
    if (!moves.prepare(name, slots, party)) return OTHER_MOVE;
    this.#owner.settle();
    return null;
  }

  // ---- keys and clients --------------------------------------------------------------------------------------------

  keepsSlot(slot: number): boolean {
    const { record, moves } = this.#owner.machine;
    if (record?.phase !== 'on') return false;
    return moves === null || record.slots.has(slot) || moves.note?.slots.has(slot) === true;
  }

  #keptSlots({ slots }: ShardRecord, { note }: Moves): SlotSet {
    return slots.union(note?.slots ?? SlotSet.EMPTY);
  }

  /** Hot path in the mode. To be called whenever the rules have settled. */
  update(): void {
    const { record, moves, withheld, holdsReplies, isDown } = this.#owner.machine;
    const { processor } = this.#parts.server;
    const move = holdsReplies ? (moves?.note ?? record?.move ?? null) : null;
    if (move !== null && move !== this.#noted) {
      processor.messages.moves.note(move.id, move.slots, move.target.lineage === record?.lineage);
    }
    this.#noted = move;
    // A candidate may have inherited the keys of a move that it does not know of. FLUSHALL must not delete them.
    const inherited = holdsReplies && moves === null ? processor.moves.shardImports.list() : [];
    const slots = inherited.reduce((all, one) => all.union(one.slots), withheld);
    if (slots !== this.#withheld || (isDown && !this.#wasDown && slots.count > 0)) {
      if (slots.count > 0 || this.#withheld.count > 0) processor.moves.withhold(slots);
      this.#withheld = slots;
    }
    this.#wasDown = isDown;
    if (this.#wasOn && record?.phase !== 'on') this.#giveUpKept();
    this.#wasOn = record?.phase === 'on';
    if (record?.phase !== 'on' || moves === null) return;
    const { note } = moves;
    if (moves === this.#swept.moves && note === this.#swept.note) return;
    this.#swept = { moves, note };
    if (note === null) this.#deleteStrays(record, moves);
  }

  /** A primary can lose its slots, and with them its record, before it has led. No leader will look after the keys that it has kept. */
  #giveUpKept(): void {
    const { server, cluster } = this.#parts;
    const owned = [...SlotSet.ALL].filter((slot) => cluster.topology.ownerOf(slot) !== NO_NODE);
    server.processor.moves.givesUpLeftovers(SlotSet.from(owned));
  }

  #deleteStrays(record: ShardRecord, moves: Moves): void {
    const { server, cluster, roles } = this.#parts;
    const { topology } = cluster;
    const kept = this.#keptSlots(record, moves)
      .union(topology.slotsOf(topology.self))
      .union(server.processor.moves.slotImports.slots);
    const strays = [...SlotSet.ALL.difference(kept)].filter((slot) =>
      server.keyspace.databases.some((database) => database.countInSlot(slot) > 0),
    );
    if (strays.length > 0) roles.slotsLost(strays, true);
  }

  // ---- gossip ------------------------------------------------------------------------------------------------------

  claim(slots: SlotSet): void {
    const { cluster, server, log } = this.#parts;
    log.notice(`Durable writes: claiming the slots ${slots}, which the shard's record has`);
    cluster.claimSlots(slots);
    server.processor.moves.taken(cluster.topology.slotsOf(cluster.topology.self));
  }

  /** Clients are sent to the leader of the record that has the slots. */
  yield(slots: SlotSet): void {
    const { cluster, log } = this.#parts;
    const { topology } = cluster;
    const { machine } = this.#owner;
    log.notice(
      `Durable writes: giving up the slots ${slots}, which the shard's record does not have`,
    );
    for (const record of machine.liveRecords) {
      const theirs = machine.slotsOf(record).intersection(slots);
      const leader = topology.find(record.leader);
      const isUsable = leader !== NO_NODE && leader !== topology.self && topology.isPrimary(leader);
      if (theirs.count > 0 && isUsable) cluster.yieldSlots(theirs, leader);
    }
    const rest = slots.intersection(topology.slotsOf(topology.self));
    if (rest.count > 0) cluster.yieldSlots(rest, NO_NODE);
  }
}

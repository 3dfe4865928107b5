// How slots move between two shards. Each step is a change of one shard's record, so it outlasts any failover.
//
// 1. The target has the keys. Its record notes the move, and it keeps the keys until it knows the source's decision.
// 2. The source serves the slots no more, and its record copies the note. That is the only commit point: the slots are given.
// 3. The target's record takes the slots, with a slot epoch above the source's. The target serves them.
// 4. The source's record drops the slots and the note. The source deletes the keys.
//
// The source can only give in the slot epoch that the note names. To refuse, it takes a new epoch without the note. No node decides by
// a time limit, so given slots wait for as long as the target's shard is down. A shard takes part in one move at a time.

import type { SlotSet } from '@slotmesh/crc16-slots';
import type { Context } from './context.ts';
import { keepersOf, type Move, type Party, type ShardRecord } from './record.ts';

/** A move that this leader has begun as its source. A successor knows nothing of it, and so refuses it. */
interface Offer {
  readonly id: string;
  /** The target has all keys on all its members, and no client can use the slots here. */
  isReady: boolean;
}

/** What a leader's shard looks like now. */
export interface Leading {
  readonly record: ShardRecord | null;
  readonly proposal: ShardRecord | null;
  readonly wantsOff: boolean;
}

/** A leader's part in moves of slots, as their source or their target. */
export class Moves {
  readonly #context: Context;
  readonly #leader: Leading;
  #offer: Offer | null = null;
  /** A note that this target has agreed to, and has not proposed yet. */
  #agreed: Move | null = null;
  /** Slots of no shard that this one is to take, and has not proposed yet. */
  #adopted: SlotSet | null = null;

  constructor(context: Context, leader: Leading) {
    this.#context = context;
    this.#leader = leader;
  }

  /** The note that the record has, or may get. */
  get note(): Move | null {
    return this.#agreed ?? this.#leader.proposal?.move ?? this.#leader.record?.move ?? null;
  }

  get isIdle(): boolean {
    return this.#offer === null && this.note === null && this.#adopted === null;
  }

  /** Until step 4, a failover at the source claims the slots in gossip again, and only a target in the mode takes them back. @internal */
  mayTurnOff(record: ShardRecord): boolean {
    const { registers, facts } = this.#context;
    const { lineage, generation, phase } = record;
    const givesToThis = ({ move }: ShardRecord): boolean =>
      move?.target.lineage === lineage && move.target.generation === generation;
    const hasItsSlots = phase !== 'on' || facts.slots().includes(registers.slotsOf(record));
    return this.isIdle && hasItsSlots && !registers.live.some(givesToThis);
  }

  /** This shard as a party to a new move; null if it cannot begin one now. */
  get #party(): Party | null {
    const { record, proposal, wantsOff } = this.#leader;
    if (record?.phase !== 'on' || wantsOff || !this.isIdle) return null;
    const { lineage, generation, slotEpoch } = proposal ?? record;
    return { lineage, generation, slotEpoch };
  }

  /** Begins the end of a move at its source. Returns what the target has to note; null: try again later. */
  offer(id: string): Party | null {
    const party = this.#party;
    if (party !== null) this.#offer = { id, isReady: false };
    return party;
  }

  /** The target has all keys on all its members. The caller holds back reads and writes of the slots, and sends nothing more. True if that is news. */
  confirm(id: string): boolean {
    if (this.#offer?.id !== id || this.#offer.isReady) return false;
    this.#offer.isReady = true;
    return true;
  }

  /** Takes an offer back. False if it is too late for that, or if this leader has not made it. */
  withdraw(id: string): boolean {
    if (this.#offer?.id !== id) return false;
    this.#offer = null;
    return true;
  }

  /** Whether this source has offered or given the slots, and does not know the outcome. */
  isOpen(id: string): boolean {
    return this.#offer?.id === id || this.note?.id === id;
  }

  /** Has this target note a move whose keys it has. From then on it must keep them. False: try again later. */
  prepare(id: string, slots: SlotSet, source: Party): boolean {
    const { note } = this;
    if (note?.id === id) return note.source.slotEpoch === source.slotEpoch;
    const target = this.#party;
    if (target !== null) this.#agreed = { id, slots, source, target };
    return target !== null;
  }

  get mayAdopt(): boolean {
    return this.#party !== null;
  }

  /** Takes slots that no live record has, without keys. Needs {@link mayAdopt}. A successor does not know of it until it is proposed. */
  adopt(slots: SlotSet): void {
    this.#adopted = slots;
  }

  /** The next step of a move. The leader has to propose it. */
  takeChange(record: ShardRecord): Partial<ShardRecord> | null {
    const { move, lineage } = record;
    if (move?.source.lineage === lineage) return this.#finish(record, move);
    if (this.#adopted !== null) return this.#takeAdopted(record, this.#adopted);
    const agreed = this.#agreed;
    this.#agreed = null;
    if (agreed !== null) return { move: agreed };
    if (this.#offer !== null) return this.#give(record, this.#offer);
    return (move && this.#obey(record, move)) ?? this.#refuse(record);
  }

  /** Exchanges records with the other shard of a move, in case a message was lost. */
  remind(record: ShardRecord): void {
    const { move, lineage } = record;
    if (move === null) return;
    const other = this.#recordOf(move.source.lineage === lineage ? move.target : move.source);
    if (other === undefined) return;
    for (const node of new Set([other.leader, ...keepersOf(other)])) {
      for (const chosen of [record, other]) this.#context.send(node, { kind: 'tell', chosen });
    }
  }

  /** Another shard may have taken some of the slots since the order. */
  #takeAdopted(record: ShardRecord, adopted: SlotSet): Partial<ShardRecord> {
    const { registers } = this.#context;
    this.#adopted = null;
    const free = registers.live.reduce(
      (rest, one) => rest.difference(registers.slotsOf(one)),
      adopted,
    );
    const next = this.#nextEpoch(record);
    return { ...next, slots: next.slots.union(free) };
  }

  #give(record: ShardRecord, { id, isReady }: Offer): Partial<ShardRecord> | null {
    const move = this.#notesFor(record).find(
      (one) => one.id === id && one.source.slotEpoch === record.slotEpoch,
    );
    if (!isReady || move === undefined) return null;
    this.#offer = null;
    return { move };
  }

  #refuse(record: ShardRecord): Partial<ShardRecord> | null {
    const isWaiting = this.#notesFor(record).some(({ source }) => !hasPassed(record, source));
    return isWaiting ? this.#nextEpoch(record) : null;
  }

  #obey(record: ShardRecord, move: Move): Partial<ShardRecord> | null {
    const source = this.#recordOf(move.source);
    if (source === undefined) return null;
    // After an accepted loss the keys may be gone here, and the source still has them.
    if (record.generation !== move.target.generation)
      return { ...this.#nextEpoch(record), move: null };
    const isGiven = source.move?.id === move.id;
    if (!isGiven && !hasPassed(source, move.source) && !this.#isOutranked(source, move))
      return null;
    const next = this.#nextEpoch(record);
    return { ...next, slots: isGiven ? next.slots.union(move.slots) : next.slots, move: null };
  }

  /** Other shards have all slots of the source, as after two clusters were joined. It has nothing to give, and may never lead again. */
  #isOutranked(source: ShardRecord, { source: party }: Move): boolean {
    // An older record may lack slots that the source has taken since.
    const isCurrent =
      source.generation === party.generation && source.slotEpoch === party.slotEpoch;
    return isCurrent && this.#context.registers.slotsOf(source).count === 0;
  }

  /** A target always takes what was given, unless an operator has accepted a loss. The slots then stay here if no other shard has them. */
  #finish(record: ShardRecord, move: Move): Partial<ShardRecord> | null {
    const target = this.#recordOf(move.target);
    if (target === undefined || !hasPassed(target, move.target)) return null;
    if (target.move?.id === move.id && target.phase !== 'off') return null;
    const isTaken =
      target.generation === move.target.generation && record.generation === move.source.generation;
    const next = this.#nextEpoch(record);
    return { ...next, slots: isTaken ? next.slots.difference(move.slots) : next.slots, move: null };
  }

  /** The new epoch outranks all that this node knows, so it must not come with slots that another shard has taken. */
  #nextEpoch(record: ShardRecord): Pick<ShardRecord, 'slots' | 'slotEpoch'> {
    const { registers } = this.#context;
    return { slots: registers.slotsOf(record), slotEpoch: registers.slotEpochMax + 1 };
  }

  /** The notes of targets that name this shard as their source. */
  #notesFor({ lineage }: ShardRecord): Move[] {
    return this.#context.registers.live.flatMap(({ move, lineage: own }) =>
      move?.source.lineage === lineage && own !== lineage ? move : [],
    );
  }

  #recordOf({ lineage }: Party): ShardRecord | undefined {
    return this.#context.registers.ofLineage(lineage);
  }
}

/** Whether a shard has left the state in which it became a party to a move. */
function hasPassed(record: ShardRecord, { generation, slotEpoch }: Party): boolean {
  if (record.generation !== generation) return record.generation > generation;
  return record.slotEpoch > slotEpoch || record.phase === 'off';
}

// The records that this node knows, and its promises as a keeper: the acceptor of Paxos, once for each shard.
//
// Every node stores the chosen records of all shards. So a node that gets a shard's slots by any means knows that it must not simply serve them.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { Register } from './contract.ts';
import { isNewer, type ShardRecord } from './record.ts';
import { SlotUnion } from './slot-union.ts';

export class Registers {
  /** By shard. Replaced at each change, so a reference is a snapshot. */
  all: ReadonlyMap<string, Register>;
  /** What a restart would find. */
  saved: ReadonlyMap<string, Register>;
  /** The chosen records of the shards in which the mode is in force, the highest rank first. */
  live: readonly ShardRecord[] = [];
  #saving: ReadonlyMap<string, Register>;
  /** The chosen records of {@link all}. Each message is compared with them. */
  #records: readonly ShardRecord[] = [];
  /** By shard: see {@link slotsOf}. */
  #ownSlots = new Map<string, SlotSet>();

  constructor(saved: readonly Register[]) {
    this.all = new Map(saved.map((register) => [register.chosen.shard, register]));
    this.#findLive();
    this.saved = this.all;
    this.#saving = this.all;
  }

  get nextGeneration(): number {
    return 1 + Math.max(0, ...this.#records.map(({ generation }) => generation));
  }

  get slotEpochMax(): number {
    return Math.max(0, ...this.#records.map(({ slotEpoch }) => slotEpoch));
  }

  ofLineage(lineage: string): ShardRecord | undefined {
    return this.#records.find((record) => record.lineage === lineage);
  }

  /** The slots of a live shard, without those that a record of a higher rank has. */
  slotsOf({ shard }: ShardRecord): SlotSet {
    return this.#ownSlots.get(shard) ?? SlotSet.EMPTY;
  }

  /** Stores a chosen record, unless a newer one is known. A promise does not matter: every later term starts from this record. */
  learn(chosen: ShardRecord): void {
    const known = this.all.get(chosen.shard);
    if (known === undefined ? this.#isReplaced(chosen) : !isNewer(chosen, known.chosen)) return;
    const first = { chosen, accepted: chosen, promisedTerm: 0, promisedTo: chosen.leader };
    this.#set({ ...withRecord(known ?? first, chosen), chosen });
    this.#findLive();
  }

  /** Those slots that a shard has given away by this record, and whose new record is not known here. */
  uncoveredBy(chosen: ShardRecord): SlotSet {
    const known = this.ofLineage(chosen.lineage);
    if (known === undefined || chosen.slotEpoch <= known.slotEpoch) return SlotSet.EMPTY;
    return this.slotsOf(known).difference(chosen.slots);
  }

  promise(shard: string, term: number, candidate: string): void {
    const known = this.all.get(shard);
    if (known === undefined || term <= known.promisedTerm) return;
    this.#set({ ...known, promisedTerm: term, promisedTo: candidate });
  }

  accept(record: ShardRecord): void {
    const known = this.all.get(record.shard);
    if (known === undefined || record.term < known.promisedTerm) return;
    if (isNewer(record, known.accepted)) this.#set(withRecord(known, record));
  }

  /** The records that replace this one, or outrank it for a slot. */
  successorsOf(record: ShardRecord): ShardRecord[] {
    return this.#records.filter((other) =>
      other.lineage === record.lineage
        ? byGeneration(other, record) < 0
        : byRank(other, record) < 0 && other.slots.intersects(record.slots),
    );
  }

  beginSave(): void {
    this.#saving = this.all;
  }

  endSave(): void {
    this.saved = this.#saving;
  }

  #isReplaced(record: ShardRecord): boolean {
    const other = this.ofLineage(record.lineage);
    return other !== undefined && byGeneration(other, record) < 0;
  }

  #set(register: Register): void {
    this.all = new Map(this.all).set(register.chosen.shard, register);
  }

  /** The newest record of each lineage is kept, also if it is off: it replaces the copies of nodes that were away. */
  #findLive(): void {
    const newest = new Map<string, ShardRecord>();
    const kept = new Map(this.all);
    for (const record of chosenOf(this.all).sort(byGeneration)) {
      if (newest.has(record.lineage)) kept.delete(record.shard);
      else newest.set(record.lineage, record);
    }
    const ranked = [...newest.values()].sort(byRank);
    const live: ShardRecord[] = [];
    const [covered, seen] = [new SlotUnion(), new SlotUnion()];
    this.#ownSlots = new Map();
    for (const [i, record] of ranked.entries()) {
      const overlaps = seen.intersects(record.slots);
      seen.add(record.slots);
      if (overlaps && record.phase === 'starting' && hasRival(record, ranked.slice(0, i))) continue;
      const slots = overlaps ? record.slots.difference(covered.toSet()) : record.slots;
      covered.add(record.slots);
      const isOutranked = slots.count === 0 && record.slots.count > 0 && record.move === null;
      if (record.phase === 'off' || isOutranked) continue;
      live.push(record);
      this.#ownSlots.set(record.shard, slots);
    }
    this.all = kept;
    this.#records = chosenOf(kept);
    this.live = live;
  }
}

function chosenOf(registers: ReadonlyMap<string, Register>): ShardRecord[] {
  return [...registers.values()].map(({ chosen }) => chosen);
}

/** Two primaries that did not know of each other have started the mode for a slot. With a greater slot epoch, the slot has moved instead. */
function hasRival(record: ShardRecord, higher: readonly ShardRecord[]): boolean {
  return higher.some(
    ({ slots, slotEpoch, phase }) =>
      (slotEpoch === record.slotEpoch || phase === 'off') && slots.intersects(record.slots),
  );
}

function byRank(a: ShardRecord, b: ShardRecord): number {
  return b.slotEpoch - a.slotEpoch || byGeneration(a, b);
}

/** The newest first. Equal generations are those of two primaries that did not know of each other. */
function byGeneration(a: ShardRecord, b: ShardRecord): number {
  return b.generation - a.generation || Number(a.shard < b.shard) - Number(a.shard > b.shard);
}

/** A record implies the promise of its term. */
function withRecord(register: Register, record: ShardRecord): Register {
  const accepted = isNewer(record, register.accepted) ? record : register.accepted;
  if (record.term < register.promisedTerm) return { ...register, accepted };
  return { ...register, accepted, promisedTerm: record.term, promisedTo: record.leader };
}

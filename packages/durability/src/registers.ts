// The records that this node knows, and its promises as a keeper: the acceptor of Paxos, once for each shard.
//
// Every node stores the chosen records of all shards. So a node that gets a shard's slots by any means knows that it must not simply serve them.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { Register } from './contract.ts';
import { isNewer, type ShardRecord } from './record.ts';

export class Registers {
  /** By shard. Replaced at each change, so a reference is a snapshot. */
  all: ReadonlyMap<string, Register>;
  /** What a restart would find. */
  saved: ReadonlyMap<string, Register>;
  /** The chosen records of the shards in which the mode is in force. They share no slot. */
  live: readonly ShardRecord[] = [];
  #saving: ReadonlyMap<string, Register>;

  constructor(saved: readonly Register[]) {
    this.all = new Map(saved.map((register) => [register.chosen.shard, register]));
    this.#findLive();
    this.saved = this.all;
    this.#saving = this.all;
  }

  get nextGeneration(): number {
    return 1 + Math.max(0, ...[...this.all.values()].map(({ chosen }) => chosen.generation));
  }

  /** Stores a chosen record, unless a newer one is known. A promise does not matter: every later term starts from this record. */
  learn(chosen: ShardRecord): void {
    const known = this.all.get(chosen.shard);
    if (known === undefined ? this.#isSuperseded(chosen) : !isNewer(chosen, known.chosen)) return;
    const first = { chosen, accepted: chosen, promisedTerm: 0, promisedTo: chosen.leader };
    this.#set({ ...withRecord(known ?? first, chosen), chosen });
    this.#findLive();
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

  /** The records of later generations that share a slot with this one. */
  successorsOf(record: ShardRecord): ShardRecord[] {
    return [...this.all.values()]
      .map(({ chosen }) => chosen)
      .filter((other) => byGeneration(other, record) < 0 && other.slots.intersects(record.slots));
  }

  beginSave(): void {
    this.#saving = this.all;
  }

  endSave(): void {
    this.saved = this.#saving;
  }

  #isSuperseded(record: ShardRecord): boolean {
    const left = this.successorsOf(record).reduce(
      (slots, successor) => slots.difference(successor.slots),
      record.slots,
    );
    return left.count === 0;
  }

  #set(register: Register): void {
    this.all = new Map(this.all).set(register.chosen.shard, register);
  }

  /** A record is kept while it is the newest one for any slot, also if it is off: it outranks the copies of nodes that were away. */
  #findLive(): void {
    const records = [...this.all.values()].map(({ chosen }) => chosen).sort(byGeneration);
    const kept = new Map(this.all);
    const live: ShardRecord[] = [];
    let covered = SlotSet.EMPTY;
    for (const record of records) {
      if (covered.includes(record.slots)) kept.delete(record.shard);
      else if (record.phase !== 'off' && !covered.intersects(record.slots)) live.push(record);
      covered = covered.union(record.slots);
    }
    this.all = kept;
    this.live = live;
  }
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

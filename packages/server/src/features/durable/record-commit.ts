// The end of an atomic migration from a shard with durable writes: the records hand the slots over (moves.ts of the durability package).

import type { SlotSet } from '@slotmesh/crc16-slots';
import { formatParty, type Moves } from '@slotmesh/durability';
import type { SlotCommit } from '@slotmesh/slot-migration';
import type { RuleOwner } from './parts.ts';

export class RecordCommit implements SlotCommit {
  readonly #owner: RuleOwner;
  readonly #name: string;
  readonly #slots: SlotSet;
  /** Those of the term in which the offer was made. */
  #moves: Moves | null = null;

  constructor(owner: RuleOwner, name: string, slots: SlotSet) {
    this.#owner = owner;
    this.#name = name;
    this.#slots = slots;
  }

  offer(): string | null {
    const { moves, record, isFollowed } = this.#owner.machine;
    const isOwn = record !== null && this.#owner.machine.slotsOf(record).includes(this.#slots);
    // A member with further writes of a former leader could succeed this one, and confirm them by their receipts after the move.
    const party = isOwn && isFollowed ? moves?.offer(this.#name) : null;
    this.#moves = moves;
    return party ? formatParty(party) : null;
  }

  confirm(): void {
    if (this.#moves?.confirm(this.#name)) this.#owner.settle();
  }

  withdraw(): boolean {
    return this.#moves?.withdraw(this.#name) ?? false;
  }

  outcome(): 'open' | 'taken' | 'unknown' {
    const { machine } = this.#owner;
    const { record, moves } = machine;
    if (record !== null && !machine.slotsOf(record).intersects(this.#slots)) return 'taken';
    return moves === this.#moves && moves?.isOpen(this.#name) ? 'open' : 'unknown';
  }

  obstacle(): string | null {
    return this.#owner.machine.record === null ? 'Durable writes were turned off' : null;
  }
}

// The moves of slots that this node has seen as a primary. A subscriber follows its slot by the id of the move: the source names the id,
// and the target begins a term for it before it numbers a message of these slots.

import type { SlotSet } from '@slotmesh/crc16-slots';
import { TERMS_MAX, type Term } from './message-notes.ts';

/** A move has its id from the node that has begun it. This much of the id is used. */
const ID_LENGTH = 16;
const ARRIVAL = '-move';

interface NotedMove {
  readonly id: string;
  readonly slots: SlotSet;
  readonly isIncoming: boolean;
}

export class NotedMoves {
  /** The latest last. */
  #moves: NotedMove[] = [];
  /** The ids of incoming moves that have no term yet. */
  #pending: string[] = [];

  note(name: string, slots: SlotSet, isIncoming: boolean): void {
    const id = name.replace(/\W/g, '_').slice(0, ID_LENGTH);
    if (this.#moves.at(-1)?.id === id) return;
    this.#moves = [...this.#moves, { id, slots, isIncoming }].slice(-TERMS_MAX);
    if (isIncoming) this.#pending = [...this.#pending, id].slice(-TERMS_MAX);
  }

  clear(): void {
    this.#moves = [];
    this.#pending = [];
  }

  get hasPending(): boolean {
    return this.#pending.length > 0;
  }

  /** The names of the terms that have to begin before the next message. */
  takeTermNames(prefix: string): string[] {
    return this.#pending.splice(0).map((id) => `${prefix}${ARRIVAL}${id}`);
  }

  /** The id of the move that has taken these slots away; null if they were lost in another way. */
  departureOf(slots: SlotSet): string | null {
    const move = this.#moves.findLast((one) => one.slots.intersects(slots));
    return move?.isIncoming === false ? move.id : null;
  }

  /** Whether one of these slots may have arrived in one of these terms. Its messages of the time before are at another shard then. */
  mayHaveArrived(terms: readonly Term[], slots: SlotSet): boolean {
    return terms.some((term) => {
      const id = moveOf(term);
      if (id === null) return false;
      return this.#moves.find((one) => one.id === id)?.slots.intersects(slots) ?? true;
    });
  }
}

/** The id of the move with which a term has begun; null for the first term of a leader. */
export function moveOf({ name }: Term): string | null {
  const at = name.indexOf(ARRIVAL);
  return at < 0 ? null : name.slice(at + ARRIVAL.length);
}

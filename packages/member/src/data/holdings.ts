// Which slots the store has data of, and what becomes of that data when a slot is not this member's. It is dropped only if another member
// certainly has it: the slot has moved away, or the source of a cancelled move is still there. Any other such slot is a stray. Its data
// may be the only copy, and stays until its owner has taken it (offers.ts).

import { SlotSet } from '@slotmesh/crc16-slots';
import type { SlotStore } from '@slotmesh/slot-store';
import type { SavedState } from '../roster/messages.ts';
import {
  entryOf,
  entryOfRun,
  type Profile,
  type Roster,
  sessionOf,
  slotsOf,
} from '../roster/roster.ts';

export interface HoldingsParts {
  readonly self: Profile;
  readonly saved: SavedState;
  readonly store: SlotStore | undefined;
  readonly storeFailed: (error: unknown) => void;
}

export class Holdings {
  /** They are saved with the roster, because a later run could not tell them from the leftovers of moves. */
  strays: SlotSet;
  readonly #parts: HoldingsParts;
  #roster: Roster | null;
  #wasAdmitted = false;
  /** An earlier run may have received any slot under a roster that it never saved, and a store may outlast a folder. */
  #held = SlotSet.ALL;
  #obsolete = SlotSet.EMPTY;
  /** The strays that are known to have keys. */
  #checked = SlotSet.EMPTY;

  constructor(parts: HoldingsParts) {
    this.#parts = parts;
    this.#roster = parts.saved.roster;
    this.strays = parts.store === undefined ? SlotSet.EMPTY : parts.saved.strays;
  }

  /** The strays that can be offered. Before the first admission, the application may still be loading its store. */
  get offerable(): SlotSet {
    return this.#checked;
  }

  follow(roster: Roster): void {
    const { self, store } = this.#parts;
    const former = this.#roster;
    this.#roster = roster;
    if (store === undefined) return;
    if (former !== null && hasKeptSlots(self.id, former, roster)) {
      const orphaned = former.moves.filter(
        ({ from, to }) => to === self.id && !hasKeptData(from, former, roster),
      );
      this.strays = this.strays.union(slotsOf(orphaned));
    } else {
      this.strays = this.strays.union(this.#held);
      this.#held = SlotSet.EMPTY;
    }
    const entry = entryOfRun(roster, self);
    this.#wasAdmitted ||= entry !== undefined;
    // Before that, the roster may be older than one by which an earlier run received data.
    if (!this.#wasAdmitted) return;
    const owned = entry?.slots ?? SlotSet.EMPTY;
    const held = owned.union(slotsOf(roster.moves.filter(({ to }) => to === self.id)));
    const strays = this.strays.difference(owned);
    const empty = [...strays.difference(this.#checked)].filter((slot) =>
      this.#isEmpty(store, slot),
    );
    this.strays = strays.difference(SlotSet.from(empty));
    this.#checked = this.strays;
    this.#obsolete = this.#obsolete.union(this.#held).difference(held).difference(this.strays);
    this.#held = held;
  }

  /** The owner has taken all keys of a stray. Throws what the store throws. */
  release(slot: number): void {
    this.#parts.store?.drop(slot);
    this.strays = this.strays.without(slot);
    this.#checked = this.#checked.without(slot);
  }

  /** Drops data. To be called after the application has been notified of the slots that it has lost. */
  settle(): void {
    const obsolete = this.#obsolete;
    if (obsolete === SlotSet.EMPTY) return;
    this.#obsolete = SlotSet.EMPTY;
    try {
      for (const slot of obsolete) this.#parts.store?.drop(slot);
    } catch (error) {
      this.#parts.storeFailed(error);
    }
  }

  #isEmpty(store: SlotStore, slot: number): boolean {
    try {
      for (const _ of store.keys(slot)) return false;
      return true;
    } catch (error) {
      this.#parts.storeFailed(error);
      return false;
    }
  }
}

/** Whether a process has stayed in its session from one roster to a later one, or has left in order. */
function hasKeptData(id: string, former: Roster, roster: Roster): boolean {
  const entry = entryOf(former, id);
  if (entry === undefined) return false;
  return entryOf(roster, id)?.since === entry.since || roster.left.includes(sessionOf(entry));
}

/** Whether slots have left a member only by moves. That holds across a restart, unless an unseen version may have evicted it. */
function hasKeptSlots(id: string, former: Roster, roster: Roster): boolean {
  const hasRestarted =
    entryOf(former, id) !== undefined && entryOf(roster, id)?.since === former.version + 1;
  return hasRestarted || hasKeptData(id, former, roster);
}

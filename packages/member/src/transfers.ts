// Carries out the moves of the roster, on both sides.
//
// 1. The source offers the move, and the target asks for the first piece. The source owns the slots until then, so a target that
//    cannot be reached interrupts nothing.
// 2. The source stops owning the slots, and sends each piece that the target asks for.
// 3. The target has everything. The source reports that to the voters, and only a roster can give the slots back from then on.
// 4. A roster gives the slots to the target, and the source drops their data.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { Millis } from '@slotmesh/machine';
import { SlotReceiver, SlotSender, type SlotStore } from '@slotmesh/migration';
import {
  entryOf,
  entryOfRun,
  type Move,
  type Profile,
  type Roster,
  slotsOf,
} from './roster/roster.ts';

export type TransferMessage =
  | { readonly kind: 'offer'; readonly move: string }
  /** `index` is null when the target has all pieces. */
  | { readonly kind: 'want'; readonly move: string; readonly index: number | null }
  | { readonly kind: 'piece'; readonly move: string; readonly bytes: Uint8Array };

export interface TransfersParts {
  readonly self: Profile;
  readonly store: SlotStore | undefined;
  readonly send: (to: string, message: TransferMessage) => void;
  readonly storeFailed: (error: unknown) => void;
}

interface Outgoing extends Move {
  readonly sender: SlotSender;
  /** `resting`: the copy has failed. The source serves the slots for a while before the voters plan the move again. */
  phase: 'offered' | 'copying' | 'sent' | 'resting' | 'abandoned';
  wanted: number;
  progressMs: Millis;
  sendDueMs: Millis;
}

const OFFER_REPEAT_MS = 100;
const REST_TIMEOUTS = 2;

const NO_STORE: SlotStore = {
  keys: () => [],
  get: () => undefined,
  set: () => {
    throw new Error('another member sends data, but this one has no store');
  },
  drop: () => {},
};

export class Transfers {
  /** When a target last took a piece. Repeated attempts do not count until one has succeeded. */
  progressMs: Millis = 0;
  readonly #parts: TransfersParts;
  #outgoing: Outgoing[] = [];
  #incoming: (Move & { readonly receiver: SlotReceiver })[] = [];
  #roster: Roster | null = null;
  #wasAdmitted = false;
  #isRetrying = false;
  /** Slots of which the store may have data. */
  #held: SlotSet;
  #obsolete = SlotSet.EMPTY;

  constructor(parts: TransfersParts) {
    this.#parts = parts;
    // An earlier run may have received data under a roster that it never saved.
    this.#held = parts.self.run > 1 ? SlotSet.ALL : SlotSet.EMPTY;
  }

  /** Slots of this member's entry that it does not own. */
  frozen(): SlotSet {
    return slotsOf(this.#outgoing.filter(({ phase }) => phase === 'copying' || phase === 'sent'));
  }

  movesThatAre(phase: 'sent' | 'abandoned'): string[] {
    return this.#outgoing.filter((move) => move.phase === phase).map(({ id }) => id);
  }

  follow(nowMs: Millis, roster: Roster | null): void {
    if (roster === null || roster === this.#roster) return;
    this.#roster = roster;
    const { self, store = NO_STORE } = this.#parts;
    const isListed = entryOfRun(roster, self) !== undefined;
    const moves = isListed ? roster.moves : [];
    const offer = (move: Move): Outgoing => {
      const sender = new SlotSender(store, move.slots);
      return { ...move, sender, phase: 'offered', wanted: -1, progressMs: nowMs, sendDueMs: nowMs };
    };
    this.#outgoing = moves
      .filter(({ from }) => from === self.id)
      .map((move) => this.#outgoing.find(({ id }) => id === move.id) ?? offer(move));
    this.#incoming = moves
      .filter(({ to }) => to === self.id)
      .map(
        (move) =>
          this.#incoming.find(({ id }) => id === move.id) ?? {
            ...move,
            receiver: new SlotReceiver(store, move.slots),
          },
      );
    this.#wasAdmitted ||= isListed;
    // Before that, the roster may be older than one by which an earlier run received data.
    if (!this.#wasAdmitted) return;
    const held = this.#heldIn(roster);
    this.#obsolete = this.#obsolete.union(this.#held).difference(held);
    this.#held = held;
  }

  receive(nowMs: Millis, from: string, message: TransferMessage): void {
    if (message.kind === 'want') {
      const move = this.#outgoing.find(({ id, to }) => id === message.move && to === from);
      if (move !== undefined) this.#noteWant(nowMs, move, message.index);
      return;
    }
    const move = this.#incoming.find((one) => one.id === message.move && one.from === from);
    if (move === undefined) return;
    const { receiver } = move;
    if (message.kind === 'piece') this.#useStore(() => receiver.take(message.bytes));
    const index = receiver.isComplete ? null : receiver.wanted;
    this.#parts.send(from, { kind: 'want', move: move.id, index });
  }

  /** Reads and drops data. To be called after the application has been notified of the slots that it has lost. */
  settle(nowMs: Millis): void {
    for (const move of this.#outgoing) this.#advance(nowMs, move);
    const { store } = this.#parts;
    const obsolete = this.#obsolete;
    this.#obsolete = SlotSet.EMPTY;
    if (store === undefined || obsolete.count === 0) return;
    this.#useStore(() => {
      for (const slot of obsolete) store.drop(slot);
    });
  }

  #noteWant(nowMs: Millis, move: Outgoing, index: number | null): void {
    if (move.phase !== 'offered' && move.phase !== 'copying') return;
    if (index !== null && index !== move.wanted + 1) return;
    move.phase = index === null ? 'sent' : 'copying';
    move.wanted++;
    move.progressMs = nowMs;
    move.sendDueMs = nowMs;
    if (index === null) this.#isRetrying = false;
    if (!this.#isRetrying) this.progressMs = nowMs;
  }

  #advance(nowMs: Millis, move: Outgoing): void {
    const { self, send } = this.#parts;
    const idleMs = nowMs - move.progressMs;
    if (move.phase === 'resting' && idleMs > self.timeoutMs * REST_TIMEOUTS)
      move.phase = 'abandoned';
    if (move.phase === 'copying' && idleMs > self.timeoutMs) this.#rest(nowMs, move);
    if (nowMs < move.sendDueMs) return;
    if (move.phase === 'offered') {
      move.sendDueMs = nowMs + Math.min(OFFER_REPEAT_MS + idleMs, self.timeoutMs / 4);
      send(move.to, { kind: 'offer', move: move.id });
    } else if (move.phase === 'copying') {
      move.sendDueMs = nowMs + self.timeoutMs / 4;
      const bytes = this.#useStore(() => move.sender.piece(move.wanted));
      if (bytes === null) this.#rest(nowMs, move);
      else send(move.to, { kind: 'piece', move: move.id, bytes });
    }
  }

  #rest(nowMs: Millis, move: Outgoing): void {
    move.phase = 'resting';
    move.progressMs = nowMs;
    this.#isRetrying = true;
  }

  #heldIn(roster: Roster): SlotSet {
    const { id } = this.#parts.self;
    const incoming = slotsOf(roster.moves.filter(({ to }) => to === id));
    return incoming.union(entryOf(roster, id)?.slots ?? SlotSet.EMPTY);
  }

  #useStore<T>(use: () => T): T | null {
    try {
      return use();
    } catch (error) {
      this.#parts.storeFailed(error);
      return null;
    }
  }
}

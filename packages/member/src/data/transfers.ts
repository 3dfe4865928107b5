// Carries out the moves of the roster, on both sides.
//
// 1. The source offers the move, and the target asks for the first piece. The source owns the slots until then, so a target that
//    cannot be reached interrupts nothing.
// 2. The source lets the handlers of requests for the slots finish. It stops owning the slots, and sends each piece that the target asks for.
// 3. The target has everything. The source reports that to the voters, and only a roster can give the slots back from then on.
// 4. A roster gives the slots to the target, and the source drops their data.

import type { SlotSet } from '@slotmesh/crc16-slots';
import type { Millis } from '@slotmesh/machine';
import { SlotReceiver, SlotSender, type SlotStore } from '@slotmesh/slot-store';
import type { Buffers } from '../host.ts';
import { entryOfRun, type Move, type Profile, type Roster, slotsOf } from '../roster/roster.ts';

export type TransferMessage =
  | { readonly kind: 'offer'; readonly move: string }
  /** `index` is null when the target has all pieces. */
  | { readonly kind: 'want'; readonly move: string; readonly index: number | null }
  | { readonly kind: 'piece'; readonly move: string; readonly bytes: Uint8Array };

export interface TransfersParts {
  readonly host: Buffers;
  readonly self: Profile;
  readonly store: SlotStore | undefined;
  readonly send: (to: string, message: TransferMessage) => void;
  /** Whether a handler runs for one of these slots. */
  readonly isBusy: (slots: SlotSet) => boolean;
  /** The slots of which the store may have the only copy, and those of them that their owners are taking. */
  readonly strays: () => SlotSet;
  readonly offered: () => SlotSet;
  readonly storeFailed: (error: unknown) => void;
}

interface Outgoing extends Move {
  readonly sender: SlotSender;
  /** `resting`: the copy has failed. The source serves the slots for a while before the voters plan the move again. */
  phase: 'offered' | 'draining' | 'copying' | 'sent' | 'resting' | 'abandoned';
  wanted: number;
  progressMs: Millis;
  sendDueMs: Millis;
}

interface Incoming extends Move {
  readonly receiver: SlotReceiver;
  hasBegun: boolean;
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
  #incoming: Incoming[] = [];
  #roster: Roster | null = null;
  #isRetrying = false;

  constructor(parts: TransfersParts) {
    this.#parts = parts;
  }

  /** Slots of this member's entry that it does not own. */
  frozen(): SlotSet {
    return slotsOf(this.#outgoing.filter(({ phase }) => phase === 'copying' || phase === 'sent'));
  }

  /** Whether the slot is about to move, and waits for its handlers. */
  isDraining(slot: number): boolean {
    return this.#outgoing.some(({ phase, slots }) => phase === 'draining' && slots.has(slot));
  }

  incoming(hasBegun: boolean): SlotSet {
    return slotsOf(this.#incoming.filter((move) => move.hasBegun === hasBegun));
  }

  movesThatAre(phase: 'sent' | 'abandoned'): string[] {
    return this.#outgoing.filter((move) => move.phase === phase).map(({ id }) => id);
  }

  follow(nowMs: Millis, roster: Roster | null): void {
    if (roster === null || roster === this.#roster) return;
    this.#roster = roster;
    const { self, store = NO_STORE } = this.#parts;
    const moves = entryOfRun(roster, self) ? roster.moves : [];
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
            receiver: new SlotReceiver(this.#sparingStrays(store), move.slots),
            hasBegun: false,
          },
      );
  }

  receive(nowMs: Millis, from: string, message: TransferMessage): void {
    if (message.kind === 'want') {
      const move = this.#outgoing.find(({ id, to }) => id === message.move && to === from);
      if (move !== undefined) this.#noteWant(nowMs, move, message.index);
      return;
    }
    const move = this.#incoming.find((one) => one.id === message.move && one.from === from);
    if (move === undefined) return;
    // The owner decides about the keys of a stray, so it gets them before it sends the slot.
    move.hasBegun ||= !move.slots.intersects(this.#parts.offered());
    if (!move.hasBegun) return;
    const { receiver } = move;
    if (message.kind === 'piece')
      this.#useStore(() => receiver.take(this.#parts.host.bufferOf(message.bytes)));
    const index = receiver.isComplete ? null : receiver.wanted;
    this.#parts.send(from, { kind: 'want', move: move.id, index });
  }

  /** Begins the copies whose handlers have finished, or have had a node timeout for that. */
  freeze(nowMs: Millis): void {
    const { self, isBusy } = this.#parts;
    for (const move of this.#outgoing) {
      if (move.phase !== 'draining') continue;
      if (!isBusy(move.slots) || nowMs - move.progressMs > self.timeoutMs)
        this.#continue(nowMs, move, 0);
    }
  }

  /** Reads data. To be called after the application has been notified of the slots that it has lost. */
  settle(nowMs: Millis): void {
    for (const move of this.#outgoing) this.#advance(nowMs, move);
  }

  #noteWant(nowMs: Millis, move: Outgoing, index: number | null): void {
    if (move.phase === 'offered' && index === 0) {
      move.phase = 'draining';
      move.progressMs = nowMs;
    } else if (move.phase === 'copying') this.#continue(nowMs, move, index);
  }

  #continue(nowMs: Millis, move: Outgoing, index: number | null): void {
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

  /** A move first empties its slots at the target. Onto a stray that its owner has not taken, it only writes. */
  #sparingStrays(store: SlotStore): SlotStore {
    return {
      keys: (slot) => store.keys(slot),
      get: (slot, key) => store.get(slot, key),
      set: (slot, key, value) => store.set(slot, key, value),
      drop: (slot) => (this.#parts.strays().has(slot) ? undefined : store.drop(slot)),
    };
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

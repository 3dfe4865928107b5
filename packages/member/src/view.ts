// What the application has been shown of members and slots. Each difference from the rules' state becomes an event.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { MemberError } from './errors.ts';
import { formatAddress, type Profile, type Roster, sessionOf } from './roster/roster.ts';

/** A member, as all members see it. It is the same object from its `join` to its `fail` or `leave`. */
export interface MemberInfo {
  /** 40 hex digits. It lasts as long as the member's folder. */
  readonly id: string;
  readonly host: string;
  readonly port: number;
  /** `host:port`, as `seeds` and `standbyFor` take it. */
  readonly address: string;
  /** Its option `meta`. */
  readonly meta: string;
}

/** A change of the slots that this member owns. */
export interface SlotsChange {
  readonly gained: SlotSet;
  readonly lost: SlotSet;
  /** The fencing token of the gained slots. */
  readonly epoch: number;
}

export type MemberEvent =
  | { readonly kind: 'join' | 'suspect' | 'alive' | 'fail' | 'leave'; readonly value: MemberInfo }
  | { readonly kind: 'slots'; readonly value: SlotsChange }
  | { readonly kind: 'warning'; readonly value: MemberError }
  | {
      readonly kind: 'message';
      readonly from: MemberInfo;
      readonly channel: Uint8Array;
      readonly data: Uint8Array;
    };

export function infoOf({ id, host, port, meta }: Profile): MemberInfo {
  return Object.freeze({ id, host, port, address: formatAddress({ host, port }), meta });
}

export class View {
  members: readonly MemberInfo[] = [];
  slots: SlotSet = SlotSet.EMPTY;
  /** The caller takes them out. */
  readonly events: MemberEvent[] = [];
  #roster: Roster | null = null;
  #sessions = new Map<string, MemberInfo>();
  readonly #suspects = new Set<MemberInfo>();
  /** The owned slots, by the version of the roster under which they were gained. */
  #tenures: { readonly slots: SlotSet; readonly epoch: number }[] = [];

  ownerOf(slot: number): MemberInfo | undefined {
    return this.members[this.#roster?.members.findIndex(({ slots }) => slots.has(slot)) ?? -1];
  }

  epochOf(slot: number): number | undefined {
    return this.#tenures.find(({ slots }) => slots.has(slot))?.epoch;
  }

  showRoster(roster: Roster): void {
    if (roster === this.#roster) return;
    const former = this.#sessions;
    this.#roster = roster;
    this.#sessions = new Map(
      roster.members.map((entry) => [
        sessionOf(entry),
        former.get(sessionOf(entry)) ?? infoOf(entry),
      ]),
    );
    this.members = Object.freeze([...this.#sessions.values()]);
    for (const [session, value] of former) {
      if (this.#sessions.has(session)) continue;
      this.#suspects.delete(value);
      this.events.push({ kind: roster.left.includes(session) ? 'leave' : 'fail', value });
    }
    for (const [session, value] of this.#sessions) {
      if (!former.has(session)) this.events.push({ kind: 'join', value });
    }
  }

  showSuspects(isSuspect: (id: string) => boolean): void {
    for (const value of this.members) {
      if (isSuspect(value.id) === this.#suspects.has(value)) continue;
      const isBack = this.#suspects.delete(value);
      if (!isBack) this.#suspects.add(value);
      this.events.push({ kind: isBack ? 'alive' : 'suspect', value });
    }
  }

  showSlots(slots: SlotSet): void {
    if (slots === this.slots) return;
    const gained = slots.difference(this.slots);
    const lost = this.slots.difference(slots);
    this.slots = slots;
    if (gained.count + lost.count === 0) return;
    const epoch = this.#roster?.version ?? 0;
    const kept = this.#tenures.map((tenure) => ({
      ...tenure,
      slots: tenure.slots.difference(lost),
    }));
    this.#tenures = [...kept, { slots: gained, epoch }].filter((tenure) => tenure.slots.count > 0);
    this.events.push({ kind: 'slots', value: { gained, lost, epoch } });
  }
}

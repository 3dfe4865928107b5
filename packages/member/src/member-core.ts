// A whole member on any host. It joins the links, the agreement and the transfers. Inputs are collected, and `#settle` lists what
// happens to them at the end of a turn.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { Millis } from '@slotmesh/machine';
import type { SlotStore } from '@slotmesh/migration';
import { MemberError } from './errors.ts';
import { encodeState, type Packet } from './formats.ts';
import type { MemberHost } from './host.ts';
import { Mesh } from './mesh.ts';
import { Agreement } from './roster/agreement.ts';
import type { SavedState } from './roster/messages.ts';
import {
  type Address,
  type Entry,
  entryOf,
  type Profile,
  peersOf,
  sessionOf,
} from './roster/roster.ts';
import { Transfers } from './transfers.ts';
import { type MemberEvent, View } from './view.ts';
import { findTrouble, Warnings } from './warnings.ts';

const TICK_MS_MAX = 100;
const SAVE_RETRY_MS = 500;
/** Node timeouts without progress after which leaving fails. A failed copy has been tried again by then. */
const LEAVE_TIMEOUTS = 5;

export interface MemberCoreParts {
  readonly host: MemberHost;
  readonly self: Profile;
  /** It is on the disk, with the number of this run. */
  readonly saved: SavedState;
  readonly seeds: readonly Address[];
  readonly store: SlotStore | undefined;
  /** It may call the member's methods, and must not throw. */
  readonly emit: (event: MemberEvent) => void;
  /** Called once: the member holds its first lease, and has a link to each other member that is not suspect. */
  readonly ready: () => void;
  /** Called once, when the links are closed and no save is in flight; with an error if leaving has failed. */
  readonly closed: (error: MemberError | null) => void;
}

export class MemberCore {
  readonly mesh: Mesh;
  readonly agreement: Agreement;
  readonly view: View = new View();
  readonly #parts: MemberCoreParts;
  readonly #transfers: Transfers;
  readonly #warnings = new Warnings((value) => this.#notify({ kind: 'warning', value }));
  /** Unix time at the start of the monotonic clock. */
  readonly #originMs: Millis;
  readonly #inbox: [from: string, packet: Packet][] = [];
  #timer: { cancel(): void };
  #isScheduled = false;
  #isSaving = false;
  #saveDueMs: Millis = 0;
  /** The latest entry of this process; undefined until its first admission. */
  #lastEntry: Entry | undefined;
  #isReady = false;
  #leavingSinceMs: Millis | null = null;
  #end: { readonly error: MemberError | null; isReported: boolean } | null = null;

  constructor(parts: MemberCoreParts) {
    const { host, self, saved, seeds, store } = parts;
    this.#parts = parts;
    this.#originMs = host.time.wallMs() - host.time.monotonicMs();
    const mesh = new Mesh({
      ...{ host, self, seeds },
      nowMs: () => this.#nowMs(),
      received: (from, packet) => this.#enqueue(from, packet),
      delivered: (from, channel, data) => this.#deliver(from, channel, data),
      overflowed: () =>
        this.#warn(
          'SLOW_LINK',
          'A member does not read fast enough, so messages to it were dropped.',
        ),
    });
    const transfers = new Transfers({
      ...{ self, store },
      send: (to, message) => mesh.send(to, message),
      storeFailed: (error) => this.#warn('STORE_FAILED', 'The store has failed', error),
    });
    this.mesh = mesh;
    this.#transfers = transfers;
    this.agreement = new Agreement({
      ...{ self, saved, random: host.random, nowMs: this.#nowMs() },
      facts: {
        seeds: () => ({ seeds: mesh.seeds.ids, hasAll: mesh.seeds.unanswered.length === 0 }),
        reachable: () => mesh.reachable(),
        wishes: () => ({
          isLeaving: this.#leavingSinceMs !== null,
          sent: transfers.movesThatAre('sent'),
          abandoned: transfers.movesThatAre('abandoned'),
        }),
      },
    });
    this.#timer = host.time.after(0, this.#tick);
  }

  /** The slots that this member owns at this instant. It reads the clock, so it is right after a pause too. */
  get slots(): SlotSet {
    return this.agreement.lease.isOpen(this.#nowMs()) ? this.view.slots : SlotSet.EMPTY;
  }

  /** To all members, or to the one with the id `to`. */
  publish(channel: Uint8Array, data: Uint8Array, to?: string): void {
    const self = this.#parts.self.id;
    const ids = this.view.members.map(({ id }) => id).filter((id) => id === (to ?? id));
    this.mesh.publish(ids, channel, data);
    if (ids.includes(self)) this.#deliver(self, channel, data);
  }

  /** Gives the slots and the vote away, then closes. */
  leave(): void {
    this.#leavingSinceMs ??= this.#nowMs();
    this.#schedule();
  }

  close(error: MemberError | null = null): void {
    this.#end ??= { error, isReported: false };
    this.#timer.cancel();
    this.view.showSlots(SlotSet.EMPTY);
    this.#schedule();
  }

  #settle(): void {
    if (this.#end !== null) {
      this.#finishClosing(this.#end);
      return;
    }
    for (const [from, packet] of this.#inbox.splice(0)) this.#receive(from, packet);
    this.#show();
    this.#transfers.settle(this.#nowMs());
    for (const [to, message] of this.agreement.settle(this.#nowMs())) {
      if (to === this.#parts.self.id) this.#enqueue(to, message);
      else this.mesh.send(to, message);
    }
    this.#save();
    if (!this.#isReady) this.#checkReady();
    if (this.#leavingSinceMs !== null) this.#checkLeft(this.#leavingSinceMs);
  }

  readonly #tick = (): void => {
    const { host, self } = this.#parts;
    const { agreement, mesh } = this;
    const { roster } = agreement;
    const nowMs = this.#nowMs();
    const isConnected = agreement.lease.isConnected(nowMs);
    this.#timer = host.time.after(Math.min(TICK_MS_MAX, self.timeoutMs / 10), this.#tick);
    mesh.tick(roster === null ? [] : peersOf(roster), isConnected);
    agreement.tick(nowMs);
    this.view.showSuspects((id) => mesh.isSuspect(id));
    this.#warnings.noteState(
      nowMs,
      findTrouble(roster, isConnected, mesh.seeds.unanswered),
      self.timeoutMs,
    );
    this.#schedule();
  };

  #receive(from: string, packet: Packet): void {
    const { agreement } = this;
    if (!('version' in packet)) this.#transfers.receive(this.#nowMs(), from, packet);
    else if (agreement.isForeign(packet)) {
      this.#warn(
        'OTHER_CLUSTER',
        `The process with the id ${from} belongs to another cluster. Clusters never merge.`,
      );
    } else {
      const former = agreement.roster;
      agreement.receive(this.#nowMs(), from, packet);
      if (agreement.roster === former) return;
      this.#transfers.follow(this.#nowMs(), agreement.roster);
      // The next packet may open the lease of a new session, or write to the store.
      this.#show();
    }
  }

  #show(): void {
    const { roster, entry, lease } = this.agreement;
    this.#lastEntry = entry ?? this.#lastEntry;
    // A saved roster may be of any age.
    if (roster !== null && this.#lastEntry !== undefined) this.view.showRoster(roster);
    const mayOwn = entry !== undefined && this.#end === null && lease.isOpen(this.#nowMs());
    this.view.showSlots(mayOwn ? entry.slots.difference(this.#transfers.frozen()) : SlotSet.EMPTY);
    for (const event of this.view.events.splice(0)) this.#parts.emit(event);
  }

  #save(): void {
    const state = this.agreement.unsaved();
    if (state === null || this.#isSaving || this.#nowMs() < this.#saveDueMs) return;
    this.#isSaving = true;
    this.#parts.host.save(encodeState(state), (error) => {
      this.#isSaving = false;
      if (error === null) this.agreement.saved(state);
      else {
        this.#saveDueMs = this.#nowMs() + SAVE_RETRY_MS;
        this.#warn('SAVE_FAILED', 'This member cannot vote until it can save its state', error);
      }
      this.#schedule();
    });
  }

  #checkReady(): void {
    if (!this.agreement.lease.isOpen(this.#nowMs())) return;
    const linked = new Set(this.mesh.reachable()).add(this.#parts.self.id);
    this.#isReady = this.view.members.every(({ id }) => linked.has(id) || this.mesh.isSuspect(id));
    if (this.#isReady) this.#parts.ready();
  }

  #checkLeft(sinceMs: Millis): void {
    const { id, timeoutMs } = this.#parts.self;
    const { roster, lease } = this.agreement;
    const nowMs = this.#nowMs();
    const fail = (reason: string): void =>
      this.close(
        new MemberError(
          'LEAVE_FAILED',
          `This member has closed without leaving, because ${reason}.`,
        ),
      );
    const last = this.#lastEntry;
    if (roster === null || !entryOf(roster, id)) {
      if (last?.slots.count && !roster?.left.includes(sessionOf(last)))
        fail('the others have declared it failed');
      else this.close();
    } else if (roster.members.every(({ isLeaving }) => isLeaving)) {
      // The last members keep their slots and seats for the next start.
      this.close();
    } else if (nowMs - Math.max(sinceMs, this.#transfers.progressMs) > timeoutMs * LEAVE_TIMEOUTS) {
      fail(lease.isConnected(nowMs) ? 'no other member took over' : 'too few voters answer');
    }
  }

  #finishClosing(end: { readonly error: MemberError | null; isReported: boolean }): void {
    if (end.isReported) return;
    this.mesh.bus.close();
    this.#show();
    this.#save();
    if (this.#isSaving) return;
    end.isReported = true;
    this.#parts.closed(end.error);
  }

  #deliver(id: string, channel: Uint8Array, data: Uint8Array): void {
    const from = this.view.members.find((member) => member.id === id);
    if (from !== undefined) this.#notify({ kind: 'message', from, channel, data });
  }

  #warn(code: MemberError['code'], message: string, cause?: unknown): void {
    this.#warnings.noteIncident(this.#nowMs(), [code, message], cause);
  }

  #notify(event: MemberEvent): void {
    this.view.events.push(event);
    this.#schedule();
  }

  #enqueue(from: string, packet: Packet): void {
    this.#inbox.push([from, packet]);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#parts.host.time.soon(() => {
      this.#isScheduled = false;
      this.#settle();
    });
  }

  #nowMs(): Millis {
    return Math.floor(this.#originMs + this.#parts.host.time.monotonicMs());
  }
}

// A whole member on any host. It joins the links, the agreement, the letters and the store. Inputs are collected, and `#settle` lists what
// happens to them at the end of a turn.

import { keySlot, SlotSet } from '@slotmesh/crc16-slots';
import type { Millis } from '@slotmesh/machine';
import type { SlotStore } from '@slotmesh/slot-store';
import { Custody } from './data/custody.ts';
import type { Merge } from './data/offers.ts';
import { Departure } from './departure.ts';
import { MemberError } from './errors.ts';
import { encodeState, type Packet } from './formats.ts';
import type { MemberHost } from './host.ts';
import { Mesh } from './mesh.ts';
import { type Letter, LetterKind } from './messaging/letter.ts';
import { type Contact, Post } from './messaging/post.ts';
import { type Question, Requests } from './messaging/requests.ts';
import { type Handler, Responder } from './messaging/responder.ts';
import { Agreement } from './roster/agreement.ts';
import type { FoundingRules } from './roster/founding.ts';
import type { Message, SavedState } from './roster/messages.ts';
import {
  type Address,
  type Entry,
  formatAddress,
  type Profile,
  peersOf,
  type Roster,
  tickMsOf,
} from './roster/roster.ts';
import { areSeatsSettled } from './roster/seats.ts';
import { type MemberEvent, View } from './view.ts';
import { findJoinTrouble, findTrouble, otherCluster, Warnings } from './warnings.ts';

const SAVE_RETRY_MS = 500;

export interface MemberCoreParts {
  readonly host: MemberHost;
  readonly self: Profile;
  /** It is on the disk, with the number of this run. */
  readonly saved: SavedState;
  readonly seeds: readonly Address[];
  readonly rules: FoundingRules;
  readonly store: SlotStore | undefined;
  readonly merge: Merge | undefined;
  /** Answers requests. */
  readonly handler: Handler | undefined;
  /** It may call the member's methods, and must not throw. */
  readonly emit: (event: MemberEvent) => void;
  /** Called once: the member holds a lease from all voters, the seats are settled, and it has a link to each other member that is not suspect. */
  readonly ready: () => void;
  /** Called once, when the links are closed and no save is in flight; with an error if leaving has failed. */
  readonly closed: (error: MemberError | null) => void;
}

export class MemberCore {
  readonly mesh: Mesh;
  readonly agreement: Agreement;
  readonly post: Post;
  readonly view: View = new View();
  readonly #parts: MemberCoreParts;
  readonly #requests: Requests;
  readonly #responder: Responder;
  readonly #custody: Custody;
  readonly #warnings = new Warnings((value) => this.#notify({ kind: 'warning', value }));
  /** Unix time at the start of the monotonic clock. */
  readonly #originMs: Millis;
  readonly #inbox: [from: string, packet: Packet][] = [];
  #timer: { cancel(): void };
  #tickedMs: Millis;
  #isScheduled = false;
  /** A tick or a new roster may have changed what becomes of the open requests. */
  #isReviewDue = false;
  #isSaving = false;
  #saveDueMs: Millis = 0;
  /** The latest entry of this process; undefined until its first admission. */
  #lastEntry: Entry | undefined;
  #isReady = false;
  #departure: Departure | null = null;
  #end: { readonly error: MemberError | null; isReported: boolean } | null = null;

  constructor(parts: MemberCoreParts) {
    const { host, self, saved, seeds, rules, store, merge } = parts;
    const nowMs = (): Millis => this.#nowMs();
    const send = (to: string, packet: Packet): void => this.#send(to, packet);
    this.#parts = parts;
    this.#originMs = host.time.wallMs() - host.time.monotonicMs();
    const mesh = new Mesh({
      ...{ host, self, seeds, nowMs },
      received: (from, packet) => this.#enqueue(from, packet),
      delivered: (from, channel, data) => this.#deliverPlain(from, channel, data),
      overflowed: () => this.#warnOfSlowLink('A member'),
      drained: () => this.#schedule(),
    });
    const post = new Post(self, {
      send,
      stateOf: (id) => mesh.stateOf(id),
      isSuspect: (id) => mesh.isSuspect(id),
      unsentBytes: (id) => mesh.unsentBytes(id),
      publishPlain: (to, channel, data) => mesh.publishPlain(to, channel, data),
    });
    this.mesh = mesh;
    this.post = post;
    this.#requests = new Requests(post, (slot) => this.view.ownerOf(slot));
    this.#responder = new Responder({
      post,
      epochOf: (slot, waiters) =>
        this.#takesRequests(slot, waiters) ? this.view.epochOf(slot) : undefined,
      finished: () => this.#schedule(),
    });
    this.#custody = new Custody({
      ...{ host, self, saved, store, merge, send, nowMs, requests: this.#requests },
      isBusy: (slots) => this.#responder.isBusy(slots),
      warn: (code, message, cause) => this.#warn(code, message, cause),
    });
    const { transfers } = this.#custody;
    this.agreement = new Agreement({
      ...{ self, saved, rules, random: host.random, nowMs: nowMs() },
      facts: {
        seeds: () => mesh.seeds.answers,
        reachable: () => mesh.reachable(),
        wishes: () => ({
          isStarting: !this.#isReady && this.#departure === null,
          isLeaving: this.#departure?.asksForRemoval ?? false,
          sent: transfers.movesThatAre('sent'),
          abandoned: transfers.movesThatAre('abandoned'),
        }),
      },
    });
    this.#tickedMs = nowMs();
    this.#timer = host.time.after(0, this.#tick);
  }

  /** The slots that this member owns at this instant. It reads the clock, so it is right after a pause too. */
  get slots(): SlotSet {
    return this.agreement.lease.isOpen(this.#nowMs()) ? this.view.slots : SlotSet.EMPTY;
  }

  /** To all members, or to the one with the id `to`. {@link post} tells when there is room for more. */
  publish(channel: Uint8Array, data: Uint8Array, to?: string): void {
    for (const { address } of this.post.publish(channel, data, to)) this.#warnOfSlowLink(address);
  }

  /** A handler passes on its `waiters`. Throws `CLOSED`. */
  request(
    key: Uint8Array,
    data: Uint8Array,
    timeoutMs: number,
    done: Question['done'],
    waiters: readonly number[] = [],
  ): void {
    const [slot, deadlineMs] = [keySlot(key), this.#nowMs() + timeoutMs];
    if (this.#end !== null || (this.#departure?.isFinishing && !this.#takesRequests(slot, waiters)))
      throw new MemberError('CLOSED', 'This member is closed');
    this.#requests.ask({
      kind: LetterKind.request,
      slot,
      name: key,
      data,
      deadlineMs,
      waiters,
      done,
    });
    if (this.post.arrivals.length > 0) this.#schedule();
  }

  /** Gives the slots and the vote away, then closes. */
  leave(): void {
    const { agreement, post } = this;
    this.#departure ??= new Departure(
      {
        ...{ self: this.#parts.self, agreement, post, custody: this.#custody },
        ...{ requests: this.#requests, responder: this.#responder },
        close: (error) => this.close(error),
      },
      this.#nowMs(),
    );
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
    this.#custody.transfers.freeze(this.#nowMs());
    this.#show();
    for (const [from, letter] of this.post.arrivals.splice(0)) this.#open(from, letter);
    if (this.#isReviewDue) this.#requests.review(this.#nowMs());
    this.#isReviewDue = false;
    this.#custody.settle(this.#nowMs());
    for (const [to, message] of this.agreement.settle(this.#nowMs())) this.#send(to, message);
    this.post.settle();
    this.#save();
    if (!this.#isReady && this.#whyUnready() === null) {
      this.#isReady = true;
      this.#parts.ready();
    }
    this.#departure?.settle(this.#nowMs(), this.#lastEntry);
  }

  readonly #tick = (): void => {
    const { host, self } = this.#parts;
    const { agreement, mesh } = this;
    const { roster, founding } = agreement;
    const nowMs = this.#nowMs();
    const tickMs = tickMsOf(self.timeoutMs);
    // A wait for other members does not count the time in which this process could not hear them.
    const ranMs = Math.min(nowMs - this.#tickedMs, 2 * tickMs);
    this.#tickedMs = nowMs;
    this.#timer = host.time.after(tickMs, this.#tick);
    if (roster !== null) mesh.tick(peersOf(roster), 'member');
    else mesh.tick([], founding.isImminent ? 'founding' : 'joining');
    agreement.tick(nowMs, ranMs);
    this.post.tick(ranMs);
    this.view.showSuspects((id) => mesh.isSuspect(id));
    const trouble =
      roster === null
        ? findJoinTrouble(founding, mesh.seeds.unanswered)
        : findTrouble(roster, agreement.lease.isConnected(nowMs), this.#whyUnready());
    this.#warnings.noteState(nowMs, trouble, self.timeoutMs);
    this.#isReviewDue = true;
    this.#schedule();
  };

  #receive(from: string, packet: Packet): void {
    if ('version' in packet) this.#receiveMessage(from, packet);
    else if ('move' in packet) this.#custody.transfers.receive(this.#nowMs(), from, packet);
    else this.post.receive(from, packet);
  }

  #receiveMessage(from: string, message: Message): void {
    const { agreement } = this;
    const former = agreement.roster;
    if (agreement.isForeign(message))
      this.#warn(...otherCluster(this.mesh.addressOf(from), this.#parts.rules.name, message));
    agreement.receive(this.#nowMs(), from, message);
    if (agreement.roster === former) return;
    this.#custody.follow(this.#nowMs(), agreement.roster as Roster);
    this.#isReviewDue = true;
    // The next packet may open the lease of a new session, or write to the store.
    this.#show();
  }

  #open(from: Contact, letter: Letter): void {
    const { kind, name: channel, data } = letter;
    if (kind === LetterKind.message)
      this.#parts.emit({ kind: 'message', from: from.info, channel, data });
    else if (kind === LetterKind.request)
      this.#responder.respond(from, letter, this.#parts.handler);
    else if (kind === LetterKind.offer)
      this.#responder.respond(from, letter, this.#custody.takeOffer);
    else if (kind === LetterKind.reply) this.#requests.noteReply(from, letter);
    else if (kind === LetterKind.waiters) this.#responder.noteWaiters(from, letter);
    else if (kind === LetterKind.bye) this.#requests.noteBye(from);
  }

  /** A move or a farewell waits for the running handlers, so it admits the requests that they wait for, and no others. */
  #takesRequests(slot: number, waiters: readonly number[]): boolean {
    if (!this.slots.has(slot)) return false;
    if (this.#departure?.isFinishing)
      return waiters.length > 0 && this.#responder.isBusy(SlotSet.ALL);
    if (!this.#custody.transfers.isDraining(slot)) return true;
    const moves = this.agreement.roster?.moves ?? [];
    return waiters.some((waiter) => moves.some(({ slots }) => slots.has(waiter)));
  }

  #show(): void {
    const { roster, entry, lease } = this.agreement;
    const { view } = this;
    this.#lastEntry = entry ?? this.#lastEntry;
    // A saved roster may be of any age.
    if (roster !== null && this.#lastEntry !== undefined) {
      view.showRoster(roster);
      this.post.follow(roster, view.members, this.#lastEntry);
    }
    const mayOwn = entry !== undefined && this.#end === null && lease.isOpen(this.#nowMs());
    view.showSlots(
      mayOwn ? entry.slots.difference(this.#custody.transfers.frozen()) : SlotSet.EMPTY,
    );
    for (const event of view.events.splice(0)) this.#parts.emit(event);
  }

  #save(): void {
    const state = this.agreement.unsaved();
    if (state === null || this.#isSaving || this.#nowMs() < this.#saveDueMs) return;
    this.#isSaving = true;
    this.#parts.host.save(encodeState({ ...state, strays: this.#custody.strays }), (error) => {
      this.#isSaving = false;
      if (error === null) this.agreement.saved(state);
      else {
        this.#saveDueMs = this.#nowMs() + SAVE_RETRY_MS;
        this.#warn('SAVE_FAILED', 'This member cannot vote until it can save its state', error);
      }
      this.#schedule();
    });
  }

  /** Null if this member is ready, or has been. */
  #whyUnready(): string | null {
    if (this.#isReady) return null;
    const { agreement, mesh } = this;
    const { roster, lease, founderCount } = agreement;
    const self = this.#parts.self.id;
    const nowMs = this.#nowMs();
    if (roster === null || !lease.isOpen(nowMs)) return 'the voters have not admitted it';
    if (roster.members.length < founderCount) return 'not all founders have joined';
    const silent = lease.silentVoters(nowMs, roster);
    if (silent.length > 0) return `it has no lease from ${silent.map(formatAddress).join(', ')}`;
    const canMove = roster.voters.some(({ id }) => mesh.stateOf(id) !== 'plain');
    if (!areSeatsSettled(roster, self, canMove)) return 'the votes have not moved';
    const linked = new Set(mesh.reachable()).add(self);
    const unlinked = this.view.members.find(({ id }) => !linked.has(id) && !mesh.isSuspect(id));
    return unlinked === undefined ? null : `it has no link to ${unlinked.address}`;
  }

  #finishClosing(end: { readonly error: MemberError | null; isReported: boolean }): void {
    if (end.isReported) return;
    this.#requests.close();
    this.post.close();
    this.mesh.bus.close();
    this.#show();
    this.#save();
    if (this.#isSaving) return;
    end.isReported = true;
    this.#parts.closed(end.error);
  }

  #deliverPlain(id: string, channel: Uint8Array, data: Uint8Array): void {
    const from = this.view.members.find((member) => member.id === id);
    if (from !== undefined) this.#notify({ kind: 'message', from, channel, data });
  }

  #send(to: string, packet: Packet): void {
    if (to === this.#parts.self.id) this.#enqueue(to, packet);
    else this.mesh.send(to, packet);
  }

  #warnOfSlowLink(member: string): void {
    this.#warn('SLOW_LINK', `${member} does not read fast enough, so messages to it were dropped.`);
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

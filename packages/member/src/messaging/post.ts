// The streams between this member and each member, including itself. A pair of streams belongs to two sessions, and ends with either.
// So neither side forgets what it has received while the other could still repeat it.

import { type Entry, type Profile, type Roster, sessionOf } from '../roster/roster.ts';
import type { MemberInfo } from '../view.ts';
import { decodeLetter, encodeLetter, type Letter, LetterKind, Outcome } from './letter.ts';
import {
  BATCH_BYTES,
  BATCHES_IN_FLIGHT_MAX,
  type Batch,
  InStream,
  OutStream,
  type Parcel,
  type Receipt,
} from './stream.ts';

const MIB = 1024 * 1024;
/** A publisher waits while this much is queued for a member. */
const BACKPRESSURE_BYTES = 2 * MIB;
/** Messages are dropped beyond this, for a member that has taken nothing for a node timeout. */
const STALLED_BYTES_MAX = 64 * MIB;
/** The same for any member. Only a publisher that does not wait gets here. */
const QUEUED_BYTES_MAX = 1024 * MIB;
/** A member that closes waits for no receipt, and the kernel takes little more than this. */
const LAST_BATCHES_MAX = 64;
/** Node timeouts for which the streams of a member that has left stay open, for its last letters. */
export const FAREWELL_TIMEOUTS = 2;

/** `from` and `to` are the `since` of the sender's and the receiver's session. */
export type PostMessage = { readonly from: number; readonly to: number } & (
  | ({ readonly kind: 'batch' } & Batch)
  | ({ readonly kind: 'receipt' } & Receipt)
);

/** `plain`: the peer runs release f5cd44a6, which has no streams. */
export type LinkState = 'closed' | 'plain' | 'open';

export interface PostLinks {
  stateOf(id: string): LinkState;
  isSuspect(id: string): boolean;
  unsentBytes(id: string): number;
  send(to: string, message: PostMessage): void;
  publishPlain(to: string, channel: Uint8Array, data: Uint8Array): void;
}

/** A session with which this one exchanges letters. */
export class Contact {
  readonly info: MemberInfo;
  readonly entry: Entry;
  readonly out: OutStream = new OutStream();
  readonly in: InStream = new InStream();
  /** The time for which this process has run while letters waited and none was taken. */
  idleMs = 0;
  probeDueMs = 0;
  /** The same since the session has left; null while it is in the roster. */
  goneMs: number | null = null;
  hasSaidBye = false;
  hasEnded = false;

  constructor(info: MemberInfo, entry: Entry) {
    this.info = info;
    this.entry = entry;
  }
}

export class Post {
  /** The letters that have arrived. The caller takes them out. */
  readonly arrivals: [from: Contact, letter: Letter][] = [];
  readonly #self: Profile;
  readonly #links: PostLinks;
  readonly #contacts = new Map<string, Contact>();
  /** By receiver, or undefined for all: the publishers that wait. */
  readonly #waiting = new Map<string | undefined, (() => void)[]>();
  #roster: Roster | null = null;
  /** `since` of this member's session. */
  #since = 0;

  constructor(self: Profile, links: PostLinks) {
    this.#self = self;
    this.#links = links;
  }

  contactOf(id: string): Contact | undefined {
    return this.#contacts.get(id);
  }

  /** `infos` are those of the roster's members. `own` is the latest entry of this process. */
  follow(roster: Roster, infos: readonly MemberInfo[], own: Entry): void {
    if (roster === this.#roster) return;
    this.#roster = roster;
    const listed = new Set(roster.members.map(sessionOf));
    const lasts = (entry: Entry): boolean =>
      listed.has(sessionOf(entry)) || roster.left.includes(sessionOf(entry));
    for (const contact of this.#contacts.values()) {
      if (own.since !== this.#since || !lasts(own) || !lasts(contact.entry)) this.#end(contact);
      else if (!listed.has(sessionOf(contact.entry))) contact.goneMs ??= 0;
    }
    this.#since = own.since;
    if (!listed.has(sessionOf(own))) return;
    for (const [i, entry] of roster.members.entries()) {
      const former = this.#contacts.get(entry.id);
      if (former?.entry.since === entry.since) continue;
      if (former !== undefined) this.#end(former);
      this.#contacts.set(entry.id, new Contact(infos[i], entry));
    }
  }

  /** To all members, or to the one with the id `to`. Returns those for which too much waits already. */
  publish(channel: Uint8Array, data: Uint8Array, to: string | undefined): MemberInfo[] {
    const bytes = encodeLetter({ kind: LetterKind.message, name: channel, data });
    const full: MemberInfo[] = [];
    for (const contact of this.#receivers(to)) {
      if (this.isFull(contact)) full.push(contact.info);
      else this.send(contact, bytes);
    }
    return full;
  }

  /** Whether a publisher may continue. A member that takes nothing does not hold up the others for longer than a node timeout. */
  hasRoom(to: string | undefined): boolean {
    return this.#receivers(to).every(
      (contact) => contact.out.waitingBytes < BACKPRESSURE_BYTES || this.#isStalled(contact),
    );
  }

  whenRoom(to: string | undefined, resume: () => void): void {
    const waiting = this.#waiting.get(to);
    if (waiting === undefined) this.#waiting.set(to, [resume]);
    else waiting.push(resume);
  }

  isFull(contact: Contact): boolean {
    const bytesMax = this.#isStalled(contact) ? STALLED_BYTES_MAX : QUEUED_BYTES_MAX;
    return contact.out.waitingBytes >= bytesMax;
  }

  send(contact: Contact, bytes: Uint8Array): Parcel {
    const parcel: Parcel = { bytes, state: 'queued' };
    if (contact.hasEnded) return parcel;
    contact.out.push(parcel);
    this.#pump(contact, BATCHES_IN_FLIGHT_MAX);
    return parcel;
  }

  sayBye(): void {
    const bytes = encodeLetter({ kind: LetterKind.bye });
    for (const contact of this.#contacts.values()) this.send(contact, bytes);
  }

  /** Whether all letters have arrived, except those for members that have closed or do not answer. */
  isDrained(): boolean {
    return [...this.#contacts.values()].every(
      ({ info: { id }, out, hasSaidBye, goneMs }) =>
        out.waitingBytes + this.#links.unsentBytes(id) === 0 ||
        this.#links.isSuspect(id) ||
        ((hasSaidBye || goneMs !== null) && this.#links.stateOf(id) === 'closed'),
    );
  }

  /** A batch of a session that this member does not know yet gets no receipt, so its sender asks again. */
  receive(from: string, message: PostMessage): void {
    const contact = this.#contacts.get(from);
    if (contact?.entry.since !== message.from || message.to !== this.#since) return;
    if (message.kind === 'batch') {
      contact.in.take(message, (letter) => this.arrivals.push([contact, letter]));
      return;
    }
    const { out } = contact;
    const before = out.batchesInFlight;
    for (const batch of out.acknowledge(message))
      this.#transmit(contact, { kind: 'batch', ...batch });
    if (out.batchesInFlight < before) noteProgress(contact);
  }

  /** `ranMs`: the time since the last tick, without pauses of this process. */
  tick(ranMs: number): void {
    for (const contact of this.#contacts.values()) {
      const { out, entry } = contact;
      if (contact.goneMs !== null) contact.goneMs += ranMs;
      if ((contact.goneMs ?? 0) > entry.timeoutMs * FAREWELL_TIMEOUTS) this.#end(contact);
      if (out.waitingBytes === 0) {
        noteProgress(contact);
        continue;
      }
      const isDue = contact.idleMs > contact.probeDueMs;
      contact.idleMs += ranMs;
      if (!isDue || out.batchesInFlight === 0) continue;
      contact.probeDueMs = contact.idleMs + Math.min(contact.idleMs, this.#self.timeoutMs / 8);
      this.#transmit(contact, { kind: 'batch', ...out.probe() });
    }
  }

  /** To be called after the arrivals have been handled, so that a slow receiver slows its sender. */
  settle(): void {
    for (const contact of this.#contacts.values()) {
      const { receipt } = contact.in;
      contact.in.receipt = null;
      if (receipt !== null) this.#transmit(contact, { kind: 'receipt', ...receipt });
      this.#pump(contact, BATCHES_IN_FLIGHT_MAX);
    }
    for (const [to, waiting] of this.#waiting) {
      if (!this.hasRoom(to)) continue;
      this.#waiting.delete(to);
      for (const resume of waiting) resume();
    }
  }

  close(): void {
    for (const contact of this.#contacts.values()) {
      this.#pump(contact, LAST_BATCHES_MAX);
      this.#end(contact);
    }
    this.settle();
  }

  #pump(contact: Contact, batchesMax: number): void {
    const { out, info } = contact;
    if (out.waitingBytes === 0 || out.batchesInFlight >= batchesMax) return;
    const state = this.#links.stateOf(info.id);
    if (state === 'plain') this.#pumpPlain(contact, batchesMax * BATCH_BYTES);
    while (state === 'open' && out.batchesInFlight < batchesMax) {
      const batch = out.nextBatch();
      if (batch === null) return;
      this.#transmit(contact, { kind: 'batch', ...batch });
    }
  }

  /** Each message is a packet of the bus, and only the link's buffer gives backpressure. */
  #pumpPlain(contact: Contact, unsentBytesMax: number): void {
    const links = this.#links;
    const to = contact.info.id;
    while (links.stateOf(to) === 'plain' && links.unsentBytes(to) < unsentBytesMax) {
      const bytes = contact.out.shift();
      if (bytes === undefined) return;
      noteProgress(contact);
      const letter = decodeLetter(bytes);
      if (letter.kind === LetterKind.message) links.publishPlain(to, letter.name, letter.data);
      else if (letter.kind === LetterKind.request || letter.kind === LetterKind.offer)
        this.arrivals.push([
          contact,
          { ...letter, kind: LetterKind.reply, tag: Outcome.noHandler },
        ]);
    }
  }

  #transmit(
    { entry }: Contact,
    body: ({ kind: 'batch' } & Batch) | ({ kind: 'receipt' } & Receipt),
  ): void {
    this.#links.send(entry.id, { from: this.#since, to: entry.since, ...body });
  }

  #receivers(to: string | undefined): Contact[] {
    const contacts = to === undefined ? [...this.#contacts.values()] : [this.#contacts.get(to)];
    return contacts.filter((contact): contact is Contact => contact?.goneMs === null);
  }

  #isStalled({ idleMs, entry }: Contact): boolean {
    return idleMs > entry.timeoutMs;
  }

  #end(contact: Contact): void {
    contact.hasEnded = true;
    this.#contacts.delete(contact.entry.id);
  }
}

function noteProgress(contact: Contact): void {
  contact.idleMs = 0;
  contact.probeDueMs = 0;
}

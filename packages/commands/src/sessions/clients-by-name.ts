// Hot path: per name. Which clients have which names: the subscribers of a channel, the readers of a key, the clients that watch it
// or wait for it. Everything is stored off the JavaScript heap, and counts against the memory budget.
//
// A pair of a name and a client is in two lists, that of the name and that of the client. So each operation costs what it touches.
//
// A message to a client may close its connection, which removes all its pairs at once. So every walk here allows removals. No walk allows
// additions. Ids of names and pairs are valid until the next `add` or `shrink`.

import type { KeyProbe } from '@slotmesh/arena';
import type { MemoryBudget } from '@slotmesh/machine';
import type { Arguments } from '@slotmesh/resp';
import { Doubles, HashedIds, Integers, Lists, NONE } from '../names/columns.ts';
import { GOLDEN_RATIO, NameTable } from '../names/name-table.ts';
import type { NameKind, NameOwner, OwnNames } from '../names/own-names.ts';
import { SlotIndex } from '../names/slot-index.ts';
import type { Session } from './session.ts';

/** The columns of a name, beside its bytes, and those of a pair. */
const NAME_BYTES = 32;
const PAIR_BYTES = 36;
/** A table is rebuilt when it uses less than this share of its memory, unless that is little anyway. */
const SPARSE_SHARE: number = 1 / 32;
const SPARSE_BYTES_MIN = 256 * 1024;

/** What all tables of a server share. */
export interface NameMemory {
  readonly probe: KeyProbe;
  readonly budget: MemoryBudget;
}

export class ClientsByName implements NameOwner {
  /** Callers only read it. */
  readonly names: NameTable;
  /** What the table holds of the budget. */
  heldBytes = 0;
  readonly #kind: NameKind;
  readonly #budget: MemoryBudget;
  /** Clients with at least one name, by `OwnNames.owner`. */
  readonly #owners = new Map<number, Session>();
  #lastOwner = 0;
  #peakBytes = 0;

  // By the id of a name.
  readonly #firstPairs = new Integers();
  readonly #counts = new Integers();
  /** Null until a slot is asked for. */
  #bySlot: SlotIndex | null = null;

  // By the id of a pair.
  readonly #pairs = new HashedIds();
  readonly #nameIds = new Integers();
  readonly #ownerIds = new Integers();
  readonly #values = new Doubles();
  readonly #ofName = new Lists();
  readonly #ofOwner = new Lists();

  /** The next pair of each {@link visit} that is running. */
  readonly #walks: number[] = [];

  constructor(kind: NameKind, { probe, budget }: NameMemory) {
    this.#kind = kind;
    this.#budget = budget;
    this.names = new NameTable(probe);
  }

  /** How many names have clients. */
  get size(): number {
    return this.names.size;
  }

  get pairCount(): number {
    return this.#pairs.size;
  }

  get clientCount(): number {
    return this.#owners.size;
  }

  clients(): Iterable<Session> {
    return this.#owners.values();
  }

  /** How many clients have a name; `name` may be `NONE`. */
  countOf(name: number): number {
    return name === NONE ? 0 : this.#counts.at(name);
  }

  /** A copy of the ids of the names in a hash slot. */
  namesIn(slot: number): number[] {
    if (this.size === 0) return [];
    this.#bySlot ??= new SlotIndex(this.names);
    return this.#bySlot.idsOf(slot);
  }

  // ---- pairs -----------------------------------------------------------------------------------------------------

  /** The pair of a client and a name, or `NONE`. `name` may be `NONE`. */
  pairOf(session: Session, name: number): number {
    const { count, owner } = session.names[this.#kind];
    if (name === NONE || count === 0) return NONE;
    const pairs = this.#pairs;
    let pair = pairs.first(this.#hashOf(name, owner));
    while (pair !== NONE && (this.nameOf(pair) !== name || this.#ownerIds.at(pair) !== owner)) {
      pair = pairs.next(pair);
    }
    return pair;
  }

  #hashOf(name: number, owner: number): number {
    return (this.names.hashOf(name) + Math.imul(owner, GOLDEN_RATIO)) | 0;
  }

  nameOf(pair: number): number {
    return this.#nameIds.at(pair);
  }

  valueAt(pair: number): number {
    return this.#values.at(pair);
  }

  /** Calls `visit` for the clients of a name, in the order in which they were added, until it returns false. `name` may be `NONE`. */
  visit(name: number, visit: (session: Session, pair: number) => unknown): void {
    if (name === NONE || !this.names.has(name)) return;
    const walks = this.#walks;
    const depth = walks.push(this.#firstPairs.at(name)) - 1;
    try {
      for (let pair = walks[depth]; pair !== NONE; pair = walks[depth]) {
        walks[depth] = this.#ofName.next(pair);
        if (visit(this.#owners.get(this.#ownerIds.at(pair))!, pair) === false) return;
      }
    } finally {
      walks.pop();
    }
  }

  /** Whether one of a client's pairs passes a test, which must not change the table. */
  some(session: Session, test: (pair: number) => boolean): boolean {
    let pair = session.names[this.#kind].firstPair;
    while (pair !== NONE && !test(pair)) pair = this.#ofOwner.next(pair);
    return pair !== NONE;
  }

  *bytesOfOwn({ firstPair }: OwnNames): Generator<Uint8Array> {
    for (let pair = firstPair; pair !== NONE; pair = this.#ofOwner.next(pair)) {
      yield this.names.bytesOf(this.nameOf(pair));
    }
  }

  // ---- changes ---------------------------------------------------------------------------------------------------

  /** The most that the table grows if the client gets the arguments `first` to `last` as names. */
  growthBytes(session: Session, tag: number, args: Arguments, first: number, last: number): number {
    const { buffer, starts, ends } = args;
    let bytes = 0;
    for (let i = first; i <= last; i++) {
      const name = this.names.find(tag, buffer, starts[i], ends[i]);
      if (name === NONE) bytes += NAME_BYTES + ends[i] - starts[i];
      if (this.pairOf(session, name) === NONE) bytes += PAIR_BYTES;
    }
    return bytes;
  }

  /** Gives a client a name, and the pair a value. Never refuses. False if the client has the name already, or is gone. */
  add(
    session: Session,
    tag: number,
    bytes: Uint8Array,
    start: number,
    end: number,
    value = 0,
  ): boolean {
    if (session.closed) return false;
    const { size } = this.names;
    const name = this.names.add(tag, bytes, start, end);
    if (this.names.size > size) {
      this.#firstPairs.set(name, NONE);
      this.#counts.set(name, 0);
      this.#bySlot?.add(name);
      this.#hold(NAME_BYTES + end - start);
    } else if (this.pairOf(session, name) !== NONE) return false;
    const own = session.names[this.#kind];
    if (own.count === 0) this.#admit(session, own);
    const pair = this.#pairs.add(this.#hashOf(name, own.owner));
    this.#nameIds.set(pair, name);
    this.#ownerIds.set(pair, own.owner);
    this.#values.set(pair, value);
    this.#firstPairs.set(name, this.#ofName.append(this.#firstPairs.at(name), pair));
    this.#counts.set(name, this.#counts.at(name) + 1);
    own.firstPair = this.#ofOwner.append(own.firstPair, pair);
    own.count++;
    own.bytes += NAME_BYTES + PAIR_BYTES + end - start;
    this.#hold(PAIR_BYTES);
    return true;
  }

  #admit(session: Session, own: OwnNames): void {
    do this.#lastOwner = (this.#lastOwner + 1) | 0;
    while (this.#owners.has(this.#lastOwner));
    own.owner = this.#lastOwner;
    own.table = this;
    this.#owners.set(own.owner, session);
  }

  #hold(bytes: number): void {
    this.heldBytes += bytes;
    this.#budget.hold(bytes);
    if (this.heldBytes > this.#peakBytes) this.#peakBytes = this.heldBytes;
  }

  #release(bytes: number): void {
    this.heldBytes -= bytes;
    this.#budget.release(bytes);
  }

  /** Removes a pair of this client. A name goes with its last pair. */
  remove(session: Session, pair: number): void {
    if (this.#pairs.size === 1) {
      this.#pairs.remove(pair);
      this.names.remove(this.nameOf(pair));
      this.clear();
      return;
    }
    const own = session.names[this.#kind];
    const name = this.nameOf(pair);
    const nameBytes = NAME_BYTES + this.names.lengthOf(name);
    const walks = this.#walks;
    for (let i = 0; i < walks.length; i++)
      if (walks[i] === pair) walks[i] = this.#ofName.next(pair);
    this.#pairs.remove(pair);
    this.#firstPairs.set(name, this.#ofName.remove(this.#firstPairs.at(name), pair));
    this.#counts.set(name, this.#counts.at(name) - 1);
    own.firstPair = this.#ofOwner.remove(own.firstPair, pair);
    own.bytes -= nameBytes + PAIR_BYTES;
    if (--own.count === 0) this.#dismiss(own);
    this.#release(PAIR_BYTES);
    if (this.#counts.at(name) > 0) return;
    this.#bySlot?.remove(name);
    this.names.remove(name);
    this.#release(nameBytes);
  }

  #dismiss(own: OwnNames): void {
    this.#owners.delete(own.owner);
    own.count = 0;
    own.bytes = 0;
    own.firstPair = NONE;
    own.table = null;
  }

  /** Removes all names of a client. */
  forget(session: Session): void {
    const own = session.names[this.#kind];
    if (own.count > 1 && own.count === this.#pairs.size) this.clear();
    while (own.count > 0) this.remove(session, own.firstPair);
  }

  clear(): void {
    for (const session of this.#owners.values()) this.#dismiss(session.names[this.#kind]);
    for (let i = 0; i < this.#walks.length; i++) this.#walks[i] = NONE;
    this.names.clear();
    this.#firstPairs.clear();
    this.#counts.clear();
    this.#bySlot = null;
    this.#pairs.clear();
    this.#nameIds.clear();
    this.#ownerIds.clear();
    this.#values.clear();
    this.#ofName.clear();
    this.#ofOwner.clear();
    this.#release(this.heldBytes);
    this.#peakBytes = 0;
  }

  /** Frees the memory of a table that has lost nearly all its pairs. Not during a walk. Returns whether the ids have changed. */
  shrink(): boolean {
    if (this.#peakBytes < SPARSE_BYTES_MIN || this.heldBytes > this.#peakBytes * SPARSE_SHARE) {
      return false;
    }
    const { names } = this;
    const sessions: Session[] = [];
    const numbers: number[] = [];
    for (let name = 0; name < names.end; name++) {
      if (!names.has(name)) continue;
      this.visit(name, (session, pair) => {
        sessions.push(session);
        numbers.push(names.tagOf(name), names.startOf(name), names.endOf(name), this.valueAt(pair));
      });
    }
    const buffer = names.release();
    this.clear();
    for (const [i, session] of sessions.entries()) {
      const at = 4 * i;
      this.add(session, numbers[at], buffer, numbers[at + 1], numbers[at + 2], numbers[at + 3]);
    }
    return true;
  }
}

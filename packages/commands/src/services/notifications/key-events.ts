// What follows from a change of a key: transactions that watch it are aborted, clients that track it get a message, clients
// that wait for it are served, and keyspace notifications are published. While no client asks for any of this, a change
// costs one branch.

import { keySlotOfRange, SlotSet } from '@slotmesh/crc16-slots';
import { type Arguments, writeLatin1 } from '@slotmesh/resp';
import { copyOf, latin1Bytes, latin1Of } from '../../bytes/bytes.ts';
import { CommandBuffer } from '../../bytes/command-buffer.ts';
import type { Session } from '../../sessions/session.ts';
import type { WaitingClients } from '../blocking/waiting-clients.ts';
import type { ChangeFeed } from '../propagation/change-feed.ts';
import type { Propagation } from '../propagation/propagation.ts';
import type { UndoLog } from '../propagation/undo-log.ts';
import type { PubSub } from './subscriptions.ts';
import type { Tracking } from './tracking.ts';
import type { WatchedKeys } from './watched-keys.ts';

/** Bits of `notify-keyspace-events`: where an event is published, and of what kind it is. */
export const KeyEventClass = {
  /** `K`: on the channel of the key. */
  byKey: 1,
  /** `E`: on the channel of the event. */
  byEvent: 2,
  generic: 4,
  string: 8,
  list: 16,
  set: 32,
  hash: 64,
  sortedSet: 128,
  expired: 256,
  evicted: 512,
  stream: 1024,
  missed: 2048,
  module: 4096,
  created: 8192,
} as const;

const LETTERS: ReadonlyMap<string, number> = new Map([
  ['K', KeyEventClass.byKey],
  ['E', KeyEventClass.byEvent],
  ['g', KeyEventClass.generic],
  ['$', KeyEventClass.string],
  ['l', KeyEventClass.list],
  ['s', KeyEventClass.set],
  ['h', KeyEventClass.hash],
  ['z', KeyEventClass.sortedSet],
  ['x', KeyEventClass.expired],
  ['e', KeyEventClass.evicted],
  ['t', KeyEventClass.stream],
  ['m', KeyEventClass.missed],
  ['d', KeyEventClass.module],
  ['n', KeyEventClass.created],
]);
/** What `A` stands for: all but misses and new keys. */
const ALL = 'g$lshzxetd';

/** The bits of the directive's letters; 0 if neither K nor E is among them, because nothing is published then. */
export function keyEventClasses(letters: string): number {
  let classes = 0;
  for (const letter of letters.replace('A', ALL)) classes |= LETTERS.get(letter) ?? 0;
  return (classes & (KeyEventClass.byKey | KeyEventClass.byEvent)) === 0 ? 0 : classes;
}

/** Bits of the number of a deferred change. The database is above them. */
const BY_CLIENT = 1;
const HAS_EXPIRED = 2;
const DATABASE_SHIFT = 2;
const MISS = 'keymiss';

/** Is told of every change, whatever its cause. */
export interface KeyObserver {
  keyChanged(bytes: Uint8Array, start: number, end: number, database: number): void;
  /** All keys of a slot have been deleted. */
  slotEmptied(slot: number): void;
  /** One database has been emptied, or all. */
  allEmptied(): void;
}

/** Delivers events. A durable single shard numbers them, and sends them to its replicas. */
export interface EventPublisher {
  readonly numbersEvents: boolean;
  publishEvent(channel: Uint8Array, text: Uint8Array, isAlone: boolean, isMiss: boolean): void;
}

/** What {@link KeyEvents} need of the server. */
export interface KeyEventParts {
  readonly pubsub: PubSub;
  readonly messages: EventPublisher;
  readonly feed: ChangeFeed;
  readonly propagation: Propagation;
  readonly watchedKeys: WatchedKeys;
  readonly tracking: Tracking;
  readonly waiting: WaitingClients;
  readonly undo: UndoLog;
}

export class KeyEvents {
  /** A change of a key has consequences. */
  isObserved = false;
  /** No change has consequences, because data are being loaded. Call {@link update} after a change. */
  isMuted = false;
  /** Which classes are published: `notify-keyspace-events` as {@link keyEventClasses} gives it. */
  classes = 0;
  /** At a replica: slots that migrate to its primary. Clients are not notified of their keys, which are hidden. */
  #arrivingSlots: SlotSet = SlotSet.EMPTY;

  readonly #pubsub: PubSub;
  readonly #messages: EventPublisher;
  readonly #feed: ChangeFeed;
  readonly #propagation: Propagation;
  readonly #watched: WatchedKeys;
  readonly #tracking: Tracking;
  readonly #waiting: WaitingClients;
  readonly #undo: UndoLog;
  readonly #observers = new Set<KeyObserver>();
  /** For the arguments of deferred effects. */
  readonly #scratch = new CommandBuffer();
  /** The client whose script or transaction the undo log covers. */
  #deferredBy: Session | null = null;
  /** See {@link runAlone}. */
  #isAlone = false;

  constructor(parts: KeyEventParts) {
    const { pubsub, watchedKeys, tracking, waiting, undo } = parts;
    this.#pubsub = pubsub;
    this.#messages = parts.messages;
    this.#feed = parts.feed;
    this.#propagation = parts.propagation;
    this.#watched = watchedKeys;
    this.#undo = undo;
    this.#tracking = tracking;
    this.#waiting = waiting;
  }

  /** To be called when clients begin or end to watch, track or wait for keys, and when {@link classes} has changed. */
  update(): void {
    const isWanted =
      this.classes !== 0 ||
      this.#watched.size > 0 ||
      this.#tracking.isActive ||
      this.#waiting.keyCount > 0 ||
      this.#observers.size > 0;
    this.isObserved = isWanted && !this.isMuted;
  }

  /** Runs `change` without events, and without telling watching, tracking and waiting clients: the keys are hidden from clients. */
  silently(change: () => void): void {
    this.isObserved = false;
    try {
      change();
    } finally {
      this.update();
    }
  }

  /** Begins to tell an observer of changes, or ends it. */
  observe(observer: KeyObserver, on: boolean): void {
    if (on) this.#observers.add(observer);
    else this.#observers.delete(observer);
    this.update();
  }

  /**
   * The value or the expiry of a key has changed. `by` is the client whose command did it, null = the server itself. `hasExpired`: it is
   * deleted because its time is over. Watching clients are not told of that, because EXEC looks for it.
   */
  touched(
    database: number,
    bytes: Uint8Array,
    start: number,
    end: number,
    by: Session | null,
    hasExpired = false,
  ): void {
    this.touchedQuietly(database, bytes, start, end);
    if (this.#watched.size === 0 && this.#waiting.keyCount === 0 && !this.#tracking.isActive)
      return;
    if (this.#isArriving(bytes, start, end)) return;
    const client = by?.caller ?? by;
    if (!this.#undo.isOpen) {
      this.#notify(database, bytes, start, end, client, hasExpired);
      return;
    }
    if (client !== null) this.#deferredBy = client;
    const bits = (client === null ? 0 : BY_CLIENT) | (hasExpired ? HAS_EXPIRED : 0);
    const key = this.#scratch.clear().bytes(bytes, start, end);
    this.#undo.defer(this.#notifyDeferred, key, database * 2 ** DATABASE_SHIFT + bits);
  }

  /** A key has changed in a way that watching and tracking clients do not notice, as the consumer groups of a stream do. */
  touchedQuietly(database: number, bytes: Uint8Array, start: number, end: number): void {
    for (const observer of this.#observers) observer.keyChanged(bytes, start, end, database);
  }

  readonly #notifyDeferred = ({ buffer, starts, ends }: Arguments, number: number): void => {
    const by = (number & BY_CLIENT) === 0 ? null : this.#deferredBy;
    const hasExpired = (number & HAS_EXPIRED) !== 0;
    this.#notify(number >>> DATABASE_SHIFT, buffer, starts[0], ends[0], by, hasExpired);
  };

  #notify(
    database: number,
    bytes: Uint8Array,
    start: number,
    end: number,
    by: Session | null,
    hasExpired: boolean,
  ): void {
    if (this.#watched.size > 0 && !hasExpired) this.#watched.touch(database, bytes, start, end);
    if (this.#waiting.keyCount > 0) this.#waiting.awaitedKeys.changed(database, bytes, start, end);
    if (this.#tracking.isActive) this.#tracking.invalidate(bytes, start, end, by);
  }

  /**
   * Clients learn at the end of a migration that any of its keys may have changed. A replica that has missed that a slot had left its
   * shard has served that slot all the time.
   */
  setArrivingSlots(slots: SlotSet): void {
    const arrived = this.#arrivingSlots.difference(slots);
    this.#arrivingSlots = slots;
    if (arrived.count === 0) return;
    this.#watched.touchSlots(arrived, 'all');
    this.#waiting.awaitedKeys.slotsChanged(arrived);
    this.#tracking.invalidateSlots(arrived);
  }

  #isArriving(bytes: Uint8Array, start: number, end: number): boolean {
    const slots = this.#arrivingSlots;
    return slots.count > 0 && slots.has(keySlotOfRange(bytes, start, end));
  }

  /** All keys of a slot have been deleted without a command that names them. */
  slotEmptied(slot: number): void {
    for (const observer of this.#observers) observer.slotEmptied(slot);
  }

  /** As {@link slotEmptied}, for the clients: the keys were not hidden from them. */
  servedSlotEmptied(slot: number): void {
    this.#watched.touchSlots([slot], 'existing');
    this.#waiting.awaitedKeys.slotsChanged([slot]);
    this.#tracking.invalidateSlots([slot]);
  }

  /** The data of a primary have been loaded. Keys may exist that did not. */
  loaded(): void {
    this.#watched.touchEvery();
    this.#waiting.databaseChanged(-1);
  }

  /** Everything in a database has been deleted; -1 = in all databases. */
  flushed(database: number): void {
    for (const observer of this.#observers) observer.allEmptied();
    if (this.#watched.size > 0) this.#watched.touchAll(database);
    this.#waiting.awaitedKeys.databaseEmptied(database);
    if (this.#tracking.isActive) this.#tracking.invalidateAll();
  }

  /** Whether a change outside of every unit has to use {@link runAlone}, if its events are of these classes. */
  needsOwnUnit(kinds: number): boolean {
    if ((this.classes & kinds) === 0 || this.#isAlone) return false;
    return this.#messages.numbersEvents && !this.#undo.isOpen && !this.#propagation.isHeld;
  }

  /** Runs such a change. Replicas get its command and its events as one transaction, so a successor has both or neither. */
  runAlone(change: () => void): void {
    this.#isAlone = true;
    try {
      this.#feed.sendTogether(change);
    } finally {
      this.#isAlone = false;
    }
  }

  publish(
    database: number,
    bytes: Uint8Array,
    start: number,
    end: number,
    kind: number,
    event: string,
  ): void {
    if ((this.classes & kind) === 0 || this.#isArriving(bytes, start, end)) return;
    if (!this.#undo.isOpen) this.#publish(database, bytes.subarray(start, end), event);
    else {
      const args = this.#scratch.begin(event).bytes(bytes, start, end);
      this.#undo.defer(this.#publishDeferred, args, database);
    }
  }

  readonly #publishDeferred = (args: Arguments, database: number): void => {
    this.#publish(database, copyOf(args, 1), latin1Of(args, 0));
  };

  #publish(database: number, key: Uint8Array, event: string): void {
    const { classes } = this;
    const messages = this.#messages;
    if (!this.#pubsub.hasReceivers && !messages.numbersEvents) return;
    const isMiss = event === MISS;
    if ((classes & KeyEventClass.byKey) !== 0) {
      const prefix = `__keyspace@${database}__:`;
      const channel = new Uint8Array(prefix.length + key.length);
      writeLatin1(channel, 0, prefix);
      channel.set(key, prefix.length);
      messages.publishEvent(channel, latin1Bytes(event), this.#isAlone, isMiss);
    }
    if ((classes & KeyEventClass.byEvent) !== 0) {
      const channel = latin1Bytes(`__keyevent@${database}__:${event}`);
      messages.publishEvent(channel, key, this.#isAlone, isMiss);
    }
  }
}

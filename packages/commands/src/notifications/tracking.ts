// CLIENT TRACKING: a client that caches what it has read gets a message when a key changes. Without BCAST the server
// remembers which keys the client has read and sends one message for each. With BCAST it sends a message for every key with
// one of the client's prefixes.

import { type Command, FoundKeys, findKeys } from '@slotmesh/command-table';
import type { Arguments } from '@slotmesh/resp';
import { latin1, latin1Bytes } from '../bytes/bytes.ts';
import type { ClientRegistry } from '../sessions/client-registry.ts';
import type { Session } from '../sessions/session.ts';
import { SessionsByName } from '../sessions/sessions-by-name.ts';
import { type TrackingOptions, TrackingState } from '../sessions/tracking-state.ts';
import { KeysBySlot } from './keys-by-slot.ts';
import type { Pushes } from './pushes.ts';

const CHANNEL = '__redis__:invalidate';

export class Tracking {
  /** How many keys are remembered at most: `tracking-table-max-keys`, 0 = no limit. */
  #keysMax = 1_000_000;

  /** A client tracks keys, or keys that it has read are still remembered. A field, because every command reads it. */
  isActive = false;

  readonly #clients: ClientRegistry;
  readonly #pushes: Pushes;
  /** Clients with tracking on. */
  readonly #sessions = new Set<Session>();
  /** Clients that may hold a copy of a key, by the key. */
  readonly #readers = new SessionsByName();
  /** The same keys. Null until a slot moves. */
  #bySlot: KeysBySlot | null = null;
  readonly #keys = new FoundKeys();
  /** BCAST: keys that have changed since the last messages, each with the client that changed it. */
  #changed = new Map<string, Session | null>();
  /** All keys have changed since the last messages. */
  #isFlushed = false;
  /** BCAST: all keys of a slot have, including those that do not exist and cannot be named. */
  #isSlotFlushed = false;

  constructor(clients: ClientRegistry, pushes: Pushes) {
    this.#clients = clients;
    this.#pushes = pushes;
  }

  get clientCount(): number {
    return this.#sessions.size;
  }
  get keyCount(): number {
    return this.#readers.size;
  }
  /** Pairs of a key and a client that may hold a copy. */
  get itemCount(): number {
    return this.#readers.pairCount;
  }
  get prefixCount(): number {
    const prefixes = new Set<string>();
    for (const { tracking } of this.#sessions) {
      for (const prefix of tracking?.prefixes ?? []) prefixes.add(prefix);
    }
    return prefixes.size;
  }

  turnOn(session: Session, options: TrackingOptions, prefixes: readonly string[]): void {
    if (session.tracking === null) session.tracking = new TrackingState(options);
    else session.tracking.options = options;
    for (const prefix of prefixes) session.tracking.prefixes.add(prefix);
    if (options.broadcast && prefixes.length === 0) {
      session.tracking.prefixes.add('');
    }
    session.tracking.redirectBroken = false;
    this.#sessions.add(session);
    this.isActive = true;
  }

  turnOff(session: Session): void {
    session.tracking = null;
    this.#sessions.delete(session);
    this.#update();
  }

  #update(): void {
    this.isActive = this.#sessions.size > 0 || this.#readers.size > 0;
  }

  /** A command of this tracking client has read its keys. */
  read(session: Session, command: Command, args: Arguments): void {
    const { options, caching } = session.tracking!;
    if (options.broadcast) return;
    if (options.optIn && caching !== 'yes') return;
    if (options.optOut && caching === 'no') return;
    const keys = this.#keys;
    findKeys(command, args, keys);
    for (let i = 0; i < keys.count; i++) {
      const at = keys.positions[i];
      const key = latin1(args.buffer, args.starts[at], args.ends[at]);
      this.#readers.add(key, session);
      this.#bySlot?.add(key);
    }
    this.#keepLimit();
  }

  /** Keys above a lower limit are invalidated at once. */
  limitKeys(keysMax: number): void {
    this.#keysMax = keysMax;
    this.#keepLimit();
  }

  #keepLimit(): void {
    if (this.#keysMax > 0) while (this.#readers.size > this.#keysMax) this.#dropOldest();
  }

  /** A command of the client is complete. */
  commandDone(session: Session): void {
    const { tracking } = session;
    // CLIENT CACHING applies to the next command that is not one of CLIENT.
    const isOver = session.transaction === null && !session.lastCommand.startsWith('client');
    if (tracking !== null && isOver) tracking.caching = null;
    this.flush();
  }

  /** A key has changed. `by` is the client whose command or script did it. */
  invalidate(key: string, by: Session | null): void {
    if (this.#sessions.size > 0) this.#changed.set(key, by);
    this.invalidateReaders(key, by);
  }

  /** As {@link invalidate}, without the clients with BCAST. */
  invalidateReaders(key: string, by: Session | null): void {
    if (!this.#readers.has(key)) return;
    this.#bySlot?.remove(key);
    for (const reader of this.#readers.take(key)) {
      const { tracking } = reader;
      if (tracking === null || reader.closed || tracking.options.broadcast) continue;
      if (reader === by && tracking.options.noLoop) continue;
      this.#notify(reader, [key]);
    }
    this.#update();
  }

  /** The keys of a slot that clients may hold a copy of. */
  keysOf(slot: number): string[] {
    if (this.#readers.size === 0) return [];
    this.#bySlot ??= new KeysBySlot(this.#readers.names());
    return this.#bySlot.of(slot);
  }

  /** All keys of these slots have changed, or may change without this node. */
  invalidateSlots(slots: Iterable<number>): void {
    if (!this.isActive) return;
    for (const slot of slots)
      for (const key of this.keysOf(slot)) this.invalidateReaders(key, null);
    if (this.#sessions.size > 0) this.#isSlotFlushed = true;
  }

  /** All keys have changed: the message has a null in place of keys. */
  invalidateAll(): void {
    this.#readers.clear();
    this.#bySlot = null;
    if (this.#sessions.size > 0) this.#isFlushed = true;
    this.#update();
  }

  /** One tracking client has to drop all its copies. */
  invalidateAllFor(session: Session): void {
    this.#notify(session, null);
  }

  /** The command is complete: clients with BCAST get one message for all that it has changed. */
  flush(): void {
    if (this.#isFlushed || this.#isSlotFlushed) {
      for (const session of this.#sessions) {
        if (this.#isFlushed || session.tracking!.options.broadcast) this.#notify(session, null);
      }
      this.#isFlushed = false;
      this.#isSlotFlushed = false;
    }
    if (this.#changed.size === 0) return;
    const changed = this.#changed;
    this.#changed = new Map();
    for (const session of this.#sessions) this.#broadcast(session, changed);
  }

  #broadcast(session: Session, changed: ReadonlyMap<string, Session | null>): void {
    const { options, prefixes } = session.tracking!;
    if (!options.broadcast) return;
    for (const prefix of prefixes) {
      const keys: string[] = [];
      for (const [key, by] of changed) {
        if (options.noLoop && by === session) continue;
        if (key.startsWith(prefix)) keys.push(key);
      }
      if (keys.length > 0) this.#notify(session, keys);
    }
  }

  #dropOldest(): void {
    for (const key of this.#readers.names()) {
      this.invalidate(key, null);
      return;
    }
  }

  /** Sends a message to a tracking client, or to the client that it redirects to; null: all keys. */
  #notify(session: Session, keys: readonly string[] | null): void {
    const { redirectId } = session.tracking!.options;
    const receiver = redirectId === 0 ? session : this.#clients.get(redirectId);
    if (receiver === undefined || receiver.closed) {
      session.tracking!.redirectBroken = true;
      this.#notifyBrokenRedirect(session);
      return;
    }
    const isPush = receiver.reply.protocol === 3;
    // A RESP2 client gets messages only while it is subscribed, to any channel. redis-server does the same.
    if (!isPush && (redirectId === 0 || receiver.subscriptionCount === 0)) return;
    const reply = this.#pushes.to(receiver);
    if (isPush) {
      reply.push(2);
      reply.text('invalidate');
    } else {
      reply.array(3);
      reply.text('message');
      reply.text(CHANNEL);
    }
    if (keys === null) reply.null();
    else {
      reply.array(keys.length);
      for (const key of keys) reply.bulk(latin1Bytes(key));
    }
  }

  #notifyBrokenRedirect(session: Session): void {
    const { tracking } = session;
    if (session.reply.protocol !== 3 || tracking === null) return;
    const reply = this.#pushes.to(session);
    reply.push(2);
    reply.text('tracking-redir-broken');
    reply.integer(tracking.options.redirectId);
  }
}

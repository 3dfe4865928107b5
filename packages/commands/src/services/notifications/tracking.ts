// CLIENT TRACKING: a client that caches what it has read gets a message when a key changes. Without BCAST the server
// remembers which keys the client has read and sends one message for each. With BCAST it sends a message for every key with
// one of the client's prefixes.
//
// A read is never refused for its memory. The server invalidates older keys instead, as it does at `tracking-table-max-keys`.

import { type Command, FoundKeys, findKeys } from '@slotmesh/command-table';
import type { MemoryBudget } from '@slotmesh/machine';
import { TextMap } from '@slotmesh/machine/internal';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { latin1, latin1Bytes } from '../../bytes/bytes.ts';
import { Doubles, Integers, NONE } from '../../names/columns.ts';
import { NameTable } from '../../names/name-table.ts';
import type { ClientRegistry } from '../../sessions/client-registry.ts';
import { ClientsByName, type NameMemory } from '../../sessions/clients-by-name.ts';
import type { Session } from '../../sessions/session.ts';
import { type TrackingOptions, TrackingState } from '../../sessions/tracking-state.ts';
import type { Pushes } from './pushes.ts';

const CHANNEL = '__redis__:invalidate';
/** Tracked keys leave this share of the budget free, unless they take less than the second share themselves. */
const FREE_SHARE: number = 1 / 4;
const GRANTED_SHARE: number = 1 / 16;
/** BCAST: the keys and the prefixes that are gathered for one client before its messages are written. */
const GATHERED_KEYS_MAX = 1024 * 1024;
const GATHERED_PREFIXES_MAX = 32 * 1024;
const NO_CLIENT = -1;

export class Tracking {
  /** How many keys are remembered at most: `tracking-table-max-keys`, 0 = no limit. */
  #keysMax = 1_000_000;

  /** A client tracks keys, or keys that it has read are still remembered. A field, because every command reads it. */
  isActive = false;

  readonly #clients: ClientRegistry;
  readonly #pushes: Pushes;
  readonly #budget: MemoryBudget;
  /** Clients with tracking on, and those of them with BCAST. */
  readonly #sessions = new Set<Session>();
  readonly #broadcasting = new Set<Session>();
  /** Clients that may hold a copy of a key, by the key. All tags are 0. */
  readonly #readers: ClientsByName;
  /** The id of the key that is dropped next. A new key gets the id that was freed last, so it is the last to be reached. */
  #nextDropped = 0;
  readonly #keys = new FoundKeys();
  /** BCAST: all prefixes, and how many clients have each. */
  readonly #prefixes: NameTable;
  readonly #prefixClients = new Integers();
  /** BCAST: keys that have changed since the last messages, and the id of the client that changed each. */
  readonly #changed: NameTable;
  readonly #changedBy = new Doubles();
  /** All keys have changed since the last messages. */
  #isFlushed = false;
  /** BCAST: all keys of a slot have, including those that do not exist and cannot be named. */
  #isSlotFlushed = false;

  constructor(clients: ClientRegistry, pushes: Pushes, memory: NameMemory) {
    this.#clients = clients;
    this.#pushes = pushes;
    this.#budget = memory.budget;
    this.#readers = new ClientsByName('tracked', memory);
    this.#prefixes = new NameTable(memory.probe);
    this.#changed = new NameTable(memory.probe);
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
    return this.#prefixes.size;
  }

  // ---- clients ---------------------------------------------------------------------------------------------------

  turnOn(session: Session, options: TrackingOptions, prefixes: readonly string[]): void {
    if (session.closed) return;
    if (session.tracking === null) session.tracking = new TrackingState(options);
    else session.tracking.options = options;
    for (const prefix of options.broadcast && prefixes.length === 0 ? [''] : prefixes) {
      if (session.tracking.prefixes.add(prefix)) this.#countPrefix(prefix, 1);
    }
    session.tracking.redirectBroken = false;
    this.#sessions.add(session);
    if (options.broadcast) this.#broadcasting.add(session);
    this.isActive = true;
  }

  /** The keys that the client has read stay, because it may turn tracking on again. */
  turnOff(session: Session): void {
    for (const prefix of session.tracking?.prefixes ?? []) this.#countPrefix(prefix, -1);
    session.tracking = null;
    this.#sessions.delete(session);
    this.#broadcasting.delete(session);
    this.#update();
  }

  /** The client is gone. */
  forget(session: Session): void {
    this.#readers.forget(session);
    this.turnOff(session);
  }

  #countPrefix(prefix: string, change: 1 | -1): void {
    const prefixes = this.#prefixes;
    const { size } = prefixes;
    const id = prefixes.add(0, latin1Bytes(prefix), 0, prefix.length);
    const count = (prefixes.size > size ? 0 : this.#prefixClients.at(id)) + change;
    this.#prefixClients.set(id, count);
    if (count === 0) prefixes.remove(id);
    if (prefixes.size === 0) this.#prefixClients.clear();
  }

  #update(): void {
    this.isActive = this.#sessions.size > 0 || this.#readers.size > 0 || this.#changed.size > 0;
  }

  /** A command of the client is complete. */
  commandDone(session: Session): void {
    const { tracking } = session;
    // CLIENT CACHING applies to the next command that is not one of CLIENT.
    const isOver = session.transaction === null && !session.lastCommand.startsWith('client');
    if (tracking !== null && isOver) tracking.caching = null;
    this.flush();
  }

  // ---- keys that were read ---------------------------------------------------------------------------------------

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
      if (this.#readers.add(session, 0, args.buffer, args.starts[at], args.ends[at])) {
        this.#keepLimits();
      }
    }
  }

  /** Keys above a lower limit are invalidated at once. */
  limitKeys(keysMax: number): void {
    this.#keysMax = keysMax;
    while (this.#hasTooManyKeys) this.#dropOne();
  }

  /** Frees memory that invalidated keys have left behind. To be called between commands. */
  shrink(): void {
    if (this.#readers.shrink()) this.#nextDropped = 0;
  }

  get #hasTooManyKeys(): boolean {
    return this.#keysMax > 0 && this.#readers.size > this.#keysMax;
  }

  #keepLimits(): void {
    while (this.#hasTooManyKeys || this.#isShortOfMemory) this.#dropOne();
  }

  get #isShortOfMemory(): boolean {
    const { leftBytes, limitBytes } = this.#budget;
    return (
      leftBytes < limitBytes * FREE_SHARE && this.#readers.heldBytes > limitBytes * GRANTED_SHARE
    );
  }

  #dropOne(): void {
    const { names } = this.#readers;
    let key = this.#nextDropped;
    while (!names.has(key)) key = key < names.end ? key + 1 : 0;
    this.#nextDropped = key + 1;
    this.#invalidateReaders(key, null);
  }

  // ---- changes ---------------------------------------------------------------------------------------------------

  /** A key has changed. `by` is the client whose command or script did it. */
  invalidate(bytes: Uint8Array, start: number, end: number, by: Session | null): void {
    if (this.#broadcasting.size > 0) {
      this.#changedBy.set(this.#changed.add(0, bytes, start, end), by?.id ?? NO_CLIENT);
    }
    this.#invalidateReaders(this.#readers.names.find(0, bytes, start, end), by);
  }

  #invalidateReaders(key: number, by: Session | null): void {
    const readers = this.#readers;
    if (key === NONE || !readers.names.has(key)) return;
    const { buffer } = readers.names;
    const start = readers.names.startOf(key);
    const end = readers.names.endOf(key);
    readers.visit(key, (reader, pair) => {
      readers.remove(reader, pair);
      const { tracking } = reader;
      if (tracking === null || tracking.options.broadcast) return;
      if (reader === by && tracking.options.noLoop) return;
      const reply = this.#beginMessage(reader);
      reply?.array(1);
      reply?.bulk(buffer, start, end);
    });
    this.#update();
  }

  /** Invalidates the keys of a slot that `isConcerned` selects, without a message to the clients with BCAST. */
  invalidateIn(
    slot: number,
    isConcerned: (bytes: Uint8Array, start: number, end: number) => boolean,
  ): void {
    const { names } = this.#readers;
    for (const key of this.#readers.namesIn(slot)) {
      if (names.has(key) && isConcerned(names.buffer, names.startOf(key), names.endOf(key))) {
        this.#invalidateReaders(key, null);
      }
    }
  }

  /** All keys of these slots have changed, or may change without this node. */
  invalidateSlots(slots: Iterable<number>): void {
    if (!this.isActive) return;
    for (const slot of slots) this.invalidateIn(slot, () => true);
    if (this.#sessions.size > 0) this.#isSlotFlushed = true;
  }

  /** All keys have changed: the message has a null in place of keys. */
  invalidateAll(): void {
    this.#readers.clear();
    this.#nextDropped = 0;
    if (this.#sessions.size > 0) this.#isFlushed = true;
    this.#update();
  }

  /** One tracking client has to drop all its copies. */
  invalidateAllFor(session: Session): void {
    this.#beginMessage(session)?.null();
  }

  /** The command is complete: clients with BCAST get one message for all that it has changed. */
  flush(): void {
    if (this.#isFlushed || this.#isSlotFlushed) {
      const sessions = this.#isFlushed ? this.#sessions : this.#broadcasting;
      for (const session of sessions) this.invalidateAllFor(session);
      this.#isFlushed = false;
      this.#isSlotFlushed = false;
    }
    if (this.#changed.size === 0) return;
    for (const session of this.#broadcasting) this.#broadcast(session);
    this.#changed.clear();
    this.#changedBy.clear();
    this.#update();
  }

  /** One message for each prefix, unless very many keys have changed. */
  #broadcast(session: Session): void {
    const { options, prefixes } = session.tracking!;
    const changed = this.#changed;
    const hasOthers = prefixes.size > Number(prefixes.hasEmpty);
    const keysByPrefix = new TextMap<number[]>();
    const gather = (prefix: string | undefined, key: number): void => {
      if (prefix === undefined) return;
      const keys = keysByPrefix.get(prefix);
      if (keys === undefined) keysByPrefix.set(prefix, [key]);
      else keys.push(key);
    };
    for (let key = 0; key < changed.end; key++) {
      if (keysByPrefix.size >= GATHERED_PREFIXES_MAX || key % GATHERED_KEYS_MAX === 0) {
        this.#sendGathered(session, keysByPrefix);
      }
      if (options.noLoop && this.#changedBy.at(key) === session.id) continue;
      if (prefixes.hasEmpty) gather('', key);
      if (!hasOthers) continue;
      gather(prefixes.of(latin1(changed.buffer, changed.startOf(key), changed.endOf(key))), key);
    }
    this.#sendGathered(session, keysByPrefix);
  }

  #sendGathered(session: Session, keysByPrefix: TextMap<number[]>): void {
    if (keysByPrefix.size === 0) return;
    const changed = this.#changed;
    for (const prefix of [...keysByPrefix.keys()].sort()) {
      const keys = keysByPrefix.get(prefix)!;
      const reply = this.#beginMessage(session);
      if (reply === null) continue;
      reply.array(keys.length);
      for (const key of keys) reply.bulk(changed.buffer, changed.startOf(key), changed.endOf(key));
    }
    keysByPrefix.clear();
  }

  // ---- messages --------------------------------------------------------------------------------------------------

  /**
   * Begins a message to a tracking client, or to the client that it redirects to. The caller completes it with an array of keys, or
   * with a null for all keys. Null: no message can be sent.
   */
  #beginMessage(session: Session): ReplyWriter | null {
    const { tracking } = session;
    // An earlier message may have closed its connection.
    if (tracking === null) return null;
    const { redirectId } = tracking.options;
    const receiver = redirectId === 0 ? session : this.#clients.get(redirectId);
    if (receiver === undefined || receiver.closed) {
      tracking.redirectBroken = true;
      this.#notifyBrokenRedirect(session, redirectId);
      return null;
    }
    const isPush = receiver.reply.protocol === 3;
    // A RESP2 client gets messages only while it is subscribed, to any channel. redis-server does the same.
    if (!isPush && (redirectId === 0 || receiver.subscriptionCount === 0)) return null;
    const reply = this.#pushes.to(receiver);
    if (isPush) {
      reply.push(2);
      reply.text('invalidate');
    } else {
      reply.array(3);
      reply.text('message');
      reply.text(CHANNEL);
    }
    return reply;
  }

  #notifyBrokenRedirect(session: Session, redirectId: number): void {
    if (session.reply.protocol !== 3) return;
    const reply = this.#pushes.to(session);
    reply.push(2);
    reply.text('tracking-redir-broken');
    reply.integer(redirectId);
  }
}

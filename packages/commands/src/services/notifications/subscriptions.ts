// Subscribers of channels, patterns and shard channels. Messages are written into the subscribers' reply buffers, and their
// connections are woken to send them. Names are bytes; a name that is passed as a string has a character per byte.

import type { SlotSet } from '@slotmesh/crc16-slots';
import { ReplyWriter } from '@slotmesh/resp';
import { latin1, latin1Bytes } from '../../bytes/bytes.ts';
import { NONE } from '../../names/columns.ts';
import { ClientsByName, type NameMemory } from '../../sessions/clients-by-name.ts';
import type { Session } from '../../sessions/session.ts';
import { PatternMatcher } from './pattern-matcher.ts';
import type { Pushes } from './pushes.ts';

export type SubscriptionKind = 'channels' | 'shardChannels' | 'patterns';

const WORDS = {
  channels: { begins: 'subscribe', ends: 'unsubscribe' },
  shardChannels: { begins: 'ssubscribe', ends: 'sunsubscribe' },
  patterns: { begins: 'psubscribe', ends: 'punsubscribe' },
} as const;

/** All subscribers share one copy of a message of this size. */
const SHARED_BYTES_MIN = 16 * 1024;

/** Chooses the subscribers that get a message. */
export interface Audience {
  /** Called before each delivery. */
  admits(session: Session): boolean;
}

/** Channels, patterns and shard channels, with their subscribers. */
export class PubSub {
  /** Clients with a subscription. @internal */
  clientCount = 0;
  /** All tags are 0. Only this class changes the tables. */
  readonly tables: Readonly<Record<SubscriptionKind, ClientsByName>>;
  readonly #pushes: Pushes;
  readonly #matcher: PatternMatcher;
  /** The large message that is being published, as a bulk string. */
  #sharedBulk: Uint8Array | null = null;

  constructor(pushes: Pushes, memory: NameMemory) {
    this.#pushes = pushes;
    this.tables = {
      channels: new ClientsByName('channels', memory),
      shardChannels: new ClientsByName('shardChannels', memory),
      patterns: new ClientsByName('patterns', memory),
    };
    this.#matcher = new PatternMatcher(this.tables.patterns.names);
  }

  /** Number of different patterns. */
  get patternCount(): number {
    return this.tables.patterns.size;
  }

  /** Whether a client has a channel or a pattern. Shard channels do not count. */
  get hasReceivers(): boolean {
    return this.tables.channels.size > 0 || this.tables.patterns.size > 0;
  }

  channelCount(sharded: boolean): number {
    return this.tables[kindOf(sharded)].size;
  }

  /** Names of the channels with subscribers. */
  *channelNames(sharded: boolean): Iterable<string> {
    const { names } = this.tables[kindOf(sharded)];
    for (let id = 0; id < names.end; id++) if (names.has(id)) yield latin1(names.bytesOf(id));
  }

  subscriberCount(sharded: boolean, channel: string): number {
    const table = this.tables[kindOf(sharded)];
    return table.countOf(table.names.find(0, latin1Bytes(channel), 0, channel.length));
  }

  // ---- subscriptions ---------------------------------------------------------------------------------------------

  /** Subscribes, unless the client is subscribed already, and confirms it in the reply buffer. */
  add(
    session: Session,
    kind: SubscriptionKind,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    if (this.tables[kind].add(session, 0, bytes, start, end)) this.#count(session, 1);
    this.#confirm(session, kind, WORDS[kind].begins, bytes, start, end);
  }

  /** Ends a subscription, if there is one, and confirms it either way. */
  remove(
    session: Session,
    kind: SubscriptionKind,
    bytes: Uint8Array,
    start: number,
    end: number,
  ): void {
    const table = this.tables[kind];
    const pair = table.pairOf(session, table.names.find(0, bytes, start, end));
    if (pair !== NONE) this.#drop(session, kind, pair);
    this.#confirm(session, kind, WORDS[kind].ends, bytes, start, end);
  }

  /** As {@link add}. */
  subscribe(session: Session, sharded: boolean, channel: string): void {
    this.add(session, kindOf(sharded), latin1Bytes(channel), 0, channel.length);
  }

  subscribePattern(session: Session, pattern: string): void {
    this.add(session, 'patterns', latin1Bytes(pattern), 0, pattern.length);
  }

  /** As {@link remove}. */
  unsubscribe(session: Session, sharded: boolean, channel: string): void {
    this.remove(session, kindOf(sharded), latin1Bytes(channel), 0, channel.length);
  }

  unsubscribePattern(session: Session, pattern: string): void {
    this.remove(session, 'patterns', latin1Bytes(pattern), 0, pattern.length);
  }

  /** Ends all of a kind, confirming each; without any, one confirmation names no channel. */
  unsubscribeAll(session: Session, kind: SubscriptionKind): void {
    const own = session.names[kind];
    if (own.count === 0) this.#confirm(session, kind, WORDS[kind].ends, null, 0, 0);
    while (own.count > 0) this.#end(session, kind, own.firstPair);
  }

  /** Ends all subscriptions without a confirmation, because the client is gone or was reset. */
  forget(session: Session): void {
    if (session.subscriptionCount === 0) return;
    if (session.names.patterns.count > 0) this.#matcher.forgetAll();
    for (const table of Object.values(this.tables)) table.forget(session);
    this.#count(session, -session.subscriptionCount);
  }

  /** The node no longer serves these slots: subscribers of their shard channels are notified and unsubscribed. */
  dropSlots(slots: SlotSet): void {
    const table = this.tables.shardChannels;
    if (table.size === 0) return;
    const end = (session: Session, pair: number): void => {
      this.#end(session, 'shardChannels', pair);
      session.transport.wake();
    };
    for (const slot of slots) for (const channel of table.namesIn(slot)) table.visit(channel, end);
  }

  /** Frees memory that ended subscriptions have left behind. To be called between commands. */
  shrink(): void {
    this.tables.channels.shrink();
    this.tables.shardChannels.shrink();
    if (this.tables.patterns.shrink()) this.#matcher.forgetAll();
  }

  #end(session: Session, kind: SubscriptionKind, pair: number): void {
    const table = this.tables[kind];
    const name = table.nameOf(pair);
    const { buffer } = table.names;
    const start = table.names.startOf(name);
    const end = table.names.endOf(name);
    this.#drop(session, kind, pair);
    this.#confirm(session, kind, WORDS[kind].ends, buffer, start, end);
  }

  #drop(session: Session, kind: SubscriptionKind, pair: number): void {
    const table = this.tables[kind];
    if (kind === 'patterns') this.#matcher.forget(table.nameOf(pair));
    table.remove(session, pair);
    this.#count(session, -1);
  }

  #count(session: Session, change: number): void {
    if (session.subscriptionCount > 0) this.clientCount--;
    session.subscriptionCount += change;
    if (session.subscriptionCount > 0) this.clientCount++;
  }

  /** The count covers sharded subscriptions alone, or channels and patterns together. */
  #confirm(
    session: Session,
    kind: SubscriptionKind,
    word: string,
    name: Uint8Array | null,
    start: number,
    end: number,
  ): void {
    const reply = this.#pushes.answerTo(session);
    const { channels, patterns, shardChannels } = session.names;
    reply.push(3);
    reply.text(word);
    if (name === null) reply.null();
    else reply.bulk(name, start, end);
    reply.integer(kind === 'shardChannels' ? shardChannels.count : channels.count + patterns.count);
  }

  // ---- messages --------------------------------------------------------------------------------------------------

  /** Delivers to the subscribers here; returns how many subscriptions match. */
  publish(sharded: boolean, channel: Uint8Array, message: Uint8Array, audience?: Audience): number {
    const table = this.tables[kindOf(sharded)];
    let count = 0;
    this.#sharedBulk = null;
    table.visit(table.names.find(0, channel, 0, channel.length), (session) => {
      if (audience?.admits(session) !== false) this.#send(session, sharded, channel, message);
      count++;
    });
    if (!sharded) count += this.#publishToPatterns(channel, message, audience);
    this.#sharedBulk = null;
    return count;
  }

  /** As {@link publish}, for one subscriber. @internal */
  publishTo(
    session: Session,
    sharded: boolean,
    channel: Uint8Array,
    message: Uint8Array,
    audience: Audience,
  ): void {
    const table = this.tables[kindOf(sharded)];
    const pair = table.pairOf(session, table.names.find(0, channel, 0, channel.length));
    this.#sharedBulk = null;
    if (pair !== NONE && audience.admits(session)) this.#send(session, sharded, channel, message);
    if (sharded) return;
    const { patterns } = this.tables;
    patterns.some(session, (own) => {
      const id = patterns.nameOf(own);
      if (this.#matcher.matches(id, channel) && audience.admits(session)) {
        this.#sendMatch(session, patterns.names.bytesOf(id), channel, message);
      }
      return session.closed;
    });
  }

  #send(session: Session, sharded: boolean, channel: Uint8Array, message: Uint8Array): void {
    const reply = this.#pushes.to(session);
    reply.push(3);
    reply.text(sharded ? 'smessage' : 'message');
    reply.bulk(channel);
    this.#writePayload(reply, message);
  }

  #sendMatch(
    session: Session,
    pattern: Uint8Array,
    channel: Uint8Array,
    message: Uint8Array,
  ): void {
    const reply = this.#pushes.to(session);
    reply.push(4);
    reply.text('pmessage');
    reply.bulk(pattern);
    reply.bulk(channel);
    this.#writePayload(reply, message);
  }

  #writePayload(reply: ReplyWriter, message: Uint8Array): void {
    // Only a copy makes the writer enforce its limit.
    if (message.length < SHARED_BYTES_MIN || reply.length > reply.lengthMax) {
      reply.bulk(message);
      return;
    }
    if (this.#sharedBulk === null) {
      const writer = new ReplyWriter();
      writer.bulk(message);
      this.#sharedBulk = writer.take();
    }
    reply.shared(this.#sharedBulk);
  }

  /** How many deliveries {@link publish} would make. */
  receiverCount(sharded: boolean, channel: Uint8Array): number {
    const table = this.tables[kindOf(sharded)];
    let count = table.countOf(table.names.find(0, channel, 0, channel.length));
    if (sharded) return count;
    const matcher = this.#matcher;
    for (let id = matcher.next(0, channel); id !== NONE; id = matcher.next(id + 1, channel)) {
      count += this.tables.patterns.countOf(id);
    }
    return count;
  }

  #publishToPatterns(channel: Uint8Array, message: Uint8Array, audience?: Audience): number {
    const { patterns } = this.tables;
    const matcher = this.#matcher;
    let count = 0;
    for (let id = matcher.next(0, channel); id !== NONE; id = matcher.next(id + 1, channel)) {
      const pattern = patterns.names.bytesOf(id);
      patterns.visit(id, (session) => {
        if (audience?.admits(session) !== false)
          this.#sendMatch(session, pattern, channel, message);
        count++;
      });
    }
    return count;
  }
}

export function kindOf(sharded: boolean): SubscriptionKind {
  return sharded ? 'shardChannels' : 'channels';
}

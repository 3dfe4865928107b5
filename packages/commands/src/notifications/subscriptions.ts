// Subscribers of channels, patterns and shard channels. Messages are written into the subscribers' reply buffers, and their
// connections are woken to send them. Names are bytes; as keys of a Map they are latin1 strings.

import { keySlot, type SlotSet } from '@slotmesh/crc16-slots';
import { GlobPattern } from '@slotmesh/keyspace';
import { latin1, latin1Bytes } from '../bytes/bytes.ts';
import type { Session } from '../sessions/session.ts';
import { SessionsByName } from '../sessions/sessions-by-name.ts';
import type { Pushes } from './pushes.ts';

interface PatternSubscription {
  readonly bytes: Uint8Array;
  readonly glob: GlobPattern;
  readonly sessions: Set<Session>;
}

/** Channels, patterns and shard channels, with their subscribers. */
export class PubSub {
  readonly #pushes: Pushes;
  readonly #channels = new SessionsByName();
  readonly #shardChannels = new SessionsByName();
  readonly #patterns = new Map<string, PatternSubscription>();

  constructor(pushes: Pushes) {
    this.#pushes = pushes;
  }

  /** Number of different patterns. */
  get patternCount(): number {
    return this.#patterns.size;
  }

  channelCount(sharded: boolean): number {
    return this.#registry(sharded).size;
  }

  /** Names of the channels with subscribers. */
  channelNames(sharded: boolean): Iterable<string> {
    return this.#registry(sharded).names();
  }

  subscriberCount(sharded: boolean, channel: string): number {
    return this.#registry(sharded).of(channel).size;
  }

  /** Subscribes, unless the client is subscribed already, and confirms it in the reply buffer. */
  subscribe(session: Session, sharded: boolean, channel: string): void {
    const own = sharded ? session.shardChannels : session.channels;
    if (!own.has(channel)) {
      own.add(channel);
      session.subscriptionCount++;
      this.#registry(sharded).add(channel, session);
    }
    this.#confirm(session, sharded ? 'ssubscribe' : 'subscribe', channel, sharded);
  }

  subscribePattern(session: Session, pattern: string): void {
    if (!session.patterns.has(pattern)) {
      session.patterns.add(pattern);
      session.subscriptionCount++;
      const subscription = this.#patterns.get(pattern);
      if (subscription !== undefined) subscription.sessions.add(session);
      else {
        const bytes = latin1Bytes(pattern);
        const glob = new GlobPattern(bytes);
        this.#patterns.set(pattern, { bytes, glob, sessions: new Set([session]) });
      }
    }
    this.#confirm(session, 'psubscribe', pattern, false);
  }

  /** Ends a subscription, if there is one, and confirms it either way. */
  unsubscribe(session: Session, sharded: boolean, channel: string): void {
    this.#dropChannel(session, sharded, channel);
    this.#confirm(session, sharded ? 'sunsubscribe' : 'unsubscribe', channel, sharded);
  }

  unsubscribePattern(session: Session, pattern: string): void {
    this.#dropPattern(session, pattern);
    this.#confirm(session, 'punsubscribe', pattern, false);
  }

  /** Ends all of a kind, confirming each; without any, one confirmation names no channel. */
  unsubscribeAll(session: Session, kind: 'channels' | 'shardChannels' | 'patterns'): void {
    const names = [...session[kind]];
    for (const name of names) {
      if (kind === 'patterns') this.unsubscribePattern(session, name);
      else this.unsubscribe(session, kind === 'shardChannels', name);
    }
    if (names.length > 0) return;
    const sharded = kind === 'shardChannels';
    const word = {
      channels: 'unsubscribe',
      shardChannels: 'sunsubscribe',
      patterns: 'punsubscribe',
    };
    this.#confirm(session, word[kind], null, sharded);
  }

  /** Ends all subscriptions without a confirmation, because the client is gone or was reset. */
  forget(session: Session): void {
    for (const channel of [...session.channels]) this.#dropChannel(session, false, channel);
    for (const channel of [...session.shardChannels]) this.#dropChannel(session, true, channel);
    for (const pattern of [...session.patterns]) this.#dropPattern(session, pattern);
  }

  /** Delivers to the subscribers here; returns how many deliveries there were. */
  publish(sharded: boolean, channel: Uint8Array, message: Uint8Array): number {
    const sessions = this.#registry(sharded).of(latin1(channel));
    for (const session of sessions) {
      const reply = this.#pushes.to(session);
      reply.push(3);
      reply.text(sharded ? 'smessage' : 'message');
      reply.bulk(channel);
      reply.bulk(message);
    }
    return sharded ? sessions.size : sessions.size + this.#publishToPatterns(channel, message);
  }

  /** How many deliveries {@link publish} would make. */
  receiverCount(sharded: boolean, channel: Uint8Array): number {
    let count = this.subscriberCount(sharded, latin1(channel));
    if (sharded) return count;
    for (const { glob, sessions } of this.#patterns.values()) {
      if (glob.matches(channel)) count += sessions.size;
    }
    return count;
  }

  /** The node no longer serves these slots: subscribers of their shard channels are notified and unsubscribed. */
  dropSlots(slots: SlotSet): void {
    for (const channel of [...this.#shardChannels.names()]) {
      if (!slots.has(keySlot(latin1Bytes(channel)))) continue;
      for (const session of [...this.#shardChannels.of(channel)]) {
        this.unsubscribe(session, true, channel);
        session.transport.wake();
      }
    }
  }

  #publishToPatterns(channel: Uint8Array, message: Uint8Array): number {
    let count = 0;
    for (const { bytes, glob, sessions } of this.#patterns.values()) {
      if (!glob.matches(channel)) continue;
      for (const session of sessions) {
        const reply = this.#pushes.to(session);
        reply.push(4);
        reply.text('pmessage');
        reply.bulk(bytes);
        reply.bulk(channel);
        reply.bulk(message);
      }
      count += sessions.size;
    }
    return count;
  }

  #registry(sharded: boolean): SessionsByName {
    return sharded ? this.#shardChannels : this.#channels;
  }

  #dropChannel(session: Session, sharded: boolean, channel: string): void {
    if (!(sharded ? session.shardChannels : session.channels).delete(channel)) return;
    session.subscriptionCount--;
    this.#registry(sharded).remove(channel, session);
  }

  #dropPattern(session: Session, pattern: string): void {
    if (!session.patterns.delete(pattern)) return;
    session.subscriptionCount--;
    const subscription = this.#patterns.get(pattern);
    if (subscription?.sessions.delete(session) && subscription.sessions.size === 0) {
      this.#patterns.delete(pattern);
    }
  }

  /** The count covers sharded subscriptions alone, or channels and patterns together. */
  #confirm(session: Session, word: string, name: string | null, sharded: boolean): void {
    const reply = this.#pushes.answerTo(session);
    reply.push(3);
    reply.text(word);
    if (name === null) reply.null();
    else reply.bulk(latin1Bytes(name));
    reply.integer(
      sharded ? session.shardChannels.size : session.channels.size + session.patterns.size,
    );
  }
}

// Hot path: per message. How far a connection has got the numbered messages of a durable shard: docs/internals/messages.md.

import { encodeCommand } from '@slotmesh/resp';
import { kindOfKey } from './subscription.ts';

/** The client has got every message of its subscriptions up to `number`. */
export interface MessagePosition {
  readonly shard: string;
  readonly term: string;
  number: number;
  /** Whether channels and patterns have numbered messages too, and not only shard channels. */
  readonly coversChannels: boolean;
}

/** Reads the words after `position`. Null: the messages have no numbers. */
export function parsePosition([
  shard,
  term,
  number,
  scope,
]: readonly string[]): MessagePosition | null {
  return scope ? { shard, term, number: Number(number), coversChannels: scope === 'all' } : null;
}

/** Whether the messages of a subscription can be resumed from a position. */
export function covers(position: MessagePosition, key: string): boolean {
  return position.coversChannels || kindOfKey(key) === 'shardChannel';
}

/**
 * Asks a node for numbers, and for the messages after `from` as soon as the connection has `count` subscriptions. HELLO needs no
 * permission. Any other server answers with an error.
 */
export function askForNumbers(protocol: 2 | 3, from?: MessagePosition, count = 0): Uint8Array {
  const value = from ? `${from.shard} ${from.term} ${from.number} ${count}` : 'new';
  return encodeCommand(['HELLO', String(protocol), 'MESSAGES', value]);
}

/** Precedes an SSUBSCRIBE whose channels follow their slot. A subscriber may send PING in both protocols. */
export function askToFollow(move: string): Uint8Array {
  return encodeCommand(['PING', `slotmesh-moved ${move}`]);
}

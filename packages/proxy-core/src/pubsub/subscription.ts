// What a client can subscribe to. A client can have a million subscriptions, so each is just one string: its key.

import { compactText } from '../runtime/bytes.ts';

/** Channels, patterns, and channels of sharded pub/sub. */
export type SubscriptionKind = 'channel' | 'pattern' | 'shardChannel';

/** The letter before `subscribe` and `message` in commands and replies. */
export const PREFIXES: Readonly<Record<SubscriptionKind, string>> = {
  channel: '',
  pattern: 'p',
  shardChannel: 's',
};

/** The length of a key before its name. */
export const KIND_LENGTH = 1;
/** The heap for a subscription without its characters: the string, and its entries for the client and for a connection. */
const SUBSCRIPTION_BYTES = 80;

/** The key for the name `bytes[start, end)`: the first letter of the kind, then one character per byte. */
export function keyOf(
  kind: SubscriptionKind,
  bytes: Uint8Array,
  start = 0,
  end: number = bytes.length,
): string {
  return compactText(bytes, start, end, kind[0]);
}

export function kindOfKey(key: string): SubscriptionKind {
  return key[0] === 'c' ? 'channel' : key[0] === 'p' ? 'pattern' : 'shardChannel';
}

/** One character per byte. */
export function nameOfKey(key: string): string {
  return key.slice(KIND_LENGTH);
}

/** What a subscription with a name of this length holds of the budget. */
export function costOfName(length: number): number {
  return SUBSCRIPTION_BYTES + length;
}

/** The text of a pattern before its first wildcard. Every channel that matches begins with it. */
export function literalStartOf(pattern: string): string {
  return pattern.split(/[*?[\\]/, 1)[0];
}

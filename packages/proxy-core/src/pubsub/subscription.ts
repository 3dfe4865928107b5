// What a client can subscribe to.

import { encodeCommand, latin1 } from '@slotmesh/resp';

/** Channels, patterns, and channels of sharded pub/sub. */
export type SubscriptionKind = 'channel' | 'pattern' | 'shardChannel';

/** The letter before `subscribe` and `message` in commands and replies. */
export const PREFIXES: Readonly<Record<SubscriptionKind, string>> = {
  channel: '',
  pattern: 'p',
  shardChannel: 's',
};

/** One channel or pattern. */
export interface Subscription {
  readonly kind: SubscriptionKind;
  readonly name: Uint8Array;
}

/** Names a subscription, for maps. Different bytes have different texts. */
export function keyOf({ kind, name }: Subscription): string {
  return `${PREFIXES[kind]}:${latin1(name)}`;
}

/** The text of a pattern before its first wildcard. Every channel that matches begins with it. */
export function literalStartOf(pattern: Uint8Array): string {
  return latin1(pattern).split(/[*?[\\]/, 1)[0];
}

/** The command that begins or ends a subscription. */
export function encodeChange(
  verb: 'subscribe' | 'unsubscribe',
  { kind, name }: Subscription,
): Uint8Array {
  return encodeCommand([`${PREFIXES[kind]}${verb}`, name]);
}

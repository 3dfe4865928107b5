// Executes SUBSCRIBE, UNSUBSCRIBE and their relatives, and writes the replies: one for each name.

import { ReplyWriter } from '@slotmesh/resp';
import { takeAll } from '../commands/merge-replies.ts';
import type { SubscriptionRule } from '../commands/rule.ts';
import type { Task } from '../task.ts';
import { keyOf, PREFIXES, type Subscription, type SubscriptionKind } from './subscription.ts';
import type { Subscriptions } from './subscriptions.ts';

/** The reply tells how many subscriptions there are. Channels and patterns are counted together. */
const COUNTED_TOGETHER: Readonly<Record<SubscriptionKind, readonly SubscriptionKind[]>> = {
  channel: ['channel', 'pattern'],
  pattern: ['channel', 'pattern'],
  shardChannel: ['shardChannel'],
};

/** Returns the bytes of all replies. */
export function* changeSubscriptions(
  subscriptions: Subscriptions,
  { verb, of: kind }: SubscriptionRule,
  named: readonly Subscription[],
  protocol: 2 | 3,
): Task<Uint8Array> {
  // UNSUBSCRIBE without a name ends all subscriptions of its kind.
  const changes = named.length > 0 ? named : subscriptions.of(kind);
  const counted = new Set(
    COUNTED_TOGETHER[kind].flatMap((one) => subscriptions.of(one)).map(keyOf),
  );
  const writer = new ReplyWriter(protocol);
  const error = yield* subscriptions.change(verb, changes);
  if (error !== null) writer.error(error);
  else {
    for (const one of changes) {
      if (verb === 'subscribe') counted.add(keyOf(one));
      else counted.delete(keyOf(one));
      writer.push(3);
      writer.text(`${PREFIXES[kind]}${verb}`);
      writer.bulk(one.name);
      writer.integer(counted.size);
    }
    if (changes.length === 0) {
      writer.push(3);
      writer.text(`${PREFIXES[kind]}${verb}`);
      writer.null();
      writer.integer(counted.size);
    }
  }
  return takeAll(writer);
}

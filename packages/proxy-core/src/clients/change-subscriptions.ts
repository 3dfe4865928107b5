// Executes SUBSCRIBE, UNSUBSCRIBE and their relatives, and writes the replies: one for each name.

import type { Arguments } from '@slotmesh/resp';
import type { SubscriptionRule } from '../commands/rule.ts';
import { errorReply } from '../protocol/merge-replies.ts';
import { keyOf, kindOfKey, nameOfKey, PREFIXES } from '../pubsub/subscription.ts';
import type { Subscriptions } from '../pubsub/subscriptions.ts';
import { ByteBuffer } from '../runtime/byte-buffer.ts';
import { latin1Bytes } from '../runtime/bytes.ts';
import type { Task } from '../runtime/task.ts';

/** A command that changes subscriptions. */
export interface Change {
  readonly rule: SubscriptionRule;
  readonly args: Arguments;
  /** If it subscribes: the key for each name. */
  readonly keys: readonly string[];
}

/** Returns the bytes of all replies. */
export function* changeSubscriptions(
  subscriptions: Subscriptions,
  change: Change,
  protocol: 2 | 3,
): Task<Uint8Array> {
  const added: string[] = [];
  const replies = apply(subscriptions, change, protocol, added);
  const error = yield* subscriptions.commit(added);
  // No message may follow the reply that ends its subscription: in RESP2 the client would take it for the next reply.
  if (change.rule.verb === 'unsubscribe') subscriptions.release();
  return error === null ? replies : errorReply(error);
}

/** Executes commands that subscribe, with one round trip for all. Returns the replies of each, or null if a node has refused any. Then none has an effect. */
export function* subscribeTogether(
  subscriptions: Subscriptions,
  changes: readonly Change[],
  protocol: 2 | 3,
): Task<Uint8Array[] | null> {
  const added: string[] = [];
  const replies = changes.map((change) => apply(subscriptions, change, protocol, added));
  return (yield* subscriptions.commit(added)) === null ? replies : null;
}

/** Changes what the client wants, and returns the replies. The keys of new subscriptions are appended to `added`. */
function apply(
  subscriptions: Subscriptions,
  { rule: { verb, of: kind }, args, keys }: Change,
  protocol: 2 | 3,
  added: string[],
): Uint8Array {
  const { wanted } = subscriptions;
  const { buffer, starts, ends, count } = args;
  const word = `${PREFIXES[kind]}${verb}`;
  const head = latin1Bytes(`${protocol === 2 ? '*' : '>'}3\r\n$${word.length}\r\n${word}\r\n`);
  const replies = new ByteBuffer();
  const confirm = (name: Uint8Array | null): void => {
    replies.add(head);
    if (name === null) replies.addText(protocol === 2 ? '$-1\r\n' : '_\r\n');
    else replies.addString(name);
    replies.addText(`:${wanted.countFor(kind)}\r\n`);
  };
  for (let i = 1; i < count; i++) {
    const name = buffer.subarray(starts[i], ends[i]);
    if (verb === 'subscribe') {
      if (subscriptions.add(keys[i - 1])) added.push(keys[i - 1]);
    } else if (name.length <= wanted.nameLengthMax) subscriptions.delete(keyOf(kind, name));
    confirm(name);
  }
  // UNSUBSCRIBE without a name ends all subscriptions of its kind.
  for (const key of count === 1 ? wanted.keys() : []) {
    if (kindOfKey(key) !== kind) continue;
    subscriptions.delete(key);
    confirm(latin1Bytes(nameOfKey(key)));
  }
  if (replies.length === 0) confirm(null);
  return replies.view();
}

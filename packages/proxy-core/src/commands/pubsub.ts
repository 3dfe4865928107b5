// Pub/sub. For PUBSUB all nodes are asked, because each knows only its own subscribers.

import type { MemoryBudget } from '@slotmesh/machine';
import { TextSet } from '@slotmesh/machine/internal';
import {
  arrayOf,
  eachElement,
  errorOf,
  largest,
  lengthOf,
  nextOf,
  type Replies,
  stringIn,
} from '../protocol/merge-replies.ts';
import { isEventChannel } from '../pubsub/key-events.ts';
import { compactText, latin1Bytes } from '../runtime/bytes.ts';
import { askAll } from './ask-all.ts';
import type { CommandRule, CommandRules } from './rule.ts';

/** The heap for a name in a set, without its characters. */
const NAME_BYTES = 56;
/** A shorter list is merged also when the budget is used up. */
const FEW_NAMES_BYTES = 1024 * 1024;

const channels: CommandRule = {
  kind: 'nodes',
  *run({ sendToAll, client }) {
    const replies = yield* sendToAll();
    return errorOf(replies) ?? arrayOf(distinctNames(replies, client.proxy.budget));
  },
};

/** The channels of all nodes, each once. Those of the longest reply, usually the hub's, need no heap. */
function* distinctNames(replies: Replies, budget: MemoryBudget): Generator<Uint8Array> {
  const [longest, ...others] = [...replies].sort((a, b) => b.length - a.length);
  const bytes = others.reduce((sum, one) => sum + one.length + lengthOf(one) * NAME_BYTES, 0);
  if (bytes > FEW_NAMES_BYTES) budget.require(bytes, 'this reply');
  const seen = new TextSet();
  let lengthMax = 0;
  for (const reply of others) {
    for (const name of eachElement(reply)) {
      lengthMax = Math.max(lengthMax, name.length);
      const { size } = seen;
      if (seen.add(compactText(name, 0, name.length)).size > size) yield name;
    }
  }
  for (const name of eachElement(longest)) {
    if (name.length > lengthMax || !seen.has(compactText(name, 0, name.length))) yield name;
  }
}

const subscribers: CommandRule = {
  kind: 'nodes',
  run: askAll((replies) => errorOf(replies) ?? arrayOf(namesAndCounts(replies))),
};

/** Names and numbers of subscribers in turn. All nodes answer with the same names, and all have the subscribers of events. */
function* namesAndCounts(replies: Replies): Generator<Uint8Array> {
  const lists = replies.map(eachElement);
  for (let i = lengthOf(replies[0]); i > 0; i -= 2) {
    const [name] = lists.map(nextOf);
    const counts = lists.map((list) => lengthOf(nextOf(list)));
    const isOnAll = isEventChannel(stringIn(name));
    yield name;
    yield latin1Bytes(`:${counts.reduce((a, b) => (isOnAll ? Math.max(a, b) : a + b))}\r\n`);
  }
}

export const PUBSUB_RULES: CommandRules = {
  subscribe: { kind: 'subscription', verb: 'subscribe', of: 'channel' },
  unsubscribe: { kind: 'subscription', verb: 'unsubscribe', of: 'channel' },
  psubscribe: { kind: 'subscription', verb: 'subscribe', of: 'pattern' },
  punsubscribe: { kind: 'subscription', verb: 'unsubscribe', of: 'pattern' },
  ssubscribe: { kind: 'subscription', verb: 'subscribe', of: 'shardChannel' },
  sunsubscribe: { kind: 'subscription', verb: 'unsubscribe', of: 'shardChannel' },
  'pubsub|channels': channels,
  'pubsub|shardchannels': channels,
  'pubsub|numsub': subscribers,
  'pubsub|shardnumsub': subscribers,
  // It counts different patterns, and the hub has them all.
  'pubsub|numpat': { kind: 'nodes', run: askAll(largest) },
  publish: { kind: 'publish' },
};

// Pub/sub. For PUBSUB all nodes are asked, because each knows only its own subscribers.

import { latin1, type Reply } from '@slotmesh/resp';
import { isEventChannel } from '../pubsub/key-events.ts';
import { askAll } from './ask-all.ts';
import { largest, merge } from './merge-replies.ts';
import type { CommandRule, CommandRules } from './rule.ts';

/** The channels of all nodes, each once. */
const channels: CommandRule = {
  kind: 'nodes',
  run: askAll((replies) =>
    merge(replies, (values, writer) => {
      const names = new Map((values as Uint8Array[][]).flat().map((name) => [latin1(name), name]));
      writer.array(names.size);
      for (const name of names.values()) writer.bulk(name);
    }),
  ),
};

/** Names and numbers of subscribers in turn. All nodes answer with the same names, and all have the subscribers of events. */
const subscribers: CommandRule = {
  kind: 'nodes',
  run: askAll((replies) =>
    merge(replies, (values, writer) => {
      const lists = values as Reply[][];
      writer.array(lists[0].length);
      for (const [i, one] of lists[0].entries()) {
        if (one instanceof Uint8Array) writer.bulk(one);
        else {
          const counts = lists.map((list) => Number(list[i]));
          const isOnAll = isEventChannel(lists[0][i - 1] as Uint8Array);
          writer.integer(counts.reduce((a, b) => (isOnAll ? Math.max(a, b) : a + b)));
        }
      }
    }),
  ),
};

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

// Pub/sub. For PUBSUB all nodes are asked, because each knows only its own subscribers.

import { latin1, type Reply } from '@slotmesh/resp';
import { askAll } from './ask-all.ts';
import { merge, sum } from './merge-replies.ts';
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

/** Names and numbers of subscribers in turn. All nodes answer with the same names. */
const subscribers: CommandRule = {
  kind: 'nodes',
  run: askAll((replies) =>
    merge(replies, (values, writer) => {
      const lists = values as Reply[][];
      writer.array(lists[0].length);
      for (const [i, one] of lists[0].entries()) {
        if (one instanceof Uint8Array) writer.bulk(one);
        else writer.integer(lists.reduce((total, list) => total + Number(list[i]), 0));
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
  'pubsub|numpat': { kind: 'nodes', run: askAll(sum) },
};

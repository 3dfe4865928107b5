// SLOWLOG: the slow commands of the proxy. Redis puts the address and the name of the client at the end of an entry, the proxy those of the
// node.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { utf8Text } from '../bytes.ts';
import type { SlowCommand } from '../metrics/slow-log.ts';
import { integerAt } from './arguments.ts';
import { merge, type Replies, sameReply, sum } from './merge-replies.ts';
import type { CommandRules, ProxyFacts } from './rule.ts';

const SHOWN_BY_DEFAULT = 10;

export const SLOW_LOG_RULES: CommandRules = {
  'slowlog|get': { kind: 'proxy', run: get, merge: mergeEntries },
  'slowlog|len': {
    kind: 'proxy',
    run: (proxy, _args, reply) => reply.integer(proxy.metrics.slowLog.entries.length),
    merge: sum,
  },
  'slowlog|reset': {
    kind: 'proxy',
    run(proxy, _args, reply) {
      proxy.metrics.slowLog.entries = [];
      reply.simple('OK');
    },
    merge: sameReply,
  },
  'slowlog|help': { kind: 'slot', slotOf: () => null },
};

function get(proxy: ProxyFacts, args: Arguments, reply: ReplyWriter): void {
  const count = countOf(args);
  if (count === null || count < -1) {
    reply.error('ERR count should be greater than or equal to -1');
  } else writeEntries(proxy.metrics.slowLog.entries, count, reply);
}

function countOf(args: Arguments): number | null {
  return args.count > 2 ? integerAt(args, 2) : SHOWN_BY_DEFAULT;
}

/** -1 shows all. */
function writeEntries(entries: readonly SlowCommand[], count: number, reply: ReplyWriter): void {
  const shown = count === -1 ? entries : entries.slice(0, count);
  reply.array(shown.length);
  for (const { id, unixSeconds, durationUs, args, node } of shown) {
    reply.array(6);
    reply.integer(id);
    reply.integer(unixSeconds);
    reply.integer(durationUs);
    reply.array(args.length);
    for (const arg of args) reply.bulk(arg);
    reply.text(node);
    reply.text('');
  }
}

/** The newest entries of all workers. */
function mergeEntries(replies: Replies, args: Arguments, protocol: 2 | 3): Uint8Array {
  return merge(
    replies,
    (lists, reply) => {
      const entries = (lists as [number, number, number, Uint8Array[], Uint8Array][][])
        .flat()
        .map(([id, unixSeconds, durationUs, words, node]) => ({
          id: Number(id),
          unixSeconds,
          durationUs,
          args: words,
          node: utf8Text(node),
        }))
        .sort((a, b) => b.id - a.id);
      writeEntries(entries, countOf(args) ?? SHOWN_BY_DEFAULT, reply);
    },
    protocol,
  );
}

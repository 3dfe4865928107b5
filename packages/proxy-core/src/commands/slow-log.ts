// SLOWLOG: the slow commands of the proxy. Redis puts the address and the name of the client at the end of an entry, the proxy those of the
// node. COMMANDLOG has the same entries as its type `slow`. Its other types are those of the primaries.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import type { SlowCommand } from '../metrics/slow-log.ts';
import { integerAt, wordAt } from '../protocol/arguments.ts';
import {
  arrayOf,
  decodeReply,
  elementsOf,
  errorOf,
  merge,
  type Replies,
  sameReply,
  sum,
} from '../protocol/merge-replies.ts';
import { utf8Text } from '../runtime/bytes.ts';
import type { CommandRules, NodesRule, ProxyFacts, ProxyRule } from './rule.ts';

const SHOWN_BY_DEFAULT = 10;

const GET: ProxyRule = { kind: 'proxy', run: get, merge: mergeEntries };
const LEN: ProxyRule = {
  kind: 'proxy',
  run: (proxy, _args, reply) => reply.integer(proxy.metrics.slowLog.entries.length),
  merge: sum,
};
const RESET: ProxyRule = {
  kind: 'proxy',
  run(proxy, _args, reply) {
    proxy.metrics.slowLog.entries = [];
    reply.simple('OK');
  },
  merge: sameReply,
};

export const SLOW_LOG_RULES: CommandRules = {
  'slowlog|get': GET,
  'slowlog|len': LEN,
  'slowlog|reset': RESET,
  'slowlog|help': { kind: 'slot', slotOf: () => null },
  'commandlog|get': commandLog(GET, newestOfNodes),
  'commandlog|len': commandLog(LEN, sum),
  'commandlog|reset': commandLog(RESET, sameReply),
  'commandlog|help': { kind: 'slot', slotOf: () => null },
};

/** The last argument is the type. */
function commandLog(ofSlow: ProxyRule, ofNodes: ProxyRule['merge']): NodesRule {
  return {
    kind: 'nodes',
    inWorker: (proxy, args, reply) => ofSlow.run(proxy, args, reply, null),
    *run({ args, client, askWorkers, sendToAll }) {
      return wordAt(args, args.count - 1) === 'slow'
        ? ofSlow.merge(yield* askWorkers(), args, client.protocol)
        : ofNodes(yield* sendToAll(), args, client.protocol);
    },
  };
}

/** The second field of an entry is its time. */
function newestOfNodes(replies: Replies, args: Arguments): Uint8Array {
  const error = errorOf(replies);
  if (error !== null) return error;
  const timeOf = (entry: Uint8Array) => Number(decodeReply(elementsOf(entry)[1]));
  const entries = replies.flatMap(elementsOf).sort((a, b) => timeOf(b) - timeOf(a));
  const count = countOf(args) ?? -1;
  return arrayOf(count === -1 ? entries : entries.slice(0, count));
}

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

// PROXY: what only the proxy knows. Redis has no command of this name.

import { type Arguments, latin1, type ReplyWriter } from '@slotmesh/resp';
import type { KeyFigure } from '../keys/key-traffic.ts';
import { integerAt, textAt, wordAt } from '../protocol/arguments.ts';
import { merge, type Replies, sameReply } from '../protocol/merge-replies.ts';
import { latin1Bytes } from '../runtime/bytes.ts';
import type { CommandRules, ProxyFacts } from './rule.ts';

const SHOWN_BY_DEFAULT = 10;
const HELP = [
  'PROXY <subcommand> [<arg> ...]. Subcommands are:',
  'HOTKEYS [<count>]',
  '    Return the keys with the most requests, and how many they had in the last minute.',
  'BIGKEYS [<count>]',
  '    Return the keys with the largest commands or replies of the last ten minutes, in bytes.',
  'HELP',
  '    Print this help.',
];

export const PROXY_RULES: CommandRules = { proxy: { kind: 'proxy', run, merge: mergeTops } };

function run(proxy: ProxyFacts, args: Arguments, reply: ReplyWriter): void {
  const { keys } = proxy.metrics;
  const subcommand = wordAt(args, 1);
  if (subcommand === 'hotkeys') writeTop(keys.hottest(), args, reply);
  else if (subcommand === 'bigkeys') writeTop(keys.biggest(), args, reply);
  else if (subcommand === 'help') {
    reply.array(HELP.length);
    for (const line of HELP) reply.simple(line);
  } else reply.error(`ERR unknown subcommand '${textAt(args, 1)}'. Try PROXY HELP.`);
}

function writeTop(all: readonly KeyFigure[], args: Arguments, reply: ReplyWriter): void {
  const count = args.count > 2 ? integerAt(args, 2) : SHOWN_BY_DEFAULT;
  if (args.count > 3 || count === null || count < 0) {
    reply.error('ERR count must be a number from 0 on');
    return;
  }
  writeFigures(all.slice(0, count), reply);
}

function writeFigures(shown: readonly KeyFigure[], reply: ReplyWriter): void {
  reply.map(shown.length);
  for (const [name, figure] of shown) {
    reply.bulk(latin1Bytes(name));
    reply.integer(figure);
  }
}

/** Adds the requests of the workers. Of the sizes the largest counts. */
function mergeTops(replies: Replies, args: Arguments, protocol: 2 | 3): Uint8Array {
  const subcommand = wordAt(args, 1);
  if (subcommand === 'help') return sameReply(replies);
  return merge(
    replies,
    (tops, reply) => {
      const figures = new Map<string, number>();
      for (const top of tops as (Uint8Array | number)[][]) {
        for (let i = 0; i < top.length; i += 2) {
          const name = latin1(top[i] as Uint8Array);
          const [one, other] = [figures.get(name) ?? 0, Number(top[i + 1])];
          figures.set(name, subcommand === 'hotkeys' ? one + other : Math.max(one, other));
        }
      }
      const count = args.count > 2 ? Number(integerAt(args, 2)) : SHOWN_BY_DEFAULT;
      const all = [...figures].sort(([, a], [, b]) => b - a);
      writeFigures(all.slice(0, count), reply);
    },
    protocol,
  );
}

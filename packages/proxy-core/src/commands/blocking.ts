// Commands that need a connection of their own for a while.

import { isWord } from '@slotmesh/command-table';
import type { Arguments } from '@slotmesh/resp';
import { wordAt } from '../protocol/arguments.ts';
import type { CommandRule, CommandRules } from './rule.ts';

/** For commands with the flag `blocking`, also those of modules and newer servers. */
export const BLOCKING: CommandRule = { kind: 'blocking', canBlock };

/** They never block. But their replies name keys, like those of BLMPOP and BZMPOP. */
export const MULTI_POP_RULES: CommandRules = {
  lmpop: { kind: 'blocking', canBlock: () => false },
  zmpop: { kind: 'blocking', canBlock: () => false },
};

/** Where a command has its timeout. */
export interface TimeoutArgument {
  readonly at: number;
  readonly unitMs: number;
}

/** A negative position counts from the end. */
const TIMEOUTS: ReadonlyMap<string, TimeoutArgument> = new Map([
  ...['blpop', 'brpop', 'blmove', 'brpoplpush', 'bzpopmin', 'bzpopmax'].map(
    (name) => [name, { at: -1, unitMs: 1000 }] as const,
  ),
  ['blmpop', { at: 1, unitMs: 1000 }],
  ['bzmpop', { at: 1, unitMs: 1000 }],
  ['blmovem', { at: 5, unitMs: 1000 }],
  ['bzmove', { at: 4, unitMs: 1000 }],
  ['wait', { at: -1, unitMs: 1 }],
  ['waitaof', { at: -1, unitMs: 1 }],
]);

/** Null if the command has no timeout, or is unknown. */
export function timeoutOf(args: Arguments): TimeoutArgument | null {
  if (readsStreams(args)) {
    const { blockAt } = streamOptionsOf(args);
    return blockAt === 0 ? null : { at: blockAt, unitMs: 1 };
  }
  const timeout = TIMEOUTS.get(wordAt(args, 0));
  if (timeout === undefined) return null;
  return timeout.at < 0 ? { ...timeout, at: args.count + timeout.at } : timeout;
}

/** The positions of the value of BLOCK and of the first key in XREAD or XREADGROUP; 0 if there is none. */
export function streamOptionsOf(args: Arguments): { blockAt: number; keysAt: number } {
  let blockAt = 0;
  // The values of options are skipped: a group may be called "streams".
  for (let i = 1; i + 1 < args.count; i++) {
    if (isWord(args, i, 'STREAMS')) return { blockAt, keysAt: i + 1 };
    if (isWord(args, i, 'BLOCK')) blockAt = ++i;
    else if (isWord(args, i, 'GROUP')) i += 2;
  }
  return { blockAt, keysAt: 0 };
}

function readsStreams(args: Arguments): boolean {
  return isWord(args, 0, 'XREAD') || isWord(args, 0, 'XREADGROUP');
}

/** XREAD and XREADGROUP wait only with the option BLOCK. */
function canBlock(args: Arguments): boolean {
  return !readsStreams(args) || streamOptionsOf(args).blockAt !== 0;
}

export const TRANSACTION_RULES: CommandRules = {
  multi: { kind: 'transaction', step: 'multi' },
  exec: { kind: 'transaction', step: 'exec' },
  discard: { kind: 'transaction', step: 'discard' },
  watch: { kind: 'transaction', step: 'watch' },
  unwatch: { kind: 'transaction', step: 'unwatch' },
};

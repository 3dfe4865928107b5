// Commands that need a connection of their own for a while.

import { type CommandWords, canBlock } from '@slotmesh/command-table/internal';
import type { Arguments } from '@slotmesh/resp';
import { wordAt } from '../protocol/arguments.ts';
import type { CommandRule, CommandRules } from './rule.ts';

/** For commands with the flag `blocking`, also those of modules and newer servers. */
export const BLOCKING: CommandRule = {
  kind: 'blocking',
  canBlock: (args) => canBlock(wordsOf(args)),
};

/** They never block. But their replies name keys, like those of BLMPOP and BZMPOP. */
export const MULTI_POP_RULES: CommandRules = {
  lmpop: { kind: 'blocking', canBlock: () => false },
  zmpop: { kind: 'blocking', canBlock: () => false },
};

/** The command as `command-table` reads it. */
export function wordsOf(args: Arguments): CommandWords {
  return { count: args.count, wordAt: (at) => wordAt(args, at) };
}

export const TRANSACTION_RULES: CommandRules = {
  multi: { kind: 'transaction', step: 'multi' },
  exec: { kind: 'transaction', step: 'exec' },
  discard: { kind: 'transaction', step: 'discard' },
  watch: { kind: 'transaction', step: 'watch' },
  unwatch: { kind: 'transaction', step: 'unwatch' },
};

// Commands that need a connection of their own for a while.

import { isWord } from '@slotmesh/command-table';
import { type Arguments, encodeCommand } from '@slotmesh/resp';
import { all, type Task } from '../task.ts';
import { encodeArguments } from './arguments.ts';
import { confirmOwners } from './confirm-owners.ts';
import { decodeReply, merge } from './merge-replies.ts';
import type { CommandRule, CommandRules, NodesCall } from './rule.ts';

/** For commands with the flag `blocking`, also those of modules and newer servers. */
export const BLOCKING: CommandRule = { kind: 'blocking', canBlock };

/** XREAD and XREADGROUP wait only with the option BLOCK, which comes before the word STREAMS. */
function canBlock(args: Arguments): boolean {
  if (!isWord(args, 0, 'XREAD') && !isWord(args, 0, 'XREADGROUP')) return true;
  for (let i = 1; i < args.count && !isWord(args, i, 'STREAMS'); i++) {
    if (isWord(args, i, 'BLOCK')) return true;
  }
  return false;
}

export const TRANSACTION_RULES: CommandRules = {
  multi: { kind: 'transaction', step: 'multi' },
  exec: { kind: 'transaction', step: 'exec' },
  discard: { kind: 'transaction', step: 'discard' },
  watch: { kind: 'transaction', step: 'watch' },
  unwatch: { kind: 'transaction', step: 'unwatch' },
};

export const WAIT_RULES: CommandRules = { wait: { kind: 'nodes', run: wait } };

/**
 * The smallest number of replicas that any primary reports. A node waits for the writes that it has executed before the last command
 * of the same connection, so a PING comes first.
 */
function* wait(call: NodesCall): Task<Uint8Array> {
  const problem = yield* confirmOwners(call);
  if (problem !== null) return problem;
  const commands = [encodeCommand(['PING']), encodeArguments(call.args)];
  const replies = yield* all(call.slots.map((slot) => call.sendPinned(slot, commands)));
  return merge(replies, (_values, writer) => {
    writer.integer(Math.min(...replies.map((reply) => Number(decodeReply(reply)))));
  });
}

// Scripts and functions are loaded into all primaries, because their keys may be anywhere.

import { encodeCommand } from '@slotmesh/resp';
import { listArguments } from '../protocol/arguments.ts';
import { errorOf, isString, sameReply, smallest } from '../protocol/merge-replies.ts';
import { askAll } from './ask-all.ts';
import type { CommandRule, CommandRules } from './rule.ts';

const everywhere: CommandRule = {
  kind: 'nodes',
  run: askAll(sameReply),
};

/** With emulated databases the nodes also get the script with its guard, and all workers learn its digest. */
const load: CommandRule = {
  kind: 'nodes',
  *run(call) {
    const { mode, proxy } = call.client;
    const { scripts } = proxy;
    const replies = yield* call.sendToAll();
    if (!mode.emulatesDatabases || errorOf(replies) !== null) return sameReply(replies);
    const guarded = encodeCommand(['SCRIPT', 'LOAD', scripts.add(listArguments(call.args)[2])]);
    const error = errorOf(yield* call.sendToAll(guarded));
    yield* call.askWorkers();
    return error ?? sameReply(replies);
  },
  inWorker: ({ scripts }, args) => void scripts.add(listArguments(args)[2]),
};

const flush: CommandRule = {
  kind: 'nodes',
  *run(call) {
    const replies = yield* call.sendToAll();
    if (errorOf(replies) === null) yield* call.askWorkers();
    return sameReply(replies);
  },
  inWorker: ({ sentScripts }) => sentScripts.clear(),
};

export const SCRIPTING_RULES: CommandRules = {
  'script|load': load,
  'script|flush': flush,
  // A script exists if all nodes have it.
  'script|exists': { kind: 'nodes', run: askAll(smallest) },
  // EVAL leaves a script only on the node of its keys.
  'script|show': { kind: 'nodes', run: askAll((replies) => replies.find(isString) ?? replies[0]) },
  'script|kill': { kind: 'refused', reason: 'is meant for a single node' },
  'script|debug': { kind: 'refused', reason: 'is meant for a single node' },
  'function|load': everywhere,
  'function|delete': everywhere,
  'function|flush': everywhere,
  'function|restore': everywhere,
  'function|kill': { kind: 'refused', reason: 'is meant for a single node' },
  // The longest reply is that of a node which runs a function.
  'function|stats': {
    kind: 'nodes',
    run: askAll(
      (replies) => errorOf(replies) ?? replies.reduce((a, b) => (b.length > a.length ? b : a)),
    ),
  },
  eval: { kind: 'source' },
  eval_ro: { kind: 'source' },
};

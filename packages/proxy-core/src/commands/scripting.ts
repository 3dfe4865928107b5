// Scripts and functions are loaded into all primaries, because their keys may be anywhere.

import { askAll } from './ask-all.ts';
import { merge, sameReply } from './merge-replies.ts';
import type { CommandRule, CommandRules } from './rule.ts';

const everywhere: CommandRule = {
  kind: 'nodes',
  run: askAll(sameReply),
};

export const SCRIPTING_RULES: CommandRules = {
  'script|load': everywhere,
  'script|flush': everywhere,
  // A script exists if all nodes have it.
  'script|exists': {
    kind: 'nodes',
    run: askAll((replies) =>
      merge(replies, (values, writer) => {
        const lists = values as number[][];
        writer.array(lists[0].length);
        for (let i = 0; i < lists[0].length; i++) {
          writer.integer(Math.min(...lists.map((list) => list[i])));
        }
      }),
    ),
  },
  'script|kill': { kind: 'refused', reason: 'is meant for a single node' },
  'script|debug': { kind: 'refused', reason: 'is meant for a single node' },
  'function|load': everywhere,
  'function|delete': everywhere,
  'function|flush': everywhere,
  'function|restore': everywhere,
  'function|kill': { kind: 'refused', reason: 'is meant for a single node' },
  'config|set': everywhere,
  'config|resetstat': everywhere,
  'config|rewrite': everywhere,
};

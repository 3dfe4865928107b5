// Commands about the server as a whole, and those that only the nodes know.

import type { Command } from '@slotmesh/command-table';
import { latin1 } from '@slotmesh/resp';
import { listArguments } from '../protocol/arguments.ts';
import {
  type Combine,
  errorOf,
  largest,
  sameReply,
  smallest,
  sum,
} from '../protocol/merge-replies.ts';
import type { Task } from '../runtime/task.ts';
import { askAll, ON_EVERY_NODE, onEveryNode } from './ask-all.ts';
import { CONFIG_GET, limitValueIn, setLimit } from './output-limit.ts';
import { FOR_ONE_NODE } from './refused.ts';
import type { CommandRule, CommandRules, NodesCall } from './rule.ts';
import { setForCluster } from './stored-definitions.ts';

/** The directives that decide who may connect. */
const PROTECTS = /^(requirepass|(master|primary)(auth|user)|tls-.*|acl.*|.*secret.*)$/i;

export const SERVER_RULES: CommandRules = {
  'config|get': CONFIG_GET,
  'config|set': {
    kind: 'nodes',
    inWorker: setLimit,
    *run(call) {
      const reply = (yield* setForCluster(call)) ?? (yield* setOnEveryNode(call));
      if (errorOf([reply]) === null && limitValueIn(call.args) !== '') yield* call.askWorkers();
      return reply;
    },
  },
  'config|resetstat': ON_EVERY_NODE,
  'config|rewrite': ON_EVERY_NODE,
  'memory|purge': { kind: 'nodes', run: askAll(sameReply) },
  // Everything before this time is saved.
  lastsave: { kind: 'nodes', run: askAll(smallest) },
};

function setOnEveryNode(call: NodesCall): Task<Uint8Array> {
  const names = listArguments(call.args).filter((_, i) => i >= 2 && i % 2 === 0);
  const isProtection = names.some((name) => PROTECTS.test(latin1(name)));
  return isProtection ? onEveryNode(call) : ON_EVERY_NODE.run(call);
}

/** By the tip `response_policy`. The logical ones concern the integers 0 and 1. */
const COMBINED: ReadonlyMap<string, Combine> = new Map([
  ['all_succeeded', sameReply],
  ['agg_sum', sum],
  ['agg_min', smallest],
  ['agg_max', largest],
  ['agg_logical_and', smallest],
  ['agg_logical_or', largest],
]);

/**
 * The rule of a command without keys, by the tips that COMMAND gives. A command for all nodes is refused if they do not say how the
 * replies become one. Null: any node can answer.
 */
export function ruleByTips({ facts, keys }: Command): CommandRule | null {
  const tip = (name: string) => new RegExp(`\\b${name}:(\\w+)`).exec(facts.tips ?? '')?.[1];
  const request = tip('request_policy');
  if (keys.length > 0 || request === undefined) return null;
  const combine = COMBINED.get(tip('response_policy') ?? '');
  if (request === 'all_nodes' && combine === sameReply) return ON_EVERY_NODE;
  if (request !== 'all_shards' || combine === undefined) return FOR_ONE_NODE;
  // It would block the connections that clients share.
  if (facts.flags?.split(' ').includes('blocking')) return FOR_ONE_NODE;
  return { kind: 'nodes', run: askAll(combine) };
}

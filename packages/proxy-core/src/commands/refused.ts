// Commands that are meant for one node, or take over its connection.

import type { CommandRule, CommandRules } from './rule.ts';

export const FOR_ONE_NODE: CommandRule = {
  kind: 'refused',
  reason: 'is meant for a single node',
};

/** Names of commands. `acl|*` are all subcommands without a rule of their own. */
const OF_ONE_NODE = [
  ...[
    'bgrewriteaof',
    'bgsave',
    'debug|*',
    'failover',
    'lostwrites',
    'migrate',
    'module|*',
    'monitor',
  ],
  ...['pfdebug', 'pfselftest', 'psync', 'replconf', 'replicaof', 'restore-asking', 'save'],
  ...['shutdown', 'slaveof', 'swapdb', 'sync', 'latency|*', 'acl|*'],
  ...['memory|doctor', 'memory|malloc-stats', 'memory|stats'],
  // Of Valkey 9 and Redis 8.
  ...['hotkeys|*', 'sflush', 'trimslots'],
];

export const REFUSED_RULES: CommandRules = Object.fromEntries([
  ...OF_ONE_NODE.map((name) => [name, FOR_ONE_NODE] as const),
  // These only tell something, and any node can do it.
  ...['module|list', 'module|help'].map(
    (name) => [name, { kind: 'slot', slotOf: () => null }] as const,
  ),
]);

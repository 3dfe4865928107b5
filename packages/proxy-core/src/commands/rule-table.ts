// Hot path: per command. The rules of all groups, found by command.

import type { Command } from '@slotmesh/command-table';
import { ACL_RULES } from './acl.ts';
import { BLOCKING, MULTI_POP_RULES, TRANSACTION_RULES } from './blocking.ts';
import { CLIENT_RULES } from './client.ts';
import { CLUSTER_RULES } from './cluster.ts';
import { CONNECTION_RULES } from './connection.ts';
import { INFO_RULES } from './info.ts';
import { KEYSPACE_RULES } from './keyspace.ts';
import { PROXY_RULES } from './proxy.ts';
import { PUBSUB_RULES } from './pubsub.ts';
import { REFUSED_RULES } from './refused.ts';
import type { CommandRule, CommandRules } from './rule.ts';
import { SCRIPTING_RULES } from './scripting.ts';
import { ruleByTips, SERVER_RULES } from './server.ts';
import { SLOW_LOG_RULES } from './slow-log.ts';
import { TRACKING_RULES } from './tracking.ts';
import { WAIT_RULES } from './wait.ts';

const RULES: ReadonlyMap<string, CommandRule> = new Map(
  [
    ...[CONNECTION_RULES, CLIENT_RULES, CLUSTER_RULES, KEYSPACE_RULES, SCRIPTING_RULES],
    ...[PUBSUB_RULES, INFO_RULES, TRANSACTION_RULES, WAIT_RULES, SLOW_LOG_RULES, REFUSED_RULES],
    ACL_RULES,
    MULTI_POP_RULES,
    PROXY_RULES,
    SERVER_RULES,
    TRACKING_RULES,
  ].flatMap((rules: CommandRules) => Object.entries(rules)),
);

/** Finds rules. Commands without one go to the node of their keys, or to any node. */
export class RuleTable {
  readonly #byCommand: Map<Command, CommandRule | null> = new Map();

  ruleOf(command: Command): CommandRule | null {
    let rule = this.#byCommand.get(command);
    if (rule === undefined) {
      const { fullName, parent, facts } = command;
      const isBlocking = facts.flags?.split(' ').includes('blocking') === true;
      rule =
        RULES.get(fullName) ??
        RULES.get(`${parent?.fullName ?? fullName}|*`) ??
        ruleByTips(command) ??
        (isBlocking ? BLOCKING : null);
      this.#byCommand.set(command, rule);
    }
    return rule;
  }
}

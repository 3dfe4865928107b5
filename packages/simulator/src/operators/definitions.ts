// Users and libraries of functions are created, changed and deleted on any node. A run with this action keeps them equal on all nodes.

import { ReplyError } from '@slotmesh/resp';
import type { DefinitionRecord } from '../history/definitions.ts';
import type { Dice } from '../random.ts';
import type { SimNode, Words } from '../world/contract.ts';
import { DEFINE } from '../world/directives.ts';
import { anyOf, type OperatorAction } from './operator.ts';

const STEPS_MAX = 8;
/** Changes go to the latest names, so that both sides of a partition meet in one. */
const RECENT_NAMES = 3;
/** The first users get this pattern, so that their file is too large to be replaced at each change. More would fill a small budget. */
const LONG_PATTERN = `~${'k'.repeat(5000)}`;

export const define: OperatorAction = {
  name: DEFINE,
  title: 'creates, changes and deletes users and libraries; the run keeps them equal',
  weight: 30,
  isOnRequest: true,
  *run({ world, nodes, dice }) {
    for (let left = dice.between(1, STEPS_MAX); left > 0; left--) {
      const node = anyOf(nodes(), dice);
      if (node === null) return;
      yield `${node.index}: ${step(node, world.history.definitions, dice)}`;
    }
  },
};

function step(node: SimNode, record: DefinitionRecord, dice: Dice): string {
  const { names } = record;
  if (names.length === 0 || dice.chance(0.3)) {
    const name = `${dice.pick(['u', 'l'])}${names.length}`;
    names.push(name);
    node.send([setCommand(name, dice)], (reply) => {
      if (!(reply instanceof ReplyError)) record.created(name, node);
    });
    return `create ${name}`;
  }
  const name = dice.pick(names.slice(-RECENT_NAMES));
  const isUser = name.startsWith('u');
  if (dice.chance(0.35)) {
    record.deletionSent(name);
    node.send([isUser ? ['ACL', 'DELUSER', name] : ['FUNCTION', 'DELETE', name]], (reply) => {
      if (reply !== 0 && !(reply instanceof ReplyError)) record.deleted(name, node);
    });
    return `delete ${name}`;
  }
  // A primary may still have a library whose deletion it knows, so loading one may always be a creation.
  record.doubt(name, 1);
  const look = isUser ? ['ACL', 'GETUSER', name] : ['FUNCTION', 'STATS'];
  node.send([['MULTI'], look, setCommand(name, dice), ['EXEC']], (replies) => {
    if (isUser && Array.isArray(replies) && replies[0] !== null) record.doubt(name, -1);
  });
  return `change ${name}`;
}

function setCommand(name: string, dice: Dice): Words {
  const value = dice.below(1_000_000);
  const patterns = /^u[0-2]$/.test(name) ? [LONG_PATTERN] : [];
  if (name.startsWith('u')) return ['ACL', 'SETUSER', name, 'on', `>${value}`, ...patterns];
  const code = `redis.register_function('${name}', function() return ${value} end)`;
  return ['FUNCTION', 'LOAD', 'REPLACE', `#!lua name=${name}\n${code}`];
}

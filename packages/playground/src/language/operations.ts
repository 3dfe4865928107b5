// The actions of operators and applications.

import type { AdminCommand } from '@slotmesh/operator';
import type { ClusterReply } from '@slotmesh/slot-migration';
import { isFailure } from '../clients/connections.ts';
import { consoleText } from '../clients/reply-text.ts';
import { notPossible } from '../errors.ts';
import type { Node } from '../world/node.ts';
import type { Effect } from './faults.ts';
import { type Kind, type Rule, rulesWith, word } from './grammar.ts';
import { N, NODE, NODES, NUMBER, SLOTS, TEXT } from './kinds.ts';
import type { Stage, Task } from './stage.ts';

const LOAD_PER_SECOND_MAX = 5000;
const FILL_KEYS_MAX = 100_000;
const FILL_BYTES_MAX = 32 << 20;
const FILL_KEYS_AT_ONCE = 500;
/** The connections of `meet` and the like, apart from those that people type on. */
const OPERATOR_SESSION = 0;

const WEIGHTS: Kind<readonly (readonly [Node, number])[]> = {
  syntax: word(`[A-Z]=${NUMBER}(?:,[A-Z]=${NUMBER})*`),
  read: (text) => {
    return ({ world }) =>
      text.split(',').map((pair) => [world.node(pair[0]), Number(pair.slice(2))]);
  },
};

const rule = rulesWith({ N, NODE, NODES, SLOTS, WEIGHTS, PREFIX: TEXT });

export const OPERATIONS: readonly Rule<Effect>[] = [
  rule('meet NODES NODE', (stage, nodes, { address, port }) => {
    return order(stage, nodes, ['CLUSTER', 'MEET', address, String(port)]);
  }),
  rule('replicate NODES NODE', (stage, nodes, { id }) => {
    return order(stage, nodes, ['CLUSTER', 'REPLICATE', id]);
  }),
  rule('failover NODE [force|takeover]', (stage, node, mode) => {
    return order(stage, [node], ['CLUSTER', 'FAILOVER', ...(mode === undefined ? [] : [mode])]);
  }),

  rule('fill N PREFIX [bytes N]', fill),
  rule(
    'load N [keys PREFIX] [via proxy|nodes]',
    ({ load }, perSecond, prefix = 'counter:', via) => {
      if (perSecond > LOAD_PER_SECOND_MAX) {
        notPossible(`the load is at most ${LOAD_PER_SECOND_MAX} commands a second`);
      }
      load.run({ perSecond, prefix, usesProxy: via === 'proxy' });
    },
  ),
  rule('hangup', ({ terminal }) => terminal.hangUp()),

  rule('move SLOTS to NODE keys|atomic [batch N]', ({ tool }, slots, target, way, batch) => {
    if (batch === undefined) return tool.move(slots, target, { keyByKey: way === 'keys' });
    if (way === 'atomic') notPossible('an atomic migration has no batches of keys');
    return tool.move(slots, target, { keysPerMigrate: counted(batch, 'a batch', 10_000) });
  }),
  rule(
    'rebalance|plan [by slots|keys|bytes|operations] [weights WEIGHTS] [limit N]',
    ({ tool }, verb, metric, weights = [], limit) => {
      const command: AdminCommand = {
        name: 'rebalance',
        strategy: metric === 'slots' ? 'weighted' : 'adaptive',
        weights: weights.map(([{ id }, weight]) => [{ text: id, hosts: [], port: null }, weight]),
        ...(metric !== undefined &&
          metric !== 'slots' && { importance: { keys: 0, bytes: 0, operations: 0, [metric]: 1 } }),
        ...(limit !== undefined && { slotsMax: limit }),
      };
      tool.run(command, verb === 'rebalance');
    },
  ),
  rule('check', ({ tool }) => tool.check()),
  rule('fix', ({ tool }) => tool.run({ name: 'fix' }, true)),
  rule('cancel', ({ tool }) => tool.cancel()),
  rule('abandon', ({ tool }) => tool.abandon()),
];

function counted(count: number, what: string, countMax: number): number {
  if (Number.isInteger(count) && count >= 1 && count <= countMax) return count;
  return notPossible(`${what} has 1 to ${countMax} keys, not ${count}`);
}

/** Sends a command to one node after the other. Each must accept it. */
function* order({ terminal }: Stage, nodes: readonly Node[], command: readonly string[]): Task {
  for (const { name } of nodes) {
    const request = { target: name, session: OPERATOR_SESSION, followsRedirects: false, command };
    const exchange = terminal.send(request, 'never');
    yield () => exchange.reply !== undefined;
    const reply = exchange.reply as ClusterReply;
    if (isFailure(reply)) notPossible(`${name} answers ${consoleText(reply)}`);
  }
}

function* fill({ load }: Stage, count: number, prefix: string, bytes = 16): Task {
  if (counted(count, 'a fill', FILL_KEYS_MAX) * (bytes + prefix.length) > FILL_BYTES_MAX) {
    notPossible(`a fill writes at most ${FILL_BYTES_MAX >> 20} MB`);
  }
  const value = 'x'.repeat(bytes);
  let isRefreshed = false;
  load.refresh(() => {
    isRefreshed = true;
  });
  yield () => isRefreshed;
  for (let first = 0; first < count; first += FILL_KEYS_AT_ONCE) {
    const replies: ClusterReply[] = [];
    const size = Math.min(FILL_KEYS_AT_ONCE, count - first);
    for (let i = first; i < first + size; i++) {
      load.send(prefix + i, ['SET', prefix + i, value], (reply) => replies.push(reply));
    }
    yield () => replies.length === size;
    const failure = replies.find(isFailure);
    if (failure !== undefined) notPossible(`a write has failed: ${consoleText(failure)}`);
  }
}

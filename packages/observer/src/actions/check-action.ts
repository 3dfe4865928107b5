// Actions arrive as JSON from a page, so their type proves nothing.

import type { Action } from '../view/actions.ts';

const NODE_ID = /^[0-9a-f]{40}$/;

/** What is wrong with an action. Null if it has the right shape. */
export function flawOf(action: Action): string | null {
  const isNodeId = (value: unknown) => typeof value === 'string' && NODE_ID.test(value);
  switch (action?.kind) {
    case 'failover':
      if (!isNodeId(action.node)) return "'node' must be the id of a node";
      return typeof (action.force ?? false) === 'boolean' ? null : "'force' must be true or false";
    case 'plan-rebalance':
      return ['even', 'adaptive'].includes(action.strategy)
        ? null
        : "'strategy' must be even or adaptive";
    case 'rebalance':
      return Number.isInteger(action.proposal) ? null : "'proposal' must be the id of a plan";
    case 'pause':
    case 'resume':
    case 'cancel':
      return action.source === undefined || isNodeId(action.source)
        ? null
        : "'source' must be the id of a node";
    default:
      return "'kind' must be failover, plan-rebalance, rebalance, pause, resume or cancel";
  }
}

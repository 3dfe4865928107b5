// What a node checks before it obeys a steward. An order may have been in flight for any time, and the steward's survey is older still.

import type { OperatorCommand } from '@slotmesh/cluster-core';
import { NO_NODE } from '@slotmesh/topology';
import type { Membership } from './membership.ts';
import type { AutomationParts } from './parts.ts';

/** What a steward or a founder has said at the start of its connection. */
export interface Sender {
  readonly clusterId: string;
  readonly nodeId: string;
}

/** Why the order is refused, as a clause; null if it is not. `command` is missing for an order that checks its own conditions. */
export function orderObstacle(
  parts: AutomationParts,
  { record, isFounded }: Membership,
  sender: Sender,
  command: OperatorCommand | undefined,
): string | null {
  if (record?.id !== sender.clusterId) return 'this node is not in that cluster';
  if (!isFounded) return null;
  if (record.isPaused) return 'the automation is paused';
  // A new node has to meet the others before it can know their steward.
  if (command?.kind === 'meet') return null;
  const { topology } = parts.cluster;
  const steward = topology.ownerOf(0);
  if (steward === NO_NODE || topology.idOf(steward) !== sender.nodeId) {
    return 'another node is the steward';
  }
  return command === undefined ? null : riskOf(parts, command);
}

function riskOf({ cluster, server }: AutomationParts, command: OperatorCommand): string | null {
  const { topology } = cluster;
  const { self } = topology;
  switch (command.kind) {
    case 'failover':
      return command.mode === 'graceful' ? null : 'automation never forces a failover';
    case 'forget': {
      const node = topology.find(command.id);
      return node !== NO_NODE && topology.isVoter(node) ? 'that node has slots' : null;
    }
    case 'replicate':
    case 'detach':
    case 'reset': {
      const isImporting = server.processor.moves.slotImports.slots.count > 0;
      if (topology.isVoter(self) || isImporting) return 'this node has slots';
      const primary = topology.primaryOf(self);
      if (primary === NO_NODE || !topology.isVoter(primary)) return null;
      const isFailing = topology.isPfail(primary) || topology.isFail(primary);
      return isFailing || !server.replication.isLinkUp ? 'this node may have the last copy' : null;
    }
    default:
      return 'automation never gives this order';
  }
}

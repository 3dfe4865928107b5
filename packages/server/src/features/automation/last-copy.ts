// A node that is told to stop cannot refuse, because it would be killed. So a node with the last copy says so, and saves it.

import type { ShutdownRequest } from '@slotmesh/commands';
import { NO_NODE } from '@slotmesh/topology';
import type { AutomationParts } from './parts.ts';

/** See `SelfManagement.protectLastCopy`. */
export function protectLastCopy(
  { cluster, server, log }: AutomationParts,
  request: ShutdownRequest,
): ShutdownRequest {
  if (server.config.isOn('slotmesh-disposable')) return request;
  const { topology } = cluster;
  const { self } = topology;
  const primary = topology.isReplica(self) ? topology.primaryOf(self) : self;
  if (primary === NO_NODE || !topology.isVoter(primary)) return request;
  // A node that is still the primary has found no successor. Its replicas may be stopping too.
  const hasPrimary =
    topology.isLinked(primary) && !topology.isPfail(primary) && !topology.isFail(primary);
  if (primary !== self && hasPrimary) return request;
  const hasFile = server.config.isOn('appendonly');
  const outcome =
    request.save === 'nosave' && !hasFile
      ? 'It is not saved, because of NOSAVE.'
      : `Keep the folder ${server.config.text('dir')}, and start the node again.`;
  const { count } = topology.slotsOf(primary);
  log.warning(`This node may have the last copy of ${count} hash slots. ${outcome}`);
  return request.save === 'default' && !hasFile ? { ...request, save: 'save' } : request;
}

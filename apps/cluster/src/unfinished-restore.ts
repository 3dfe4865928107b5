// A cluster whose restore was interrupted works, but has only a part of its data.

import { keySlot } from '@slotmesh/crc16-slots';
import { ClusterAdmin, type SurveyedNode } from '@slotmesh/operator';
import { POSITION_KEY } from '@slotmesh/operator/internal';
import type { NodeConnections } from './connections.ts';
import type { ToolFinding } from './health-report.ts';

/** A primary whose disk or replicas stall holds the reply back. */
const REPLY_MS_MAX = 5000;

/** Null if there is none, or if the owner of the key does not say. */
export async function unfinishedRestore(
  runner: NodeConnections,
  nodes: readonly SurveyedNode[],
): Promise<ToolFinding | null> {
  const admin = new ClusterAdmin({ seeds: [], timeLimitMs: REPLY_MS_MAX });
  const owners = nodes.filter(
    ({ slots, report }) => report?.stall === undefined && slots.has(keySlot(POSITION_KEY)),
  );
  if (!(await runner.run(admin.call(owners, ['EXISTS', POSITION_KEY]))).includes(1)) return null;
  return {
    code: 'RESTORE_UNFINISHED',
    severity: 'warning',
    nodes: owners.map(({ id }) => id),
    message: 'The cluster has only a part of its data until its restore ends.',
    advice: `Finish that, or delete the key ${POSITION_KEY}.`,
  };
}

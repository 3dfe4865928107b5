// A cluster whose restore was interrupted works, but has only a part of its data.

import { keySlot } from '@slotmesh/crc16-slots';
import type { ClusterAdmin, SurveyedNode } from '@slotmesh/operator';
import { POSITION_KEY } from '@slotmesh/operator/internal';
import type { ToolFinding } from './health-report.ts';
import type { TaskRunner } from './task-runner.ts';

/** Null if there is none, or if the owner of the key does not say. */
export async function unfinishedRestore(
  { admin, runner }: { readonly admin: ClusterAdmin; readonly runner: TaskRunner },
  nodes: readonly SurveyedNode[],
): Promise<ToolFinding | null> {
  const owners = nodes.filter(({ slots }) => slots.has(keySlot(POSITION_KEY)));
  if (!(await runner.run(admin.call(owners, ['EXISTS', POSITION_KEY]))).includes(1)) return null;
  return {
    code: 'RESTORE_UNFINISHED',
    severity: 'warning',
    nodes: owners.map(({ id }) => id),
    message: 'The cluster has only a part of its data until its restore ends.',
    advice: `Finish that, or delete the key ${POSITION_KEY}.`,
  };
}

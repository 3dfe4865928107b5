// A cluster whose restore was interrupted works, but has only a part of its data. A killed run may also have left keys of its own.

import { keySlot } from '@slotmesh/crc16-slots';
import { ClusterAdmin, type SurveyedNode } from '@slotmesh/operator';
import { LIST_RUNS, POSITION_KEY, RESTORE_SCOPE, runsOf } from '@slotmesh/operator/internal';
import type { NodeConnections } from './connections.ts';
import type { ToolFinding } from './health-report.ts';

/** A primary whose disk or replicas stall holds the reply back. */
const REPLY_MS_MAX = 5000;

/** Null if there is none, or if the owner of the key does not say. */
export async function unfinishedRestore(
  runner: NodeConnections,
  nodes: readonly SurveyedNode[],
): Promise<ToolFinding | null> {
  const { owners, replies } = await askOwner(runner, nodes, ['EXISTS', POSITION_KEY]);
  if (!replies.includes(1)) return null;
  return {
    code: 'RESTORE_UNFINISHED',
    severity: 'warning',
    nodes: owners,
    message: 'The cluster has only a part of its data until its restore ends.',
    advice: `Finish that, or delete the key ${POSITION_KEY}.`,
  };
}

/** The unfinished restore, and each other run that has not removed its mark. */
export async function unfinishedRuns(
  runner: NodeConnections,
  nodes: readonly SurveyedNode[],
): Promise<ToolFinding[]> {
  const restore = await unfinishedRestore(runner, nodes);
  const { owners, replies } = await askOwner(runner, nodes, LIST_RUNS);
  const findings = replies
    .flatMap((reply) => [...runsOf(reply).values()])
    .filter(({ scope }) => scope !== RESTORE_SCOPE || restore === null)
    .map(
      ({ command }): ToolFinding => ({
        code: 'RUN_UNFINISHED',
        severity: 'warning',
        nodes: owners,
        message: `This command is running, or was interrupted and may have left temporary keys: ${command}`,
        advice: `If it has ended, run it again. To give it up, delete the keys that match ${POSITION_KEY}:*.`,
      }),
    );
  return restore === null ? findings : [restore, ...findings];
}

/** Both keys are in one slot. */
async function askOwner(
  runner: NodeConnections,
  nodes: readonly SurveyedNode[],
  words: readonly string[],
) {
  const admin = new ClusterAdmin({ seeds: [], timeLimitMs: REPLY_MS_MAX });
  const owners = nodes.filter(
    ({ slots, report }) => report?.stall === undefined && slots.has(keySlot(POSITION_KEY)),
  );
  const replies = await runner.run(admin.call(owners, words));
  return { owners: owners.map(({ id }) => id), replies };
}

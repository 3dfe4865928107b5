// Adds the counts of stray keys to a survey. A primary whose disk or replicas stall holds these replies back, and must not stall `check`.

import {
  type ClusterTask,
  type ClusterView,
  MigrationError,
  NoReply,
} from '@slotmesh/slot-migration';
import {
  type ClusterAccess,
  errorOf,
  viewsWithAllKeys,
  withoutKeys,
} from '@slotmesh/slot-migration/internal';
import { recordOf } from '../admin/durable-state.ts';
import { isLive, type LiveNode, type SurveyedNode } from '../admin/survey.ts';

const PROBE = ['CLUSTER', 'COUNTKEYSINSLOT', '0'];

/** Needs the look at the cluster that `nodes` come from. */
export function* withKeyCounts(
  cluster: ClusterAccess,
  nodes: readonly SurveyedNode[],
): ClusterTask<SurveyedNode[]> {
  const primaries = nodes.filter(isLive).filter(({ primary }) => primary === null);
  const asked = primaries.filter((node) => !hasKnownStall(node));
  const replies = yield* cluster.exchange(asked.map(({ id }) => ({ node: id, commands: [PROBE] })));
  const stalls = new Map<string, string>();
  for (const [i, reply] of replies.entries()) {
    if (!errorOf(reply, asked[i].name, PROBE)?.isPassing) continue;
    stalls.set(asked[i].id, reply instanceof NoReply ? reply.reason : (reply as Error).message);
  }
  const isStalled = asked.length < primaries.length || stalls.size > 0;
  const counted =
    (isStalled ? null : yield* countAll(cluster)) ?? withoutKeys([...cluster.views.values()]);
  return nodes.map((node) => {
    const view = counted.find(({ self }) => self === node.id);
    const stall = stalls.get(node.id);
    if (!isLive(node) || view === undefined) return node;
    return { ...node, report: { ...node.report, view, ...(stall !== undefined && { stall }) } };
  });
}

/** These have findings of their own. */
function hasKnownStall(node: LiveNode): boolean {
  return Boolean(recordOf(node)?.stall) || node.report.info.get('aof_last_write_status') === 'err';
}

/** Null if a primary fails meanwhile. */
function* countAll(cluster: ClusterAccess): ClusterTask<ClusterView[] | null> {
  try {
    return yield* viewsWithAllKeys(cluster);
  } catch (error) {
    if (error instanceof MigrationError && error.isPassing) return null;
    throw error;
  }
}

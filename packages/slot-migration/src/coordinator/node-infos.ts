import type { ClusterAccess, Command } from './cluster-access.ts';
import { type Info, infoOf } from './replies.ts';
import { errorOf } from './reply-errors.ts';
import type { ClusterTask } from './task.ts';

/** INFO of each node. Empty for a node that does not allow the command. */
export function* readInfos(
  cluster: ClusterAccess,
  nodes: readonly string[],
  command: Command = ['INFO'],
): ClusterTask<Info[]> {
  const replies = yield* cluster.exchange(nodes.map((node) => ({ node, commands: [command] })));
  return replies.map((reply, i) => {
    const error = errorOf(reply, cluster.nameOf(nodes[i]), ['INFO']);
    if (error?.isPassing) throw error;
    return infoOf(reply);
  });
}

// A run names its connections after its id, and a run that takes over closes them. So a batch that a paused process has begun to
// send never arrives. A node that refuses one of these commands is skipped.

import { ReplyError } from '@slotmesh/resp';
import { textOf } from '@slotmesh/resp/internal';
import type { ClusterReply, ClusterTask } from '@slotmesh/slot-migration';
import { type ClusterAccess, type Command, errorOf } from '@slotmesh/slot-migration/internal';

const NAME_PREFIX = 'slotmesh-run-';
/** The id of the client and that of the run, in a line of CLIENT LIST. */
const NAMED_CLIENT = /^id=(\d+) .*? name=slotmesh-run-([0-9a-f]+-\d+-\d+) /gm;

type Nodes = readonly { readonly id: string }[];

/** @throws MigrationError if a node does not answer */
export function* nameConnections(
  cluster: ClusterAccess,
  nodes: Nodes,
  run: string,
): ClusterTask<void> {
  yield* askEach(cluster, nodes, ['CLIENT', 'SETNAME', NAME_PREFIX + run]);
}

/** Without `runs`, those of all runs. @throws MigrationError if a node does not answer */
export function* closeConnections(
  cluster: ClusterAccess,
  nodes: Nodes,
  runs?: readonly string[],
): ClusterTask<void> {
  const lists = yield* askEach(cluster, nodes, ['CLIENT', 'LIST']);
  for (const [i, list] of lists.entries()) {
    if (list instanceof ReplyError) continue;
    for (const [, client, run] of textOf(list).matchAll(NAMED_CLIENT)) {
      if (runs === undefined || runs.includes(run))
        yield* askEach(cluster, [nodes[i]], ['CLIENT', 'KILL', 'ID', client]);
    }
  }
}

function* askEach(
  cluster: ClusterAccess,
  nodes: Nodes,
  command: Command,
): ClusterTask<readonly ClusterReply[]> {
  const replies = yield* cluster.exchange(
    nodes.map(({ id }) => ({ node: id, commands: [command] })),
  );
  for (const [i, reply] of replies.entries()) {
    const error = errorOf(reply, cluster.nameOf(nodes[i].id), command);
    if (error !== null && !(reply instanceof ReplyError)) throw error;
  }
  return replies;
}

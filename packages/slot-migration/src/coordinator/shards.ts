// What only CLUSTER SHARDS says: the second port of a node, and the shard of a failed primary that has lost its slots.

import type { Reply } from '@slotmesh/resp';
import type { ClusterAccess, Command } from './cluster-access.ts';
import { fieldsOf, isFailure, recordsOf, textOf } from './replies.ts';
import { errorOf } from './reply-errors.ts';
import type { ClusterTask } from './task.ts';

/** The fields of each node, by id. */
type Shard = ReadonlyMap<string, ReadonlyMap<string, Reply>>;

/** The shard of node `id` according to `observer`. Empty if that does not say. */
export function* shardOf(cluster: ClusterAccess, observer: string, id: string): ClusterTask<Shard> {
  for (const shard of recordsOf(yield* ask(cluster, observer, ['CLUSTER', 'SHARDS']))) {
    const nodes = new Map(recordsOf(shard.get('nodes')).map((one) => [textOf(one.get('id')), one]));
    if (nodes.has(id)) return nodes;
  }
  return new Map();
}

/**
 * The port for MIGRATE, if the target has two. CLUSTER NODES lists the one for the caller's transport, but the source connects as its
 * `tls-cluster` says.
 */
export function* migratePortOf(
  cluster: ClusterAccess,
  from: string,
  to: string,
): ClusterTask<number | null> {
  const target = (yield* shardOf(cluster, from, to)).get(to);
  const [plain, tls] = ['port', 'tls-port'].map((name) => Number(target?.get(name)));
  // The source may have an outdated entry, and another node may have those ports by now.
  if (!plain || !tls || ![plain, tls].includes(cluster.addressFor(from, to).port)) return null;
  const setting = yield* ask(cluster, from, ['CONFIG', 'GET', 'tls-cluster']);
  if (setting === null) return null;
  return textOf(fieldsOf(setting).get('tls-cluster')) === 'yes' ? tls : plain;
}

/** Null if the node lacks the command, or the user may not run it. */
function* ask(cluster: ClusterAccess, node: string, command: Command): ClusterTask<Reply> {
  const [reply] = yield* cluster.exchange([{ node, commands: [command] }]);
  const error = errorOf(reply, cluster.nameOf(node), command);
  if (error?.isPassing) throw error;
  return isFailure(reply) ? null : reply;
}

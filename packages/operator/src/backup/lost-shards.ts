// Which shards of a backup a cluster has lost. A missing key alone shows nothing, because a client may have deleted it.

import { textOf } from '@slotmesh/resp/internal';
import { type ClusterReply, type ClusterTask, keyCountOf } from '@slotmesh/slot-migration';
import { type ClusterAccess, isFailure } from '@slotmesh/slot-migration/internal';
import { type LiveNode, ownersOf, type SurveyedNode } from '../admin/survey.ts';
import { absentKeys, expectedKeys } from './expected-keys.ts';
import type { KeyCommand } from './key-commands.ts';
import type { BackupFolder, ShardBackup } from './manifest.ts';

/** Null for a server without such ids. */
export function* shardIdsOf(
  cluster: ClusterAccess,
  nodes: readonly LiveNode[],
): ClusterTask<(string | null)[]> {
  const commands = [['CLUSTER', 'MYSHARDID']];
  const replies = yield* cluster.exchange(nodes.map(({ id }) => ({ node: id, commands })));
  return replies.map((reply) => (isFailure(reply) ? null : textOf(reply)));
}

function hasRunSince({ report: { info } }: LiveNode, timeMs: number): boolean {
  const nowMs = Number(info.get('server_time_usec')) / 1000;
  return nowMs - Number(info.get('uptime_in_seconds')) * 1000 <= timeMs;
}

export interface LossSearch {
  readonly cluster: ClusterAccess;
  readonly nodes: readonly LiveNode[];
  readonly folder: BackupFolder;
  readonly send: (commands: readonly KeyCommand[]) => ClusterTask<ClusterReply[]>;
}

/**
 * A shard is lost if the owners of its slots have no keys at all, unless its primary has run since the backup: then clients have deleted
 * them. It is also lost if the cluster does not have that shard any more, and lacks most of its lasting keys. A shard that was removed in
 * good order has left those with the others.
 */
export function* lostShards(
  { cluster, nodes, folder, send }: LossSearch,
  shards: readonly ShardBackup[],
): ClusterTask<ShardBackup[]> {
  const primaries = ownersOf(nodes);
  const ids = yield* shardIdsOf(cluster, primaries);
  const isOf = (shard: ShardBackup, { id }: SurveyedNode): boolean => id === shard.node;
  const lost: ShardBackup[] = [];
  for (const shard of shards.filter(({ keys }) => keys > 0)) {
    const owners = primaries.filter(({ slots }) => slots.intersects(shard.slots));
    const isThere = ids.includes(shard.shard ?? '') || nodes.some((node) => isOf(shard, node));
    if (owners.some((node) => isOf(shard, node) && hasRunSince(node, shard.takenAtMs))) continue;
    if (owners.every(({ report }) => keyCountOf(report.info) === 0)) lost.push(shard);
    else if (!isThere) {
      const nowMs = Number(owners[0].report.info.get('server_time_usec')) / 1000;
      let lead = 0;
      for (const batch of expectedKeys(folder.read(shard.file), shard.slots)) {
        const lasting = batch.filter(({ goneAtMs }) => goneAtMs > nowMs);
        lead += 2 * (yield* absentKeys(send, lasting)).length - lasting.length;
      }
      if (lead > 0) lost.push(shard);
    }
  }
  return lost;
}

// A replica that moves to another shard gives up no write, if the process that wrote its history still runs: that one serves the
// writes, or saves them. An open link does not prove it, because the primary may just have lost its power. So the replica asks.
//
// The question is `?` and the id of the history. The answer is that id. It expires, because the replica may wait long for its new primary,
// and have the last copy by then. With `!` in front it is final: the writes have moved to other shards, or are saved.

import { isOfShard } from '@slotmesh/replication/internal';
import { latin1 } from '@slotmesh/resp';
import { latin1Bytes } from '@slotmesh/resp/internal';
import { NO_NODE, type NodeIndex } from '@slotmesh/topology';
import type { ClusterNode } from '../../cluster/cluster-node.ts';
import type { NodeReplication } from '../../replication/node-replication.ts';

export const EXIT_MESSAGE_TYPE = 8;

export class ShardExit {
  /** The last history that this process has begun as a primary. */
  ownHistoryId = '';
  readonly #cluster: ClusterNode;
  readonly #replication: NodeReplication;
  readonly #keys: { hasOwnKeys(): boolean };
  /** The shard whose stream this node had last. */
  #shardId = '';
  /** The former primary; null unless this replica keeps asking it. */
  #asked: string | null = null;

  constructor(cluster: ClusterNode, replication: NodeReplication, keys: { hasOwnKeys(): boolean }) {
    this.#cluster = cluster;
    this.#replication = replication;
    this.#keys = keys;
  }

  /** To be called before replication follows `primary`. */
  follows(primary: NodeIndex): void {
    const { topology } = this.#cluster;
    const { role, isLinkUp, historyId, rescue, machine } = this.#replication;
    const former = topology.find(machine.primaryAddress?.nodeId ?? '');
    if (former === primary) return;
    const shardId = topology.shardIdOf(primary);
    if (role === 'primary') {
      rescue.note(isOfShard(historyId, shardId) || this.#keys.hasOwnKeys() ? 'none' : 'confirmed');
      return;
    }
    if (isOfShard(historyId, shardId) || (shardId !== '' && shardId === this.#shardId)) {
      rescue.note('none');
      return;
    }
    if (former === NO_NODE || rescue.fateIn('sync') !== 'save') return;
    if (topology.isPfail(former) || topology.isFail(former)) return;
    const isOurs = [this.#shardId, topology.shardIdOf(former)].some((id) =>
      isOfShard(historyId, id),
    );
    this.#asked = isOurs ? topology.idOf(former) : null;
    // Redis and Valkey would not answer, so their link has to do.
    if (isOurs) rescue.note('asked', true);
    else if (isLinkUp) rescue.note('confirmed');
    // A primary that has migrated its last slot may be removed a moment later.
    this.#ask();
  }

  tick(): void {
    const { topology } = this.#cluster;
    if (this.#replication.isLinkUp) this.#shardId = topology.shardIdOf(topology.self);
    this.#ask();
  }

  #ask(): void {
    const { historyId, rescue } = this.#replication;
    if (this.#asked === null || rescue.fateIn('sync') === 'save') this.#asked = null;
    else this.#send(this.#asked, `?${historyId}`);
  }

  receive(member: string, payload: Uint8Array): void {
    const { historyId, rescue } = this.#replication;
    const text = latin1(payload);
    if (text === `?${this.ownHistoryId}`) {
      this.#send(member, `${this.#holdsWrites() ? '' : '!'}${this.ownHistoryId}`);
    }
    if (this.#asked === null || text.replace(/^!/, '') !== historyId) return;
    if (rescue.fateIn('sync') !== 'save') rescue.note('confirmed', text === historyId);
    if (text !== historyId) this.#asked = null;
  }

  /** Whether the end of this process could lose writes of its own history. */
  #holdsWrites(): boolean {
    const { topology } = this.#cluster;
    const { role, historyId, rescue } = this.#replication;
    if (role === 'primary')
      return topology.slotsOf(topology.self).count > 0 || this.#keys.hasOwnKeys();
    return historyId === this.ownHistoryId && rescue.fateIn('sync') !== 'delete';
  }

  #send(member: string, text: string): void {
    this.#cluster.sendTo(member, EXIT_MESSAGE_TYPE, latin1Bytes(text), true);
  }
}

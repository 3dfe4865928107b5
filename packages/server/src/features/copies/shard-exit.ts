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
import type { HostTime } from '../../runtime/host.ts';

export const EXIT_MESSAGE_TYPE = 8;
/** Without an answer in this time, the replica saves its copy. */
const ANSWER_MS = 2000;

export class ShardExit {
  /** The last history that this process has begun as a primary. */
  ownHistoryId = '';
  readonly #cluster: ClusterNode;
  readonly #replication: NodeReplication;
  readonly #time: HostTime;
  readonly #hasOwnKeys: () => boolean;
  /** The shard whose stream this node had last. */
  #shardId = '';
  /** Null unless this replica keeps asking. */
  #asked: { readonly member: string; untilMs: number } | null = null;

  constructor(
    cluster: ClusterNode,
    replication: NodeReplication,
    time: HostTime,
    hasOwnKeys: () => boolean,
  ) {
    this.#cluster = cluster;
    this.#replication = replication;
    this.#time = time;
    this.#hasOwnKeys = hasOwnKeys;
  }

  /** To be called before replication follows `primary`. */
  follows(primary: NodeIndex): void {
    const { topology } = this.#cluster;
    const { isLinkUp, historyId, rescue, machine } = this.#replication;
    const former = topology.find(machine.primaryAddress?.nodeId ?? '');
    if (former === primary) return;
    const shardId = topology.shardIdOf(primary);
    if (isOfShard(historyId, shardId) || (shardId !== '' && shardId === this.#shardId)) {
      rescue.isLeavingShard = false;
      return;
    }
    if (former === NO_NODE || rescue.isLeavingShard !== false) return;
    if (topology.isPfail(former) || topology.isFail(former)) return;
    const isOurs = [this.#shardId, topology.shardIdOf(former)].some((id) =>
      isOfShard(historyId, id),
    );
    // Redis and Valkey would not answer, so their link has to do.
    rescue.isLeavingShard = isOurs ? null : isLinkUp;
    this.#asked = null;
    if (!isOurs) return;
    this.#asked = { member: topology.idOf(former), untilMs: this.#time.monotonicMs() + ANSWER_MS };
    // A primary that has migrated its last slot may be removed a moment later.
    this.#send(this.#asked.member, `?${historyId}`);
  }

  tick(): void {
    const { topology } = this.#cluster;
    const { isLinkUp, historyId, rescue } = this.#replication;
    if (isLinkUp) this.#shardId = topology.shardIdOf(topology.self);
    if (rescue.isLeavingShard === false) this.#asked = null;
    if (this.#asked === null) return;
    if (this.#time.monotonicMs() > this.#asked.untilMs) rescue.isLeavingShard = false;
    else this.#send(this.#asked.member, `?${historyId}`);
  }

  receive(member: string, payload: Uint8Array): void {
    const { historyId, rescue } = this.#replication;
    const text = latin1(payload);
    if (text === `?${this.ownHistoryId}`) {
      this.#send(member, `${this.#holdsWrites() ? '' : '!'}${this.ownHistoryId}`);
    }
    if (this.#asked === null || text.replace(/^!/, '') !== historyId) return;
    rescue.isLeavingShard ??= true;
    if (text === historyId) this.#asked.untilMs = this.#time.monotonicMs() + ANSWER_MS;
    else this.#asked = null;
  }

  /** Whether the end of this process could lose writes of its own history. */
  #holdsWrites(): boolean {
    const { topology } = this.#cluster;
    const { role, historyId, rescue } = this.#replication;
    if (role === 'primary') return topology.slotsOf(topology.self).count > 0 || this.#hasOwnKeys();
    return historyId === this.ownHistoryId && !rescue.isLeavingShard;
  }

  #send(member: string, text: string): void {
    this.#cluster.sendTo(member, EXIT_MESSAGE_TYPE, latin1Bytes(text), true);
  }
}

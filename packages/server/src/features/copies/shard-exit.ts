// A replica that moves to another shard gives up no write, if the process that wrote its history still runs: that one serves the
// writes, or saves them. An open link does not prove it, because the primary may just have lost its power. So the replica asks.
//
// The question is `?` and the id of the history. The answer is that id.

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
  /** The shard whose stream this node had last. */
  #shardId = '';
  #asked = { member: '', untilMs: 0 };

  constructor(cluster: ClusterNode, replication: NodeReplication, time: HostTime) {
    this.#cluster = cluster;
    this.#replication = replication;
    this.#time = time;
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
    this.#asked = { member: topology.idOf(former), untilMs: this.#time.monotonicMs() + ANSWER_MS };
    // A primary that has migrated its last slot may be removed a moment later.
    if (isOurs) this.#send(this.#asked.member, `?${historyId}`);
  }

  tick(): void {
    const { topology } = this.#cluster;
    const { isLinkUp, historyId, rescue } = this.#replication;
    if (isLinkUp) this.#shardId = topology.shardIdOf(topology.self);
    if (rescue.isLeavingShard !== null) return;
    if (this.#time.monotonicMs() > this.#asked.untilMs) rescue.isLeavingShard = false;
    else this.#send(this.#asked.member, `?${historyId}`);
  }

  receive(member: string, payload: Uint8Array): void {
    const { historyId, rescue } = this.#replication;
    const text = latin1(payload);
    if (text === `?${this.ownHistoryId}`) this.#send(member, this.ownHistoryId);
    else if (text === historyId) rescue.isLeavingShard ??= true;
  }

  #send(member: string, text: string): void {
    this.#cluster.sendTo(member, EXIT_MESSAGE_TYPE, latin1Bytes(text), true);
  }
}

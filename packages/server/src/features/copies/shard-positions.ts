// While a shard may need an election, its nodes send each other their positions, because the header of the bus has only an offset.
// An empty message takes a position back.

import {
  type CopyPosition,
  formatPosition,
  hasWritesBeyond,
  orderCopies,
  parsePosition,
} from '@slotmesh/replication/internal';
import { latin1 } from '@slotmesh/resp';
import { latin1Bytes } from '@slotmesh/resp/internal';
import { NO_NODE, type NodeIndex, StatusBit } from '@slotmesh/topology';
import type { ClusterNode } from '../../cluster/cluster-node.ts';
import type { NodeReplication } from '../../replication/node-replication.ts';
import type { HostTime } from '../../runtime/host.ts';

export const MESSAGE_TYPE = 7;
const REPEAT_MS = 300;
/** After this time without a message, a node is compared by its offset again. */
const VALID_MS = 1000;

export class ShardPositions {
  readonly #cluster: ClusterNode;
  readonly #replication: NodeReplication;
  readonly #time: HostTime;
  /** What each node has sent last, this one too. All of them then compare the same positions. */
  readonly #sent = new Map<string, { readonly position: CopyPosition; readonly atMs: number }>();

  constructor(cluster: ClusterNode, replication: NodeReplication, time: HostTime) {
    this.#cluster = cluster;
    this.#replication = replication;
    this.#time = time;
  }

  receive(member: string, payload: Uint8Array): void {
    const position = parsePosition(latin1(payload));
    if (position === null) this.#sent.delete(member);
    else this.#sent.set(member, { position, atMs: this.#time.monotonicMs() });
    this.tick();
  }

  /** `isYielding`: this primary is about to step down for a better copy. */
  tick(isYielding = false): void {
    const { topology, core } = this.#cluster;
    const { self } = topology;
    const nowMs = this.#time.monotonicMs();
    for (const [id, { atMs }] of this.#sent) if (nowMs - atMs > VALID_MS) this.#sent.delete(id);
    const primary = topology.primaryOf(self);
    const mayElect =
      primary === NO_NODE
        ? core.withholdsData &&
          (isYielding ||
            this.#of(self) !== undefined ||
            topology.hasStatus(self, StatusBit.steppedDown))
        : !this.#replication.isLinkUp ||
          this.#of(primary) !== undefined ||
          topology.isPfail(primary) ||
          topology.isFail(primary);
    const ownId = topology.idOf(self);
    if (!mayElect || this.#cluster.isLoading) {
      if (this.#sent.delete(ownId)) this.#send('');
      return;
    }
    const [position, last] = [this.#replication.position.current, this.#sent.get(ownId)];
    if (last?.position.lastWrite === position.lastWrite && nowMs - last.atMs < REPEAT_MS) return;
    this.#sent.set(ownId, { position, atMs: nowMs });
    this.#send(formatPosition(position));
  }

  #send(text: string): void {
    const { topology } = this.#cluster;
    const { self } = topology;
    const primary = topology.primaryOf(self);
    const payload = latin1Bytes(text);
    for (const node of topology.replicasOf(primary === NO_NODE ? self : primary)) {
      if (node !== self) this.#cluster.sendTo(topology.idOf(node), MESSAGE_TYPE, payload);
    }
  }

  /** For a replica: `compareCopy` of `CopiesPort`. */
  compare(node: NodeIndex): number | null {
    const { topology } = this.#cluster;
    const primary = topology.primaryOf(topology.self);
    const other = this.#of(node);
    if (other === undefined || primary === NO_NODE) return null;
    const own = this.#of(topology.self) ?? this.#replication.position.current;
    // A primary steps down for writes that it lacks, so the replicas that have only followed it go last.
    const left = topology.hasStatus(primary, StatusBit.steppedDown) ? this.#of(primary) : undefined;
    // The data of a replica that reports no offset may be those of another shard.
    const hasMore = (copy: CopyPosition | undefined, offset: number): boolean =>
      !!copy && !!left && offset > 0 && hasWritesBeyond(copy, left);
    const isWanted = (one: NodeIndex): boolean => hasMore(this.#of(one), topology.offsetOf(one));
    if (hasMore(own, this.#cluster.replicationOffset) !== isWanted(node))
      return isWanted(node) ? 1 : -1;
    if (node !== primary) return orderCopies(other, own, topology.shardIdOf(primary));
    return topology.replicasOf(primary).some(isWanted) ? 1 : null;
  }

  #of(node: NodeIndex): CopyPosition | undefined {
    return this.#sent.get(this.#cluster.topology.idOf(node))?.position;
  }
}

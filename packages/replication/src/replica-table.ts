// The clients that are replicas or may become one, their acknowledged offsets, and which of them count for
// min-replicas-to-write. Other modules decide when to drop one.

import { assert, type Millis } from '@slotmesh/machine';
import type { Context } from './context.ts';
import type { ReplicaDrop } from './contract.ts';
import { CLIENTS_MAX } from './limits.ts';
import { Replica } from './replica.ts';
import { SkippedWrites } from './skipped-writes.ts';

/** What a replica acknowledges: that it has applied the stream, or that it has it on the disk. */
type AckKind = 'ackOffset' | 'syncedOffset';

export class ReplicaTable {
  readonly skippedWrites: SkippedWrites = new SkippedWrites();
  readonly #context: Context;
  readonly #byClient = new Map<number, Replica>();
  /** The replicas, in the order of their SYNC. The array is replaced on each change, so it is safe to iterate. */
  #attached: readonly Replica[] = [];
  /** Since when there is no replica. */
  emptySinceMs: Millis;
  /** Called when a replica is removed, so that other modules drop their references. */
  hasRemoved = false;

  constructor(context: Context) {
    this.#context = context;
    this.emptySinceMs = context.nowMs;
  }

  get attached(): readonly Replica[] {
    return this.#attached;
  }

  /** The attached clients that acknowledge the stream. */
  get followers(): readonly Replica[] {
    return this.#attached.filter(({ isFollower }) => isFollower);
  }

  /** The client's row, made if there is none; undefined if there are too many. */
  open(client: number, remoteHost: string): Replica | undefined {
    const known = this.#byClient.get(client);
    if (known !== undefined) return known;
    if (this.#byClient.size >= CLIENTS_MAX) return undefined;
    const replica = new Replica(client, remoteHost);
    this.#byClient.set(client, replica);
    return replica;
  }

  /** The client's row, whether it is a replica yet or not. */
  find(client: number): Replica | undefined {
    return this.#byClient.get(client);
  }

  /** The client if it is a replica. */
  get(client: number): Replica | undefined {
    const replica = this.#byClient.get(client);
    return replica === undefined || replica.state === 'idle' ? undefined : replica;
  }

  attach(replica: Replica): void {
    assert(!this.#attached.includes(replica), `client ${replica.client} is a replica already`);
    this.#attached = [...this.#attached, replica];
    replica.progressMs = this.#context.nowMs;
  }

  /** The client is gone. */
  remove(client: number): void {
    const replica = this.#byClient.get(client);
    if (replica === undefined) return;
    this.#byClient.delete(client);
    if (replica.state === 'idle') return;
    replica.state = 'idle';
    this.hasRemoved = true;
    this.#attached = this.#attached.filter((one) => one !== replica);
    if (this.#attached.length === 0) this.emptySinceMs = this.#context.nowMs;
    this.holdLog();
  }

  drop(replica: Replica, why: ReplicaDrop): void {
    const { client } = replica;
    this.remove(client);
    this.#context.notice({ kind: 'replicaDropped', client, why });
    this.#context.push({ kind: 'close', client, why });
  }

  /** The history has changed. Replicas learn that by reconnecting, and most can resynchronize partially. */
  dropAll(): void {
    for (const replica of this.#attached) this.drop(replica, 'historyChanged');
  }

  ack(client: number, offset: number, syncedOffset: number): Replica | undefined {
    const replica = this.get(client);
    if (replica === undefined) return undefined;
    if (offset > replica.ackOffset) replica.advancedMs = this.#context.nowMs;
    replica.ackOffset = Math.max(replica.ackOffset, offset);
    replica.syncedOffset = syncedOffset;
    replica.ackMs = this.#context.nowMs;
    return replica;
  }

  /**
   * How many replicas have acknowledged `offset`. A replica that has reconnected counts once, even if its old connection is
   * half-open: connections that announce the same node id or the same address are one replica. Redis counts connections.
   */
  countAcked(offset: number, kind: AckKind): number {
    let count = 0;
    const attached = this.#attached;
    for (let i = 0; i < attached.length; i++) {
      const replica = attached[i];
      if (!replica.isFollower || !hasAcked(replica, offset, kind)) continue;
      if (this.skippedWrites.mayHaveSkipped(replica)) continue;
      let isKnown = false;
      for (let j = 0; j < i && !isKnown; j++) {
        const other = attached[j];
        isKnown = other.isFollower && hasAcked(other, offset, kind) && isSame(other, replica);
      }
      if (!isKnown) count++;
    }
    return count;
  }

  /** How many replicas are online and have acknowledged within `min-replicas-max-lag`. */
  countGood(nowMs: Millis): number {
    const { goodReplicaLagMs } = this.#context.options;
    let count = 0;
    for (const replica of this.#attached) {
      // Whole seconds, as the real server counts.
      const lagMs = Math.floor((nowMs - replica.ackMs) / 1000) * 1000;
      if (replica.state === 'online' && replica.isFollower && lagMs <= goodReplicaLagMs) count++;
    }
    return count;
  }

  /** Whether a replica of the cluster has advanced since that time, or waits for this node's work on its snapshot. */
  hasAdvancedSince(sinceMs: Millis): boolean {
    return this.followers.some(
      ({ nodeId, state, inFlightBytes, advancedMs }) =>
        nodeId !== null && (advancedMs >= sinceMs || (state !== 'online' && inFlightBytes === 0)),
    );
  }

  /** Makes the log keep the bytes that are still to be sent. */
  holdLog(): void {
    const { log } = this.#context.history;
    if (log === null) return;
    let heldFrom = Number.POSITIVE_INFINITY;
    for (const replica of this.#attached) {
      if (replica.needsStream) heldFrom = Math.min(heldFrom, replica.sentOffset + 1);
    }
    log.heldFrom = heldFrom;
  }

  invariants(): void {
    const { offset, log } = this.#context.history;
    assert(log !== null || this.#attached.length === 0, 'replicas, and no stream for them');
    for (const replica of this.#attached) {
      const name = `replica ${replica.client}`;
      assert(replica.state !== 'idle', `${name}: attached and idle`);
      assert(this.#byClient.get(replica.client) === replica, `${name}: attached and unknown`);
      assert(replica.sentOffset <= offset, `${name}: was sent more than there is`);
      assert(replica.inFlightBytes >= 0, `${name}: more bytes left than were sent`);
      if (log !== null && replica.needsStream) {
        assert(replica.sentOffset + 1 >= log.heldFrom, `${name}: its stream may be dropped`);
      }
    }
  }
}

function hasAcked(replica: Replica, offset: number, kind: AckKind): boolean {
  return replica.state === 'online' && replica[kind] >= offset;
}

/** A node may reconnect from another address. A replica that announced no port cannot be identified by its address. */
function isSame(a: Replica, b: Replica): boolean {
  if (a.nodeId !== null && a.nodeId === b.nodeId) return true;
  return a.listeningPort !== 0 && a.listeningPort === b.listeningPort && a.host === b.host;
}

// The columns of the node table: one array per field, indexed by NodeIndex. They grow by doubling,
// and free rows are reused.

import { SlotSet } from '@slotmesh/crc16-slots';
import {
  checkNewNode,
  type NewNode,
  NO_LABELS,
  NO_LINK,
  NO_NODE,
  type NodeAddress,
  type NodeLabels,
} from './node.ts';

/**
 * Yes-or-no properties of a node. pfail and fail are changed only by methods that keep them apart.
 */
export const StatusBit = {
  /** The row is in use. */
  used: 1,
  replica: 2,
  pfail: 4,
  fail: 8,
  /** The node's id is unknown until it answers a MEET or PING of this node. */
  handshake: 16,
  /** The node's address is unknown, or another node answers there. */
  noAddress: 32,
  /** A MEET has to be sent to the node. */
  meet: 64,
  /** The node does not stand for election. */
  noFailover: 128,
  /** The node may receive spare replicas, because it has or had replicas. */
  migrateTo: 256,
  /** The node reads ping extensions. */
  extensionsSupported: 512,
  /** The node is a replica that sees its primary as failed. */
  myPrimaryFail: 1024,
  /** The node respects write leases. */
  leaseAware: 2048,
  /** The node is a primary that started without all its data and leaves its place to its replicas. */
  steppedDown: 4096,
  /**
   * The node has shown that it knows this node's slots since this node got them. On this node's own
   * row: a majority has elected it.
   */
  acceptsSlots: 8192,
  /** The node gives the ping extensions above type 3 the meaning that Valkey gives them. */
  valkeyExtensions: 16384,
  /** In its last message the node was a primary with durable writes. */
  durableWrites: 32768,
} as const;

/** Every status is below this number. */
export const STATUS_LIMIT = 65536;

/**
 * The numbers of a row that every packet and every tick reads. They lie side by side, so that a row
 * takes one cache line instead of four. In a simulation of a thousand nodes a table is not in the
 * processor's cache when its turn comes.
 */
export const Hot = {
  pingSentMs: 0,
  pongReceivedMs: 1,
  dataReceivedMs: 2,
  outboundLink: 3,
} as const;

export const HOT_FIELDS = 4;

const NOWHERE: NodeAddress = { host: '', port: 0, altPort: 0, busPort: 0 };

export class NodeColumns {
  id: string[] = [];
  address: NodeAddress[] = [];
  labels: NodeLabels[] = [];
  shardId: string[] = [];
  slots: SlotSet[] = [];
  status: Uint16Array = new Uint16Array(0);
  primary: Int32Array = new Int32Array(0);
  /**
   * The {@link Hot} numbers of all rows. Floating point, because links are numbered without reuse:
   * a node that runs for years needs more than 32 bits.
   */
  hot: Float64Array = new Float64Array(0);
  inboundLink: Float64Array = new Float64Array(0);
  configEpoch: Float64Array = new Float64Array(0);
  offset: Float64Array = new Float64Array(0);
  createdMs: Float64Array = new Float64Array(0);
  pingAnsweredMs: Float64Array = new Float64Array(0);
  failTimeMs: Float64Array = new Float64Array(0);
  answerSentMs: Float64Array = new Float64Array(0);
  votedMs: Float64Array = new Float64Array(0);
  votedEpoch: Float64Array = new Float64Array(0);
  /** One above the largest row in use. */
  limit = 0;
  readonly #free: number[] = [];
  /** Keeps the loop in {@link prefetch} from being optimized away. */
  touched = 0;

  isUsed(row: number): boolean {
    return row >= 0 && row < this.limit && (this.status[row] & StatusBit.used) !== 0;
  }

  /**
   * A free row with every field at its initial value. @throws TypeError if `node` is not a {@link
   * NewNode}, which plain JavaScript may pass
   */
  take(node: NewNode): number {
    checkNewNode(node);
    const row = this.#free.pop() ?? this.limit++;
    if (row >= this.status.length) this.#grow(Math.max(16, this.status.length * 2));
    this.#clear(row);
    return row;
  }

  release(row: number): void {
    this.#clear(row);
    this.#free.push(row);
  }

  /**
   * Loads rows into the processor's cache. A gossip section names a hundred random rows, and a
   * large table is rarely cached when a message arrives. In a loop that only reads, the processor
   * waits for many rows at once instead of one after the other.
   */
  prefetch(rows: Int32Array, count: number): void {
    const { hot } = this;
    let sum = 0;
    for (let i = 0; i < count; i++) {
      const row = rows[i];
      if (row !== NO_NODE) sum += hot[row * HOT_FIELDS];
    }
    this.touched = sum;
  }

  #clear(row: number): void {
    this.id[row] = '';
    this.address[row] = NOWHERE;
    this.labels[row] = NO_LABELS;
    this.shardId[row] = '';
    this.slots[row] = SlotSet.EMPTY;
    this.status[row] = 0;
    this.primary[row] = NO_NODE;
    this.hot.fill(0, row * HOT_FIELDS, (row + 1) * HOT_FIELDS);
    this.hot[row * HOT_FIELDS + Hot.outboundLink] = NO_LINK;
    this.inboundLink[row] = NO_LINK;
    this.configEpoch[row] = 0;
    this.offset[row] = 0;
    this.createdMs[row] = 0;
    this.pingAnsweredMs[row] = 0;
    this.failTimeMs[row] = 0;
    this.answerSentMs[row] = Number.NEGATIVE_INFINITY;
    this.votedMs[row] = Number.NEGATIVE_INFINITY;
    this.votedEpoch[row] = 0;
  }

  #grow(rows: number): void {
    const copy = <T extends { set(from: T): void }>(to: T, from: T): T => {
      to.set(from);
      return to;
    };
    this.status = copy(new Uint16Array(rows), this.status);
    this.primary = copy(new Int32Array(rows), this.primary);
    this.hot = copy(new Float64Array(rows * HOT_FIELDS), this.hot);
    this.inboundLink = copy(new Float64Array(rows), this.inboundLink);
    this.configEpoch = copy(new Float64Array(rows), this.configEpoch);
    this.offset = copy(new Float64Array(rows), this.offset);
    this.createdMs = copy(new Float64Array(rows), this.createdMs);
    this.pingAnsweredMs = copy(new Float64Array(rows), this.pingAnsweredMs);
    this.failTimeMs = copy(new Float64Array(rows), this.failTimeMs);
    this.answerSentMs = copy(new Float64Array(rows), this.answerSentMs);
    this.votedMs = copy(new Float64Array(rows), this.votedMs);
    this.votedEpoch = copy(new Float64Array(rows), this.votedEpoch);
  }
}

// The keys of one slot that a client watches, and the connection on which a node watches them.
//
// If that connection is lost, or the slot has moved, EXEC answers as if a key had changed: clients then try again.

import { encodeCommand, latin1 } from '@slotmesh/resp';
import type { RequestBatch } from '@slotmesh/router';
import { nullArray } from '../commands/merge-replies.ts';
import type { Cluster } from '../nodes/cluster.ts';
import type { NodeAccess } from '../nodes/node-access.ts';
import { PinnedCaller } from '../nodes/pinned-caller.ts';
import type { Task } from '../task.ts';

const MINUS = 0x2d;
const PLUS = 0x2b;

export class Watch {
  readonly slot: number;
  /** By their bytes as text. */
  readonly keys: Map<string, Uint8Array> = new Map();
  readonly #cluster: Cluster;
  readonly #caller: PinnedCaller;
  /** The reply to EXEC if a watched key has changed. */
  #changed: Uint8Array;

  constructor(cluster: Cluster, { pool, protocol }: NodeAccess, slot: number) {
    this.slot = slot;
    this.#cluster = cluster;
    this.#caller = new PinnedCaller(cluster, pool);
    this.#changed = nullArray(protocol);
  }

  /** Whether a node has accepted one of its keys. */
  get hasBegun(): boolean {
    return this.#caller.lostReply !== null;
  }

  /** Watches more keys. Returns the node's error, or null. */
  *add(keys: readonly Uint8Array[]): Task<Uint8Array | null> {
    for (const key of keys) this.keys.set(latin1(key), key);
    const bytes = encodeCommand(['WATCH', ...keys]);
    const batch = { slot: this.slot, bytes, replyCount: 1, isRead: true, needsPrimary: true };
    const reply = yield* this.#send(batch);
    if (reply[0] === MINUS) return reply;
    if (reply[0] === PLUS) this.#caller.lostReply = this.#changed;
    // These keys cannot be watched together with the earlier ones. EXEC reports that as a change.
    else this.#caller.disconnect();
    return null;
  }

  /** Sends a transaction, which ends the watch. */
  *exec(batch: RequestBatch): Task<Uint8Array> {
    this.#caller.lostReply = this.#changed;
    // Also an attempt that is refused ends the watch.
    this.#caller.attemptsLeft = 1;
    const reply = yield* this.#send(batch);
    this.#caller.release(true);
    return reply;
  }

  /** The client has another protocol or user than the connection. */
  accessChanged({ protocol }: NodeAccess): void {
    this.#changed = nullArray(protocol);
    this.#caller.disconnect();
  }

  /** Closes the connection, because the node would continue to watch. Does nothing after {@link exec}. */
  release(): void {
    this.#caller.release(false);
  }

  /** ASK may have led the first WATCH to the target of a migration. */
  #send(batch: RequestBatch): Task<Uint8Array> {
    const { node } = this.#caller;
    const owner = this.#cluster.table.shardOf(batch.slot)?.primary;
    const isOwner = node === null || node === owner;
    return this.#caller.sendBatch(isOwner ? batch : { ...batch, askNode: node });
  }
}

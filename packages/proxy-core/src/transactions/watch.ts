// The keys of one slot that a client watches, and the connection on which a node watches them.
//
// If that connection is lost, or the slot has moved, EXEC answers as if a key had changed: clients then try again.

import { TextMap } from '@slotmesh/machine/internal';
import { latin1 } from '@slotmesh/resp';
import type { RequestBatch } from '@slotmesh/router';
import type { SharedCaller } from '../nodes/caller.ts';
import type { Cluster } from '../nodes/cluster.ts';
import type { LeftState } from '../nodes/link-pool.ts';
import type { NodeAccess } from '../nodes/node-access.ts';
import { PinnedCaller } from '../nodes/pinned-caller.ts';
import { nullArray } from '../protocol/merge-replies.ts';
import { encodeTexts } from '../runtime/byte-buffer.ts';
import { latin1Bytes } from '../runtime/bytes.ts';
import type { ClientMemory } from '../runtime/client-memory.ts';
import type { Task } from '../runtime/task.ts';

const MINUS = 0x2d;
const PLUS = 0x2b;
const COLON = 0x3a;
const STAR = 0x2a;
const EXISTS_DENIED = /^-.*(NOPERM|unknown command) .*'exists'/i;
/** The heap for a watched key without its characters, and for a watch with its connection. */
export const WATCHED_KEY_BYTES = 72;
export const WATCH_BYTES: number = 6 * 1024;

/** Whether the user of these connections may run EXISTS. */
const allowsExists = new WeakMap<NodeAccess, boolean>();

export class Watch {
  readonly slot: number;
  /** Whether a command of the transaction names it, by the bytes of the key as text. */
  readonly #keys: TextMap<boolean> = new TextMap();
  #keyLengthMax = 0;
  readonly #memory: ClientMemory;
  #heldBytes = 0;
  readonly #cluster: Cluster;
  readonly #caller: PinnedCaller;
  #changed: Uint8Array;

  constructor(
    cluster: Cluster,
    { pool, protocol }: NodeAccess,
    slot: number,
    memory: ClientMemory,
  ) {
    this.#memory = memory;
    this.#hold(WATCH_BYTES);
    this.slot = slot;
    this.#cluster = cluster;
    this.#caller = new PinnedCaller(cluster, pool);
    this.#changed = nullArray(protocol);
  }

  /** Whether a node has accepted one of its keys. */
  get hasBegun(): boolean {
    return this.#caller.lostReply !== null;
  }

  /** The reply to EXEC if a watched key has changed. */
  get changedReply(): Uint8Array {
    return this.#changed;
  }

  /** For error messages. */
  get firstKey(): Uint8Array {
    const [key = ''] = this.#keys.keys();
    return latin1Bytes(key);
  }

  /** The keys, as text. */
  get keys(): string[] {
    return [...this.#keys.keys()];
  }

  /** Those that no command of the transaction names. */
  get unnamedKeys(): string[] {
    return this.keys.filter((key) => !this.#keys.get(key));
  }

  /** A command of the transaction has the key `bytes[start, end)`, which need not be watched. */
  markNamed(bytes: Uint8Array, start: number, end: number): void {
    if (end - start > this.#keyLengthMax) return;
    const key = latin1(bytes, start, end);
    if (this.#keys.has(key)) this.#keys.set(key, true);
  }

  /** Watches more keys, given as text. Returns the node's error, or null. */
  *add(keys: readonly string[]): Task<Uint8Array | null> {
    for (const key of keys) {
      if (!this.#keys.has(key)) this.#hold(WATCHED_KEY_BYTES + key.length);
      this.#keys.set(key, false);
      this.#keyLengthMax = Math.max(this.#keyLengthMax, key.length);
    }
    const bytes = encodeTexts('WATCH', keys);
    const batch = { slot: this.slot, bytes, replyCount: 1, isRead: true, needsPrimary: true };
    const reply = yield* this.#send(batch);
    if (reply[0] === MINUS) return reply;
    if (reply[0] === PLUS) this.#caller.lostReply = this.#changed;
    // These keys cannot be watched together with the earlier ones. EXEC reports that as a change.
    else this.#caller.disconnect();
    return null;
  }

  /** Whether the user may run EXISTS. The node is asked once for all clients of that user. */
  *mayRunExists(access: NodeAccess): Task<boolean> {
    if (!allowsExists.has(access)) {
      const bytes = encodeTexts('EXISTS', this.keys.slice(0, 1));
      const batch = { slot: this.slot, bytes, replyCount: 1, isRead: true, needsPrimary: true };
      const reply = yield* this.#send(batch);
      if (reply[0] === COLON) allowsExists.set(access, true);
      else if (!noteDeniedExists(access, reply) && reply[0] !== MINUS) this.#caller.disconnect();
    }
    return allowsExists.get(access) ?? true;
  }

  /** Sends a transaction on behalf of `owner`, which ends the watch. */
  *exec(batch: RequestBatch, owner: SharedCaller): Task<Uint8Array> {
    this.#caller.lostReply = this.#changed;
    // Also an attempt that is refused ends the watch.
    this.#caller.attemptsLeft = 1;
    const reply = yield* owner.through(this.#caller, this.#send(batch));
    // Only an array with results proves that the node has seen EXEC. Other replies can come from the proxy itself.
    const hasRun = reply[0] === STAR && reply[1] !== MINUS;
    // The transaction of a client that has left may have been recalled, or may not have been written.
    if (owner.isGone) this.#end('unknown');
    else this.#end(hasRun ? 'clean' : 'watching');
    return reply;
  }

  /** The client has another protocol or user than the connection. */
  accessChanged({ protocol }: NodeAccess): void {
    this.#changed = nullArray(protocol);
    this.#caller.disconnect();
  }

  /** Ends the watch without a transaction. Does nothing after {@link exec}. */
  release(): void {
    this.#end('watching');
  }

  #end(state: LeftState): void {
    this.#caller.release(state);
    this.#memory.release(this.#heldBytes);
    this.#heldBytes = 0;
  }

  #hold(bytes: number): void {
    this.#memory.hold(bytes);
    this.#heldBytes += bytes;
  }

  /** ASK may have led the first WATCH to the target of a migration. */
  #send(batch: RequestBatch): Task<Uint8Array> {
    const { node } = this.#caller;
    const owner = this.#cluster.table.shardOf(batch.slot)?.primary;
    const isOwner = node === null || node === owner;
    return this.#caller.sendBatch(isOwner ? batch : { ...batch, askNode: node });
  }
}

/** Returns whether the reply says that the user may not run EXISTS. */
export function noteDeniedExists(access: NodeAccess, reply: Uint8Array): boolean {
  if (reply[0] !== MINUS || !EXISTS_DENIED.test(latin1(reply))) return false;
  allowsExists.set(access, false);
  return true;
}

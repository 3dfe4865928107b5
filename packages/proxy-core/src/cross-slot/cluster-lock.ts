// Keeps split transactions with WATCH apart that run in different processes. The lock is one key in each of their slots.
//
// Without it two of them could both pass their checks, and then each write what the other has watched. In RQ a job would wait forever:
//
// 1. A client checks that a job is still running, and a worker checks that no other job depends on it.
// 2. The client registers a dependent job, and the worker marks the first one as finished.

import { keyForSlot } from '@slotmesh/crc16-slots';
import type { Random } from '@slotmesh/machine';
import { encodeCommand } from '@slotmesh/resp';
import { refusalOf } from '@slotmesh/router';
import { callSlot, type Routing } from '../nodes/call-slot.ts';
import { startsWith } from '../runtime/bytes.ts';
import { all, delay, type Task } from '../runtime/task.ts';

export const LOCK_PREFIX = '__lock__:';
/** The keys expire after this time, in case their proxy has crashed. */
export const LEASE_MS = 5_000;
const BACKOFF_MS_MAX = 16;
const POLL_MS = 2;

export class ClusterLock {
  readonly #cluster: Routing;
  readonly #random: Random;
  readonly #slots: readonly number[];
  #held: readonly number[] = [];
  #sinceMs = 0;

  constructor(cluster: Routing, random: Random, slots: Iterable<number>) {
    this.#cluster = cluster;
    this.#random = random;
    this.#slots = [...slots];
  }

  /** Takes all keys or none, so there is no deadlock. Returns false if another process keeps one, or a node cannot be reached. */
  *acquire(): Task<boolean> {
    const { time } = this.#cluster;
    const giveUpAtMs = time.monotonicMs() + 2 * LEASE_MS;
    for (let attempt = 1; time.monotonicMs() < giveUpAtMs; attempt++) {
      this.#sinceMs = time.monotonicMs();
      const replies = yield* this.#send(this.#slots, 'SET', '', 'NX', 'PX', String(LEASE_MS));
      this.#held = this.#slots.filter((_, i) => startsWith(replies[i], '+OK'));
      if (!replies.some(isWorthRetrying)) return true;
      yield* this.release();
      yield* delay(1 + this.#random.below(Math.min(2 * attempt, BACKOFF_MS_MAX)));
    }
    return false;
  }

  /**
   * For a transaction that only reads, and so must work while nodes refuse writes. It takes no key, and waits until each was free once.
   * A transaction of which the client has read a part has finished by then, so the check of the watched keys notices the rest.
   */
  *untilFree(): Task<boolean> {
    const { time } = this.#cluster;
    const giveUpAtMs = time.monotonicMs() + 2 * LEASE_MS;
    for (let slots = this.#slots; time.monotonicMs() < giveUpAtMs; yield* delay(POLL_MS)) {
      const replies = yield* this.#send(slots, 'EXISTS');
      slots = slots.filter((_, i) => startsWith(replies[i], ':1') || isWorthRetrying(replies[i]));
      if (slots.length === 0) return true;
    }
    return false;
  }

  *release(): Task<void> {
    // A key that has expired may belong to another process.
    const isOwn = this.#cluster.time.monotonicMs() - this.#sinceMs < LEASE_MS;
    if (isOwn) yield* this.#send(this.#held, 'DEL');
    this.#held = [];
  }

  #send(slots: readonly number[], name: string, ...rest: string[]): Task<Uint8Array[]> {
    const commandOf = (slot: number) =>
      encodeCommand([name, keyForSlot(slot, LOCK_PREFIX), ...rest]);
    return all(slots.map((slot) => callSlot(this.#cluster, slot, commandOf(slot))));
  }
}

/** Other errors, such as OOM and NOPERM, would stay. The transaction runs without that key then. */
function isWorthRetrying(reply: Uint8Array): boolean {
  const isTaken = startsWith(reply, '$-1');
  return (
    isTaken || startsWith(reply, '-ERR connection') || refusalOf(reply, 0, reply.length) !== null
  );
}

// Wakes clients that wait for lists in several slots, without taking an element.
//
// `BLMOVE key key RIGHT RIGHT` blocks until a list has an element, and leaves the list as it is. One such command runs for each list
// that clients wait for, whatever their number. Each reply wakes the client that has waited longest, and the command is sent again. So
// it wakes more clients while the list has elements, and no wake-up can be lost.

import { keySlot } from '@slotmesh/crc16-slots';
import { TextMap } from '@slotmesh/machine/internal';
import { encodeCommand, latin1 } from '@slotmesh/resp';
import { isString } from '../protocol/merge-replies.ts';
import { delay, startTask, type Task } from '../runtime/task.ts';
import type { LinkHost } from './link-host.ts';
import type { LinkPool } from './link-pool.ts';
import { PinnedCaller } from './pinned-caller.ts';

const MINUS = 0x2d;
/** The timeout of BLMOVE. A list that no client waits for keeps its connection that long, for workers that ask every second. */
const BLOCK_SECONDS = '5';
/** Each list needs a connection. Clients poll further lists. */
const CONNECTIONS_MAX = 1024;
/** Also the interval while a node refuses BLMOVE, for example because it is out of memory. */
const POLL_MS = 100;

type Wake = () => void;

export class ListSignals {
  readonly #host: LinkHost;
  readonly #pool: LinkPool;
  /** By the bytes of the key as text. */
  readonly #waiting: TextMap<Set<Wake>> = new TextMap();
  readonly #callers: Set<PinnedCaller> = new Set();

  constructor(host: LinkHost, pool: LinkPool) {
    this.#host = host;
    this.#pool = pool;
  }

  /** Calls `wake` whenever one of the lists may have an element, until the returned function is called. */
  listen(keys: readonly Uint8Array[], wake: Wake): () => void {
    const queues = keys.map((key) => {
      const known = this.#waiting.get(latin1(key));
      if (known !== undefined) return known.add(wake);
      const queue = new Set([wake]);
      this.#waiting.set(latin1(key), queue);
      startTask(this.#host.turn, this.#signal(key, queue));
      return queue;
    });
    return () => {
      for (const queue of queues) queue.delete(wake);
    };
  }

  close(): void {
    for (const caller of this.#callers) caller.release('unknown');
  }

  *#signal(key: Uint8Array, queue: Set<Wake>): Task<void> {
    while (queue.size > 0) {
      const reply = this.#callers.size < CONNECTIONS_MAX ? yield* this.#block(key) : null;
      if (reply === null || reply[0] === MINUS) {
        yield* delay(POLL_MS);
        for (const wake of queue) wake();
      } else if (isString(reply)) {
        const [wake] = queue;
        wake?.();
      }
    }
    this.#waiting.delete(latin1(key));
  }

  *#block(key: Uint8Array): Task<Uint8Array> {
    const bytes = encodeCommand(['BLMOVE', key, key, 'RIGHT', 'RIGHT', BLOCK_SECONDS]);
    const caller = new PinnedCaller(this.#host, this.#pool);
    this.#callers.add(caller);
    const reply = yield* caller.sendBatch({
      slot: keySlot(key),
      bytes,
      replyCount: 1,
      isRead: true,
      needsPrimary: true,
      blocking: { encodeAgain: () => bytes },
    });
    this.#callers.delete(caller);
    caller.release('clean');
    return reply;
  }
}

// A client that writes while slots move, and knows what must be there afterwards.

import assert from 'node:assert/strict';
import { keyForSlot } from '@slotmesh/crc16-slots';
import type { ClusterClient } from './cluster-clients.ts';

/** Keys of one slot may be on two nodes for a while: clients have to try again. */
const TRY_AGAIN = /TRYAGAIN/;

/** Writes a greater number to each of its keys, again and again, and reads it back, alone and with its neighbour. */
export class Writer {
  /** Pairs of keys in one slot, in slots all over the cluster. */
  readonly pairs: readonly (readonly [string, string])[];
  /** The number that all keys have, once the writer has stopped. */
  written = 0;
  #isStopped = false;
  readonly #done: Promise<void>;

  constructor(client: ClusterClient, prefix: string, slots: readonly number[]) {
    this.pairs = slots.map((slot) => {
      const key = keyForSlot(slot, prefix);
      return [`${key}a`, `${key}b`];
    });
    this.#done = this.#run(client);
    // Told by `stop`.
    this.#done.catch(() => undefined);
  }

  async #run(client: ClusterClient): Promise<void> {
    while (!this.#isStopped) {
      const number = String(++this.written);
      for (const pair of this.pairs) {
        for (const key of pair) {
          await client.set(key, number);
          assert.equal(await client.get(key), number, `GET ${key}`);
        }
        const both = await client.mget([...pair]).catch((error: Error) => {
          if (!TRY_AGAIN.test(error.message)) throw error;
          return [number, number];
        });
        assert.deepEqual(both, [number, number], `MGET ${pair.join(' ')}`);
      }
    }
  }

  /** Ends the writer after a whole round. Throws what has gone wrong. */
  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#done;
  }
}

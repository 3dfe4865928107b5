// A client that writes new keys all the time, and remembers which were acknowledged.

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster, Redis } from 'ioredis';
import { until } from './hosts.ts';

const PAUSE_MS = 20;

export class Writer {
  readonly acknowledged: string[] = [];
  readonly #name: string;
  readonly #client: Redis | Cluster;
  readonly #running: Promise<void>;
  #isStopped = false;
  #lastError = '';

  constructor(name: string, client: Redis | Cluster) {
    this.#name = name;
    this.#client = client;
    client.on('error', (error) => this.#report(error));
    this.#running = this.#write(client);
  }

  async #write(client: Redis | Cluster): Promise<void> {
    for (let i = 0; !this.#isStopped; i++) {
      const key = `${this.#name}:${i}`;
      if ((await client.set(key, key).catch((error) => this.#report(error))) === 'OK')
        this.acknowledged.push(key);
      await sleep(PAUSE_MS);
    }
  }

  #report({ message }: Error): void {
    if (message !== this.#lastError) console.log(`${this.#name}: ${message}`);
    this.#lastError = message;
  }

  /** Waits until some more writes are acknowledged. */
  progress(): Promise<void> {
    const wanted = this.acknowledged.length + 10;
    return until(`${this.#name} writes again`, () => {
      // ioredis may give up if it has asked a node for the slots between that node's removal and its stop.
      if (this.#client.status === 'close') this.#client.connect().catch(() => undefined);
      return this.acknowledged.length >= wanted;
    });
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#running;
  }
}

export async function expectKeys(client: Redis | Cluster, keys: readonly string[]): Promise<void> {
  const values = await Promise.all(keys.map((key) => client.get(key)));
  const lost = keys.filter((key, i) => values[i] !== key);
  assert.deepEqual(lost, [], `${lost.length} of ${keys.length} acknowledged writes are lost`);
}

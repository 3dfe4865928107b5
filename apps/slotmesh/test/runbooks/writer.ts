// A client that writes new keys all the time, and remembers which were acknowledged.

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster, Redis } from 'ioredis';
import { until } from './hosts.ts';

const PAUSE_MS = 20;
const STALLED_MS = 10_000;

export class Writer {
  readonly acknowledged: string[] = [];
  readonly #name: string;
  readonly #connect: () => Redis | Cluster;
  readonly #running: Promise<void>;
  #isStopped = false;
  #lastError = '';
  /** ioredis has asked a removed node for the slots, and has not been ready since. */
  #hasEmptyTable = false;

  constructor(name: string, connect: () => Redis | Cluster) {
    this.#name = name;
    this.#connect = connect;
    this.#running = this.#write();
  }

  #newClient(): Redis | Cluster {
    const client = this.#connect();
    client.on('error', (error) => this.#report(error));
    this.#hasEmptyTable = false;
    client.on('refresh', () => (this.#hasEmptyTable ||= (client as Cluster).nodes().length === 0));
    client.on('ready', () => (this.#hasEmptyTable = false));
    return client;
  }

  async #write(): Promise<void> {
    let client = this.#newClient();
    for (let i = 0; !this.#isStopped; i++) {
      const key = `${this.#name}:${i}`;
      const set = client.set(key, key).catch((error) => this.#report(error));
      const acknowledge = set.then((reply) => reply === 'OK' && this.acknowledged.push(key));
      let hasStalled: boolean;
      do {
        hasStalled = (await Promise.race([acknowledge, sleep(STALLED_MS, null)])) === null;
        if (hasStalled) console.log(`${this.#name}: waits in the status ${client.status}`);
      } while (hasStalled && !this.#hasGivenUp(client));
      if (hasStalled || (this.#hasEmptyTable && client.status === 'end')) {
        console.log(`${this.#name}: the client has given up, and is replaced`);
        client.disconnect();
        client = this.#newClient();
      }
      await sleep(PAUSE_MS);
    }
  }

  /**
   * A cluster client of ioredis can stall for good in two ways, with any server. One is an empty table. The other is a former connection
   * that ends while the client looks up its seeds: the client closes, and sets no timer to try again. Any other stall fails `progress`.
   */
  #hasGivenUp(client): boolean {
    const isClosed = client.isCluster && client.status === 'close' && !client.reconnectTimeout;
    return isClosed || this.#hasEmptyTable;
  }

  #report({ message }: Error): void {
    if (message !== this.#lastError) console.log(`${this.#name}: ${message}`);
    this.#lastError = message;
  }

  /** Waits until some more writes are acknowledged. */
  progress(): Promise<void> {
    const wanted = this.acknowledged.length + 10;
    return until(`${this.#name} writes again`, () => this.acknowledged.length >= wanted);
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

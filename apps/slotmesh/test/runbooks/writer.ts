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
  /**
   * ioredis has asked a removed node for the slots, and has not been ready since. It can then stall for good, and is replaced. A client
   * that stalls for any other reason fails `progress`.
   */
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
      const hasStalled = (await Promise.race([acknowledge, sleep(STALLED_MS, null)])) === null;
      if (this.#hasEmptyTable && (hasStalled || client.status === 'end')) {
        console.log(`${this.#name}: a removed node has stalled the client, and is replaced`);
        client.disconnect();
        client = this.#newClient();
      } else await acknowledge;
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

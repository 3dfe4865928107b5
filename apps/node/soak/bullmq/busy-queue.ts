// One BullMQ queue under load, with a producer and a worker on each route to the cluster.

import { setTimeout as delay } from 'node:timers/promises';
import { keySlot } from '@slotmesh/crc16-slots';
import { type ConnectionOptions, Queue, Worker } from 'bullmq';
import type { Ledger } from './ledger.ts';

/** A way to the cluster. */
export interface Route {
  readonly name: string;
  readonly connection: ConnectionOptions;
}

/** The pause of a producer between two jobs. */
const PACE_MS = 400;
/** Jobs of each producer in a burst. */
const BURST_JOBS_MAX = 30;
/** Completed jobs stay for a while, so BullMQ recognizes a job that its client library sends again. */
const COMPLETED_KEPT = 300;
/** A job whose completion was lost runs again after this time. It is longer than any pause of writes. */
export const LOCK_MS = 15_000;
const STALLED_CHECK_MS = 2000;
/** One job in this many is delayed, so it passes through a sorted set too. */
const DELAYED_ONE_IN = 10;
const JOB_DELAY_MS = 50;

export class BusyQueue {
  readonly name: string;
  readonly slot: number;
  readonly #ledger: Ledger;
  readonly #producers: { readonly route: string; readonly queue: Queue }[] = [];
  readonly #workers: Worker[] = [];
  readonly #producing: Promise<void>[];
  #isProducing = true;
  #lastJob = 0;

  constructor(name: string, routes: readonly Route[], ledger: Ledger) {
    const prefix = `{${name}}`;
    this.name = name;
    this.slot = keySlot(prefix);
    this.#ledger = ledger;
    for (const { name: route, connection } of routes) {
      const queue = new Queue(name, { connection, prefix });
      const worker = new Worker(name, async ({ id }) => ledger.ran(String(id)), {
        connection,
        prefix,
        concurrency: 4,
        lockDuration: LOCK_MS,
        stalledInterval: STALLED_CHECK_MS,
        removeOnComplete: { count: COMPLETED_KEPT },
      });
      queue.on('error', (error) => ledger.failed(`${route} producer`, error));
      worker.on('error', (error) => ledger.failed(`${route} worker`, error));
      this.#producers.push({ route, queue });
      this.#workers.push(worker);
    }
    this.#producing = this.#producers.map(async ({ route, queue }) => {
      while (this.#isProducing) {
        await this.#add(route, queue);
        await delay(PACE_MS);
      }
    });
  }

  async untilReady(): Promise<void> {
    await Promise.all(this.#workers.map((worker) => worker.waitUntilReady()));
  }

  /** Adds jobs without pauses while `disturb` runs. Its critical moment lasts milliseconds, and paced jobs would mostly miss it. */
  async burstDuring(disturb: () => Promise<void>): Promise<void> {
    let isOver = false;
    const bursts = this.#producers.map(async ({ route, queue }) => {
      for (let i = 0; i < BURST_JOBS_MAX && !isOver; i++) await this.#add(route, queue);
    });
    await disturb().finally(() => {
      isOver = true;
    });
    await Promise.all(bursts);
  }

  async stopProducing(): Promise<void> {
    this.#isProducing = false;
    await Promise.all(this.#producing);
  }

  /** Jobs that wait or run. */
  unfinishedCount(): Promise<number> {
    return this.#producers[0].queue.getJobCountByTypes('wait', 'active', 'delayed');
  }

  async close(): Promise<void> {
    this.#isProducing = false;
    await Promise.allSettled(this.#workers.map((worker) => worker.close(true)));
    await Promise.allSettled(this.#producers.map(({ queue }) => queue.close()));
  }

  async #add(route: string, queue: Queue): Promise<void> {
    const number = ++this.#lastJob;
    const jobId = `${this.name}-${route}-${number}`;
    try {
      await queue.add(
        'job',
        {},
        { jobId, delay: number % DELAYED_ONE_IN === 0 ? JOB_DELAY_MS : 0 },
      );
      this.#ledger.acknowledged(jobId);
    } catch (error) {
      this.#ledger.failed(`${route} producer`, error);
    }
  }
}

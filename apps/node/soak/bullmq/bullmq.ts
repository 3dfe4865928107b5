// `npm run soak -- bullmq`: real BullMQ producers and workers share three queues, directly and through the proxy. Meanwhile the slots of
// the queues move back and forth, and primaries fail over by command. Nothing crashes, so every job must run exactly once.

import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { type Random, seededRandom } from '@slotmesh/machine';
import { Cluster, Redis } from 'ioredis';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { ReplicaCluster, type Shard } from '../../../../scripts/testing/servers/replica-cluster.ts';
import { RedisProxy } from '../../../proxy/src/index.ts';
import { within } from '../../test/support/replicas/within.ts';
import type { MoveKind, SoakArguments } from '../arguments.ts';
import { BusyQueue, LOCK_MS } from './busy-queue.ts';
import { Ledger, type Verdict } from './ledger.ts';
import { failOver, moveAtomically, moveKeyByKey } from './operations.ts';

export type BullmqSoakOptions = Pick<
  SoakArguments,
  'kind' | 'directives' | 'minutes' | 'rounds' | 'seed' | 'moves' | 'nodeTimeoutMs'
>;

export interface BullmqReport extends Verdict {
  readonly jobs: number;
  readonly moves: Readonly<Record<MoveKind, number>>;
  readonly failovers: number;
  readonly unexplained: readonly string[];
}

/** No node is meant to fail, so the node timeout is that of a real cluster: a busy machine must not cause an automatic failover. */
export const BULLMQ_DEFAULTS = { minutes: 10, nodeTimeoutMs: 15_000 } as const;

/**
 * While its slot moves key by key, a queue answers TRYAGAIN and ASK. After 16 of them ioredis would give up, and a job whose
 * completion fails that way runs again, whatever the server is.
 */
const REDIRECTIONS = { maxRedirections: 1000, retryDelayOnMoved: 20 };
const HOST = '127.0.0.1';
/** Their slots start in three different shards. */
const QUEUE_NAMES = ['a', 'b', 'c'];
const MOVES = { atomic: moveAtomically, keys: moveKeyByKey };
/** Between two operations, so that the run leaves most of a CPU core free. */
const REST_MS = 1000;
/** A job whose completion was lost has to run again within this time, or it would go unnoticed. */
const DRAIN_MS_MAX: number = 2 * LOCK_MS;
const ROUND_MS_MAX = 180_000;
const SHOWN_MAX = 20;

/** A round moves the slot of one queue to another shard and back, in each way, and then fails its shard over. */
export async function soakBullmq(
  options: BullmqSoakOptions,
  say: (line: string) => void,
): Promise<BullmqReport> {
  const { kind, nodeTimeoutMs, directives } = options;
  const cleanups: (() => unknown)[] = [];
  try {
    const cluster = await ReplicaCluster.start({ kind, nodeTimeoutMs, args: directives });
    cleanups.push(() => cluster.dispose());
    const seeds = cluster.members.map(({ server }) => ({ host: HOST, port: server.port }));
    const proxy = await RedisProxy.start({ cluster: seeds, port: 0, logFile: '/dev/null' });
    cleanups.push(() => proxy.stop());
    // BullMQ demands this option of the connections of workers.
    const redisOptions = { maxRetriesPerRequest: null };
    const routes = [
      { name: 'direct', connection: new Cluster(seeds, { redisOptions, ...REDIRECTIONS }) },
      { name: 'proxy', connection: new Redis({ host: HOST, port: proxy.port, ...redisOptions }) },
    ];
    for (const { connection } of routes) cleanups.push(() => connection.disconnect());
    const ledger = new Ledger();
    const queues = QUEUE_NAMES.map((name) => new BusyQueue(name, routes, ledger));
    cleanups.push(() => within(LOCK_MS, Promise.all(queues.map((queue) => queue.close()))));
    await Promise.all(queues.map((queue) => queue.untilReady()));
    say(`${kind.name}, 3 primaries with a replica each; BullMQ directly and through the proxy`);
    return await new Run(options, cluster, queues, ledger).complete(say);
  } finally {
    for (const cleanup of cleanups.reverse()) await Promise.allSettled([cleanup()]);
  }
}

class Run {
  readonly #options: BullmqSoakOptions;
  readonly #cluster: ReplicaCluster;
  readonly #queues: readonly BusyQueue[];
  readonly #ledger: Ledger;
  readonly #random: Random;
  readonly #moves = { atomic: 0, keys: 0 };
  #failovers = 0;

  constructor(
    options: BullmqSoakOptions,
    cluster: ReplicaCluster,
    queues: readonly BusyQueue[],
    ledger: Ledger,
  ) {
    this.#options = options;
    this.#cluster = cluster;
    this.#queues = queues;
    this.#ledger = ledger;
    this.#random = seededRandom(options.seed);
  }

  async complete(say: (line: string) => void): Promise<BullmqReport> {
    const { minutes, rounds, seed } = this.#options;
    const endMs = performance.now() + (minutes ?? Number.POSITIVE_INFINITY) * 60_000;
    const unexplained: string[] = [];
    const note = (error: Error) => unexplained.push(error.message);
    for (let round = 1; round <= rounds && performance.now() < endMs; round++) {
      await within(ROUND_MS_MAX, this.#round(this.#queues[round % this.#queues.length])).catch(
        note,
      );
      if (unexplained.length > 0) break;
      say(`round ${round}  ${this.#counts()}`);
    }
    await within(2 * DRAIN_MS_MAX, this.#drain()).catch(note);
    const { lost, repeated } = this.#ledger.verdict();
    unexplained.push(...lost.map((id) => `job ${id} was lost`));
    unexplained.push(...repeated.map((id) => `job ${id} ran more than once`));
    for (const [error, count] of this.#ledger.errors) say(`  ${count} times, ${error}`);
    for (const line of unexplained.slice(0, SHOWN_MAX)) say(`  ${line}`);
    say(`seed ${seed}: ${this.#counts()}, ${lost.length} lost, ${repeated.length} repeated`);
    const jobs = this.#ledger.jobCount;
    return { jobs, moves: this.#moves, failovers: this.#failovers, lost, repeated, unexplained };
  }

  async #round(queue: BusyQueue): Promise<void> {
    const { shards } = this.#cluster;
    const homeIndex = shards.findIndex(({ lastSlot }) => queue.slot <= lastSlot);
    const home = shards[homeIndex];
    for (const kind of this.#options.moves) {
      const away = shards[(homeIndex + 1 + this.#random.below(shards.length - 1)) % shards.length];
      await this.#move(queue, kind, home, away);
      await this.#move(queue, kind, away, home);
    }
    const primary = await this.#primaryOf(home);
    const [replica] = home.members.filter((member) => member !== primary);
    await this.#disturb(queue, () => failOver(replica));
    this.#failovers++;
  }

  async #move(queue: BusyQueue, kind: MoveKind, from: Shard, to: Shard): Promise<void> {
    const [source, target] = [await this.#primaryOf(from), await this.#primaryOf(to)];
    await this.#disturb(queue, () => MOVES[kind](queue.slot, source, target));
    this.#moves[kind]++;
  }

  async #disturb(queue: BusyQueue, operation: () => Promise<void>): Promise<void> {
    await queue.burstDuring(operation);
    await delay(REST_MS);
    await this.#cluster.untilSettled();
  }

  async #primaryOf(shard: Shard) {
    const primary = await this.#cluster.primaryOf(shard);
    assert(primary !== null, `the shard of slot ${shard.firstSlot} has no primary`);
    return primary;
  }

  async #drain(): Promise<void> {
    await Promise.all(this.#queues.map((queue) => queue.stopProducing()));
    const check = async () => {
      for (const queue of this.#queues) {
        const count = await queue.unfinishedCount();
        assert.equal(count, 0, `queue ${queue.name} has ${count} unfinished jobs`);
      }
    };
    await eventually('the queues are empty', check, { timeoutMs: DRAIN_MS_MAX });
  }

  #counts(): string {
    const { atomic, keys } = this.#moves;
    const moves = `${atomic + keys} moves (${atomic} atomic, ${keys} key by key)`;
    return `${this.#ledger.jobCount} jobs, ${moves}, ${this.#failovers} failovers`;
  }
}

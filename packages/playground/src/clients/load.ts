// An application: a cluster client that caches the owners of slots, and increments counters at a steady rate.

import { keySlot, SLOT_COUNT } from '@slotmesh/crc16-slots';
import type { Reply } from '@slotmesh/resp';
import type { ClusterReply, NodeAddress } from '@slotmesh/slot-migration';
import { PROXY, type World } from '../world/world.ts';
import { type Command, Connections, isFailure, type Redirect } from './connections.ts';
import { rawText } from './reply-text.ts';

/** What the load has met since it began, or since the last `mark`. */
export interface LoadCounts {
  acknowledged: number;
  failed: number;
  /** Acknowledged increments that a later one found missing. */
  lost: number;
  moved: number;
  asked: number;
  /** Milliseconds. */
  slowest: number;
}

export interface LoadPlan {
  readonly perSecond: number;
  readonly prefix: string;
  readonly usesProxy: boolean;
}

interface Counter {
  readonly key: string;
  acknowledged: number;
  /** A counter has one command in flight at most. So a reply that is too small proves a loss. */
  isBusy: boolean;
}

const COUNTERS = 100;
const TICK_MS = 10;
const REPLY_MS_MAX = 5000;
const REFRESH_EVERY_MS = 100;

export class Load {
  readonly #world: World;
  readonly #connections: Connections;
  readonly #owners = new Array<NodeAddress | undefined>(SLOT_COUNT);
  #counters: Counter[] = [];
  #refreshes = 0;
  #nextRefreshMs = 0;
  plan: LoadPlan = { perSecond: 0, prefix: '', usesProxy: false };
  counts: LoadCounts = noCounts();

  constructor(world: World) {
    this.#world = world;
    this.#connections = new Connections(world);
  }

  resetCounts(): void {
    this.counts = noCounts();
  }

  /** Replaces the running load. */
  run(plan: LoadPlan): void {
    this.plan = plan;
    if (plan.perSecond === 0) return;
    if (this.#counters[0]?.key !== `${plan.prefix}0`) {
      this.#counters = Array.from({ length: COUNTERS }, (_, i) => {
        return { key: `${plan.prefix}${i}`, acknowledged: 0, isBusy: false };
      });
    }
    const { time } = this.#world;
    const startMs = time.nowMs;
    let sent = 0;
    const tick = (): void => {
      if (this.plan !== plan) return;
      const due = ((time.nowMs - startMs) * plan.perSecond) / 1000;
      for (; sent < due; sent++) this.#increment(this.#counters[sent % COUNTERS]);
      time.after(TICK_MS, tick);
    };
    this.refresh(tick);
  }

  #increment(counter: Counter): void {
    if (counter.isBusy) return;
    counter.isBusy = true;
    const { time } = this.#world;
    const sentMs = time.nowMs;
    const done = (reply: ClusterReply): void => {
      const { counts } = this;
      counter.isBusy = false;
      counts.slowest = Math.max(counts.slowest, time.nowMs - sentMs);
      if (typeof reply !== 'number') counts.failed++;
      else {
        counts.acknowledged++;
        counts.lost += Math.max(0, counter.acknowledged + 1 - reply);
        counter.acknowledged = reply;
      }
    };
    const command = ['INCR', counter.key];
    if (!this.plan.usesProxy) this.send(counter.key, command, done);
    else {
      const address = this.#world.endpointOf(PROXY);
      this.#connections.send({ address, command, timeoutMs: REPLY_MS_MAX }, done);
    }
  }

  /** Sends a command to the owner of a key. MOVED changes the cache, ASK does not, and a failure refreshes all of it. */
  send(key: string, command: Command, done: (reply: ClusterReply) => void): void {
    const address = this.#owners[keySlot(key)] ?? this.#world.seeds[0];
    const onRedirect = ({ kind, slot, address: owner }: Redirect): void => {
      if (kind === 'MOVED') this.#owners[slot] = owner;
      this.counts[kind === 'MOVED' ? 'moved' : 'asked']++;
    };
    this.#connections.follow({ address, command, timeoutMs: REPLY_MS_MAX }, onRedirect, (reply) => {
      if (isFailure(reply) && this.#world.time.nowMs >= this.#nextRefreshMs) this.refresh();
      done(reply);
    });
  }

  /** Reads CLUSTER SLOTS, from each node that answers in turn. */
  refresh(done: () => void = () => undefined): void {
    const { nodes, seeds, time } = this.#world;
    const answering = nodes.filter(({ isAnswering }) => isAnswering);
    const address = answering[this.#refreshes++ % answering.length]?.endpoint ?? seeds[0];
    this.#nextRefreshMs = time.nowMs + REFRESH_EVERY_MS;
    const call = { address, command: ['CLUSTER', 'SLOTS'], timeoutMs: REPLY_MS_MAX };
    this.#connections.send(call, (reply) => {
      const ranges = Array.isArray(reply) ? (reply as [number, number, [Reply, number]][]) : [];
      for (const [start, end, [host, port]] of ranges) {
        this.#owners.fill({ host: rawText(host) || address.host, port }, start, end + 1);
      }
      done();
    });
  }
}

function noCounts(): LoadCounts {
  return { acknowledged: 0, failed: 0, lost: 0, moved: 0, asked: 0, slowest: 0 };
}

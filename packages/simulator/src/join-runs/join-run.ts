// A run in which blank pods start with `--join`, and nobody creates or repairs their cluster: docs/join.md.

import { keyForSlot, SLOT_COUNT } from '@slotmesh/crc16-slots';
import { type Connect, clientMachine, keepAlive } from '../applications/proxy.ts';
import { claimants, machineOf, primaryOf, replicasOf } from '../durable-writes/shards.ts';
import { Traffic } from '../durable-writes/traffic.ts';
import type { Verdict } from '../invariants/invariant.ts';
import type { Phases } from '../phases.ts';
import { type Story, Timers } from '../story.ts';
import { isVoter } from '../tables.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import { APPLICATION_PREFIX } from '../world/keys.ts';
import { type Pods, podsOf } from './pods.ts';
import { demand, gapToShape } from './rules.ts';
import { Supervisor } from './supervisor.ts';

/** Each shard of each shape has one of them. */
const SLOTS = Array.from({ length: 8 }, (_, i) => Math.floor(((i + 0.5) * SLOT_COUNT) / 8));
const LOOK_EVERY_MS = 100;
const OPERATION_EVERY_MS = 150;
/** Longer than a ban, and than the steward's longest rest. */
const HEALING_MS_MAX = 90_000;

export class JoinRun {
  readonly #world: ClusterWorld;
  readonly #pods: Pods;
  readonly #supervisor: Supervisor;
  readonly #traffic: Traffic;
  readonly #connect: Connect;
  readonly #clients: Timers;
  /** The slots whose witness key has been on the disks of a whole shard. */
  readonly #witnessed = new Set<number>();

  /** To be called before the first event of the world. */
  constructor(world: ClusterWorld) {
    this.#world = world;
    this.#pods = podsOf(world);
    this.#traffic = new Traffic({ world, proxy: null, acknowledged: () => undefined });
    this.#supervisor = new Supervisor(world, this.outcomes);
    this.#connect = clientMachine(world);
    this.#clients = new Timers(world);
    world.history.busySlots.push(...SLOTS);
    if (world.options.durable) for (const slot of SLOTS) world.history.guarantees.begin(slot, 0);
  }

  get outcomes(): Map<string, number> {
    return this.#traffic.outcomes;
  }

  form(): Story {
    return this.#supervisor.form();
  }

  start(): void {
    const world = this.#world;
    const dice = world.dice('join');
    new Timers(world).repeat(
      () => LOOK_EVERY_MS,
      () => this.#supervisor.look(),
    );
    this.#clients.repeat(
      () => dice.exponential(OPERATION_EVERY_MS),
      () => {
        const missing = SLOTS.filter(
          (slot) => this.#supervisor.clusterId && !this.#witnessed.has(slot),
        );
        for (const slot of missing) this.#witness(slot);
        this.#traffic.act(dice.pick(SLOTS));
      },
    );
  }

  #witness(slot: number): void {
    const primary = primaryOf(this.#world, slot);
    // A primary that has been replaced has no replicas, but is not its whole shard.
    if (primary === undefined || claimants(this.#world, slot).length > 1) return;
    const { length } = replicasOf({ nodes: this.#pods.all }, primary);
    const line = this.#connect(primary.place);
    const commands = [
      ['SET', witnessOf(slot), 'kept'],
      ['WAITAOF', '1', `${length}`, '1000'],
    ];
    line.send(commands, (replies) => {
      line.leave();
      if (String(replies) === `OK,1,${length}`) this.#witnessed.add(slot);
    });
  }

  #mayHaveCopy(slot: number): boolean {
    return this.#pods.all.some(({ isServing, isLoading, server }) => {
      return !isServing || isLoading || server.keyspace.databases[0].countInSlot(slot) > 0;
    });
  }

  *audit(phases: Phases): Story {
    const world = this.#world;
    const sinceMs = world.nowMs;
    for (const slot of this.#witnessed) {
      demand('F4', !this.#mayHaveCopy(slot) && `no pod has the keys of slot ${slot}`);
    }
    const ask = (): Verdict => this.#supervisor.supervise() ?? gapToShape(world);
    yield { rule: 'F6', withinMs: HEALING_MS_MAX, ask };
    phases.convergedMs = world.nowMs - sinceMs;
    phases.enter('auditing');
    this.#clients.stop();
    yield* this.#readWitnesses();
    yield* this.#judgeClients();
    yield* phases.account();
  }

  *#readWitnesses(): Story {
    const world = this.#world;
    const unread = new Set(this.#witnessed);
    const lost: number[] = [];
    this.outcomes.set('witnesses', unread.size);
    const ask = (): Verdict => {
      for (const slot of unread) {
        const line = this.#connect((primaryOf(world, slot) ?? world.nodes[0]).place);
        line.send([['GET', witnessOf(slot)]], (replies) => {
          line.leave();
          if (replies?.[0] === null) lost.push(slot);
          if (replies?.[0] === 'kept') unread.delete(slot);
        });
      }
      demand('F4', lost.length > 0 && `the keys of slot ${lost[0]} are lost`);
      return unread.size === 0 ? null : `no node serves the slots ${[...unread]}`;
    };
    yield { rule: 'F4', withinMs: HEALING_MS_MAX, ask };
  }

  *#judgeClients(): Story {
    const [world, traffic] = [this.#world, this.#traffic];
    const unread = new Set(traffic.histories.filter(({ isJudged }) => isJudged));
    const ask = (): Verdict => {
      keepAlive(world);
      const plain = this.#pods.active.find((node) => isVoter(node) && !machineOf(node).isLeading);
      if (world.options.durable && plain) return `${plain.index} has no durable writes`;
      return traffic.readAll(unread);
    };
    yield { rule: 'F5', withinMs: HEALING_MS_MAX, ask };
    for (const history of traffic.histories) demand('F5', history.verdict());
  }
}

function witnessOf(slot: number): string {
  return `${APPLICATION_PREFIX}witness{${keyForSlot(slot)}}`;
}

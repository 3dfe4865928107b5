// A year of a cluster with a preset, which nobody repairs: docs/year.md.

import { keepAlive } from '../applications/proxy.ts';
import { countUp } from '../collections.ts';
import { InvariantError } from '../invariants/invariant.ts';
import { type Pods, podsOf } from '../join-runs/pods.ts';
import { gapToShape } from '../join-runs/rules.ts';
import { type Story, Timers } from '../story.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import { drawCalendar, type Incident } from './calendar.ts';
import { Clients } from './clients.ts';
import { Growth, surplusTombstones } from './growth.ts';
import { Platform, READY_MS_MAX } from './platform.ts';

export const YEAR_RULES: Readonly<Record<string, string>> = {
  Y1: 'Pods stop and become ready in time, `scale` succeeds, and each day ends in the wanted shape, with every key served',
  Y2: 'A key has its last acknowledged value. A cache may lack it after a flood or a power failure',
  Y3: 'Files, tables, connections and memory do not grow with the days',
};

const DAY_MS = 86_400_000;
const OPERATION_EVERY_MS = 200;
/** The nodes notice the time, and delete the keys that have expired. */
const WAKING_MS = 600;

export class YearRun {
  readonly outcomes: Map<string, number> = new Map();
  readonly #world: ClusterWorld;
  readonly #pods: Pods;
  readonly #platform: Platform;
  readonly #clients: Clients;
  readonly #growth = new Growth();

  constructor(world: ClusterWorld) {
    this.#world = world;
    this.#pods = podsOf(world);
    this.#platform = new Platform(world);
    this.#clients = new Clients(world, this.outcomes);
  }

  *form(): Story {
    for (let i = 0; i < this.#world.options.nodes; i++) this.#pods.add();
    yield this.#platform.ready();
  }

  /** The whole year is the faulty phase. */
  *finish(): Story {
    const world = this.#world;
    const calendar = drawCalendar(world.options, this.#pods.firstShape, world.dice('calendar'));
    for (const [i, incidents] of calendar.entries()) {
      yield* this.#day(i + 1, incidents);
      yield* this.#night();
      if (this.#pods.all.length === world.options.nodes) this.#growth.measure(world);
    }
  }

  *audit(): Story {
    yield* this.#clients.checkAll();
    const verdict =
      this.#growth.verdict() ?? surplusTombstones(this.#world, this.#platform.endedShardCount);
    if (verdict !== null) throw new InvariantError('Y3', -1, verdict);
  }

  *#day(number: number, incidents: readonly Incident[]): Story {
    const [world, clients] = [this.#world, this.#clients];
    const dice = world.dice(`day/${number}`);
    const traffic = new Timers(world);
    traffic.repeat(
      () => dice.exponential(OPERATION_EVERY_MS),
      () => clients.act(),
    );
    for (const incident of incidents) {
      // The incident finds writes in flight.
      for (let i = 0; i < 3; i++) clients.act();
      yield dice.below(20);
      world.note('incident', `day ${number}: ${incident.kind}`);
      this.#platform.noteUnfinishedShards();
      yield* this.#play(incident);
      countUp(this.outcomes, incident.kind);
    }
    traffic.stop();
    yield* this.#rest();
    this.#keepAlive();
    yield* clients.checkAll();
  }

  /** TCP keepalive ends the connections to machines that have lost their power. */
  #keepAlive(): void {
    const { sockets } = this.#world.network;
    keepAlive(this.#world);
    for (const end of [...sockets.sockets]) if (end.peer.process.isOver) sockets.break(end, [end]);
  }

  #play(incident: Incident): Story {
    switch (incident.kind) {
      case 'rollout':
        return this.#platform.rollOut();
      case 'lost volume':
        return this.#platform.loseVolume();
      case 'change of shape':
        return this.#platform.scale(incident.shape);
      case 'power failure':
        this.#clients.mayMiss = this.#world.options.year === 'cache';
        return this.#platform.cutPower();
      case 'flood':
        this.#clients.mayMiss = true;
        return this.#clients.flood();
    }
  }

  /** Skips the quiet time: all processes stall together while their clocks continue. */
  *#night(): Story {
    const { all } = this.#pods;
    for (const node of all) node.pause();
    yield DAY_MS - (this.#world.nowMs % DAY_MS);
    for (const node of all) node.resume();
    yield WAKING_MS;
    yield* this.#rest();
    // A cache evicts until the flood has expired.
    if (this.#clients.mayMiss) yield* this.#clients.checkAll();
    this.#clients.mayMiss = false;
  }

  *#rest(): Story {
    yield { rule: 'Y1', withinMs: READY_MS_MAX, ask: () => gapToShape(this.#world) };
  }
}

// A run. The nodes become a cluster. Then faults, operators and clients act on it, and every step is checked. Then everything
// heals, and the cluster must come to rest in time, and stay at rest. All phases are events of the world's schedule, so a run
// does not depend on the size of the batches in which it is executed.

import { ClientRun } from './client-run.ts';
import { countUp } from './collections.ts';
import { Driver } from './driver.ts';
import { DurableRun } from './durable-writes/durable-run.ts';
import { withDurableRows } from './durable-writes/settings.ts';
import { formCluster, makeReplicas } from './forming.ts';
import type { RecordedWorld } from './history/history.ts';
import { orphan, replicationGap } from './invariants/data.ts';
import { InvariantError, Monitor, type Verdict } from './invariants/invariant.ts';
import {
  convergenceBoundMs,
  formationBoundMs,
  longerRecoveryMs,
  migrationBoundMs,
  rediscoveryMs,
  replicationBoundMs,
  restMs,
  SAVE_RETRY_MS,
  slotMigrationBoundMs,
  slowest,
} from './liveness/bounds.ts';
import { definitionsAgree } from './liveness/definitions.ts';
import {
  edgeSlots,
  electionsMax,
  replacementBoundMs,
  unserved,
  victims,
  type Wait,
} from './liveness/drill.ts';
import { ordealOf } from './liveness/ordeals.ts';
import { disagreement } from './liveness/quiescence.ts';
import { changed, hasNothing, hasOrphanedKeys, stateOf, unsavedTable } from './liveness/restart.ts';
import { adopt, bringForward, repair } from './operators/repair.ts';
import { closeSlots } from './operators/resharding.ts';
import type { SimulationOptions } from './options.ts';
import { REGISTRY, type Registry } from './registry.ts';
import { publishEverywhere } from './workloads.ts';
import { ClusterWorld } from './world/cluster-world.ts';
import { type End, NODES_FILE, type Observer, type SimNode } from './world/contract.ts';

/** Virtual time between two checks whether the cluster agrees. */
const LOOK_EVERY_MS = 200;
/** How often a node may fail to start after the faults have ended. One more failure fails the run. */
const REVIVALS_MAX = 100;

/** The phase of a run. */
export type Phase =
  | 'forming'
  | 'faulty'
  | 'healing'
  | 'auditing'
  | 'resting'
  | 'drilling'
  | 'enduring'
  | 'restarting'
  | 'over';

/** Why a run failed; plain data. */
export interface Failure {
  /** 'A1', 'L1'...; 'error' = a package has thrown an error. */
  readonly invariant: string;
  readonly message: string;
  /** The index of the node that broke the rule; -1 = not a single one. */
  readonly node: number;
  /** Virtual ms since the run began. */
  readonly atMs: number;
  readonly event: number;
  readonly phase: Phase;
  /** The stack of an unexpected error; null if a rule was broken. */
  readonly stack: string | null;
}

/** Can be sent between threads. */
export interface RunResult {
  readonly options: SimulationOptions;
  /** Equal for equal runs. */
  readonly hash: string;
  readonly events: number;
  /** Virtual ms. */
  readonly simulatedMs: number;
  readonly messages: number;
  readonly strikes: ReadonlyMap<string, number>;
  readonly commands: ReadonlyMap<string, number>;
  readonly acknowledgedWrites: number;
  /** Without a lease: the longest time during which two nodes both acknowledged writes to one slot, ms. */
  readonly writeOverlapMs: number;
  /** Acknowledged writes that were lost, by cause. */
  readonly lostWrites: ReadonlyMap<string, number>;
  /** Operations of applications by their outcome: docs/clients.md. Missing unless the run is judged by its clients. */
  readonly operations?: ReadonlyMap<string, number>;
  /** From the end of faults and bans until all nodes agreed, virtual ms; null if they did not. */
  readonly convergedMs: number | null;
  readonly failure: Failure | null;
}

/** What a run uses beside its options. */
export interface SimulationParts {
  readonly registry?: Registry;
  /** Creates observers. They handle an event before it is checked. */
  readonly observe?: (world: RecordedWorld) => readonly Observer[];
}

/** One run. {@link Simulation.run} plays it to its end. */
export class Simulation {
  readonly world: RecordedWorld;
  phase: Phase = 'forming';
  readonly #options: SimulationOptions;
  readonly #monitor: Monitor;
  readonly #driver: Driver;
  /** Null unless the run is judged by its clients. */
  readonly #clients: ClientRun | null = null;
  /** Null unless it is one of durable writes. */
  readonly #durable: DurableRun | null = null;
  #convergedMs: number | null = null;
  #failure: Failure | null = null;

  constructor(options: SimulationOptions, parts: SimulationParts = {}) {
    if (options.judge === 'disk') throw new TypeError("the judge 'disk' needs runSeed");
    const tables = parts.registry ?? REGISTRY;
    const registry = options.judge === 'durable' ? withDurableRows(tables) : tables;
    this.#options = options;
    this.world = registry.createWorld({ options });
    this.#monitor = new Monitor(this.world, registry.invariants);
    this.world.observe(...(parts.observe?.(this.world) ?? []));
    this.world.observe(this.#monitor.observer, { stopped: this.#revive });
    this.#driver = new Driver(this.world, registry);
    if (options.judge === 'clients' || options.judge === 'durable') {
      if (!(this.world instanceof ClusterWorld)) throw new TypeError('clients need a ClusterWorld');
      if (options.judge === 'clients') this.#clients = new ClientRun(this.world);
      else this.#durable = new DurableRun(this.world);
    }
    this.world.after(0, () => this.#proceed(this.#live()));
  }

  /** Executes up to `eventsMax` events. False if the run is over. */
  advance(eventsMax: number): boolean {
    try {
      for (let i = 0; i < eventsMax && this.phase !== 'over'; i++) this.world.step();
    } catch (error) {
      this.#fail(error);
    }
    return this.phase !== 'over';
  }

  /** Runs to the end, in batches of this many events. */
  run(batch = 10_000): RunResult {
    while (this.advance(batch));
    return this.result();
  }

  result(): RunResult {
    const { world } = this;
    const { commands, lostWrites, writeOverlapMs, writes } = world.history;
    const clients = this.#clients ?? this.#durable;
    return {
      options: this.#options,
      hash: world.digest(),
      events: world.events,
      simulatedMs: world.nowMs,
      messages: world.network.delivered,
      strikes: this.#driver.strikes,
      acknowledgedWrites: this.#durable?.outcomes.get('acknowledged') ?? writes.acknowledgedCount,
      ...{ commands, lostWrites, writeOverlapMs },
      ...(clients && { operations: clients.outcomes }),
      convergedMs: this.#convergedMs,
      failure: this.#failure,
    };
  }

  // ---- the phases

  #enter(phase: Phase): void {
    this.phase = phase;
    this.world.note('phase', phase);
  }

  /** Lets time pass up to the next step of a story. */
  #proceed(story: Generator<Wait, void>): void {
    const { world } = this;
    const { done, value } = story.next();
    if (done) return;
    if (typeof value === 'number') {
      world.after(Math.ceil(value), () => this.#proceed(story));
      return;
    }
    const { withinMs, ask, rule = 'L8' } = value;
    const endMs = world.nowMs + withinMs;
    const look = (): void => {
      const verdict = ask();
      if (verdict === null) this.#proceed(story);
      else if (world.nowMs < endMs) world.after(LOOK_EVERY_MS, look);
      else throw new InvariantError(rule, -1, `no agreement within ${withinMs} ms: ${verdict}`);
    };
    look();
  }

  *#live(): Generator<Wait, void> {
    const { world } = this;
    const options = this.#options;
    const boundMs = convergenceBoundMs(options);
    formCluster(world);
    yield this.#agreement('L6', formationBoundMs(options));
    const ask = (): Verdict => (makeReplicas(world) ? null : 'replicas are not in step');
    yield { rule: 'L6', withinMs: replicationBoundMs(options), ask };
    yield this.#agreement('L6', formationBoundMs(options));
    if (this.#durable !== null) yield* this.#durable.prepare();

    this.#enter('faulty');
    this.#driver.start();
    (this.#clients ?? this.#durable)?.start();
    yield options.faultyMs;

    this.#enter('healing');
    this.#heal();
    // A node that could not save its table is started a second time meanwhile.
    // Shards with durable writes must serve before the last order has run out, unless nodes have to meet again.
    const isPatient = this.#durable === null || world.history.severed.size > 0;
    yield Math.max(LOOK_EVERY_MS, isPatient ? world.history.ordersEndMs - world.nowMs : 0);
    // A server whose disk was full tries to save its table again after a while. Until then it takes no commands of operators.
    const retryMs = slowest(options, SAVE_RETRY_MS);
    yield { rule: 'Q8', withinMs: retryMs, ask: () => unsavedTable(world.nodes, 'cluster') };
    // Forged messages may have damaged the tables for ever.
    if (options.beyond.includes('bus')) yield boundMs;
    else if (this.#durable !== null) {
      repair(world);
      this.#convergedMs = yield* this.#durable.recover();
      this.#enter('auditing');
      yield* this.#durable.audit();
    } else if (this.#clients !== null) {
      yield* this.#converge();
      this.#enter('auditing');
      yield* this.#clients.audit();
    } else {
      yield* this.#converge();
      yield* this.#rest();
      yield* this.#drill();
      yield* this.#endure();
      yield* this.#restart();
    }
    this.#monitor.scanAll();
    this.#enter('over');
  }

  #heal(): void {
    const { world } = this;
    this.#driver.stop();
    (this.#clients ?? this.#durable)?.stop();
    world.network.heal();
    for (const node of world.nodes) {
      node.disk.heal();
      if (node.isShuttingDown) node.stop('killed', world.dice('healing'));
      if (!node.start()) this.#startAnew(node);
      node.resume();
    }
    // Of two processes with one id, started from copies of one file, an operator keeps the first.
    const ids = new Set<string>();
    for (const node of world.nodes) {
      if (ids.has(node.id)) {
        node.stop('killed', world.dice('doubles'));
        this.#startAnew(node);
      }
      ids.add(node.id);
    }
  }

  /** An operator deletes the files of a node that cannot use them, and starts it as a new node. */
  #startAnew(node: SimNode): void {
    node.disk.files.put(NODES_FILE, null);
    node.loseDataFile();
    node.start();
  }

  readonly #revivals = new Map<SimNode, number>();

  /** Once all is healed, a process that could not save its table before is started again. */
  readonly #revive = (node: SimNode, end: End): void => {
    if (end !== 'diskFailed' || this.phase !== 'healing') return;
    countUp(this.#revivals, node);
    if ((this.#revivals.get(node) ?? 0) > REVIVALS_MAX) {
      throw new InvariantError('Q8', node.index, 'does not start on a sound disk');
    }
    this.world.after(0, () => node.start());
  };

  *#converge(): Generator<Wait, void> {
    const { world } = this;
    const boundMs = convergenceBoundMs(this.#options);
    const isRewound = world.history.rewound.size > 0;
    repair(world);
    if (isRewound) {
      // The nodes have to hear of each other first.
      yield boundMs;
      bringForward(world);
    }
    yield* this.#migrations();
    const healedMs = world.nowMs;
    yield this.#agreement('L1', boundMs + rediscoveryMs(world) + longerRecoveryMs(world));
    this.#convergedMs = world.nowMs - healedMs;
    yield* this.#replicas();
    yield* definitionsAgree(world);
  }

  /** L7: every migration of slots ends. */
  *#migrations(): Generator<Wait, void> {
    const { world } = this;
    const moving = (): Verdict => {
      const node = world.nodes.find(({ movingSlots }) => movingSlots.count > 0);
      return node ? `node ${node.index} is still moving slots ${node.movingSlots}` : null;
    };
    if (moving() === null) return;
    yield { rule: 'L7', withinMs: slotMigrationBoundMs(this.#options), ask: moving };
  }

  /** Q5 and Q6: the replicas have found their primaries, and have their data. */
  *#replicas(): Generator<Wait, void> {
    const { world } = this;
    const withinMs = replicationBoundMs(this.#options);
    const gap: Wait = { rule: 'Q5', withinMs, ask: () => replicationGap(world) };
    yield gap;
    yield { rule: 'Q6', withinMs: migrationBoundMs(world), ask: () => orphan(world) };
    yield this.#agreement('L1', convergenceBoundMs(this.#options));
    yield gap;
  }

  *#rest(): Generator<Wait, void> {
    const { world } = this;
    this.#enter('resting');
    this.#monitor.atRest();
    world.after(restMs(this.#options) / 2, () => publishEverywhere(world));
    yield restMs(this.#options);
    const verdict = disagreement(world);
    if (verdict !== null) throw new InvariantError('L1', -1, `did not stay at rest: ${verdict}`);
    this.#monitor.atRest();
  }

  /** L2 to L4: in half of the runs with replicas, some primaries are killed together. */
  *#drill(): Generator<Wait, void> {
    const { world } = this;
    const options = this.#options;
    const dice = world.dice('drill');
    const isServed = world.nodes[0].topology.clusterState === 'ok';
    const killed = isServed && dice.chance(0.5) ? victims(world, dice) : [];
    if (killed.length === 0) return;
    this.#enter('drilling');
    const slots = killed.flatMap(edgeSlots);
    const replicas = killed.map(({ topology }) => topology.replicasOf(topology.self).length);
    for (const node of killed) node.stop('killed', dice);
    world.note('drill', killed.map(({ index }) => index).join(' '));
    const before = world.history.electionCount;
    yield {
      rule: killed.length === 1 ? 'L2' : 'L3',
      withinMs: replacementBoundMs(options, killed.length, Math.max(...replicas)),
      ask: () => unserved(world, slots),
    };
    const count = world.history.electionCount - before;
    if (count > electionsMax(replicas)) {
      throw new InvariantError('L4', -1, `${count} elections for ${killed.length} primaries`);
    }
    for (const node of killed) node.start();
    yield this.#agreement('L1', convergenceBoundMs(options));
    yield* this.#replicas();
    // Saves may still be in progress.
    yield restMs(options);
    // The replicas had all data, and no client writes now, so nothing may be lost.
    this.#monitor.atRest();
  }

  /** L8: an ordeal, in half of the runs with replicas. */
  *#endure(): Generator<Wait, void> {
    const { world } = this;
    const dice = world.dice('ordeal');
    const ordeal = ordealOf(world, dice);
    if (ordeal === null) return;
    this.#enter('enduring');
    world.note('ordeal', ordeal.name);
    yield* ordeal.run(world, dice);
    for (const node of world.nodes) node.start();
    yield this.#agreement('L8', convergenceBoundMs(this.#options));
    yield* this.#replicas();
  }

  /** Q8: all processes end at once, and come back with the same state. */
  *#restart(): Generator<Wait, void> {
    const { world } = this;
    const { nodes } = world;
    if (nodes.some((node) => hasNothing(node) || hasOrphanedKeys(node))) return;
    this.#enter('restarting');
    let unsavedData = nodes.length;
    for (const node of nodes) {
      node.execute({ kind: 'saveConfig' });
      // A primary that restarts without data would step down.
      node.saveData(() => unsavedData--);
    }
    const withinMs = convergenceBoundMs(this.#options);
    const ask = (): Verdict =>
      unsavedTable(nodes, 'all') ?? (unsavedData > 0 ? 'data are not saved' : null);
    yield { rule: 'Q8', withinMs, ask };
    const states = nodes.map(({ topology }) => stateOf(topology));
    const verify = (): void => {
      for (const [i, { index, topology }] of nodes.entries()) {
        const fault = changed(states[i], stateOf(topology));
        if (fault !== null) throw new InvariantError('Q8', index, `was restarted, and ${fault}`);
      }
    };
    for (const { index, data } of nodes) {
      const bytes = data.drain();
      if (bytes !== 0) throw new InvariantError('D9', index, `keeps ${bytes} bytes without a key`);
    }
    const dice = world.dice('restart');
    const end = dice.chance(0.5) ? 'killed' : 'powerLost';
    for (const node of nodes) node.stop(end, dice);
    for (const node of nodes) {
      if (!node.start()) throw new InvariantError('Q8', node.index, 'did not start again');
    }
    verify();
    yield this.#agreement('Q8', withinMs);
    verify();
    yield* definitionsAgree(world);
  }

  /** Waits until all nodes agree. */
  #agreement(rule: string, withinMs: number): Wait {
    const { world } = this;
    const startMs = world.nowMs;
    const ask = (): Verdict => {
      const isFormed = world.upNodes().length === this.#options.nodes || this.phase !== 'forming';
      if (this.phase === 'healing') adopt(world, startMs);
      const verdict = isFormed ? disagreement(world) : 'not all nodes have started';
      closeSlots(world, verdict);
      return verdict;
    };
    return { rule, withinMs, ask };
  }

  #fail(error: unknown): void {
    const { world, phase } = this;
    this.#failure = failureOf(error, { atMs: world.nowMs, event: world.events, phase });
    this.phase = 'over';
  }
}

/** What has ended a run, as plain data. */
export function failureOf(
  error: unknown,
  when: Pick<Failure, 'atMs' | 'event' | 'phase'>,
): Failure {
  const rule = error instanceof InvariantError ? error : null;
  const { message, stack = null } = error instanceof Error ? error : new Error(String(error));
  const invariant = rule?.invariant ?? 'error';
  return {
    invariant,
    node: rule?.node ?? -1,
    message,
    ...when,
    stack: rule === null ? stack : null,
  };
}

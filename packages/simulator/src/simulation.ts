// A run. The nodes become a cluster. Then faults, operators and clients act on it, and every step is checked. Then everything
// heals, and the cluster must come to rest in time, and stay at rest. All phases are events of the world's schedule, so a run
// does not depend on the size of the batches in which it is executed.

import { scheduleChanges } from './configuration/draws.ts';
import { lastRestart } from './configuration/last-restart.ts';
import { Driver } from './driver.ts';
import type { RecordedWorld } from './history/history.ts';
import { InvariantError, Monitor } from './invariants/invariant.ts';
import type { JudgedRun, JudgeEntry } from './judges.ts';
import { judgeOf } from './judges.ts';
import type { SimulationOptions } from './options.ts';
import { type Phase, Phases } from './phases.ts';
import { REGISTRY, type Registry } from './registry.ts';
import { play, type Story } from './story.ts';
import { ClusterWorld } from './world/cluster-world.ts';
import type { Observer } from './world/contract.ts';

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
  /** 1 for each rule that the run has checked. */
  readonly armed?: ReadonlyMap<string, number>;
  /** How often an exemption has excused a rule, by both names: 'C5 forced-failover'. */
  readonly excused?: ReadonlyMap<string, number>;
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
  readonly #monitor: Monitor;
  readonly #driver: Driver;
  readonly #phases: Phases;
  readonly #run: JudgedRun;
  #failure: Failure | null = null;

  constructor(options: SimulationOptions, parts: SimulationParts = {}) {
    const tables = parts.registry ?? REGISTRY;
    const judge = judgeOf(options);
    const registry = judge.tables?.(tables, options) ?? tables;
    this.world = registry.createWorld({ options });
    this.#monitor = new Monitor(this.world, registry.invariants);
    this.world.observe(...(parts.observe?.(this.world) ?? []));
    this.world.observe(this.#monitor.observer);
    this.#phases = new Phases(this.world, this.#monitor);
    this.#driver = new Driver(this.world, registry);
    this.#run = judge.start(this.world);
    this.world.after(0, () => play(this.world, this.#live(judge)));
  }

  get phase(): Phase {
    return this.#phases.phase;
  }

  set phase(phase: Phase) {
    this.#phases.phase = phase;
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
    const { commands, losses: lostWrites, writeOverlapMs, writes } = world.history;
    const { outcomes } = this.#run;
    return {
      options: this.world.options,
      hash: world.digest(),
      events: world.events,
      simulatedMs: world.nowMs,
      messages: world.network.delivered,
      strikes: this.#driver.strikes,
      acknowledgedWrites: outcomes?.get('acknowledged') ?? writes.acknowledgedCount,
      ...{ commands, lostWrites, writeOverlapMs },
      ...(outcomes && { operations: outcomes }),
      armed: world.history.tally.armed,
      excused: world.history.tally.excused,
      convergedMs: this.#phases.convergedMs,
      failure: this.#failure,
    };
  }

  *#live(judge: JudgeEntry): Story {
    const [options, phases, run] = [this.world.options, this.#phases, this.#run];
    if (options.standalone) this.world.createNode();
    else yield* run.form?.() ?? phases.form();
    yield* run.prepare?.() ?? [];

    phases.enter('faulty');
    this.#driver.start();
    scheduleChanges(this.world);
    run.start?.();
    this.world.history.tally.arm(...Object.keys(judge.rules));
    yield options.faultyMs;
    yield* run.finish?.(() => this.#driver.stop()) ?? [];

    phases.enter('healing');
    this.#driver.stop();
    run.stop?.();
    phases.heal();
    if (options.beyond.includes('bus')) {
      // The keys are gone then, so only the nodes can be judged.
      yield* phases.rebuild();
      yield* phases.all();
    } else yield* run.audit(phases);
    if (!options.standalone) this.#monitor.scanAll();
    if (this.world instanceof ClusterWorld && this.world.options.configured) {
      phases.enter('restarting');
      yield* lastRestart(this.world);
    }
    phases.enter('over');
  }

  #fail(error: unknown): void {
    const { world, phase } = this;
    const rule = error instanceof InvariantError ? error : null;
    const { message, stack = null } = error instanceof Error ? error : new Error(String(error));
    const { invariant = 'error', node = -1 } = rule ?? {};
    const when = { atMs: world.nowMs, event: world.events, phase };
    this.#failure = { invariant, node, message, ...when, stack: rule === null ? stack : null };
    this.phase = 'over';
  }
}

// How a judge is written. The entries are in judges.ts.

import type { Fault } from './faults/fault.ts';
import type { RecordedWorld } from './history/history.ts';
import type { ActorSetting, SimulationOptions } from './options.ts';
import type { Phases } from './phases.ts';
import type { Registry } from './registry.ts';
import type { Story } from './story.ts';

/** A kind of run: what its seed decides, which clients it has, and what must hold in the end. */
export interface JudgeEntry {
  /** The rules that it checks beside the invariants, by their ids. */
  readonly rules: Readonly<Record<string, string>>;
  /** Adds its own rows to the tables, and removes those that do not apply. */
  tables?(registry: Registry, options?: SimulationOptions): Registry;
  /** Changes the options that a seed has drawn. The `given` ones are set by hand. */
  settings(
    drawn: SimulationOptions,
    given: Partial<SimulationOptions>,
    registry: Registry,
    mayReplicate: boolean,
  ): SimulationOptions;
  /** How strong a fault is that is chosen by hand. Default: `drawActor`. */
  drawFault?(seed: number, fault: Fault): ActorSetting;
  /** Called before the first event of the world. */
  start(world: RecordedWorld): JudgedRun;
}

/** The clients and checks of a judge in one run. */
export interface JudgedRun {
  /** Counts for the totals of a search. */
  readonly outcomes?: ReadonlyMap<string, number>;
  /** Played between the forming of the cluster and the first fault. */
  prepare?(): Story;
  /** The faulty phase begins. */
  start?(): void;
  /** Played when the time of the faults is up, to complete those that must not be interrupted. */
  finish?(): Story;
  /** The faulty phase ends. */
  stop?(): void;
  /** The last phases, after the faults have ended. */
  audit(phases: Phases): Story;
}

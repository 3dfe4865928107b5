// Runs that write a trace and whose worlds have their older members, and results that name their seed.

import { readOptions } from '@slotmesh/machine/internal';
import { logEvents } from '../event-log.ts';
import type { RecordedWorld } from '../history/history.ts';
import { OPTION_RULES, type SimulationOptions } from '../options.ts';
import { REGISTRY } from '../registry.ts';
import { runSeed as run } from '../run-seed.ts';
import type { Settings, SettingsParts } from '../settings.ts';
import * as current from '../simulation.ts';
import type { TraceSink } from './trace-sink.ts';
import { addOlderMembers, refuseOlderParts } from './world.ts';

/** What a run uses beside its options. */
export interface SimulationParts extends current.SimulationParts {
  /** @deprecated Use `observe` with `logEvents`. Gets an `environment` record for each event of the log. */
  readonly trace?: TraceSink;
}

/** The settings of a run, and the tables that it draws from. */
export interface RunSeedParts extends SettingsParts, SimulationParts {}

/** @deprecated Use `Failure`. */
export type SeedFailure = current.Failure;

/** @deprecated Use `RunResult`, whose `options` have the seed and the number of nodes. */
export interface SeedOutcome extends current.RunResult {
  readonly seed: number;
  readonly nodes: number;
}

function adapt(parts: RunSeedParts): RunSeedParts {
  const { trace, observe, registry = REGISTRY } = parts;
  refuseOlderParts(registry);
  const { createWorld = REGISTRY.createWorld } = registry;
  const tracer = (world: RecordedWorld) =>
    logEvents(world, ({ atMs, node, what, detail }) =>
      trace?.record({ kind: 'environment', atMs, node, what, detail: detail() }),
    );
  return {
    ...parts,
    registry: { ...registry, createWorld: (given) => addOlderMembers(createWorld(given)) },
    observe: (world) => [...(observe?.(world) ?? []), ...(trace ? [tracer(world)] : [])],
  };
}

/** One run. `run` plays it to its end. */
export class PublicSimulation extends current.Simulation {
  constructor(options: SimulationOptions, parts: SimulationParts = {}) {
    super(readOptions(OPTION_RULES, options), adapt(parts));
  }
}

/** Runs one seed. Throws `SettingsError` if there is no run with these settings. */
export function runSeed(seed: number, settings: Settings, parts: RunSeedParts = {}): SeedOutcome {
  const result = run(seed, settings, adapt(parts));
  return { ...result, seed, nodes: result.options.nodes };
}

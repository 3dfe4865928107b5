// Runs one seed of a search. One seed in a hundred runs a second time, in batches of another size: both runs must be the same (A18).

import type { SimulationOptions } from './options.ts';
import { optionsWith, type Settings, type SettingsParts } from './settings.ts';
import { type RunResult, Simulation, type SimulationParts } from './simulation.ts';

/** The settings of a run, and the tables that it draws from. */
export type RunSeedParts = SettingsParts & SimulationParts;

/** Seeds that are multiples of this run twice. */
export const TWICE_EVERY = 100;
const BATCH = 10_000;
/** The size of a batch of the second run. */
const OTHER_BATCH = 777;
/** A run with more events has failed: its nodes answer each other without end. */
const EVENTS_PER_NODE_MAX = 2_000_000;

/** Throws SettingsError if there is no run with these settings. */
export function runSeed(seed: number, settings: Settings, parts: RunSeedParts = {}): RunResult {
  const options = optionsWith(seed, settings, parts);
  const result = runOnce(options, parts, BATCH);
  if (seed % TWICE_EVERY !== 0 || result.failure !== null) return result;
  const { hash, failure } = runOnce(options, { ...parts, observe: () => [] }, OTHER_BATCH);
  if (hash === result.hash && failure === null) return result;
  const other = failure?.message ?? hash;
  const message = `in batches of ${OTHER_BATCH} events, the run differs: ${result.hash}, ${other}`;
  return { ...result, failure: { ...whole(result), invariant: 'A18', message } };
}

function runOnce(options: SimulationOptions, parts: RunSeedParts, batch: number): RunResult {
  const simulation = new Simulation(options, parts);
  const eventsMax = options.nodes * EVENTS_PER_NODE_MAX;
  while (simulation.advance(batch)) {
    if (simulation.world.events <= eventsMax) continue;
    const result = simulation.result();
    const message = `the run did not end after ${eventsMax} events`;
    const { phase } = simulation;
    return { ...result, failure: { ...whole(result), invariant: 'endless', message, phase } };
  }
  return simulation.result();
}

/** Where a failure is that concerns a run as a whole. */
function whole({ simulatedMs: atMs, events: event }: RunResult) {
  return { node: -1, atMs, event, phase: 'over', stack: null } as const;
}

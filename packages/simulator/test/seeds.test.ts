// The search that every test run makes: many whole runs on what was built. What it finds is a bug of a package or of the
// simulator: the message is the command that shows it.

import { writeSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import {
  COLLECTIONS_MIGRATED,
  COLLECTIONS_RESHARDED,
  MIGRATED_IN_CRASHES,
  RESHARDED_IN_CRASHES,
} from '../mutants/settings.ts';
import type { SeedTask } from '../src/cli/pool.ts';
import type { Settings } from '../src/settings.ts';
import type { RunResult } from '../src/simulation.ts';
import { built } from './support/built.ts';
import { useBundle } from './support/bundled.ts';
import { THREADS } from './support/threads.ts';

const { commandFor } = await built<typeof import('../src/cli/arguments.ts')>('cli/arguments');
const { runPool } = await built<typeof import('../src/cli/pool.ts')>('cli/pool');
const { Totals } = await built<typeof import('../src/cli/totals.ts')>('cli/totals');
const { TWICE_EVERY } = await built<typeof import('../src/run-seed.ts')>('run-seed');
const { worker } = await useBundle();

/** Long searches are for `npm run simulate`. These seeds are enough to reach what the tests below demand. */
const SEEDS = 12;
/** Half of these runs have one server. */
const DISK_SEEDS = 30;
const SIMULATED_MS = 60_000;
/** Forming and healing come on top. */
const SETTINGS: Settings = { faultyMs: SIMULATED_MS };
const MIGRATION_SEEDS = 2;
const DURABLE_SEEDS = 9;
const JOIN_SEEDS = 3;
const IMPORT_SEEDS = 6;
/** Far more than it takes; a run that does not end is found by its events. */
const TIMEOUT_MS = 3_600_000;

function tasksOf(seeds: number, settings: Settings, base: SeedTask['base'] = {}): SeedTask[] {
  return Array.from({ length: seeds }, (_, i) => ({ seed: i + 1, settings, base }));
}

const SEARCH = tasksOf(SEEDS, SETTINGS);
/** This seed runs twice, in batches of different sizes. */
const REPEATED = (['nodes', 'clients', 'disk', 'durable'] as const).map((judge) => {
  return { seed: TWICE_EVERY, settings: { judge, faultyMs: 5000 }, base: {} };
});
const MOVED_AS_A_WHOLE = [
  ...tasksOf(MIGRATION_SEEDS, {}, MIGRATED_IN_CRASHES),
  ...tasksOf(1, {}, COLLECTIONS_MIGRATED),
];
const MOVED_KEY_BY_KEY = [
  ...tasksOf(MIGRATION_SEEDS, {}, RESHARDED_IN_CRASHES),
  ...tasksOf(1, {}, COLLECTIONS_RESHARDED),
];
const JUDGED_BY_CLIENTS = [
  ...tasksOf(SEEDS, { judge: 'clients' }),
  ...tasksOf(Math.ceil(SEEDS / 4), { judge: 'clients', databases: 3 }),
  ...tasksOf(1, { judge: 'clients', extensions: true }),
];
const JUDGED_BY_DISKS = tasksOf(DISK_SEEDS, { judge: 'disk' });
const DURABLE = tasksOf(DURABLE_SEEDS, { judge: 'durable' });
const CACHES = tasksOf(3, {
  judge: 'durable',
  cache: true,
  nodes: 3,
  voters: 1,
  faults: ['short-memory', 'stale-survivor'],
});
const OVER_HTTP = tasksOf(10, {
  judge: 'durable',
  http: true,
  faults: ['member-crash', 'lost-primary'],
});
const NOT_DURABLE = tasksOf(3, {
  judge: 'durable',
  durable: false,
  faults: ['link-cut', 'blackout'],
});
const JOINED = [
  ...tasksOf(JOIN_SEEDS - 1, { join: true }),
  { seed: TWICE_EVERY, settings: { join: true }, base: {} },
];
const SMALL_SETUP: Settings = {
  recommended: true,
  voters: 1,
  workMs: 1000,
  faultyMs: 4000,
  incidents: ['lost-disk'],
};
const RECOMMENDED: SeedTask[] = [
  { seed: 1, settings: { ...SMALL_SETUP, cache: false, fill: 'slots' }, base: {} },
  { seed: TWICE_EVERY, settings: { ...SMALL_SETUP, cache: true, fill: 'memory' }, base: {} },
];
const IMPORTED = [
  ...tasksOf(IMPORT_SEEDS - 1, { import: true }),
  { seed: TWICE_EVERY, settings: { import: true }, base: {} },
];
/** mutants.test.ts runs the store, with and without a planted fault. An even seed also changes the number of shards. */
const SHORT_YEAR: SeedTask = { seed: 2, settings: { year: 'cache', days: 12 }, base: {} };

const results = new Map<SeedTask, RunResult>();

/** All runs share the threads, and with them what V8 has compiled. */
beforeAll(async () => {
  const groups = [
    SEARCH,
    REPEATED,
    JUDGED_BY_CLIENTS,
    JUDGED_BY_DISKS,
    DURABLE,
    CACHES,
    OVER_HTTP,
    NOT_DURABLE,
    JOINED,
    RECOMMENDED,
    IMPORTED,
    [SHORT_YEAR],
    MOVED_AS_A_WHOLE,
    MOVED_KEY_BY_KEY,
  ];
  await runPool({
    worker,
    jobs: THREADS,
    tasks: groups.flat().values(),
    done: (result, task) => {
      results.set(task, result);
      return true;
    },
  });
}, TIMEOUT_MS);

/** What failed, as the commands that show it, behind the invariant. */
function failuresOf(tasks: readonly SeedTask[]): string {
  const failed: string[] = [];
  for (const task of tasks) {
    const result = results.get(task);
    if (result === undefined) throw new Error(`seed ${task.seed} did not run`);
    if (result.failure === null) continue;
    const { invariant, message } = result.failure;
    failed.push(`${invariant}: ${message}\n  ${commandFor(task.seed, task.settings, null)}`);
  }
  return failed.join('\n');
}

/** Past vitest, which shows the output of failing tests alone. */
function tell(...lines: readonly string[]): void {
  writeSync(1, lines.map((line) => `simulator: ${line}\n`).join(''));
}

describe('the search', () => {
  test(`${SEEDS} seeds of ${SIMULATED_MS / 1000} simulated seconds find nothing`, () => {
    const totals = new Totals();
    const runs = SEARCH.map((task) => results.get(task) as RunResult);
    for (const run of runs) totals.add(run);
    tell(...totals.lines());
    expect(failuresOf(SEARCH)).toBe('');
    expect(totals.shortestMs).toBeGreaterThanOrEqual(SIMULATED_MS);
    expect(totals.acknowledgedWrites).toBeGreaterThan(0);
    for (const { options, convergedMs } of runs) {
      expect(convergedMs, `seed ${options.seed}`).not.toBeNull();
    }
    expect(totals.armed.get('C5')).toBeGreaterThan(0.75 * SEEDS);
    for (const fault of ['partition', 'crash', 'pause', 'reset', 'delay']) {
      expect(totals.strikes.get(fault), fault).toBeGreaterThan(0);
    }
  });

  test(`${SEEDS} seeds that are judged by their clients find nothing`, () => {
    const totals = new Totals();
    for (const task of JUDGED_BY_CLIENTS) totals.add(results.get(task) as RunResult);
    expect(failuresOf(JUDGED_BY_CLIENTS)).toBe('');
    // A cluster that refuses everything would be linearizable too.
    const { operations, commands } = totals;
    expect(operations.get('checked')).toBeGreaterThan(2 * (operations.get('refused') ?? 0));
    for (const command of ['failover', 'takeSlots', 'setSlot']) {
      expect(commands.get(command), command).toBeGreaterThan(0);
    }
  });

  test(`${DISK_SEEDS} seeds that are judged by their disks find nothing`, () => {
    const totals = new Totals();
    for (const task of JUDGED_BY_DISKS) totals.add(results.get(task) as RunResult);
    expect(failuresOf(JUDGED_BY_DISKS)).toBe('');
    for (const check of [
      'acknowledged',
      'read',
      'confirmed',
      'starts',
      'refused damage',
      'elections',
      'acknowledged by the proxy',
    ]) {
      expect(totals.operations.get(check), check).toBeGreaterThan(0);
    }
    // A disk that loses nothing would pass too.
    expect(totals.lostWrites.get('unsynced')).toBeGreaterThan(0);
  });

  test('caches return no old value, and start empty by themselves', () => {
    const totals = new Totals();
    for (const task of CACHES) totals.add(results.get(task) as RunResult);
    expect(failuresOf(CACHES)).toBe('');
    expect(totals.operations.get('empty starts')).toBeGreaterThan(0);
    expect(totals.operations.get('evictions')).toBeGreaterThan(0);
  });

  test('the HTTP gateway repeats writes, and loses none', () => {
    const totals = new Totals();
    for (const task of OVER_HTTP) totals.add(results.get(task) as RunResult);
    expect(failuresOf(OVER_HTTP)).toBe('');
    for (const outcome of ['served', 'repeated', 'judged'])
      expect(totals.operations.get(`${outcome} requests`)).toBeGreaterThan(0);
  });

  test(`${DURABLE_SEEDS} seeds with durable writes find nothing, and without them lost writes`, () => {
    const totals = new Totals();
    for (const task of DURABLE) totals.add(results.get(task) as RunResult);
    expect(failuresOf(DURABLE)).toBe('');
    // A cluster that refuses everything would be linearizable too, and so would one without failovers.
    const { operations } = totals;
    expect(operations.get('acknowledged')).toBeGreaterThan(50 * DURABLE_SEEDS);
    expect(operations.get('terms')).toBeGreaterThan(2 * DURABLE_SEEDS);
    expect(failuresOf(NOT_DURABLE)).toMatch(/^N1: /);
  });

  test(`${JOIN_SEEDS} seeds of a cluster that runs itself find nothing`, () => {
    const totals = new Totals();
    for (const task of JOINED) totals.add(results.get(task) as RunResult);
    expect(failuresOf(JOINED)).toBe('');
    expect(totals.operations.get('witnesses')).toBeGreaterThan(JOIN_SEEDS);
    expect(totals.operations.get('steward: declare')).toBeGreaterThan(0);
  });

  test('a store and a cache with the flags of the manual serve clients that log in, and replace a lost disk', () => {
    const totals = new Totals();
    for (const task of RECOMMENDED) totals.add(results.get(task) as RunResult);
    expect(failuresOf(RECOMMENDED)).toBe('');
    for (const outcome of [
      'acknowledged',
      'served requests',
      'exchanges',
      'messages',
      'incident: lost-disk',
    ])
      expect(totals.operations.get(outcome), outcome).toBeGreaterThan(1);
  });

  test(`${IMPORT_SEEDS} seeds with imports and Sentinel clients find nothing`, () => {
    const totals = new Totals();
    for (const task of IMPORTED) totals.add(results.get(task) as RunResult);
    expect(failuresOf(IMPORTED)).toBe('');
    expect(totals.operations.get('cut over: done')).toBeGreaterThanOrEqual(IMPORT_SEEDS);
    expect(totals.operations.get('acknowledged to Sentinel clients')).toBeGreaterThan(0);
  });

  test('a run of each judge is the same when it is repeated', () => {
    expect(failuresOf(REPEATED)).toBe('');
  });

  test.each([
    ['as a whole', MOVED_AS_A_WHOLE],
    ['key by key', MOVED_KEY_BY_KEY],
  ])('seeds in which slots move %s find nothing', (_, tasks) => {
    expect(failuresOf(tasks)).toBe('');
  });
});

test('a short year of a cache passes, and has each kind of incident', () => {
  expect(failuresOf([SHORT_YEAR])).toBe('');
  const { operations = [], simulatedMs } = results.get(SHORT_YEAR) as RunResult;
  expect(Math.floor(simulatedMs / 86_400_000)).toBe(12);
  expect(Object.fromEntries(operations)).toMatchObject({
    rollout: 12,
    'lost volume': 2,
    'power failure': 1,
    'change of shape': 2,
    flood: 1,
    missed: expect.any(Number),
  });
});

// The parts of the command line that have a life of their own: totals, worker threads.

import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { lostWritesPage, VARIANTS } from '../../src/cli/lost-writes.ts';
import { runPool, tasksOf } from '../../src/cli/pool.ts';
import { Totals } from '../../src/cli/totals.ts';
import { optionsOf, type RunResult } from '../../src/index.ts';

const RESULT: RunResult = {
  ...{ options: optionsOf(1), hash: '', events: 1000, messages: 500, simulatedMs: 3_600_000 },
  ...{ convergedMs: 1, acknowledgedWrites: 7, failure: null },
  strikes: new Map(Object.entries({ pause: 2, crash: 1 })),
  commands: new Map(),
  lostWrites: new Map([['async', 3]]),
  writeOverlapMs: 5,
};

describe('totals', () => {
  it('add up, sorted by name', () => {
    const totals = new Totals();
    totals.add(RESULT);
    totals.add({ ...RESULT, simulatedMs: 1000, strikes: new Map([['crash', 4]]) });
    expect(totals.lines()).toEqual([
      '2 seeds, 1.0 simulated hours, 2,000 events, 1,000 messages, 14 writes acknowledged',
      'writes lost, by cause: async 6',
      'faults: crash 5, pause 2',
      'operators: none',
    ]);
    expect(totals.shortestMs).toBe(1000);
  });
});

describe('lost writes', () => {
  it('are those of runs that came to their end; others are counted', () => {
    const failure = { invariant: 'C5', message: '', node: 0, atMs: 1, event: 1, stack: null };
    const results: RunResult[] = [
      RESULT,
      { ...RESULT, writeOverlapMs: 1500, lostWrites: new Map([['minority', 2]]) },
      { ...RESULT, writeOverlapMs: 0, lostWrites: new Map() },
      { ...RESULT, failure: { ...failure, phase: 'faulty' } },
    ];
    const losses = { variant: { lease: true, stallGuard: false }, results };
    const row = '| on | off | 21 | 5 | async 3, minority 2 | 2 runs, 1.5 s, max 1.5 s | C5 1 (1) |';
    expect(lostWritesPage([losses], { from: 1, seeds: 4 })).toContain(`\n${row}\n`);
  });

  it('are told in docs/lost-writes.md as the page is written', () => {
    const path = fileURLToPath(new URL('../../docs/lost-writes.md', import.meta.url));
    const isRow = (line: string): boolean => /^\| (on|off) /.test(line);
    const lines = readFileSync(path, 'utf8').split('\n');
    const page = lostWritesPage([], { from: 1, seeds: 100 });
    expect(lines.filter((line) => !isRow(line)).join('\n')).toBe(page);
    expect(lines.filter(isRow).length).toBe(VARIANTS.length);
  });
});

describe('the pool', () => {
  const worker = new URL('../../dist/cli/program/worker.js', import.meta.url);
  const tasksFor = (seeds: number, faults: readonly string[]) => {
    const settings = { nodes: 1, nodeTimeoutMs: 100, faultyMs: 2000, faults };
    return tasksOf([{ settings, base: {} }], { from: 1, seeds });
  };

  it('tells outcomes in the order of the tasks, and stops when it is told to', async () => {
    expect(existsSync(fileURLToPath(worker))).toBe(true);
    const told: number[] = [];
    await runPool({
      worker,
      jobs: 2,
      tasks: tasksFor(50, ['crash']),
      done: ({ options }) => told.push(options.seed) < 9,
    });
    expect(told).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9]);
  });

  it('rejects where a task makes no run, or a thread fails', async () => {
    const parts = { jobs: 2, done: () => true };
    const noRun = runPool({ ...parts, worker, tasks: tasksFor(5, ['flood']) });
    await expect(noRun).rejects.toThrow("there is no fault 'flood'");
    const nowhere = new URL('../../dist/cli/nowhere.js', import.meta.url);
    const noThread = runPool({ ...parts, worker: nowhere, tasks: tasksFor(5, []) });
    await expect(noThread).rejects.toThrow(/^seed [12]: the worker thread failed: /);
  });
});

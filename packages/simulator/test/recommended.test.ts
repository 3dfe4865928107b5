// The settings and the slow work of the recommended setups. seeds.test.ts and mutants.test.ts make whole runs.

import { MemoryFiles, newDisk, VirtualProcess, VirtualTime } from '@slotmesh/memory-host';
import type { FileReader } from '@slotmesh/server';
import { expect, test } from 'vitest';
import { searchTasks } from '../src/cli/search-tasks.ts';
import { optionsWith, type Settings } from '../src/index.ts';
import { FULL_SIZE_BYTES, SlowWork } from '../src/world/slow-work.ts';

test('a search without settings has recommended setups, each with its own seed, and --join without durable writes', () => {
  const range = { from: 1, seeds: 3 };
  const tasks = [...searchTasks({ settings: {}, base: {} }, range)];
  const seeds = tasks.filter(({ settings }) => settings.recommended).map(({ seed }) => seed);
  expect([new Set(seeds).size, tasks.length]).toEqual([15, 33]);
  const joins = tasks.filter(({ settings }) => settings.join);
  const drawn = joins.map(({ seed, settings }) => optionsWith(seed, settings));
  expect(drawn).toMatchObject(Array(3).fill({ durable: false, voters: 3 }));
  expect([...searchTasks({ settings: { join: true }, base: {} }, range)]).toHaveLength(3);
});

test('seeds draw both presets, both shapes, each fill, and work from nothing to minutes', () => {
  const all = Array.from({ length: 200 }, (_, seed) => optionsWith(seed, { recommended: true }));
  const setups = all.map(({ directives, nodes }) => `${directives?.['slotmesh-preset']} ${nodes}`);
  expect(new Set(setups)).toEqual(new Set(['store 3', 'store 9', 'cache 3', 'cache 9']));
  expect(new Set(all.map(({ fill }) => fill)).size).toBe(3);
  const times = all.map(({ workMs = 0 }) => workMs);
  expect(Math.min(...times)).toBe(0);
  expect(Math.max(...times)).toBeGreaterThan(120_000);
});

test.each<[Settings, string]>([
  [{ workMs: 5 }, "'workMs' needs 'recommended'"],
  [{ recommended: true, nodes: 5 }, "'recommended' and 'nodes' exclude each other"],
  [{ recommended: true, cache: true, incidents: ['rollback'] }, "there is no incident 'rollback'"],
  [{ recommended: true, voters: 3, fill: 'slots' }, 'needs one voter'],
  [{ recommended: true, workMs: 600_001 }, 'from 0 to 600000'],
])('%j is refused', (settings, message) => {
  expect(() => optionsWith(1, settings)).toThrow(message);
});

test('a slow snapshot and its load take virtual minutes, make steady progress, and keep their bytes', () => {
  const time = new VirtualTime();
  const program = new VirtualProcess(time);
  const files = new MemoryFiles(newDisk(), program);
  const work = new SlowWork(optionsWith(1, { recommended: true, workMs: 600_000 }), 0, program);
  const bytes = Uint8Array.from({ length: 2 * FULL_SIZE_BYTES }, (_, i) => i % 251);
  const pieces = [bytes];
  const read: number[] = [];
  const timesMs: number[] = [];
  const load = (file: FileReader): void => {
    timesMs.push(time.nowMs);
    file.next((piece) => {
      for (const byte of piece ?? []) read.push(byte);
      if (piece !== null) load(file);
    });
  };
  const source = work.snapshotTime.slowDown({ next: () => pieces.pop() ?? null, close() {} });
  files.replace('/file', source, () => load(work.loading(files.open('/file') as FileReader)));
  time.advanceUntil(() => read.length === bytes.length, 1_200_000);
  expect(read.join()).toBe(bytes.join());
  expect(Math.min(timesMs[0], time.nowMs - timesMs[0])).toBeGreaterThan(200_000);
  expect(Math.max(...timesMs.slice(1).map((atMs, i) => atMs - timesMs[i]))).toBeLessThan(250);
});

// The runs of a search. A search without settings has every judge, and about half of its runs are a recommended setup.

import type { Settings } from '../settings.ts';
import { type SeedTask, tasksOf } from './pool.ts';

const OTHER_JUDGES: readonly Settings[] = [
  { judge: 'clients' },
  { judge: 'disk' },
  { judge: 'durable' },
  { import: true },
];

/** The recommended setups cover `--join` only with durable writes. */
const PLAIN_JOIN: Settings = { join: true, durable: false };

export function* searchTasks(
  given: Omit<SeedTask, 'seed'>,
  range: Parameters<typeof tasksOf>[1],
): Generator<SeedTask> {
  const { settings, base } = given;
  if (Object.keys({ ...settings, ...base }).length > 0) return yield* tasksOf([given], range);
  const all = [settings, ...OTHER_JUDGES];
  const kinds = all.map((one) => ({ settings: one, base }));
  for (const task of tasksOf(kinds, range)) {
    yield task;
    // The recommended runs of one seed would be equal, so each gets a seed of its own.
    const seed = (task.seed % 2 ** 50) * all.length + all.indexOf(task.settings);
    yield { seed, settings: { recommended: true }, base };
    if (task.settings === all.at(-1)) yield { seed: task.seed, settings: PLAIN_JOIN, base };
  }
}

// What happens on each day of a year.

import type { Shape } from '@slotmesh/operator/internal';
import type { SimulationOptions } from '../options.ts';
import type { Dice } from '../random.ts';

/** The check of growth needs some days to compare. */
export const DAYS_MIN = 12;
export const YEAR_DAYS = 365;
const OTHER_SHAPE_DAYS_MAX = 2;

export type Incident =
  | { readonly kind: 'rollout' | 'lost volume' | 'power failure' | 'flood' }
  | { readonly kind: 'change of shape'; readonly shape: Shape };

/** The incidents of each day, in their order. A shorter run has its share of each kind, rounded up. */
export function drawCalendar(options: SimulationOptions, first: Shape, dice: Dice): Incident[][] {
  const { days = YEAR_DAYS, year, singleShard } = options;
  const calendar = Array.from({ length: days }, (): Incident[] => []);
  const shareOf = (perYear: number): number => Math.ceil((perYear * days) / YEAR_DAYS);
  const scatter = (count: number, incident: Incident, among = calendar): void => {
    for (let i = 0; i < count; i++) dice.pick(among).push(incident);
  };
  // A restart hides a leak. So the processes grow old in the last month, and its rollouts come earlier.
  const busy = calendar.slice(0, -shareOf(30));
  for (const day of busy) day.push({ kind: 'rollout' });
  scatter(days - busy.length, { kind: 'rollout' }, busy);
  scatter(shareOf(12), { kind: 'power failure' }, busy);
  scatter(shareOf(50), { kind: 'lost volume' });
  if (year === 'cache') scatter(shareOf(12), { kind: 'flood' });

  const { shards } = first;
  const others: Shape[] = singleShard
    ? [3, 4].map((replicas) => ({ shards, replicas }))
    : [
        { shards: shards + 1, replicas: 1 },
        { shards: shards + 1, replicas: 2 },
        { shards: shards + 2, replicas: 1 },
      ];
  // Every second change returns to the first shape, in which the sizes are compared.
  const periodDays = Math.floor(days / shareOf(6));
  for (let i = 0; i < shareOf(6); i++) {
    const length = dice.between(1, OTHER_SHAPE_DAYS_MAX);
    const day = i * periodDays + dice.below(periodDays - length);
    calendar[day].push({ kind: 'change of shape', shape: dice.pick(others) });
    calendar[day + length].push({ kind: 'change of shape', shape: first });
  }
  return calendar.map((incidents) => dice.shuffle(incidents));
}

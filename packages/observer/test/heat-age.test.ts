import { SlotSet } from '@slotmesh/crc16-slots';
import { expect, it } from 'vitest';
import { HeatMap } from '../src/watch/heat-map.ts';

it('says how old the load is that a heat column shows', () => {
  const heat = new HeatMap();
  const figures = { hasCommand: true, hasBytes: true, work: 'commands' } as const;
  const sources = [{ name: 'a', slots: SlotSet.parse('0-9'), figures, commandsPerSecond: 0 }];
  heat.setWork(1, { run: 'a', counter: 0, atMs: 1000 });
  heat.setWork(1, { run: 'a', counter: 500, atMs: 6000 });
  expect(heat.column(0, sources, 30_000).operationsAgeMs).toBe(24_000);
  heat.setWork(1, { run: 'a', counter: 500, atMs: 31_000 });
  expect(heat.column(0, sources, 60_000).operationsAgeMs).toBe(0);
});

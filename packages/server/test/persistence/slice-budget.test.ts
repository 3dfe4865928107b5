import { expect, it } from 'vitest';
import { SliceBudget } from '../../src/persistence/slice-budget.ts';
import { SnapshotSource } from '../../src/persistence/snapshot-source.ts';

it.each([
  { what: 'never without commands', sliceMs: 3, commands: 0, pauses: [0, 0] },
  { what: 'for twice as long as commands have waited', sliceMs: 3, commands: 1, pauses: [6, 6] },
  { what: 'once for several short slices', sliceMs: 0.25, commands: 1, pauses: [0, 1, 0, 1] },
  { what: 'briefly after a stall', sliceMs: 5000, commands: 1, pauses: [10] },
  { what: 'never while memory is short', sliceMs: 3, commands: 1, isHurried: true, pauses: [0, 0] },
])('a snapshot pauses $what', ({ sliceMs, commands, isHurried = false, pauses }) => {
  let [nowMs, commandCount] = [0, 0];
  const time = { monotonicMs: () => nowMs };
  const writer = {
    ...{ length: 1e6, writtenKeys: 0, isHurried, recycle: () => undefined },
    take() {
      nowMs += sliceMs;
      return new Uint8Array(1);
    },
  };
  const source = new SnapshotSource(
    writer,
    time,
    () => 0,
    new SliceBudget(time, () => commandCount),
  );
  const seen = pauses.map(() => {
    commandCount += commands;
    source.next();
    return source.pauseMs;
  });
  expect(seen).toEqual(pauses);
});

import { NodeTime } from '@slotmesh/io/internal';
import { afterEach, expect, test, vi } from 'vitest';
import { Config } from '../../src/config/config.ts';
import { warnOfBacklog } from '../../src/host/backlog.ts';

afterEach(() => vi.useRealTimers());

test('a timer beyond 2^31 ms fires on time, and can be cancelled on the way', () => {
  vi.useFakeTimers();
  const fired: string[] = [];
  const time = new NodeTime();
  time.after(2 ** 33, () => fired.push('kept'));
  const cancelled = time.after(2 ** 33, () => fired.push('cancelled'));
  vi.advanceTimersByTime(2 ** 33 - 1);
  expect(fired).toEqual([]);
  cancelled.cancel();
  vi.advanceTimersByTime(1);
  expect(fired).toEqual(['kept']);
});

test('a backlog that the kernel shortens is logged', () => {
  const lines: string[] = [];
  for (const possible of [511, 128]) {
    warnOfBacklog(new Config(), { warning: (line) => lines.push(line) }, possible);
  }
  expect(lines).toEqual([expect.stringMatching(/setting of 511 .* lower value of 128/)]);
});

import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { nodeHost } from '../src/host/node-host.ts';

const DAY_MS = 86_400_000;

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }));
afterEach(() => void vi.useRealTimers());

it('waits for longer than one timer of Node.js can', () => {
  const task = vi.fn();
  nodeHost(() => undefined).time.after(60 * DAY_MS, task);
  vi.advanceTimersByTime(60 * DAY_MS - 1);
  expect(task).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(task).toHaveBeenCalledOnce();
});

it('can cancel such a wait at any time', () => {
  const timer = nodeHost(() => undefined).time.after(Number.POSITIVE_INFINITY, () => undefined);
  vi.advanceTimersByTime(60 * DAY_MS);
  expect(vi.getTimerCount()).toBe(1);
  timer.cancel();
  expect(vi.getTimerCount()).toBe(0);
});

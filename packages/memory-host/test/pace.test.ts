import { expect, it } from 'vitest';
import { Pace, VirtualProcess, VirtualTime, WebTime } from '../src/index.ts';

/** A "real" clock that is virtual as well, so that the test does not wait. */
function paced() {
  const clock = new VirtualTime();
  const real = new VirtualProcess(clock);
  const time = new VirtualTime();
  time.advance(500);
  clock.advance(70);
  const seen: string[] = [];
  const note = (what: string) => () => void seen.push(`${what} at ${time.nowMs - 500}`);
  return { clock, time, pace: new Pace(time, real), seen, note };
}

it('lets events happen at their time by another clock, also those that come before the next one', () => {
  const { clock, time, seen, note } = paced();
  time.after(100, note('late'));
  time.after(10, note('early'));
  clock.advance(9);
  expect(seen).toEqual([]);
  clock.advance(1);
  expect(seen).toEqual(['early at 10']);
  time.after(0, note('at once'));
  clock.advance(0);
  expect(seen.at(-1)).toBe('at once at 10');
  clock.advance(90);
  expect(seen.at(-1)).toBe('late at 100');
});

it('goes on after an event has thrown', () => {
  const { clock, time, seen, note } = paced();
  time.after(10, () => {
    throw new Error('a bug');
  });
  time.after(20, note('next'));
  expect(() => clock.advance(10)).toThrow('a bug');
  clock.advance(10);
  expect(seen).toEqual(['next at 20']);
});

it('stands still when it is stopped', () => {
  const { clock, time, pace, seen, note } = paced();
  time.after(10, note('timer'));
  pace.stop();
  time.after(5, note('another'));
  clock.advance(1000);
  expect(seen).toEqual([]);
});

it('follows the clock of this machine unless it is given another one', async () => {
  const time = new VirtualTime();
  const real = new WebTime();
  const pace = new Pace(time);
  const startedMs = real.monotonicMs();
  await new Promise<void>((resolve) => time.after(30, resolve));
  expect(real.monotonicMs() - startedMs).toBeGreaterThanOrEqual(29);
  await new Promise<void>((resolve) => time.after(0, resolve));
  pace.stop();
  const order: string[] = [];
  await new Promise<void>((resolve) => {
    real.after(0, () => order.push('cancelled')).cancel();
    real.soon(() => order.push('soon'));
    real.after(5, resolve);
    order.push('now');
  });
  expect(order).toEqual(['now', 'soon']);
  expect(Math.abs(real.wallMs() - Date.now())).toBeLessThan(60_000);
});

it('lets input from outside arrive at the present time after a quiet period', () => {
  const { clock, time, pace, seen, note } = paced();
  time.after(500, note('beat'));
  clock.advance(400);
  pace.catchUp();
  time.after(0, note('input'));
  clock.advance(100);
  expect(seen).toEqual(['input at 400', 'beat at 500']);
});

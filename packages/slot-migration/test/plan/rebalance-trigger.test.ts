import { expect, it } from 'vitest';
import { PlanError, RebalanceTrigger } from '../../src/index.ts';

const OPTIONS = { startPercent: 10, stopPercent: 2, intervalMs: 1000 };

it('starts above one limit and ends at another', () => {
  const trigger = new RebalanceTrigger(OPTIONS);
  const states = [9, 10, 10.1, 5, 2.1, 2, 9, 11].map((deviation, i) => {
    const due = trigger.isDue(deviation, i * 1000);
    return `${deviation}: ${trigger.state}${due ? ', due' : ''}`;
  });
  expect(states).toEqual([
    '9: balanced',
    '10: balanced',
    '10.1: rebalancing, due',
    '5: rebalancing, due',
    '2.1: rebalancing, due',
    '2: balanced',
    '9: balanced',
    '11: rebalancing, due',
  ]);
});

it('leaves time between two plans, also after a balanced moment', () => {
  const trigger = new RebalanceTrigger(OPTIONS);
  expect(trigger.isDue(50, 0)).toBe(true);
  expect(trigger.isDue(50, 999)).toBe(false);
  expect(trigger.isDue(0, 999)).toBe(false);
  expect(trigger.isDue(50, 999)).toBe(false);
  expect(trigger.isDue(50, 1000)).toBe(true);
  expect(trigger.isDue(50, 1999)).toBe(false);
});

it('refuses limits in the wrong order', () => {
  expect(() => new RebalanceTrigger({ startPercent: 1, stopPercent: 2 })).toThrow(PlanError);
  expect(() => new RebalanceTrigger({ intervalMs: -1 })).toThrow(PlanError);
});

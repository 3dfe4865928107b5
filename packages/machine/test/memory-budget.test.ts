import { MemoryBudget, OverBudgetError } from '@slotmesh/machine';
import { expect, it } from 'vitest';

it('refuses what does not fit beside the held memory, and counts that', () => {
  const budget = new MemoryBudget(100);
  budget.hold(60);
  budget.require(40, 'this reply');
  expect(() => budget.require(41, 'this reply')).toThrow(OverBudgetError);
  expect([budget.usedBytes, budget.leftBytes, budget.refusals]).toEqual([60, 40, 1]);
  budget.release(60);
  budget.require(100, 'this reply');
  expect(budget.refusals).toBe(1);
});

it('holds accepted work above the limit, and refuses new work meanwhile', () => {
  const budget = new MemoryBudget(100);
  budget.hold(150);
  expect([budget.usedBytes, budget.leftBytes]).toEqual([150, 0]);
  expect(() => budget.require(1, 'this reply')).toThrow(
    'OOM not enough working memory for this reply: the budget is 100 bytes',
  );
});

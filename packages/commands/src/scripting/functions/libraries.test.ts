import { MemoryBudget } from '@slotmesh/machine';
import { expect, test } from 'vitest';
import { Libraries } from './libraries.ts';

const library = (name, heldBytes) => ({ name, heldBytes, functions: new Map([[name, { name }]]) });

test('libraries that replace all others take their place in the budget', () => {
  const budget = new MemoryBudget();
  const [libraries, loaded] = [new Libraries(budget), new Libraries()];
  libraries.add([library('old', 100)], false);
  loaded.add([library('a', 20), library('b', 3)], false);
  libraries.replaceWith(loaded);
  expect([budget.usedBytes, libraries.findFunction('old')]).toEqual([23, undefined]);
  libraries.delete('a');
  expect([budget.usedBytes, libraries.functionCount]).toEqual([3, 1]);
  libraries.clear();
  expect([budget.usedBytes, libraries.size]).toEqual([0, 0]);
});

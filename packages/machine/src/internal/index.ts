// For the other packages of slotmesh. This entry may change in any release.

export { isOverBudget } from '../memory-budget.ts';
export { runTask } from '../run-task.ts';

// For the other packages of slotmesh. This entry may change in any release.

export { isOverBudget } from '../memory-budget.ts';
export { type OptionRules, option, readOptions } from '../options.ts';
export { runTask } from '../run-task.ts';
export { TextMap, TextSet } from '../text-map.ts';

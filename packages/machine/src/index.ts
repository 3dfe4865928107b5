export { AssertionError, assert, unreachable } from './assert.ts';
export type { EffectSink, Millis, StateMachine, WithDefaults } from './machine.ts';
export { MemoryBudget, OverBudgetError } from './memory-budget.ts';
export { type Random, seededRandom } from './random.ts';

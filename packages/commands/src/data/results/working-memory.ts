// For handlers that need an object on the JavaScript heap for each of their arguments.

import type { DataContext } from '../context.ts';

/** Less is never refused, so that ordinary commands still work when other clients have used up the budget. */
const FREE_BYTES = 64 * 1024;

/**
 * To be called before the first change. A command that another server has accepted is never refused.
 * @throws OverBudgetError
 */
export function requireWorkingMemory(
  context: DataContext,
  bytes: number,
  use = 'the arguments of',
): void {
  if (bytes <= FREE_BYTES || context.isFromPrimary || context.isReplayed) return;
  context.budget.require(bytes, `${use} '${context.command.fullName}'`);
}

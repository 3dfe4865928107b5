// Functions that generated code calls, besides the operators.

import { callError, LuaError } from '../errors.ts';
import { LuaTable } from '../table.ts';
import type { LuaFunction, LuaResults, LuaValue, PausableFunction } from '../values.ts';
import { DEPTH, DEPTH_MAX, owners, type Sites, STEPS, stack } from './stack.ts';
import { pause } from './steps.ts';

/** Calls with more arguments than this count their room on JavaScript's stack. */
export const ARGUMENTS_MAX = 64;

/** The first call of a function at this depth, the end of the steps, or the end of the stack. */
export function enter(top: number, sites: Sites): void {
  if (top > stack[DEPTH_MAX]!) throw callError('stack overflow');
  owners[top] = sites;
  if (stack[STEPS]! < 0) pause();
}

/** Calls with more arguments than {@link ARGUMENTS_MAX}. */
export function apply(target: LuaFunction, args: readonly LuaValue[]): LuaResults {
  const room = args.length >> 3;
  if (stack[DEPTH]! + room > stack[DEPTH_MAX]!) throw callError('stack overflow');
  stack[DEPTH_MAX]! -= room;
  try {
    return target(...args);
  } finally {
    stack[DEPTH_MAX]! += room;
  }
}

export function withPausable(plain: LuaFunction, pausable: PausableFunction): LuaFunction {
  plain.pausable = pausable;
  return plain;
}

/** A function that only has the pausable form. Plain code runs it without pauses. */
export function paused(pausable: PausableFunction): LuaFunction {
  return withPausable((...args) => {
    const run = pausable(...args);
    for (;;) {
      const { done, value } = run.next([]);
      if (done === true) return value as LuaResults;
      if (value !== undefined) throw yieldError();
      pause();
    }
  }, pausable);
}

/** Coroutines cannot be left while a function of the host, or a metamethod, waits for a result. */
export function yieldError(): LuaError {
  return new LuaError('attempt to yield across metamethod/C-call boundary');
}

/** The table `arg` of functions that have variable arguments and do not use `...`. */
export function argTable(rest: LuaValue[]): LuaTable {
  const table = new LuaTable().reserve(0, 1).fill(rest);
  table.set('n', rest.length);
  return table;
}

/** Adds the items of a table constructor, which come last. */
export function fill(table: LuaTable, items: readonly LuaValue[]): LuaTable {
  return table.fill(items);
}

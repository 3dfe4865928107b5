// `pcall` and `xpcall`.

import { argumentError, LuaError } from '../errors.ts';
import { enterHost } from '../runtime/host-calls.ts';
import { callable } from '../runtime/operations.ts';
import { withPausable } from '../runtime/program.ts';
import { DEPTH, DEPTH_MAX, HELD, NESTED, stack } from '../runtime/stack.ts';
import {
  allOf,
  type LuaFunction,
  type LuaResults,
  type LuaValue,
  type PausableRun,
  settle,
} from '../values.ts';

/** Error handlers find at least this much of the shadow stack free, even after a stack overflow. */
const HANDLER_ROOM = 200;

/** What a program may catch. Everything else is thrown on: an error of the host, or its wish to end the program. */
export function luaErrorOf(error: unknown): LuaError {
  if (error instanceof LuaError) return error;
  const message = error instanceof RangeError ? error.message : '';
  if (/call stack/.test(message)) return new LuaError('stack overflow');
  // A string, an array or a map is too long for JavaScript.
  if (/^Invalid (string|array) length|^(Map|Set) maximum size/.test(message))
    return new LuaError('not enough memory');
  throw error;
}

type Handler = (error: LuaError) => LuaResults;

function functionOf(value: LuaValue): LuaFunction {
  return typeof value === 'function' ? value : callable(value);
}

function protect(target: LuaValue, args: readonly LuaValue[], handle: Handler): LuaResults {
  const depthMax = stack[DEPTH_MAX]!;
  const held = stack[HELD]!;
  const nested = stack[NESTED]!;
  const depth = enterHost();
  try {
    const results = functionOf(target)(...args);
    return Array.isArray(results) ? [true, ...allOf(results)] : [true, results as LuaValue];
  } catch (error) {
    return [false, ...allOf(handle(luaErrorOf(error)))];
  } finally {
    stack[DEPTH] = depth;
    stack[DEPTH_MAX] = depthMax;
    stack[HELD] = held;
    stack[NESTED] = nested;
  }
}

/** The same in code that can be paused. Coroutines cannot yield across it. */
function* protectPausable(
  target: LuaValue,
  args: readonly LuaValue[],
  handle: Handler,
): PausableRun {
  const depthMax = stack[DEPTH_MAX]!;
  const nested = stack[NESTED]!;
  const depth = enterHost();
  const held = stack[HELD]!++;
  try {
    const called = functionOf(target);
    const results =
      called.pausable === undefined ? called(...args) : yield* called.pausable(...args);
    return [true, ...allOf(yield* settle(results))];
  } catch (error) {
    return [false, ...allOf(handle(luaErrorOf(error)))];
  } finally {
    stack[DEPTH] = depth;
    stack[DEPTH_MAX] = depthMax;
    stack[HELD] = held;
    stack[NESTED] = nested;
  }
}

const errorValue: Handler = (error) => error.value;

/** The handler runs where the error has happened, so it finds the calls that led there. */
function handlerOf(value: LuaValue): Handler {
  return (error) => {
    stack[DEPTH] = Math.min(stack[DEPTH]!, stack[DEPTH_MAX]! - HANDLER_ROOM);
    try {
      return allOf(functionOf(value)(error.value))[0];
    } catch (second) {
      luaErrorOf(second);
      return 'error in error handling';
    }
  };
}

function checkCount(count: number, needed: number): void {
  if (count < needed) throw argumentError(needed, 'value expected');
}

export const pcall: LuaFunction = withPausable(
  function (target, ...args) {
    // biome-ignore lint/complexity/noArguments: a missing function is not the same as nil, and a copy of all arguments takes time
    checkCount(arguments.length, 1);
    return protect(target, args, errorValue);
  },
  function* (...args) {
    checkCount(args.length, 1);
    return yield* protectPausable(args[0], args.slice(1), errorValue);
  },
);

export const xpcall: LuaFunction = withPausable(
  (...args) => {
    checkCount(args.length, 2);
    return protect(args[0], [], handlerOf(args[1]));
  },
  function* (...args) {
    checkCount(args.length, 2);
    return yield* protectPausable(args[0], [], handlerOf(args[1]));
  },
);

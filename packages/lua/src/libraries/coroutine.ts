// Coroutines: functions in their pausable form, each with its own part of the shadow stack.

import { argumentError, callError, LuaError } from '../errors.ts';
import { made } from '../runtime/growth.ts';
import { enterHost, leaveHost } from '../runtime/host-calls.ts';
import { journal } from '../runtime/journal.ts';
import { charge } from '../runtime/memory.ts';
import { withPausable, yieldError } from '../runtime/program.ts';
import { HELD, placeOfCall, stack } from '../runtime/stack.ts';
import { pause } from '../runtime/steps.ts';
import { StackPart } from '../runtime/suspension.ts';
import { formatNumber } from '../strings/numbers.ts';
import type { LuaTable } from '../table.ts';
import { LuaThread } from '../thread.ts';
import {
  allOf,
  type LuaFunction,
  type LuaResults,
  type LuaValue,
  type PausableFunction,
  type PausableRun,
  settle,
  TAIL_CALL,
} from '../values.ts';
import { libraryOf } from './library.ts';
import { luaErrorOf } from './protected-calls.ts';

/** Rough size of a coroutine that has begun, for the limit of memory. */
const COROUTINE_BYTES = 1500;

class Coroutine extends LuaThread {
  readonly part: StackPart = new StackPart();
  /** See `runtime/journal.ts`. */
  readonly stamp: number = journal.call;
  readonly #body: PausableFunction;
  #run: PausableRun | undefined;

  constructor(body: PausableFunction) {
    super();
    this.#body = body;
  }

  /** Runs up to the next yield or pause. */
  next(args: readonly LuaValue[]): IteratorResult<readonly LuaValue[] | undefined, LuaResults> {
    this.#run ??= this.#body(...args);
    let result = this.#run.next(args);
    while (result.done === true && result.value === TAIL_CALL) {
      this.#run = settle(TAIL_CALL);
      result = this.#run.next([]);
    }
    return result;
  }
}

let running: Coroutine | undefined;

/** What a coroutine has yielded or returned; undefined if it only pauses. */
function step(coroutine: Coroutine, args: readonly LuaValue[]): readonly LuaValue[] | undefined {
  // A generator cannot be copied.
  if (coroutine.stamp !== journal.call) journal.noteIrreversible();
  const depth = enterHost();
  const before = running;
  if (before !== undefined) before.status = 'normal';
  coroutine.status = 'running';
  running = coroutine;
  coroutine.part.enter();
  try {
    const result = coroutine.next(args);
    coroutine.status = result.done === true ? 'dead' : 'suspended';
    return result.done === true ? allOf(result.value) : result.value;
  } catch (error) {
    coroutine.status = 'dead';
    throw error;
  } finally {
    coroutine.part.leave();
    leaveHost(depth);
    running = before;
    if (before !== undefined) before.status = 'running';
  }
}

/** Pauses are not for the program that resumes, so the coroutine goes on after them. */
function resumePlain(coroutine: Coroutine, args: readonly LuaValue[]): readonly LuaValue[] {
  let results = step(coroutine, args);
  while (results === undefined) {
    pause();
    results = step(coroutine, []);
  }
  return results;
}

function* resumePausable(
  coroutine: Coroutine,
  args: readonly LuaValue[],
): Generator<undefined, readonly LuaValue[], unknown> {
  let results = step(coroutine, args);
  while (results === undefined) {
    yield;
    results = step(coroutine, []);
  }
  return results;
}

function threadArgument(value: LuaValue): Coroutine {
  if (value instanceof Coroutine) return value;
  throw argumentError(1, 'coroutine expected');
}

function create(...args: LuaValue[]): Coroutine {
  const [body] = args;
  // Only functions of Lua have a pausable form, apart from some of the host, which C Lua refuses as well.
  if (typeof body !== 'function' || body.pausable === undefined) {
    throw argumentError(1, 'Lua function expected');
  }
  charge(COROUTINE_BYTES);
  return new Coroutine(body.pausable);
}

function refusal(coroutine: Coroutine): readonly LuaValue[] | undefined {
  if (coroutine.status === 'suspended') return undefined;
  return [false, `cannot resume ${coroutine.status} coroutine`];
}

const resume = withPausable(
  (...args) => {
    const coroutine = threadArgument(args[0]);
    try {
      return refusal(coroutine) ?? [true, ...resumePlain(coroutine, args.slice(1))];
    } catch (error) {
      return [false, luaErrorOf(error).value];
    }
  },
  function* (...args) {
    const coroutine = threadArgument(args[0]);
    try {
      return refusal(coroutine) ?? [true, ...(yield* resumePausable(coroutine, args.slice(1)))];
    } catch (error) {
      return [false, luaErrorOf(error).value];
    }
  },
);

function wrap(...args: LuaValue[]): LuaFunction {
  const coroutine = create(...args);
  const check = (): void => {
    const refused = refusal(coroutine);
    if (refused !== undefined) throw callError(refused[1] as string);
  };
  return withPausable(
    (...values) => {
      check();
      try {
        return resumePlain(coroutine, values);
      } catch (error) {
        throw withPlace(luaErrorOf(error));
      }
    },
    function* (...values) {
      check();
      try {
        return yield* resumePausable(coroutine, values);
      } catch (error) {
        throw withPlace(luaErrorOf(error));
      }
    },
  );
}

/** An error that leaves a wrapped coroutine also names the place where that was resumed. */
function withPlace(error: LuaError): LuaError {
  const { value } = error;
  if (typeof value !== 'string' && typeof value !== 'number') return error;
  return new LuaError(
    made(placeOfCall() + (typeof value === 'number' ? formatNumber(value) : value)),
  );
}

const yieldValues = withPausable(
  () => {
    throw yieldError();
  },
  function* (...args) {
    if (running === undefined || stack[HELD]! > 0) throw yieldError();
    return yield args;
  },
);

export function coroutineLibrary(): LuaTable {
  return libraryOf({
    create,
    resume,
    running: () => running,
    status: (...args) => threadArgument(args[0]).status,
    wrap,
    yield: yieldValues,
  });
}

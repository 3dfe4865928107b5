/**
 * ## Values
 *
 * | Lua | JavaScript |
 * |---|---|
 * | nil | `undefined` |
 * | boolean, number | the same |
 * | string | a string with one character per byte, U+0000 to U+00FF |
 * | table | `LuaTable` |
 * | function | a function. It gets its arguments as they are, and returns one value, or an array of any number of values |
 * | thread, userdata | `LuaThread`, `LuaUserdata` |
 *
 * A function of the host throws `LuaError` for an error that programs may catch. `callError(message)` adds the place of the
 * call, and `argumentError(1, 'string expected')` the name of the function as well. Everything else that it throws ends the
 * program, and `pcall` does not catch it. Read what `lua.call` returns, and what Lua functions return, with `firstOf` or
 * `allOf`.
 *
 * ## For servers
 *
 * - `lua.protectGlobals(['KEYS', 'ARGV'])` makes the globals, and all tables in them, readonly for programs. Programs that are
 *   compiled afterwards find `redis.call` without looking it up. The host goes on to set the globals that it names.
 * - A function of the host may have a property `specialize`. If a program calls it with a constant string first, as in
 *   `redis.call('get', key)`, the compiler asks `specialize('get', isResultUsed)` for the function to call instead, with the
 *   remaining arguments.
 * - `memoryTaken()` tells how many bytes all programs have taken so far. It never decreases.
 * - `onMemory` lets the host measure its heap and end a program that has taken too much. A function of the host calls
 *   `chargeMemory` for what it makes, and `requireMemory` before a large allocation.
 * - `onSteps` is called again and again while a program runs. What it throws ends the program. So the host can begin in the
 *   fast form, end a program that takes too long, and start it again with `lua.start`, which pauses.
 *
 * ## How it works
 *
 * The parser follows the C compiler token by token, so that messages and limits are the same. The code generator writes one
 * JavaScript function for each Lua function; `new Function` gets nothing else. Names and strings of a program appear in it only
 * as quoted strings. Tables that are built in the same way share the list of their keys, so that most accesses to fields need
 * no search. A typed array notes the place of each call: so errors know their lines, and recursion ends with an error of Lua
 * before JavaScript's stack is full.
 *
 * Functions of chunks that are `isPausable`, or that mention `coroutine`, also exist as generators. Coroutines and `lua.start`
 * run those. Their calls take five to ten times as long.
 *
 * ## Tests against C Lua
 *
 * Hundreds of programs, and thousands with random mistakes, give the same output, results and error messages in Debian's
 * `lua5.1`.
 *
 * @packageDocumentation
 */

export { argumentError, callError, LuaError } from './errors.ts';
export { LuaExecution } from './execution.ts';
export { type CompileOptions, Lua, type LuaOptions } from './lua.ts';
export {
  charge as chargeMemory,
  memoryTaken,
  requireRoom as requireMemory,
} from './runtime/memory.ts';
export { typeOf } from './runtime/metatables.ts';
export type { Site as LuaSite } from './runtime/stack.ts';
export { formatNumber, parseNumber } from './strings/numbers.ts';
export { LuaTable } from './table.ts';
export { LuaThread } from './thread.ts';
export { LuaUserdata, NULL_POINTER } from './userdata.ts';
export { allOf, firstOf, type LuaFunction, type LuaResults, type LuaValue } from './values.ts';

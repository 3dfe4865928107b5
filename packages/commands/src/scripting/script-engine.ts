// The Lua states of a server. Scripts and functions have globals of their own, and neither can change them.
//
// The code of a library runs twice when it is loaded. First it runs with what Valkey has for it at that time, which is little, so
// that both servers refuse the same libraries. Then it runs with everything that its functions will find, because compiled functions
// know their globals.

import {
  callError,
  formatNumber,
  Lua,
  LuaError,
  type LuaFunction,
  LuaTable,
  type LuaValue,
  memoryTaken,
} from '@slotmesh/lua';
import type { ServerState } from '../engine/server-state.ts';
import { EvalScripts } from './eval-scripts.ts';
import type { Libraries, Library } from './functions/libraries.ts';
import { libraryHead } from './functions/library-code.ts';
import { LibraryFunctions } from './functions/library-functions.ts';
import { RegisteredFunctions } from './functions/registered-functions.ts';
import { commonFields, EVAL_FIELDS, runningFields, tableOf } from './redis-table.ts';
import { ScriptEnd } from './script-ends.ts';
import { errorMessage } from './script-errors.ts';
import type { ScriptMemory } from './script-memory.ts';
import type { ScriptRunner } from './script-runner.ts';
import { keysOf } from './value-replies.ts';

/** How long the code of a library may run. One from a primary or a file has passed elsewhere, and a busy machine must not fail it. */
export const LoadTime = { clientMs: 500, trustedMs: 30_000 } as const;
/** If a library takes more while it loads, much of that may be garbage. So what it keeps is measured. */
const ESTIMATED_BYTES_MAX = 4 * 1024 * 1024;

export class ScriptEngine {
  readonly scripts: EvalScripts;
  readonly functions: LibraryFunctions;
  /** For the first run of libraries. */
  readonly #check: Lua;
  readonly #server: ServerState;
  readonly #registered = new RegisteredFunctions();
  readonly #memory: ScriptMemory;
  /** What the compiler has taken only while it ran. */
  #garbageBytes = 0;
  #loadEndUs = 0;

  constructor(server: ServerState, { calls, look }: ScriptRunner, memory: ScriptMemory) {
    this.#memory = memory;
    this.#server = server;
    const running = runningFields(server, calls);
    const limits = { onMemory: memory.check };
    const scripts = new Lua({ onSteps: look, ...limits });
    provide(scripts, server, { ...running, ...EVAL_FIELDS });
    this.scripts = new EvalScripts(scripts);
    const functions = new Lua({
      ...limits,
      onSteps: () => (this.#registered.isLoading ? this.#checkLoadTime() : look()),
    });
    provide(functions, server, running);
    functions.protectGlobals();
    this.functions = new LibraryFunctions(functions);
    this.#check = new Lua({ onSteps: () => this.#checkLoadTime(), ...limits });
    const { globals } = this.#check;
    for (const name of keysOf(globals)) globals.set(name, undefined);
    const api = tableOf(commonFields(server));
    api.metatable = missingGlobals();
    addApi(this.#check, api);
    this.#check.protectGlobals();
  }

  /** Loads a library without adding it to `others`. Returns what is wrong with it as a string. */
  loadLibrary(
    code: string,
    others: Libraries,
    replaces: boolean,
    limitMs: number,
  ): Library | string {
    const head = libraryHead(code);
    if (typeof head === 'string') return head;
    const { name } = head;
    if (!replaces && others.get(name) !== undefined) return `Library '${name}' already exists`;
    const body = code.slice(head.length);
    const memory = this.#memory;
    const takenBefore = memoryTaken();
    const problem = this.#load(this.#check, body, limitMs);
    if (problem !== null) return problem;
    const estimatedBytes = memoryTaken() - takenBefore;
    // The functions of the first run keep its variables alive.
    this.#registered.take();
    const liveBefore = estimatedBytes > ESTIMATED_BYTES_MAX ? memory.liveBytes() : null;
    const takenBetween = memoryTaken();
    this.#garbageBytes = 0;
    const refusal = this.#load(this.functions.lua, body, limitMs);
    if (refusal !== null) return refusal;
    const functions = this.#registered.take();
    if (typeof functions === 'string') return functions;
    const bytes =
      liveBefore === null
        ? memoryTaken() - takenBetween - this.#garbageBytes
        : Math.max(0, memory.liveBytes() - liveBefore);
    return { name, code, functions, heldBytes: code.length + bytes };
  }

  /** Runs the code of a library, which registers its functions. Returns what is wrong with it. */
  #load(lua: Lua, code: string, limitMs: number): string | null {
    let main: LuaFunction;
    this.#memory.begin(limitMs === LoadTime.trustedMs);
    try {
      main = this.#compile(lua, code);
    } catch (error) {
      if (!(error instanceof LuaError || error instanceof ScriptEnd)) throw error;
      return `Error compiling function: ${error.message}`;
    }
    this.#loadEndUs = this.#server.ports.clock.monotonicUs() + limitMs * 1000;
    // Functions must not find `register_function`. The compiler would take it for a constant, so it is added only here.
    const api = lua.globals.get('server') as LuaTable;
    api.set('register_function', this.#registered.register);
    this.#registered.begin();
    try {
      lua.call(main);
      return null;
    } catch (error) {
      // Frees the functions that were registered so far.
      this.#registered.take();
      if (error instanceof ScriptEnd) return `Error registering functions: ${error.message}`;
      if (!(error instanceof LuaError)) throw error;
      return `Error registering functions: ${errorMessage(error.value)}`;
    } finally {
      this.#registered.end();
      api.set('register_function', undefined);
    }
  }

  #compile(lua: Lua, code: string): LuaFunction {
    const onGarbage = (bytes: number): void => {
      this.#garbageBytes = bytes;
    };
    const options = { isPausable: lua !== this.#check, isLibrary: true, onGarbage };
    return lua.compile(code, '@user_function', options);
  }

  #checkLoadTime(): void {
    if (this.#server.ports.clock.monotonicUs() <= this.#loadEndUs) return;
    throw new ScriptEnd('ERR FUNCTION LOAD timeout');
  }
}

function provide(lua: Lua, server: ServerState, fields: Readonly<Record<string, LuaValue>>): void {
  const { globals } = lua;
  globals.set('os', tableOf({ clock: () => server.ports.clock.monotonicUs() / 1e6 }));
  globals.set('pcall', simplePcall(globals.get('pcall') as LuaFunction));
  addApi(lua, tableOf(fields));
}

function addApi({ globals }: Lua, api: LuaTable): void {
  globals.set('redis', api);
  globals.set('server', api);
  globals.metatable = missingGlobals();
}

function missingGlobals(): LuaTable {
  return tableOf({
    __index: (_, name) => {
      const text = typeof name === 'number' ? formatNumber(name) : name;
      throw callError(
        typeof text === 'string'
          ? `Script attempted to access nonexistent global variable '${text}'`
          : 'Second argument to luaProtectedTableError must be a string or number',
      );
    },
  });
}

/** Errors of commands are tables. Scripts that were written for Redis 6 expect the text from `pcall`. */
function simplePcall(pcall: LuaFunction): LuaFunction {
  const simple = (results: readonly LuaValue[]): readonly LuaValue[] => {
    const [isOk, error] = results;
    if (isOk !== false || !(error instanceof LuaTable)) return results;
    const text = error.get('err');
    return typeof text === 'string' || typeof text === 'number' ? [false, text] : results;
  };
  const { pausable } = pcall;
  const wrapped: LuaFunction = (...args) => simple(pcall(...args) as readonly LuaValue[]);
  wrapped.pausable = function* (...args) {
    return simple((yield* pausable!(...args)) as readonly LuaValue[]);
  };
  return wrapped;
}

import { compileChunk } from './compiler/chunk.ts';
import { CodeCache } from './compiler/code-cache.ts';
import { LuaError } from './errors.ts';
import { LuaExecution } from './execution.ts';
import { baseFunctions } from './libraries/base.ts';
import { bitLibrary } from './libraries/bit.ts';
import { cjsonLibrary } from './libraries/cjson/library.ts';
import { cmsgpackLibrary } from './libraries/cmsgpack/library.ts';
import { coroutineLibrary } from './libraries/coroutine.ts';
import { libraryOf } from './libraries/library.ts';
import { chunkNameOf, loadingFunctions } from './libraries/loading.ts';
import { mathLibrary } from './libraries/math.ts';
import { luaErrorOf, pcall, xpcall } from './libraries/protected-calls.ts';
import { RandomNumbers } from './libraries/random.ts';
import { stringLibrary } from './libraries/string.ts';
import { structLibrary } from './libraries/struct.ts';
import { tableLibrary } from './libraries/table.ts';
import { type Hooks, useHooks } from './runtime/hooks.ts';
import { enterHost } from './runtime/host-calls.ts';
import { type Journal, journal } from './runtime/journal.ts';
import { useStringMetatable } from './runtime/metatables.ts';
import { DEPTH, NESTED, STEPS, stack } from './runtime/stack.ts';
import { LuaTable } from './table.ts';
import { allOf, type LuaFunction, type LuaResults, type LuaValue } from './values.ts';

const FIRST_SEED = 0x1234abcd;
const STEPS_DEFAULT = 100_000;
const MEMORY_DEFAULT_BYTES = 1024 ** 3;

/** What a Lua program may use, and how it is watched. */
export interface LuaOptions {
  /** Steps between two calls of {@link onSteps}: calls of functions and rounds of loops. 100,000 by default. */
  readonly steps?: number;
  /**
   * Called while a program runs, after every so many steps. What it throws ends the program, which cannot catch it, unless it is a
   * `LuaError`.
   */
  readonly onSteps?: () => void;
  /** The memory that one execution may take, in bytes. 1 GiB by default. */
  readonly memoryMaxBytes?: number;
  /**
   * Measures JavaScript's heap, in bytes. Without it, all that an execution has ever taken counts, even if it was freed since. In
   * Node.js: `() => process.memoryUsage().heapUsed`.
   */
  readonly heapBytes?: () => number;
  /**
   * For a host that limits memory itself, in place of {@link memoryMaxBytes}. Called after every few megabytes that a program or the
   * compiler has taken, and with {@link onSteps}. Before a large allocation `neededBytes` is its size, else 0. What it throws ends the
   * program, as for {@link onSteps}.
   */
  readonly onMemory?: (neededBytes: number) => void;
}

/** How to compile a chunk. */
export interface CompileOptions {
  /** Whether {@link Lua.start} can run the functions of the chunk. They are still fast otherwise, but take more time to compile. */
  readonly isPausable?: boolean;
  /** Only the functions that the chunk defines have to be pausable, not the chunk itself. That halves its code. */
  readonly isLibrary?: boolean;
  /**
   * For a short chunk that may run only once: it shares its JavaScript code with such chunks that differ only in their numbers and
   * strings. All but the first of them compile several times as fast, but V8 optimizes shared code less well.
   */
  readonly sharesCode?: boolean;
  /** Gets the bytes that `memoryTaken()` has counted for the compiler, and that the chunk does not keep. @internal */
  readonly onGarbage?: (bytes: number) => void;
}

/** The memory that one program takes. */
interface MemoryAccount {
  takenBytes: number;
  /** The size of JavaScript's heap before the program has taken much. */
  heapBytesBefore: number | undefined;
}

/** The state whose program runs, or has run last. */
let running: Lua | undefined;

/** The host may make tables and call functions of the libraries between programs. These have no limits. */
function isProgramRunning(): boolean {
  return stack[NESTED]! > 0;
}

/** A Lua state: globals, and the limits of the programs that use them. */
export class Lua {
  readonly globals: LuaTable = new LuaTable();
  /** The metatable of all strings. */
  stringMetatable: LuaTable | undefined;
  /** The numbers of `math.random`. They begin as those of Redis do after its start. */
  readonly random: RandomNumbers = new RandomNumbers(FIRST_SEED);
  /** Undoes what a call has changed in tables, and in the variables of libraries. @internal */
  readonly journal: Journal = journal;
  readonly #options: LuaOptions;
  readonly #hooks: Hooks;
  readonly #steps: number;
  readonly #changing = new Set<string>();
  readonly #codeCache = new CodeCache();
  /** Chunks that programs load have the pausable form, once a program had it. */
  #isPausable = false;
  /** Variables can outlive a call, once the state has a library. */
  #hasLibrary = false;
  #isCompiling = false;
  /** The account of all calls, one after the other. Executions in parts have their own. */
  readonly #callAccount: MemoryAccount = { takenBytes: 0, heapBytesBefore: undefined };
  #account: MemoryAccount = this.#callAccount;

  constructor(options: LuaOptions = {}) {
    for (const name of ['steps', 'memoryMaxBytes'] as const) {
      if (!((options[name] ?? 0) >= 0)) throw new TypeError(`${name} must be a number from 0 on`);
    }
    for (const name of ['onSteps', 'heapBytes', 'onMemory'] as const) {
      if (options[name] && typeof options[name] !== 'function')
        throw new TypeError(`${name} must be a function`);
    }
    this.#options = options;
    this.#steps = options.steps ?? STEPS_DEFAULT;
    this.#hooks = {
      whenStepsEnd: () => this.#whenStepsEnd(),
      whenMemoryTaken: (bytes, neededBytes) => this.#whenMemoryTaken(bytes, neededBytes),
    };
    const { globals } = this;
    const functions = {
      ...baseFunctions,
      pcall,
      xpcall,
      ...loadingFunctions((source, name) =>
        this.#compile(source, name, this.#isPausable || source.includes('coroutine')),
      ),
    };
    for (const [name, value] of Object.entries(functions)) globals.set(name, value);
    globals.set('_G', globals);
    globals.set('_VERSION', 'Lua 5.1');
    globals.set('coroutine', coroutineLibrary());
    globals.set('math', mathLibrary(this.random));
    globals.set('table', tableLibrary());
    globals.set('bit', bitLibrary());
    globals.set('struct', structLibrary());
    globals.set('cjson', cjsonLibrary());
    globals.set('cmsgpack', cmsgpackLibrary());
    const strings = stringLibrary();
    globals.set('string', strings);
    this.stringMetatable = libraryOf({ __index: strings });
  }

  /**
   * Makes a function of a chunk. `chunkName` is what C's `luaL_loadbuffer` takes: `@user_script` or `=user_script` for messages that
   * begin with `user_script:1:`. Throws a `LuaError` if the source is no Lua.
   */
  compile(source: string, chunkName: string, options: CompileOptions = {}): LuaFunction {
    checkCompileOptions(options);
    // Coroutines run the pausable form.
    const isPausable = options.isPausable || source.includes('coroutine');
    this.#isPausable ||= isPausable;
    this.#hasLibrary ||= Boolean(options.isLibrary);
    const outer = this.#enter();
    this.#isCompiling = true;
    try {
      return this.#compile(source, chunkName, isPausable, options);
    } finally {
      this.#isCompiling = false;
      if (outer !== undefined) outer.#enter();
    }
  }

  #compile(
    source: string,
    chunkName: string,
    isPausable: boolean,
    { isLibrary = false, sharesCode = false, onGarbage }: CompileOptions = {},
  ): LuaFunction {
    return compileChunk(source, {
      chunkName: chunkNameOf(chunkName),
      isPausable,
      isLibrary,
      isJournaled: this.#hasLibrary,
      onGarbage,
      globals: this.globals,
      changing: this.#changing,
      codeCache: sharesCode ? this.#codeCache : null,
    });
  }

  /**
   * Makes the globals, and all tables that are reachable from them, readonly for programs. Programs that are compiled from now on find
   * them without looking them up. `changing` names the globals that the host sets between executions with `globals.set`.
   */
  protectGlobals(changing: readonly string[] = []): void {
    for (const name of changing) this.#changing.add(name);
    const protect = (table: LuaTable): void => {
      if (table.readonly) return;
      table.readonly = true;
      if (table.metatable !== undefined) protect(table.metatable);
      for (let at = table.advance(0); at !== 0; at = table.advance(at)) {
        const value = table.valueAt(at);
        if (value instanceof LuaTable) protect(value);
      }
    };
    protect(this.globals);
    if (this.stringMetatable !== undefined) protect(this.stringMetatable);
  }

  /** Runs a function to its end. Read the results with `firstOf` or `allOf`. Throws the errors of the program as `LuaError`. */
  call(target: LuaFunction, ...args: LuaValue[]): LuaResults {
    if (stack[NESTED] === 0) {
      this.#account = this.#callAccount;
      this.#account.takenBytes = 0;
      this.#account.heapBytesBefore = undefined;
    }
    return this.#run(target, args);
  }

  #run(target: LuaFunction, args: readonly LuaValue[]): LuaResults {
    const outer = this.#enter();
    const nested = stack[NESTED]!;
    const depth = enterHost();
    try {
      const results = args.length === 0 ? target() : target(...args);
      return Array.isArray(results) ? allOf(results) : results;
    } catch (error) {
      throw luaErrorOf(error);
    } finally {
      stack[DEPTH] = depth;
      stack[NESTED] = nested;
      if (outer !== undefined) outer.#enter();
    }
  }

  /** Begins to run a function of a chunk that was compiled with `isPausable`, in parts. */
  start(target: LuaFunction, ...args: LuaValue[]): LuaExecution {
    const account: MemoryAccount = { takenBytes: 0, heapBytesBefore: undefined };
    const within = (step: () => boolean): LuaResults => {
      const before = this.#account;
      this.#account = account;
      try {
        return this.#run(step, []);
      } finally {
        this.#account = before;
      }
    };
    return new LuaExecution(within, target, args);
  }

  /** Ends the steps of the running program early: `onSteps` is called at the next one, and an execution in parts pauses there. */
  endSteps(): void {
    stack[STEPS] = 0;
  }

  /** Makes this state the one whose program runs. Returns the state whose program has called the host, if it is another one. */
  #enter(): Lua | undefined {
    const outer = running;
    if (stack[NESTED] === 0) stack[STEPS] = this.#steps;
    if (outer === this) return undefined;
    running = this;
    useHooks(this.#hooks);
    useStringMetatable(this.stringMetatable);
    return stack[NESTED] === 0 ? undefined : outer;
  }

  #whenStepsEnd(): void {
    stack[STEPS] = this.#steps;
    if (!isProgramRunning()) return;
    this.#options.onSteps?.();
    // Small values, such as numbers and parts of strings, are not counted.
    this.#options.onMemory?.(0);
  }

  #whenMemoryTaken(bytes: number, neededBytes: number): void {
    const { memoryMaxBytes = MEMORY_DEFAULT_BYTES, heapBytes, onMemory } = this.#options;
    // A few steps on large values take as long as many steps on small ones.
    if (bytes > 0 && isProgramRunning()) this.endSteps();
    if (onMemory !== undefined) {
      if (isProgramRunning() || this.#isCompiling) onMemory(neededBytes);
      return;
    }
    if (!isProgramRunning()) return;
    const roomBytes = memoryMaxBytes - neededBytes;
    const account = this.#account;
    account.takenBytes += bytes;
    account.heapBytesBefore ??= heapBytes?.();
    if (account.takenBytes <= roomBytes) return;
    if (heapBytes !== undefined && heapBytes() - account.heapBytesBefore! <= roomBytes) return;
    throw new LuaError('not enough memory');
  }
}

function checkCompileOptions(options: CompileOptions): void {
  for (const name of ['isPausable', 'isLibrary', 'sharesCode'] as const) {
    const value: unknown = options[name];
    if (value && value !== true && !/^(1|true|yes|on)$/i.test(String(value)))
      throw new TypeError(`${name} must be true or false`);
  }
  if (options.onGarbage && typeof options.onGarbage !== 'function')
    throw new TypeError('onGarbage must be a function');
}

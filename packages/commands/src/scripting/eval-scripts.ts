// Scripts of EVAL: they find their keys and arguments in the globals KEYS and ARGV.

import {
  type CompileOptions,
  type Lua,
  LuaError,
  type LuaFunction,
  LuaTable,
  type LuaValue,
  memoryTaken,
} from '@slotmesh/lua';
import type { Arguments } from '@slotmesh/resp';
import { latin1 } from '../bytes/bytes.ts';
import type { CompiledScript, Script } from './script-cache.ts';
import { type ScriptHead, scriptHead } from './script-flags.ts';
import { FIRST_KEY, type RunnableKind, tableOfArguments } from './script-runner.ts';

const NO_PARAMETERS: readonly LuaValue[] = [];

/** Some clients put values into the code of a script, so each one runs once. A new script up to this length is expected to be one of those. */
const SHARED_LENGTH_MAX = 2048;

export class EvalScripts implements RunnableKind {
  readonly lua: Lua;
  readonly isEval = true;

  /** The globals are complete but for KEYS and ARGV. */
  constructor(lua: Lua) {
    this.lua = lua;
    this.forgetArguments();
    lua.protectGlobals(['KEYS', 'ARGV']);
  }

  /** The globals keep the keys and arguments of the last script. */
  forgetArguments(): void {
    this.lua.globals.set('KEYS', new LuaTable());
    this.lua.globals.set('ARGV', new LuaTable());
  }

  /** Returns what is wrong with a script as a string. @throws ScriptEnd if there is no memory to compile it */
  compile(code: string, isNew: boolean): CompiledScript | string {
    const head = scriptHead(code);
    if (typeof head === 'string') return head;
    // A script can also look at all globals, or at code that it loads.
    const usesArguments = /ARGV|_G|load/.test(code);
    const sharesCode = isNew && code.length <= SHARED_LENGTH_MAX;
    try {
      const before = memoryTaken();
      const run = this.#compile(code, head, { sharesCode });
      return {
        run,
        flags: head.flags,
        usesArguments,
        sharesCode,
        compiledBytes: memoryTaken() - before,
      };
    } catch (error) {
      if (!(error instanceof LuaError)) throw error;
      return `Error compiling script (new function): ${error.message}`;
    }
  }

  /** The first line keeps its end, so that the lines have their numbers. */
  #compile(code: string, { length }: ScriptHead, options: CompileOptions): LuaFunction {
    return this.lua.compile(code.slice(length), '@user_script', options);
  }

  prepare(script: Script, keys: LuaTable, args: Arguments): readonly LuaValue[] {
    const { globals } = this.lua;
    globals.set('KEYS', keys);
    if (script.usesArguments) {
      globals.set('ARGV', tableOfArguments(args, FIRST_KEY + keys.length, args.count));
    }
    return NO_PARAMETERS;
  }

  /** Few scripts need this form, so it is compiled when it is needed. */
  pausable(script: Script): LuaFunction {
    if (script.pausable === null) {
      const code = latin1(script.code);
      script.pausable = this.#compile(code, scriptHead(code) as ScriptHead, { isPausable: true });
    }
    return script.pausable;
  }
}

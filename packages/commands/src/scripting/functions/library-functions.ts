// Functions of libraries: they get their keys and arguments as two tables.

import type { Lua, LuaFunction, LuaTable, LuaValue } from '@slotmesh/lua';
import type { Arguments } from '@slotmesh/resp';
import { FIRST_KEY, type RunnableKind, tableOfArguments } from '../script-runner.ts';
import type { LibraryFunction } from './libraries.ts';

export class LibraryFunctions implements RunnableKind {
  readonly lua: Lua;
  readonly isEval = false;

  constructor(lua: Lua) {
    this.lua = lua;
  }

  prepare(_: LibraryFunction, keys: LuaTable, args: Arguments): readonly LuaValue[] {
    return [keys, tableOfArguments(args, FIRST_KEY + keys.length, args.count)];
  }

  /** Libraries are compiled with both forms, because these share the variables of the library. */
  pausable({ run }: LibraryFunction): LuaFunction {
    return run;
  }
}

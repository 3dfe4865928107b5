// `redis.register_function`, which the code of a library calls once for each of its functions. The errors are those of Valkey 9.1.

import { type LuaFunction, LuaTable, type LuaValue } from '@slotmesh/lua';
import { TextMap, TextSet } from '@slotmesh/machine/internal';
import { tableError, toText } from '../redis-table.ts';
import { scriptFlag } from '../script-flags.ts';
import { keysOf, textBeforeZero } from '../value-replies.ts';
import type { LibraryFunction } from './libraries.ts';
import { nameRefusal } from './library-code.ts';

export class RegisteredFunctions {
  #functions: LibraryFunction[] = [];
  /** The code of a library is running. */
  isLoading = false;

  begin(): void {
    this.#functions = [];
    this.isLoading = true;
  }

  end(): void {
    this.isLoading = false;
  }

  /** The functions of the library that was loaded last. Returns what is wrong with them as a string. */
  take(): ReadonlyMap<string, LibraryFunction> | string {
    const functions = this.#functions.splice(0);
    const names = new TextSet();
    for (const { name } of functions) {
      const refusal = nameRefusal('Function', name);
      if (refusal !== null) return refusal;
      if (names.has(name.toLowerCase())) return 'Function already exists in the library';
      names.add(name.toLowerCase());
    }
    if (functions.length === 0) return 'No functions registered';
    return new TextMap(functions.map((entry) => [entry.name, entry]));
  }

  readonly register: LuaFunction = (...args) => {
    if (!this.isLoading) {
      throw tableError('server.register_function can only be called on FUNCTION LOAD command');
    }
    if (args.length < 1 || args.length > 2) {
      throw tableError('wrong number of arguments to server.register_function');
    }
    this.#functions.push(args.length === 1 ? namedArguments(args[0]) : positionalArguments(args));
    return [];
  };
}

function positionalArguments([first, callback]: readonly LuaValue[]): LibraryFunction {
  const name = toText(first);
  if (name === null) {
    throw tableError('first argument to server.register_function must be a string');
  }
  if (typeof callback !== 'function') {
    throw tableError('second argument to server.register_function must be a function');
  }
  return { name, description: null, flags: 0, run: callback, isSlow: false };
}

function namedArguments(table: LuaValue): LibraryFunction {
  if (!(table instanceof LuaTable)) {
    throw tableError(
      'calling server.register_function with a single argument is only applicable to Lua table ' +
        '(representing named arguments).',
    );
  }
  let name: string | null = null;
  let description: string | null = null;
  let callback: LuaFunction | null = null;
  let flags = 0;
  for (const key of keysOf(table)) {
    const value = table.get(key);
    switch (toText(key)?.toLowerCase()) {
      case 'function_name':
        name = textArgument('function_name', value);
        break;
      case 'description':
        description = textArgument('description', value);
        break;
      case 'callback':
        if (typeof value !== 'function') {
          throw tableError(
            'callback argument given to server.register_function must be a function',
          );
        }
        callback = value;
        break;
      case 'flags':
        flags = flagsArgument(value);
        break;
      case undefined:
        throw tableError('named argument key given to server.register_function is not a string');
      default:
        throw tableError('unknown argument given to server.register_function');
    }
  }
  if (name === null) {
    throw tableError('server.register_function must get a function name argument');
  }
  if (callback === null) {
    throw tableError('server.register_function must get a callback argument');
  }
  return { name, description, flags, run: callback, isSlow: false };
}

function textArgument(name: string, value: LuaValue): string {
  const text = toText(value);
  if (text !== null) return text;
  throw tableError(`${name} argument given to server.register_function must be a string`);
}

function flagsArgument(value: LuaValue): number {
  if (!(value instanceof LuaTable)) {
    throw tableError(
      'flags argument to server.register_function must be a table representing function flags',
    );
  }
  let flags = 0;
  for (let i = 1; value.get(i) !== undefined; i++) {
    const flag = scriptFlag(textBeforeZero(toText(value.get(i)) ?? '').toLowerCase());
    if (flag === 0) throw tableError('unknown flag given');
    flags |= flag;
  }
  return flags;
}

// The library `table`. It does not know metamethods, as in Lua 5.1.

import { callError } from '../errors.ts';
import { enterHost, leaveHost } from '../runtime/host-calls.ts';

import { typeOf } from '../runtime/metatables.ts';
import { countSteps } from '../runtime/steps.ts';
import { formatNumber } from '../strings/numbers.ts';
import type { LuaTable } from '../table.ts';
import { firstOf, type LuaFunction, type LuaResults, type LuaValue, NOTHING } from '../values.ts';
import {
  integerArgument,
  optionalInteger,
  stringArgument,
  typeArgumentError,
} from './arguments.ts';
import { checkWritable } from './base.ts';
import { libraryOf } from './library.ts';
import { TextBuilder } from './long-strings.ts';
import { sortTable } from './sorting.ts';
import { tableArgument } from './traversal.ts';

function functionArgument(value: LuaValue, argument: number, count: number): LuaFunction {
  if (typeof value === 'function') return value;
  throw typeArgumentError('function', value, argument, count);
}

function concat(...args: LuaValue[]): string {
  const count = args.length;
  const separator = args[1] === undefined ? '' : stringArgument(args[1], 2, count);
  const table = tableArgument(args[0], 1, count);
  const first = optionalInteger(args[2], 3, count, 1) | 0;
  const last = optionalInteger(args[3], 4, count, table.length) | 0;
  const text = new TextBuilder();
  for (let i = first; i <= last; i++) {
    const value = table.get(i);
    if (typeof value === 'string') text.add(value);
    else if (typeof value === 'number') text.add(formatNumber(value));
    else {
      const type = typeOf(value);
      throw callError(`invalid value (${type}) at index ${i} in table for 'concat'`);
    }
    if (i < last) text.add(separator);
  }
  return text.toString();
}

function foreach(...args: LuaValue[]): LuaResults {
  const table = tableArgument(args[0], 1, args.length);
  const visit = functionArgument(args[1], 2, args.length);
  const depth = enterHost();
  let result: LuaValue;
  for (let at = table.advance(0); at !== 0 && result === undefined; at = table.advance(at)) {
    result = firstOf(visit(table.keyAt(at), table.valueAt(at)));
  }
  leaveHost(depth);
  return result ?? NOTHING;
}

function foreachi(...args: LuaValue[]): LuaResults {
  const table = tableArgument(args[0], 1, args.length);
  const { length } = table;
  const visit = functionArgument(args[1], 2, args.length);
  const depth = enterHost();
  let result: LuaValue;
  for (let i = 1; i <= length && result === undefined; i++)
    result = firstOf(visit(i, table.get(i)));
  leaveHost(depth);
  return result ?? NOTHING;
}

function getn(...args: LuaValue[]): number {
  return tableArgument(args[0], 1, args.length).length;
}

function maxn(...args: LuaValue[]): number {
  const table = tableArgument(args[0], 1, args.length);
  let max = table.items.length;
  for (let at = table.advance(0); at !== 0; at = table.advance(at)) {
    const key = table.keyAt(at);
    if (typeof key === 'number' && key > max) max = key;
  }
  return max;
}

function insert(...args: LuaValue[]): LuaResults {
  const count = args.length;
  const table = tableArgument(args[0], 1, count);
  const end = table.length + 1;
  const at = count === 3 ? integerArgument(args[1], 2, count) | 0 : end;
  if (count !== 2 && count !== 3) throw callError("wrong number of arguments to 'insert'");
  checkWritable(table);
  // Beyond the end, the places between stay empty.
  if (at >= 1 && at < end) table.insertItem(at, args[2]);
  else if (at >= end) table.set(at, args[count - 1]);
  else insertBelow(table, at, end, args[2]);
  return NOTHING;
}

/** The C library moves everything from a place below 1 on. */
function insertBelow(table: LuaTable, at: number, end: number, value: LuaValue): void {
  for (let i = end; i > at; i--) {
    countSteps(1);
    table.set(i, table.get(i - 1));
  }
  table.set(at, value);
}

function remove(...args: LuaValue[]): LuaResults {
  const table = tableArgument(args[0], 1, args.length);
  const end = table.length;
  const at = optionalInteger(args[1], 2, args.length, end) | 0;
  if (at < 1 || at > end) return NOTHING;
  checkWritable(table);
  return table.removeItem(at);
}

function setn(...args: LuaValue[]): never {
  tableArgument(args[0], 1, args.length);
  throw callError("'setn' is obsolete");
}

function sort(...args: LuaValue[]): LuaResults {
  const table = tableArgument(args[0], 1, args.length);
  const compare = args[1] === undefined ? undefined : functionArgument(args[1], 2, args.length);
  checkWritable(table);
  table.saveWhole();
  sortTable(table, compare);
  return NOTHING;
}

export function tableLibrary(): LuaTable {
  return libraryOf({ concat, foreach, foreachi, getn, insert, maxn, remove, setn, sort });
}

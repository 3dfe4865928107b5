// The functions that programs find as globals, apart from those that compile (`loading.ts`).

import { argumentError, callError, LuaError } from '../errors.ts';
import { FieldName } from '../keys.ts';
import { made } from '../runtime/growth.ts';
import { enterHost, leaveHost } from '../runtime/host-calls.ts';
import { charge, memoryTaken } from '../runtime/memory.ts';
import { metatableOf, typeOf } from '../runtime/metatables.ts';
import { placeOfCall } from '../runtime/stack.ts';
import { formatNumber, parseInteger, parseNumber } from '../strings/numbers.ts';
import { LuaTable } from '../table.ts';
import { LuaUserdata } from '../userdata.ts';
import { firstOf, type LuaFunction, type LuaResults, type LuaValue, NOTHING } from '../values.ts';
import { integerArgument, optionalInteger, stringArgument } from './arguments.ts';
import { RESULTS_MAX } from './library.ts';
import { next, nextItem, tableArgument } from './traversal.ts';

const METATABLE = new FieldName('__metatable');
const TOSTRING = new FieldName('__tostring');
/** For the limit of memory. */
const RESULT_BYTES = 8;

function checkAny(argument: number, count: number): void {
  if (argument > count) throw argumentError(argument, 'value expected');
}

/** Errors of the C runtime itself have no place when a C function causes them. */
export function checkWritable(table: LuaTable): void {
  if (table.readonly) throw new LuaError('Attempt to modify a readonly table');
}

function assert(...args: LuaValue[]): LuaResults {
  checkAny(1, args.length);
  const [value, message] = args;
  if (value !== undefined && value !== false) return args;
  const text =
    message === undefined ? 'assertion failed!' : stringArgument(message, 2, args.length);
  throw new LuaError(made(placeOfCall() + text));
}

function error(...args: LuaValue[]): never {
  const [value, level] = args;
  const at = optionalInteger(level, 2, args.length, 1);
  if ((typeof value !== 'string' && typeof value !== 'number') || at <= 0)
    throw new LuaError(value);
  const text = typeof value === 'number' ? formatNumber(value) : value;
  throw new LuaError(made(placeOfCall(at) + text));
}

function getmetatable(...args: LuaValue[]): LuaValue {
  checkAny(1, args.length);
  const metatable = metatableOf(args[0]);
  return metatable?.field(METATABLE) ?? metatable;
}

function setmetatable(...args: LuaValue[]): LuaValue {
  const table = tableArgument(args[0], 1, args.length);
  const metatable = args[1];
  if (args.length < 2 || (metatable !== undefined && !(metatable instanceof LuaTable))) {
    throw argumentError(2, 'nil or table expected');
  }
  if (table.metatable?.field(METATABLE) !== undefined) {
    throw callError('cannot change a protected metatable');
  }
  checkWritable(table);
  table.saveMetatable();
  table.metatable = metatable;
  return table;
}

function ipairs(...args: LuaValue[]): LuaResults {
  return [nextItem, tableArgument(args[0], 1, args.length), 0];
}

function pairs(...args: LuaValue[]): LuaResults {
  return [next, tableArgument(args[0], 1, args.length), undefined];
}

function rawequal(...args: LuaValue[]): boolean {
  checkAny(1, args.length);
  checkAny(2, args.length);
  return args[0] === args[1];
}

function rawget(...args: LuaValue[]): LuaValue {
  const table = tableArgument(args[0], 1, args.length);
  checkAny(2, args.length);
  return table.get(args[1]);
}

function rawset(...args: LuaValue[]): LuaValue {
  const table = tableArgument(args[0], 1, args.length);
  checkAny(2, args.length);
  checkAny(3, args.length);
  checkWritable(table);
  const [, key, value] = args;
  if (key === undefined) throw new LuaError('table index is nil');
  if (Number.isNaN(key)) throw new LuaError('table index is NaN');
  table.set(key, value);
  return table;
}

function select(...args: LuaValue[]): LuaResults {
  const [first] = args;
  const count = args.length;
  if (typeof first === 'string' && first.startsWith('#')) return count - 1;
  const index = integerArgument(first, 1, count) | 0;
  const start = index < 0 ? count + index : index;
  if (start < 1) throw argumentError(1, 'index out of range');
  return args.slice(start);
}

function tonumber(...args: LuaValue[]): LuaValue {
  const [value, base] = args;
  const radix = optionalInteger(base, 2, args.length, 10);
  if (radix === 10) {
    checkAny(1, args.length);
    if (typeof value === 'number') return value;
    return typeof value === 'string' ? parseNumber(value) : undefined;
  }
  const text = stringArgument(value, 1, args.length);
  if (radix < 2 || radix > 36) throw argumentError(2, 'base out of range');
  return parseInteger(text, radix);
}

/** The addresses that `tostring` shows. They are only names. */
const addresses = new WeakMap<object, string>();
let lastAddress = 0x5_5555_0000;

function addressOf(value: object): string {
  let address = addresses.get(value);
  if (address === undefined) {
    lastAddress += 0x20;
    address = `0x${lastAddress.toString(16).padStart(12, '0')}`;
    addresses.set(value, address);
  }
  return address;
}

/** As `tostring` shows a value, with its metamethod. */
export function toText(value: LuaValue): LuaValue {
  const handler = metatableOf(value)?.field(TOSTRING);
  if (typeof handler === 'function') {
    const depth = enterHost();
    const text = firstOf(handler(value));
    leaveHost(depth);
    return text;
  }
  switch (typeof value) {
    case 'string':
      return value;
    case 'number':
      return formatNumber(value);
    case 'undefined':
      return 'nil';
    case 'boolean':
      return String(value);
    default:
      return value instanceof LuaUserdata ? value.text : `${typeOf(value)}: ${addressOf(value)}`;
  }
}

function tostring(...args: LuaValue[]): LuaValue {
  checkAny(1, args.length);
  return toText(args[0]);
}

function type(...args: LuaValue[]): LuaValue {
  checkAny(1, args.length);
  return typeOf(args[0]);
}

function unpack(...args: LuaValue[]): LuaResults {
  const count = args.length;
  const table = tableArgument(args[0], 1, count);
  const first = optionalInteger(args[1], 2, count, 1);
  const last = optionalInteger(args[2], 3, count, table.length);
  if (first > last) return NOTHING;
  if (last - first + 1 > RESULTS_MAX - count) throw callError('too many results to unpack');
  charge((last - first + 1) * RESULT_BYTES);
  if (first === 1 && last === table.items.length) return table.items.slice();
  return Array.from({ length: last - first + 1 }, (_, i) => table.get(first + i));
}

const GARBAGE_OPTIONS = ['stop', 'restart', 'collect', 'count', 'step', 'setpause', 'setstepmul'];

/** Programs cannot steer JavaScript's garbage collector. */
function collectgarbage(...args: LuaValue[]): LuaValue {
  const option = args[0] === undefined ? 'collect' : stringArgument(args[0], 1, args.length);
  if (!GARBAGE_OPTIONS.includes(option)) throw argumentError(1, `invalid option '${option}'`);
  optionalInteger(args[1], 2, args.length, 0);
  if (option === 'count') return memoryTaken() / 1024;
  return option === 'step' ? true : 0;
}

function gcinfo(): LuaValue {
  return Math.floor(memoryTaken() / 1024);
}

export const baseFunctions: Readonly<Record<string, LuaFunction>> = {
  assert,
  collectgarbage,
  error,
  gcinfo,
  getmetatable,
  ipairs,
  next,
  pairs,
  rawequal,
  rawget,
  rawset,
  select,
  setmetatable,
  tonumber,
  tostring,
  type,
  unpack,
};

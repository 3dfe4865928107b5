// The operators of Lua where generated code does not know the answer: values of other types, metamethods and errors. Fields and
// calls are in `access.ts`.
//
// `site` is the place in the program, for error messages.

import { LuaError } from '../errors.ts';
import { FieldName } from '../keys.ts';
import { formatNumber, parseNumber } from '../strings/numbers.ts';
import type { LuaTable } from '../table.ts';
import { firstOf, type LuaFunction, type LuaValue } from '../values.ts';
import { made } from './growth.ts';
import { metamethodOf, metatableOf, typeOf } from './metatables.ts';
import {
  DEPTH,
  DEPTH_MAX,
  NESTED,
  NESTED_MAX,
  owners,
  placeOf,
  type Site,
  stack,
} from './stack.ts';

/** The longest string a program can make. V8 allows 2^29 - 24 characters. */
export const STRING_LENGTH_MAX: number = 2 ** 28;

const ADD = new FieldName('__add');
const SUB = new FieldName('__sub');
const MUL = new FieldName('__mul');
const DIV = new FieldName('__div');
const MOD = new FieldName('__mod');
const POW = new FieldName('__pow');
const UNM = new FieldName('__unm');
const CONCAT = new FieldName('__concat');
const EQ = new FieldName('__eq');
const LT = new FieldName('__lt');
const LE = new FieldName('__le');

export function errorAt(site: Site | undefined, message: string): LuaError {
  return new LuaError(placeOf(site) + message, site);
}

/** "attempt to index local 'x' (a nil value)" */
export function typeError(
  site: Site | undefined,
  action: string,
  value: LuaValue,
  name: string | undefined,
): LuaError {
  const type = typeOf(value);
  return errorAt(
    site,
    `attempt to ${action} ${name === undefined ? `a ${type} value` : `${name} (a ${type} value)`}`,
  );
}

/** Calls a metamethod for the operator at `site`, or for a function of the host. */
export function callMetamethod(
  site: Site | undefined,
  handler: LuaValue,
  args: readonly LuaValue[],
): LuaValue {
  const target = typeof handler === 'function' ? handler : callable(handler, site);
  if (site === undefined) return firstOf(target(...args));
  const depth = stack[DEPTH]!;
  const top = site.frame.isPushed ? depth : depth + site.frame.weight;
  if (top > stack[DEPTH_MAX]!) throw errorAt(site, 'stack overflow');
  if (stack[NESTED]! >= NESTED_MAX) throw errorAt(site, 'C stack overflow');
  const called = stack[top]!;
  stack[NESTED]!++;
  stack[DEPTH] = top;
  stack[top] = site.number;
  owners[top] = site.sites;
  const result = firstOf(target(...args));
  stack[NESTED]!--;
  stack[DEPTH] = depth;
  stack[top] = called;
  return result;
}

const CALL = new FieldName('__call');

/** The function behind a value that is called but is no function. Without one, the call throws, after its arguments are known. */
export function callable(value: LuaValue, site?: Site): LuaFunction {
  const handler = metamethodOf(value, CALL);
  if (typeof handler !== 'function') {
    return () => {
      throw typeError(site, 'call', value, site?.first);
    };
  }
  const bound: LuaFunction = (...args) => handler(value, ...args);
  const { pausable } = handler;
  if (pausable !== undefined) bound.pausable = (...args) => pausable(value, ...args);
  return bound;
}

/** The number that a value counts as in arithmetic. */
export function toNumber(value: LuaValue): number | undefined {
  if (typeof value === 'number') return value;
  return typeof value === 'string' ? parseNumber(value) : undefined;
}

type Operator = (a: LuaValue, b: LuaValue, site: Site) => LuaValue;

function arithmetic(event: FieldName, calculate: (a: number, b: number) => number): Operator {
  return (a, b, site) => {
    const left = toNumber(a);
    const right = toNumber(b);
    if (left !== undefined && right !== undefined) return calculate(left, right);
    const handler = metamethodOf(a, event) ?? metamethodOf(b, event);
    if (handler !== undefined) return callMetamethod(site, handler, [a, b]);
    if (left === undefined) throw typeError(site, 'perform arithmetic on', a, site?.first);
    throw typeError(site, 'perform arithmetic on', b, site.second);
  };
}

export const add: Operator = arithmetic(ADD, (a, b) => a + b);
export const subtract: Operator = arithmetic(SUB, (a, b) => a - b);
export const multiply: Operator = arithmetic(MUL, (a, b) => a * b);
export const divide: Operator = arithmetic(DIV, (a, b) => a / b);
export const modulo: Operator = arithmetic(MOD, (a, b) => a - Math.floor(a / b) * b);
export const power: Operator = arithmetic(POW, pow);

/** C's pow: unlike JavaScript's, 1 to any power is 1, and so is -1 to the power of an infinity. */
export function pow(a: number, b: number): number {
  if (a === 1 || (a === -1 && Math.abs(b) === Infinity)) return 1;
  return a ** b;
}

export function negate(value: LuaValue, site: Site): LuaValue {
  const number = toNumber(value);
  if (number !== undefined) return -number;
  const handler = metamethodOf(value, UNM);
  if (handler === undefined) throw typeError(site, 'perform arithmetic on', value, site?.first);
  return callMetamethod(site, handler, [value, value]);
}

export function lengthOf(value: LuaValue, site: Site): number {
  if (typeof value === 'string') return value.length;
  const table = value as LuaTable | undefined;
  if (typeOf(value) === 'table') return table!.length;
  throw typeError(site, 'get length of', value, site?.first);
}

/** `isPart`: the result is only the right operand of another `..`, which counts the whole. */
export function concat(a: LuaValue, b: LuaValue, site: Site, isPart = false): LuaValue {
  const isText =
    (typeof a === 'string' || typeof a === 'number') &&
    (typeof b === 'string' || typeof b === 'number');
  if (!isText) {
    const handler = metamethodOf(a, CONCAT) ?? metamethodOf(b, CONCAT);
    if (handler !== undefined)
      return callMetamethod(site, handler, [a, typeof b === 'string' ? made(b) : b]);
    if (typeof a === 'string' || typeof a === 'number')
      throw typeError(site, 'concatenate', b, site.second);
    throw typeError(site, 'concatenate', a, site?.first);
  }
  const left = typeof a === 'string' ? a : formatNumber(a);
  const right = typeof b === 'string' ? b : formatNumber(b);
  const length = left.length + right.length;
  if (length > STRING_LENGTH_MAX) throw errorAt(site, 'string length overflow');
  return isPart ? left + right : made(left + right);
}

/** `==` for two different tables. */
export function equalTables(a: LuaValue, b: LuaValue, site?: Site): boolean {
  const left = metatableOf(a);
  const right = metatableOf(b);
  const handler = left?.field(EQ);
  if (handler === undefined || (left !== right && handler !== right?.field(EQ))) return false;
  return isTrue(callMetamethod(site, handler, [a, b]));
}

export function lessThan(a: LuaValue, b: LuaValue, site?: Site): boolean {
  if (typeof a === 'number' && typeof b === 'number') return a < b;
  if (typeof a === 'string' && typeof b === 'string') return a < b;
  const result = compareByMetamethod(a, b, LT, site);
  if (result === undefined) throw compareError(a, b, site);
  return result;
}

export function lessOrEqual(a: LuaValue, b: LuaValue, site?: Site): boolean {
  if (typeof a === 'number' && typeof b === 'number') return a <= b;
  if (typeof a === 'string' && typeof b === 'string') return a <= b;
  const result = compareByMetamethod(a, b, LE, site);
  if (result !== undefined) return result;
  const reverse = compareByMetamethod(b, a, LT, site);
  if (reverse === undefined) throw compareError(a, b, site);
  return !reverse;
}

/** Undefined unless both values have the same metamethod. */
function compareByMetamethod(
  a: LuaValue,
  b: LuaValue,
  event: FieldName,
  site: Site | undefined,
): boolean | undefined {
  if (typeOf(a) !== typeOf(b)) return undefined;
  const handler = metamethodOf(a, event);
  if (handler === undefined || handler !== metamethodOf(b, event)) return undefined;
  return isTrue(callMetamethod(site, handler, [a, b]));
}

function compareError(a: LuaValue, b: LuaValue, site: Site | undefined): LuaError {
  const left = typeOf(a);
  const right = typeOf(b);
  if (left === right) return errorAt(site, `attempt to compare two ${left} values`);
  return errorAt(site, `attempt to compare ${left} with ${right}`);
}

function isTrue(value: LuaValue): boolean {
  return value !== undefined && value !== false;
}

/** A value of a numeric `for`. */
export function loopNumber(value: LuaValue, what: string, site: Site): number {
  const number = toNumber(value);
  if (number === undefined) throw errorAt(site, `'for' ${what} must be a number`);
  return number;
}

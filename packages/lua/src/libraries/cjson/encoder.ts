// Hot path: `cjson.encode`.

import { callError } from '../../errors.ts';
import { typeOf } from '../../runtime/metatables.ts';
import { countSteps } from '../../runtime/steps.ts';
import { toGeneral } from '../../strings/decimals.ts';
import { formatNumber } from '../../strings/numbers.ts';
import { LuaTable } from '../../table.ts';
import { NULL_POINTER } from '../../userdata.ts';
import type { LuaValue } from '../../values.ts';
import { RESULTS_MAX } from '../library.ts';
import { convertInParts, TextBuilder } from '../long-strings.ts';
import type { CjsonOptions } from './options.ts';

const INT_MAX = 2 ** 31 - 1;
/** Longer strings are searched for characters to escape by a regular expression, which is slow to start. */
const SHORT_STRING = 40;

// biome-ignore lint/suspicious/noControlCharactersInRegex: JSON escapes them.
const ESCAPED = /["\\/\x00-\x1f\x7f]/;
const IS_ESCAPED = Uint8Array.from({ length: 256 }, (_, code) =>
  ESCAPED.test(String.fromCharCode(code)) ? 1 : 0,
);

/** A table that is being written, inside others. */
interface Level {
  readonly table: LuaTable;
  /** The length of an array; 0 for objects. */
  readonly length: number;
  /** The last key that was written: a number for arrays, a cursor of the table for objects. */
  cursor: number;
  readonly outer: Level | null;
  readonly depth: number;
  /** Values that the C library has on its stack at this point. */
  readonly held: number;
}

/** The JSON text of a value. Tables are kept in a list and not on the stack, so any depth is safe. */
export function encode(root: LuaValue, options: CjsonOptions): string {
  const text = new TextBuilder();
  let value = root;
  /** The comma and the key before the value. */
  let prefix = '';
  let level: Level | null = null;
  for (;;) {
    countSteps(1);
    if (value instanceof LuaTable) {
      level = openLevel(value, level, options);
      text.add(prefix + (level.length > 0 ? '[' : '{'));
    } else {
      text.add(prefix + leafText(value, options));
    }

    // The next value of the innermost table. Tables that have none end.
    for (;;) {
      if (level === null) return text.toString();
      const { table, length, cursor } = level;
      if (length > 0) {
        if (cursor < length) {
          level.cursor = cursor + 1;
          prefix = cursor > 0 ? ',' : '';
          value = table.get(cursor + 1);
          break;
        }
        text.add(']');
      } else {
        const next = table.advance(cursor);
        if (next !== 0) {
          level.cursor = next;
          prefix = keyText(table.keyAt(next), options);
          if (cursor !== 0) prefix = `,${prefix}`;
          value = table.valueAt(next);
          break;
        }
        text.add('}');
      }
      level = level.outer;
    }
  }
}

function openLevel(table: LuaTable, outer: Level | null, options: CjsonOptions): Level {
  const depth = outer === null ? 1 : outer.depth + 1;
  // An array has one value on C's stack, an object also its key.
  const held = outer === null ? 1 : outer.held + (outer.length > 0 ? 1 : 2);
  if (depth > options.encodeDepthMax || held + 3 > RESULTS_MAX) {
    throw callError(`Cannot serialise, excessive nesting (${depth})`);
  }
  return { table, length: arrayLength(table, options), cursor: 0, outer, depth, held };
}

/** The largest key if all are positive integers; 0 for a table that becomes an object, and for an empty one. */
function arrayLength(table: LuaTable, options: CjsonOptions): number {
  const { items } = table;
  let largest = items.length;
  let count = 0;
  for (let at = table.advance(items.length); at !== 0; at = table.advance(at)) {
    const key = table.keyAt(at);
    if (typeof key !== 'number' || key < 1 || !Number.isInteger(key)) return 0;
    // C converts the key to 32 bits. What is too large becomes the smallest number.
    if (key > largest) largest = key > INT_MAX ? -INT_MAX - 1 : key;
    count++;
  }
  if (largest <= options.sparseSafeLength || options.sparseRatio === 0) return Math.max(largest, 0);
  for (let i = 0; i < items.length; i++) if (items[i] !== undefined) count++;
  if (largest <= count * options.sparseRatio) return largest;
  if (!options.sparseAsObject) throw failure(table, 'excessively sparse array');
  return 0;
}

function leafText(value: LuaValue, options: CjsonOptions): string {
  switch (typeof value) {
    case 'string':
      return quote(value);
    case 'number':
      return numberText(value, options);
    case 'boolean':
      return value ? 'true' : 'false';
    default:
      if (value === undefined || value === NULL_POINTER) return 'null';
      throw failure(value, 'type not supported');
  }
}

function keyText(key: LuaValue, options: CjsonOptions): string {
  if (typeof key === 'string') return `${quote(key)}:`;
  if (typeof key === 'number') return `"${numberText(key, options)}":`;
  throw failure(key, 'table key must be a number or string');
}

function numberText(value: number, { precision, encodeInvalidNumbers }: CjsonOptions): string {
  if (!Number.isFinite(value)) {
    if (encodeInvalidNumbers === 'off') throw failure(value, 'must not be NaN or Inf');
    if (encodeInvalidNumbers === 'null') return 'null';
    if (Number.isNaN(value)) return 'nan';
  } else if (precision !== 14) {
    const isNegative = value < 0 || Object.is(value, -0);
    return (isNegative ? '-' : '') + toGeneral(Math.abs(value), precision);
  }
  return formatNumber(value);
}

function quote(text: string): string {
  if (text.length > SHORT_STRING) return ESCAPED.test(text) ? escapeText(text) : `"${text}"`;
  for (let i = 0; i < text.length; i++) {
    if (IS_ESCAPED[text.charCodeAt(i)] === 1) return escapeText(text);
  }
  return `"${text}"`;
}

/** Like JSON.stringify, which leaves two of the characters alone. */
function escapeText(text: string): string {
  const escaped = convertInParts(text, (part) =>
    JSON.stringify(part).slice(1, -1).replaceAll('/', '\\/').replaceAll('\x7f', '\\u007f'),
  );
  return `"${escaped}"`;
}

function failure(value: LuaValue, reason: string): Error {
  return callError(`Cannot serialise ${typeOf(value)}: ${reason}`);
}

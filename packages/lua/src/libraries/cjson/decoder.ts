// Hot path: `cjson.decode`.

import { callError } from '../../errors.ts';
import { beforeGrowth } from '../../runtime/growth.ts';
import { charge } from '../../runtime/memory.ts';
import { countSteps } from '../../runtime/steps.ts';
import { beforeZero } from '../../strings/bytes.ts';
import { decimalEnd, endOfNumber, numberOf, readDecimal } from '../../strings/numbers.ts';
import { LuaTable, NO_ITEMS } from '../../table.ts';
import { NULL_POINTER } from '../../userdata.ts';
import type { LuaValue } from '../../values.ts';
import { RESULTS_MAX } from '../library.ts';
import type { CjsonOptions } from './options.ts';
import type { Shape, Shapes } from './shapes.ts';
import { describeToken, isInvalidNumber, scanString } from './tokens.ts';

/** For the limit of memory. */
const VALUE_BYTES = 8;

const TAB = 9;
const NEWLINE = 10;
const RETURN = 13;
const SPACE = 32;
const QUOTE = 34;
const COMMA = 44;
const MINUS = 45;
const ZERO = 48;
const NINE = 57;
const COLON = 58;
const LEFT_BRACKET = 91;
const BACKSLASH = 92;
const RIGHT_BRACKET = 93;
const LEFT_BRACE = 123;
const RIGHT_BRACE = 125;

/** An array or object that is being read, inside others. */
interface Level {
  /** The items of an array, or the values of the fields of {@link shape}. */
  readonly values: LuaValue[];
  /** The keys of an object; null for arrays. */
  shape: Shape | null;
  /** The table of an object whose keys are not shared with others. */
  table: LuaTable | null;
  /** The key of the next value of {@link table}. */
  key: string;
  readonly outer: Level | null;
  readonly depth: number;
  /** Values that the C library has on its stack at this point. */
  readonly held: number;
}

/** Reads one JSON text. Tables are kept in a list and not on the stack, so any depth is safe. */
export class Decoder {
  readonly #source: string;
  readonly #options: CjsonOptions;
  readonly #shapes: Shapes;
  #at = 0;
  #level: Level | null = null;

  constructor(text: string, options: CjsonOptions, shapes: Shapes) {
    this.#source = beforeZero(text);
    this.#options = options;
    this.#shapes = shapes;
  }

  decode(): LuaValue {
    charge(this.#source.length);
    for (;;) {
      let value = this.#readValue();
      while (value !== undefined) {
        if (this.#level === null) {
          if (!Number.isNaN(this.#skipBlanks())) throw this.#expected('the end');
          return value;
        }
        value = this.#addValue(this.#level, value);
      }
    }
  }

  /** Reads a value up to its end, or opens a table that has values and returns undefined. */
  #readValue(): LuaValue {
    countSteps(1);
    const code = this.#skipBlanks();
    if (code === QUOTE) return this.#readString('value');
    if (code === MINUS || (code >= ZERO && code <= NINE)) return this.#readNumber();
    if (code === LEFT_BRACE) {
      const level = this.#open(this.#shapes.empty);
      return this.#skipBlanks() === RIGHT_BRACE ? this.#close(level) : this.#readKey(level);
    }
    if (code === LEFT_BRACKET) {
      const level = this.#open(null);
      return this.#skipBlanks() === RIGHT_BRACKET ? this.#close(level) : undefined;
    }
    return this.#readWord();
  }

  #open(shape: Shape | null): Level {
    this.#at++;
    const outer = this.#level;
    const depth = outer === null ? 1 : outer.depth + 1;
    // An array has one value on C's stack, an object also its key.
    const held = (outer === null ? 1 : outer.held) + (shape === null ? 1 : 2);
    if (depth > this.#options.decodeDepthMax || held >= RESULTS_MAX) {
      throw callError(`Found too many nested data structures (${depth}) at character ${this.#at}`);
    }
    this.#level = { values: [], shape, table: null, key: '', outer, depth, held };
    return this.#level;
  }

  #close(level: Level): LuaTable {
    this.#at++;
    this.#level = level.outer;
    return level.table ?? tableOf(level);
  }

  /** Adds a value to the innermost table, and returns the table if it ends here. */
  #addValue(level: Level, value: LuaValue): LuaValue {
    if (level.table === null) {
      beforeGrowth(level.values.push(value), VALUE_BYTES);
    } else level.table.set(level.key, value);
    const code = this.#skipBlanks();
    const isArray = level.shape === null;
    if (code === (isArray ? RIGHT_BRACKET : RIGHT_BRACE)) return this.#close(level);
    if (code !== COMMA)
      throw this.#expected(isArray ? 'comma or array end' : 'comma or object end');
    this.#at++;
    return isArray ? undefined : this.#readKey(level);
  }

  #readKey(level: Level): undefined {
    if (this.#skipBlanks() !== QUOTE) throw this.#expected('object key string');
    const expected = level.shape!.expected;
    if (expected !== null && level.table === null && this.#isNext(expected.token)) {
      this.#at += expected.token.length + 1;
      level.shape = expected;
    } else this.#addKey(level, this.#readString('object key string'));
    if (this.#skipBlanks() !== COLON) throw this.#expected('colon');
    this.#at++;
  }

  /** Whether the string that begins here has this text. */
  #isNext(token: string): boolean {
    const source = this.#source;
    const start = this.#at + 1;
    if (start + token.length > source.length) return false;
    for (let i = 0; i < token.length; i++) {
      if (source.charCodeAt(start + i) !== token.charCodeAt(i)) return false;
    }
    return true;
  }

  #addKey(level: Level, key: string): void {
    level.key = key;
    if (level.table !== null) return;
    const shape = level.shape!.followedBy(key);
    if (shape !== null) level.shape = shape;
    else {
      this.#shapes.miss();
      level.table = tableOf(level);
    }
  }

  #readString(expected: string): string {
    const source = this.#source;
    const start = this.#at + 1;
    for (let end = start; end < source.length; end++) {
      const code = source.charCodeAt(end);
      if (code === QUOTE) {
        this.#at = end + 1;
        return source.slice(start, end);
      }
      if (code === BACKSLASH) break;
    }
    const { text, end, problem } = scanString(source, start);
    if (problem !== null) throw this.#expected(expected);
    this.#at = end;
    return text;
  }

  #readNumber(): number {
    const value = this.#options.decodeInvalidNumbers
      ? readDecimal(this.#source, this.#at)
      : Number.NaN;
    if (Number.isNaN(value)) return this.#readUnusualNumber();
    this.#at = decimalEnd;
    return value;
  }

  /** Numbers that {@link readDecimal} does not know, or that have to be checked. */
  #readUnusualNumber(): number {
    const source = this.#source;
    const start = this.#at;
    const end = endOfNumber(source, start);
    const isRefused = !this.#options.decodeInvalidNumbers && isInvalidNumber(source, start);
    if (end === start || isRefused) throw this.#expected('value');
    this.#at = end;
    return numberOf(source.slice(start, end));
  }

  #readWord(): LuaValue {
    if (this.#skipWord('true')) return true;
    if (this.#skipWord('false')) return false;
    if (this.#skipWord('null')) return NULL_POINTER;
    const isNumber = isInvalidNumber(this.#source, this.#at);
    if (!isNumber || !this.#options.decodeInvalidNumbers) throw this.#expected('value');
    return this.#readUnusualNumber();
  }

  #skipWord(word: string): boolean {
    if (!this.#source.startsWith(word, this.#at)) return false;
    this.#at += word.length;
    return true;
  }

  /** The next character that is not blank; NaN at the end. */
  #skipBlanks(): number {
    const source = this.#source;
    for (; this.#at < source.length; this.#at++) {
      const code = source.charCodeAt(this.#at);
      if (code !== SPACE && code !== NEWLINE && code !== RETURN && code !== TAB) return code;
    }
    return Number.NaN;
  }

  #expected(what: string): Error {
    const found = describeToken(this.#source, this.#at, this.#options);
    return callError(`Expected ${what} but found ${found}`);
  }
}

function tableOf({ shape, values }: Level): LuaTable {
  return shape === null ? new LuaTable(values) : new LuaTable(NO_ITEMS, shape.keys, values);
}

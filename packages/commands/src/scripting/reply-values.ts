// Hot path: the reply of a command as a Lua value, read from its bytes. No object stands between the two.
//
// | reply | Lua |
// |---|---|
// | integer | number |
// | string | string |
// | status | `{ok = text}` |
// | error | `{err = text, ignore_error_stats_update = true}`, because the error has been counted already |
// | array | table |
// | null in RESP2 | false |
// | null in RESP3 | nil |
// | map, set, double, big number, verbatim text | `{map = {...}}`, `{set = {...}}`, `{double = 1.5}`, `{big_number = '1'}`, `{verbatim_string = {...}}` |
// | boolean | boolean |

import { chargeMemory, LuaTable, type LuaValue, requireMemory } from '@slotmesh/lua';
import { latin1 } from '../bytes/bytes.ts';
import { luaText, TEXT_OVERHEAD_BYTES } from './long-text.ts';

const CR = 0x0d;
const MINUS = 0x2d;
const ZERO = 0x30;
const TRUE = 0x74;
/** Numbers with more digits are not exact while they are added up digit by digit. */
const EXACT_DIGITS = 15;
/** What an item takes in an array that is copied while it grows. */
const ITEM_BYTES = 20;

/** Reads one reply after the other. The bytes are replies of this server, so they are not checked. */
export class ReplyValues {
  /** The reply that was read last is an error. */
  isError = false;
  #bytes: Uint8Array = new Uint8Array(0);
  #at = 0;

  /** The reply at `bytes[start]`. */
  read(bytes: Uint8Array, start: number): LuaValue {
    this.#bytes = bytes;
    this.#at = start;
    this.isError = bytes[start] === MINUS;
    return this.#next();
  }

  /** As {@link read} if the reply is an error. Other replies are nil. */
  readError(bytes: Uint8Array, start: number): LuaValue {
    this.isError = bytes[start] === MINUS;
    return this.isError ? this.read(bytes, start) : undefined;
  }

  /** Where the reply that was read last ends. */
  get end(): number {
    return this.#at;
  }

  #next(): LuaValue {
    switch (this.#bytes[this.#at++]) {
      case 0x24: // $
        return this.#string();
      case 0x3a: // :
        return this.#integer();
      case 0x2a: // *
        return this.#array();
      case 0x2b: // +
        return tableOf('ok', this.#line());
      case 0x2d: // -
        return errorTable(this.#line());
      case 0x5f: // _
        this.#at += 2;
        return undefined;
      case 0x23: // #
        this.#at += 3;
        return this.#bytes[this.#at - 3] === TRUE;
      case 0x2c: // ,
        return tableOf('double', doubleOf(this.#line()));
      case 0x25: // %
        return tableOf('map', this.#map());
      case 0x7e: // ~
        return tableOf('set', this.#set());
      case 0x3d: // =
        return tableOf('verbatim_string', this.#verbatim());
      case 0x28: // (
        return tableOf('big_number', this.#line());
      case 0x3e: // >
        return this.#array();
      case 0x7c: // |
        // Scripts do not see attributes.
        this.#map();
        return this.#next();
      default:
        throw new RangeError('a reply of a command begins with an unknown type');
    }
  }

  /** What stands before the end of the line. */
  #line(): string {
    const start = this.#at;
    const end = this.#bytes.indexOf(CR, start);
    this.#at = end + 2;
    return latin1(this.#bytes, start, end);
  }

  #integer(): number {
    const bytes = this.#bytes;
    const start = this.#at;
    if (bytes[start + 1] === CR) {
      this.#at = start + 3;
      return bytes[start] - ZERO;
    }
    const isNegative = bytes[start] === MINUS;
    let at = isNegative ? start + 1 : start;
    let value = 0;
    for (; bytes[at] !== CR; at++) value = value * 10 + bytes[at] - ZERO;
    this.#at = at + 2;
    if (at - start > EXACT_DIGITS) return Number(latin1(bytes, start, at));
    return isNegative ? -value : value;
  }

  #string(): string | false {
    const length = this.#integer();
    if (length < 0) return false;
    const start = this.#at;
    this.#at = start + length + 2;
    chargeMemory(length + TEXT_OVERHEAD_BYTES);
    return luaText(this.#bytes, start, start + length);
  }

  #array(): LuaTable | false {
    const length = this.#integer();
    if (length < 0) return false;
    requireMemory(length * ITEM_BYTES);
    const items: LuaValue[] = [];
    let hasNil = false;
    for (let i = 0; i < length; i++) {
      const item = this.#next();
      if (item === undefined) hasNil = true;
      items.push(item);
    }
    // Valkey makes room for all items first, which decides the border that `#` finds.
    return hasNil ? new LuaTable().reserve(length, 0).fill(items) : new LuaTable(items);
  }

  #map(): LuaTable {
    const table = new LuaTable();
    for (let left = this.#integer(); left > 0; left--) {
      const key = this.#next();
      table.set(key, this.#next());
    }
    return table;
  }

  #set(): LuaTable {
    const table = new LuaTable();
    for (let left = this.#integer(); left > 0; left--) table.set(this.#next(), true);
    return table;
  }

  /** `txt:` stands before the text. */
  #verbatim(): LuaTable {
    const text = this.#string() as string;
    const table = tableOf('string', text.slice(4));
    table.set('format', text.slice(0, 3));
    return table;
  }
}

function tableOf(field: string, value: LuaValue): LuaTable {
  const table = new LuaTable();
  table.set(field, value);
  return table;
}

/** What `redis.pcall` gives for an error reply. */
export function errorTable(text: string): LuaTable {
  const table = tableOf('err', errorText(text));
  table.set('ignore_error_stats_update', true);
  return table;
}

/** An error with its code: what stands before the first blank, else `ERR`. */
export function errorText(text: string): string {
  const blank = text.indexOf(' ');
  const message = text.slice(blank + 1).replace(/^[\r\n]+|[\r\n]+$/g, '');
  return `${blank < 0 ? 'ERR' : text.slice(0, blank)} ${message}`;
}

function doubleOf(text: string): number {
  if (text === 'inf') return Number.POSITIVE_INFINITY;
  return text === '-inf' ? Number.NEGATIVE_INFINITY : Number(text);
}

// Hot path: a Lua value as the reply to the client that ran the script. Reads tables without their metatables, as Redis does.
//
// | Lua | reply |
// |---|---|
// | string | string |
// | number | integer, cut towards zero |
// | true, false | 1 and null; after `redis.setresp(3)` booleans |
// | `{err = text}`, `{ok = text}` | error, status |
// | `{double = 1.5}`, `{big_number = '1'}`, `{verbatim_string = {...}}`, `{map = {...}}`, `{set = {...}}` | what they say |
// | any other table | array of the values before the first nil |
// | everything else | null |

import { LuaTable, type LuaValue } from '@slotmesh/lua';
import type { ReplyWriter } from '@slotmesh/resp';
import { latin1Bytes } from '../bytes/bytes.ts';
import { writeError } from '../data/context.ts';
import type { CommandContext } from '../engine/context.ts';

/**
 * redis-server gives up where its Lua stack is full. These are the slots that it has there and those that a value takes, so both
 * servers end a table that contains itself at the same depth.
 */
const SLOTS_MAX = 7996;
const FIRST_SLOT = 2;
/** Tables that contain others several times can stand for any number of bytes. */
const REPLY_BYTES_MAX: number = 512 * 1024 * 1024;

/** Errors, statuses and lines of the log are cut, because they are copied on the heap several times. */
export const LINE_LENGTH_MAX: number = 1024 * 1024;
const INT64_MIN = -(2n ** 63n);
const INT64_LIMIT = 2 ** 63;
const INT32_MAX = 2 ** 31 - 1;

/** A table whose values are being written. */
interface Level {
  readonly table: LuaTable;
  readonly kind: 'array' | 'map' | 'set';
  /** The stack slot of the table. */
  readonly slot: number;
  /** The length of an array. */
  readonly length: number;
  /** Of an array: how many values are written. Else the cursor of the last key that is written. */
  cursor: number;
  /** The key of a map is written, and its value is not. */
  lacksValue: boolean;
}

export class ValueReplies {
  /** The innermost one last. */
  readonly #levels: Level[] = [];
  #hasTypes = false;

  /** Answers the client of the context. `hasTypes`: the script has called `redis.setresp(3)`. */
  write(context: CommandContext, value: LuaValue, hasTypes: boolean): void {
    const { reply } = context.session;
    if (!(value instanceof LuaTable)) {
      writeScalar(reply, value, hasTypes);
      return;
    }
    const before = reply.length;
    this.#hasTypes = hasTypes;
    const levels = this.#levels;
    this.#table(context, reply, value, FIRST_SLOT);
    while (levels.length > 0) {
      this.#writeNext(context, reply, levels[levels.length - 1]);
      if (reply.length - before > REPLY_BYTES_MAX) {
        levels.length = 0;
        reply.truncate(before);
        context.error('ERR the reply of the script is too large');
      }
    }
  }

  /** Writes the next value of the innermost table, or ends that table. */
  #writeNext(context: CommandContext, reply: ReplyWriter, level: Level): void {
    const { table, kind, slot } = level;
    if (kind === 'array') {
      if (level.cursor === level.length) this.#levels.pop();
      else this.#value(context, reply, table.get(++level.cursor), slot + 1);
    } else if (level.lacksValue) {
      level.lacksValue = false;
      this.#value(context, reply, table.valueAt(level.cursor), slot + 3);
    } else {
      level.cursor = table.advance(level.cursor);
      level.lacksValue = kind === 'map';
      if (level.cursor === 0) this.#levels.pop();
      else this.#value(context, reply, table.keyAt(level.cursor), slot + (kind === 'map' ? 4 : 3));
    }
  }

  #value(context: CommandContext, reply: ReplyWriter, value: LuaValue, slot: number): void {
    if (slot > SLOTS_MAX) context.error('ERR reached lua stack limit');
    else if (value instanceof LuaTable) this.#table(context, reply, value, slot);
    else writeScalar(reply, value, this.#hasTypes);
  }

  #table(context: CommandContext, reply: ReplyWriter, table: LuaTable, slot: number): void {
    if (table.advance(table.length) === 0) {
      this.#open(reply, table, 'array', slot);
      return;
    }
    const error = table.get('err');
    const status = table.get('ok');
    const double = table.get('double');
    const bigNumber = table.get('big_number');
    const verbatim = table.get('verbatim_string');
    const map = table.get('map');
    const set = table.get('set');
    if (typeof error === 'string') {
      answerError(context, error, isCounted(table));
    } else if (typeof status === 'string') writeStatus(reply, status);
    else if (typeof double === 'number') reply.double(double);
    else if (typeof bigNumber === 'string') writeBigNumber(reply, bigNumber);
    else if (verbatim instanceof LuaTable && writeVerbatim(reply, verbatim)) return;
    else if (map instanceof LuaTable) this.#open(reply, map, 'map', slot);
    else if (set instanceof LuaTable) this.#open(reply, set, 'set', slot);
    else this.#open(reply, table, 'array', slot);
  }

  #open(reply: ReplyWriter, table: LuaTable, kind: Level['kind'], slot: number): void {
    let length = 0;
    if (kind === 'array') {
      while (table.get(length + 1) !== undefined) length++;
      reply.array(length);
    } else {
      for (let at = table.advance(0); at !== 0; at = table.advance(at)) length++;
      reply[kind](length);
    }
    this.#levels.push({ table, kind, slot, length, cursor: 0, lacksValue: false });
  }
}

/** The keys of a table, in the order in which `next` gives them. */
export function keysOf(table: LuaTable): LuaValue[] {
  const keys: LuaValue[] = [];
  for (let key = table.next(undefined); key !== undefined && key !== null; key = table.next(key)) {
    keys.push(key);
  }
  return keys;
}

function writeScalar(reply: ReplyWriter, value: LuaValue, hasTypes: boolean): void {
  if (typeof value === 'string') reply.latin1(value);
  else if (typeof value === 'number') writeInteger(reply, value);
  else if (typeof value !== 'boolean') reply.null();
  else if (hasTypes) reply.boolean(value);
  else if (value) reply.integer(1);
  else reply.null();
}

/** As the C servers convert a double: what does not fit is the smallest integer. */
function writeInteger(reply: ReplyWriter, value: number): void {
  const whole = Math.trunc(value);
  if (Math.abs(whole) <= INT32_MAX) reply.integer(whole + 0);
  else if (Math.abs(whole) < INT64_LIMIT) reply.integer(BigInt(whole));
  else reply.integer(INT64_MIN);
}

/** Answers with an error of a script. `isCounted`: it was counted already, when a command answered with it. */
export function answerError(context: CommandContext, text: string, isCounted: boolean): void {
  const line = oneLine(textBeforeZero(text).replace(/[\r\n]+$/, ''));
  if (!isCounted) {
    context.error(line);
    return;
  }
  context.failed = true;
  writeError(context.session.reply, line);
}

/** Whether an error was counted when a command answered with it. */
export function isCounted(error: LuaValue): boolean {
  return error instanceof LuaTable && error.get('ignore_error_stats_update') === true;
}

function writeStatus(reply: ReplyWriter, status: string): void {
  if (status === 'OK') reply.simple(status);
  else reply.raw(latin1Bytes(`+${oneLine(textBeforeZero(status))}\r\n`));
}

function writeBigNumber(reply: ReplyWriter, digits: string): void {
  const text = oneLine(digits.slice(0, LINE_LENGTH_MAX));
  if (reply.protocol === 3) reply.raw(latin1Bytes(`(${text}\r\n`));
  else reply.latin1(text);
}

/** False if the table does not hold such a text. The format has three characters, with blanks where some are missing. */
function writeVerbatim(reply: ReplyWriter, table: LuaTable): boolean {
  const format = table.get('format');
  const text = table.get('string');
  if (typeof format !== 'string' || typeof text !== 'string') return false;
  if (reply.protocol === 3) {
    const kind = textBeforeZero(format).slice(0, 3).padEnd(3);
    // To join the parts would copy the text on the heap.
    for (const part of [`=${text.length + 4}\r\n${kind}:`, text, '\r\n'])
      reply.raw(latin1Bytes(part));
  } else reply.latin1(text);
  return true;
}

/** What a C string has of the text, cut to the length of a line. */
export function textBeforeZero(text: string): string {
  const zero = text.indexOf('\0');
  return text.slice(0, zero < 0 ? LINE_LENGTH_MAX : Math.min(zero, LINE_LENGTH_MAX));
}

function oneLine(text: string): string {
  return text.replace(/[\r\n]/g, ' ');
}

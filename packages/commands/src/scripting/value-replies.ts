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
import { type CommandContext, writeError } from '../engine/context.ts';

/**
 * redis-server gives up where its Lua stack is full. These are the slots that it has there and those that a value takes, so both
 * servers end a table that contains itself at the same depth.
 */
const SLOTS_MAX = 7996;
const FIRST_SLOT = 2;
/** Tables that contain others several times can stand for any number of bytes. */
const REPLY_BYTES_MAX: number = 512 * 1024 * 1024;

const INT64_MIN = -(2n ** 63n);
const INT64_LIMIT = 2 ** 63;
const INT32_MAX = 2 ** 31 - 1;

export class ValueReplies {
  /** Values that are still to be written, the next one last, and the stack slot of each. */
  readonly #values: LuaValue[] = [];
  readonly #slots: number[] = [];
  #hasTypes = false;
  /** The reply is too large when the writer has more bytes. */
  #lengthMax = 0;

  /** Answers the client of the context. `hasTypes`: the script has called `redis.setresp(3)`. */
  write(context: CommandContext, value: LuaValue, hasTypes: boolean): void {
    const { reply } = context.session;
    if (!(value instanceof LuaTable)) {
      writeScalar(reply, value, hasTypes);
      return;
    }
    const before = reply.length;
    this.#hasTypes = hasTypes;
    this.#lengthMax = before + REPLY_BYTES_MAX;
    this.#push(value, FIRST_SLOT);
    while (this.#values.length > 0) {
      const next = this.#values.pop();
      const slot = this.#slots.pop()!;
      if (slot > SLOTS_MAX) context.error('ERR reached lua stack limit');
      else if (next instanceof LuaTable) this.#table(context, reply, next, slot);
      else writeScalar(reply, next, this.#hasTypes);
      if (reply.length > this.#lengthMax) {
        this.#values.length = 0;
        this.#slots.length = 0;
        reply.truncate(before);
        context.error('ERR the reply of the script is too large');
      }
    }
  }

  #push(value: LuaValue, slot: number): void {
    this.#values.push(value);
    this.#slots.push(slot);
  }

  #table(context: CommandContext, reply: ReplyWriter, table: LuaTable, slot: number): void {
    if (table.advance(table.length) === 0) {
      this.#array(reply, table, slot);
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
    else if (map instanceof LuaTable) this.#map(reply, map, slot);
    else if (set instanceof LuaTable) this.#set(reply, set, slot);
    else this.#array(reply, table, slot);
  }

  #array(reply: ReplyWriter, table: LuaTable, slot: number): void {
    let length = 0;
    while (table.get(length + 1) !== undefined) length++;
    reply.array(length);
    // Values before the first table need not wait.
    let written = 0;
    for (; written < length && slot < SLOTS_MAX && reply.length <= this.#lengthMax; written++) {
      const value = table.get(written + 1);
      if (value instanceof LuaTable) break;
      writeScalar(reply, value, this.#hasTypes);
    }
    for (let i = length; i > written; i--) this.#push(table.get(i), slot + 1);
  }

  #map(reply: ReplyWriter, map: LuaTable, slot: number): void {
    const keys = keysOf(map);
    reply.map(keys.length);
    for (let i = keys.length - 1; i >= 0; i--) {
      this.#push(map.get(keys[i]), slot + 3);
      this.#push(keys[i], slot + 4);
    }
  }

  #set(reply: ReplyWriter, set: LuaTable, slot: number): void {
    const members = keysOf(set);
    reply.set(members.length);
    for (let i = members.length - 1; i >= 0; i--) this.#push(members[i], slot + 3);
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
  const text = oneLine(digits);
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
    reply.raw(latin1Bytes(`=${text.length + 4}\r\n${kind}:${text}\r\n`));
  } else reply.latin1(text);
  return true;
}

/** What a C string has of the text. */
export function textBeforeZero(text: string): string {
  const zero = text.indexOf('\0');
  return zero < 0 ? text : text.slice(0, zero);
}

function oneLine(text: string): string {
  return text.replace(/[\r\n]/g, ' ');
}

// Hot path: `cmsgpack.unpack`.

import { callError, LuaError } from '../../errors.ts';
import { countSteps } from '../../runtime/steps.ts';
import { floatAt, integerAt } from '../../strings/bytes.ts';
import { LuaTable } from '../../table.ts';
import type { LuaValue } from '../../values.ts';
import { RESULTS_MAX } from '../library.ts';

/** A table that is being read, inside others. */
interface Level {
  readonly table: LuaTable;
  readonly isMap: boolean;
  /** Values that are still to come: two for each field of a map. */
  missing: number;
  /** The last key: of an array the number of items so far, of a map the key whose value comes next. */
  key: LuaValue;
  readonly outer: Level | null;
  /** Values that the C library has on its stack at this point. */
  readonly held: number;
}

/** Reads values that follow each other. Tables are kept in a list and not on the stack, so any depth is safe. */
export class Decoder {
  readonly #data: string;
  #level: Level | null = null;
  /** Where the next value begins. */
  position: number;

  constructor(data: string, position: number) {
    this.#data = data;
    this.position = position;
  }

  get isAtEnd(): boolean {
    return this.position === this.#data.length;
  }

  /** Reads one value. `held` is the number of arguments and results that the C function has on its stack. */
  read(held: number): LuaValue {
    for (;;) {
      countSteps(1);
      let value = this.#readValue(held);
      // Null stands for a table that has values.
      while (value !== null) {
        if (this.#level === null) return value;
        value = this.#addValue(this.#level, value);
      }
    }
  }

  /** Adds a value to the innermost table. Returns the table if it ends here, and null if not. */
  #addValue(level: Level, value: LuaValue): LuaTable | null {
    const { table } = level;
    level.missing--;
    if (!level.isMap) {
      level.key = (level.key as number) + 1;
      table.set(level.key, value);
    } else if (level.missing % 2 === 1) level.key = value;
    else {
      if (level.key === undefined) throw new LuaError('table index is nil');
      if (Number.isNaN(level.key)) throw new LuaError('table index is NaN');
      table.set(level.key, value);
    }
    if (level.missing > 0) return null;
    this.#level = level.outer;
    return table;
  }

  #readValue(heldByCaller: number): LuaValue | null {
    const level = this.#level;
    const held = level === null ? heldByCaller : level.held + heldInside(level);
    this.#need(0, 1);
    if (held + 1 > RESULTS_MAX) {
      const advice = 'too many return values at once; use unpack_one or unpack_limit instead.';
      throw callError(`stack overflow (${advice})`);
    }
    const code = this.#data.charCodeAt(this.position);
    if (code <= 0x7f) return this.#skip(1, code);
    if (code >= 0xe0) return this.#skip(1, code - 256);
    if (code <= 0x8f) return this.#open(code & 15, true, 0, held);
    if (code <= 0x9f) return this.#open(code & 15, false, 0, held);
    if (code <= 0xbf) return this.#readString(0, code & 31);
    return this.#readLong(code, held);
  }

  /** Values whose first byte tells only their kind. */
  #readLong(code: number, held: number): LuaValue | null {
    switch (code) {
      case 0xc0:
        return this.#skip(1, undefined);
      case 0xc2:
      case 0xc3:
        return this.#skip(1, code === 0xc3);
      case 0xca:
      case 0xcb:
        return this.#readFloat(code === 0xca ? 4 : 8);
      case 0xcc:
      case 0xcd:
      case 0xce:
        return this.#readInteger(1 << (code - 0xcc), false);
      // C takes unsigned integers of 64 bits for signed ones.
      case 0xcf:
        return this.#readInteger(8, true);
      case 0xd0:
      case 0xd1:
      case 0xd2:
      case 0xd3:
        return this.#readInteger(1 << (code - 0xd0), true);
      case 0xd9:
      case 0xda:
      case 0xdb: {
        const size = 1 << (code - 0xd9);
        return this.#readString(size, this.#lengthOf(size));
      }
      case 0xdc:
      case 0xdd:
      case 0xde:
      case 0xdf: {
        const size = code % 2 === 0 ? 2 : 4;
        return this.#open(this.#lengthOf(size), code >= 0xde, size, held);
      }
      default:
        throw callError('Bad data format in input.');
    }
  }

  #skip<T>(size: number, value: T): T {
    this.position += size;
    return value;
  }

  #need(offset: number, size: number): void {
    if (this.position + offset + size > this.#data.length) {
      throw callError('Missing bytes in input.');
    }
  }

  /** The length that follows the first byte. */
  #lengthOf(size: number): number {
    this.#need(1, size);
    return integerAt(this.#data, this.position + 1, size, BIG_ENDIAN);
  }

  #readInteger(size: number, isSigned: boolean): number {
    this.#need(1, size);
    const options = isSigned ? BIG_ENDIAN_SIGNED : BIG_ENDIAN;
    return this.#skip(size + 1, integerAt(this.#data, this.position + 1, size, options));
  }

  #readFloat(size: 4 | 8): number {
    this.#need(1, size);
    return this.#skip(size + 1, floatAt(this.#data, this.position + 1, size, false));
  }

  #readString(lengthSize: number, length: number): string {
    const start = this.position + 1 + lengthSize;
    this.#need(1 + lengthSize, length);
    return this.#skip(1 + lengthSize + length, this.#data.slice(start, start + length));
  }

  /** Begins a table. Returns it if it is empty. */
  #open(length: number, isMap: boolean, lengthSize: number, held: number): LuaTable | null {
    this.position += 1 + lengthSize;
    if (!isMap && held + 2 > RESULTS_MAX) {
      throw callError('stack overflow (in function mp_decode_to_lua_array)');
    }
    const table = new LuaTable();
    if (length === 0) return table;
    const missing = isMap ? 2 * length : length;
    const key = isMap ? undefined : 0;
    this.#level = { table, isMap, missing, key, outer: this.#level, held };
    return null;
  }
}

const BIG_ENDIAN = { littleEndian: false, isSigned: false };
const BIG_ENDIAN_SIGNED = { littleEndian: false, isSigned: true };

/** The table itself, and the key of the value that comes next. */
function heldInside({ isMap, missing }: Level): number {
  return isMap && missing % 2 === 0 ? 1 : 2;
}

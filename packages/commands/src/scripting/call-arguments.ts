// Hot path: the arguments of `redis.call` as bytes; bench in apps/node/bench/evalsha.bench.ts.
//
// To convert a string takes about 40 instructions per character. But a call site mostly passes the strings that it has passed before: its
// constants, and the same keys. So converted strings stay in a pool, and each site remembers where its arguments are. That is only a hint,
// which is checked, so the pool can be emptied at any time between two commands.

import { keySlotOfRange } from '@slotmesh/crc16-slots';
import type { LuaValue } from '@slotmesh/lua';
import { formatDouble } from '@slotmesh/resp';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import { PendingCommand } from '../engine/batch.ts';

/** The pool is emptied when it has more. */
const POOL_BYTES_MAX: number = 32 * 1024;
const POOL_TEXTS_MAX = 4096;
/** A short string may be a slice of a long one, and keep it alive. So the pool is emptied when scripts have had this much memory. */
const SCRIPT_BYTES_MAX: number = 4 * 1024 * 1024;
/** A power of two. Further arguments share the hints of the first ones. */
const HINTS = 16;
const KEY = 1;
const UNKNOWN_SLOT = -1;

/** A place in a program that calls commands. */
export class CallSite {
  /** The name of the command, if it is not among the arguments of the calls. */
  readonly name: string | null;
  /** By argument: the number that its text had in the pool. */
  readonly hints: number[] = new Array(HINTS).fill(0);

  constructor(name: string | null) {
    this.name = name;
  }
}

export class CallArguments {
  /** The latest command. It has the class of the commands of clients, because handlers are fastest if they meet only one. */
  readonly command: PendingCommand = new PendingCommand();
  readonly #pool = new CommandBuffer();
  /** By number in the pool: each text, and its slot if it has been needed. */
  readonly #texts: string[] = [];
  readonly #slots: number[] = [];
  /** The number of the latest command's first argument. The next commands of a script often have the same key. */
  #key = 0;
  #scriptBytes = 0;

  /** Sets {@link command}. Returns false if one of the values is neither a string nor a number. */
  set({ name, hints }: CallSite, values: readonly LuaValue[]): boolean {
    const { command } = this;
    const pool = this.#pool;
    if (pool.length > POOL_BYTES_MAX || pool.count > POOL_TEXTS_MAX) this.#empty();
    const first = name === null ? 0 : 1;
    const count = first + values.length;
    if (count > command.starts.length) {
      command.starts = new Int32Array(count);
      command.ends = new Int32Array(count);
    }
    const { starts, ends } = command;
    for (let i = 0; i < count; i++) {
      const value = i < first ? name : values[i - first];
      if (typeof value !== 'string' && typeof value !== 'number') return false;
      const text = typeof value === 'string' ? value : numberText(value);
      let number = hints[i & (HINTS - 1)];
      if (!this.#has(number, text)) {
        number = i === KEY && this.#has(this.#key, text) ? this.#key : this.#add(text);
        hints[i & (HINTS - 1)] = number;
      }
      if (i === KEY) this.#key = number;
      const start = pool.starts[number];
      starts[i] = start;
      ends[i] = start + text.length;
    }
    command.count = count;
    command.buffer = pool.buffer;
    return true;
  }

  /** The hash slot of argument `i` of {@link command}. */
  slotOf(i: number): number {
    const { buffer, starts, ends } = this.command;
    if (i !== KEY) return keySlotOfRange(buffer, starts[i], ends[i]);
    const slots = this.#slots;
    if (slots[this.#key] === UNKNOWN_SLOT) {
      slots[this.#key] = keySlotOfRange(buffer, starts[i], ends[i]);
    }
    return slots[this.#key];
  }

  /** To be called after each script, with the bytes of its arguments and of the memory that it has taken. */
  scriptEnded(bytes: number): void {
    this.#scriptBytes += bytes;
    if (this.#scriptBytes > SCRIPT_BYTES_MAX) this.#empty();
  }

  #has(number: number, text: string): boolean {
    return number < this.#texts.length && this.#texts[number] === text;
  }

  #add(text: string): number {
    this.#pool.word(text);
    this.#slots.push(UNKNOWN_SLOT);
    return this.#texts.push(text) - 1;
  }

  #empty(): void {
    this.command.buffer = this.#pool.clear().buffer;
    this.#texts.length = 0;
    this.#slots.length = 0;
    this.#scriptBytes = 0;
  }
}

/** As the C library prints it with `%.17g`. */
function numberText(value: number): string {
  return Number.isNaN(value) ? '-nan' : formatDouble(value);
}

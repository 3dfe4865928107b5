// Hot path: the arguments of `redis.call` as bytes; bench in apps/node/bench/evalsha.bench.ts.
//
// To convert a string takes about 40 instructions per character. But a call site mostly passes the strings that it has passed before: its
// constants, and the same keys. So each site keeps its last command, and only arguments that differ are converted. The bytes of all sites lie
// in one pool, which only grows until it is emptied as a whole.

import { keySlotOfRange } from '@slotmesh/crc16-slots';
import { LuaError, type LuaValue } from '@slotmesh/lua';
import type { Arguments } from '@slotmesh/resp';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import { PendingCommand } from '../engine/batch.ts';
import { numberText } from './number-text.ts';

/** The pool is emptied when it has more. */
const POOL_BYTES_MAX: number = 48 * 1024;
const POOL_TEXTS_MAX = 4096;
/** One string can stand for thousands of arguments. The default of `client-query-buffer-limit` allows a client this much. */
const COMMAND_BYTES_MAX = 2 ** 30;
/** A short string may be a slice of a long one, and keep it alive. So the pool is emptied when scripts have had this much memory. */
const SCRIPT_BYTES_MAX: number = 4 * 1024 * 1024;
/** A site does not keep room for more arguments. */
const KEPT_ARGUMENTS_MAX = 64;
/** Where most commands have their key. */
const KEY = 1;
/** Equal to no Lua string, whose characters are bytes. */
const NO_TEXT = '\u0100';
const UNKNOWN_SLOT = -1;

/** A place in a program that calls commands. */
export class CallSite {
  /** The name of the command, if it is not among the arguments of the calls. */
  readonly name: string | null;
  /**
   * The last command, null before the first. Its `slot` is that of argument 1. It has the class of the commands of clients, because handlers
   * are fastest if they meet only one.
   */
  command: PendingCommand | null = null;
  /** The arguments of {@link command} whose bytes are in the pool. */
  texts: string[] = [];

  constructor(name: string | null) {
    this.name = name;
  }
}

/** Converts the arguments of all call sites of a server. */
export class CallArguments {
  readonly #pool = new CommandBuffer();
  /** The sites that refer to the pool. */
  #sites: CallSite[] = [];
  /** The key that was converted last, where it is in the pool, and its slot. The next commands of a script often have the same one. */
  #key: string = NO_TEXT;
  #keyStart = 0;
  #keySlot: number = UNKNOWN_SLOT;
  #scriptBytes = 0;

  /** The command of a call, valid until the next one. Null if one of the values is neither a string nor a number. */
  commandOf(site: CallSite, values: readonly LuaValue[]): PendingCommand | null {
    const pool = this.#pool;
    if (this.#isFull) this.#empty();
    const first = site.name === null ? 0 : 1;
    const count = first + values.length;
    if (site.texts.length < count) this.#prepare(site, count);
    const { texts } = site;
    const command = site.command as PendingCommand;
    for (let i = first; i < count; i++) {
      const value = values[i - first];
      if (typeof value === 'string') {
        if (value !== texts[i]) this.#convert(site, i, value);
      } else if (typeof value === 'number') {
        const text = numberText(value);
        if (text !== texts[i]) this.#convert(site, i, text);
      } else return null;
    }
    command.count = count;
    if (command.buffer !== pool.buffer) command.buffer = pool.buffer;
    return command;
  }

  /** The hash slot of argument `i` of the latest command. */
  slotOf(command: PendingCommand, i: number): number {
    if (i === KEY && command.slot !== UNKNOWN_SLOT) return command.slot;
    const start = command.starts[i];
    const slot = keySlotOfRange(command.buffer, start, command.ends[i]);
    if (i !== KEY) return slot;
    command.slot = slot;
    if (start === this.#keyStart && command.ends[i] - start === this.#key.length)
      this.#keySlot = slot;
    return slot;
  }

  /** A script begins whose first key is `text`. Its bytes are argument `i` of the script's command, so they need no conversion. */
  expectKey(text: string, args: Arguments, i: number, slot: number): void {
    if (this.#isFull) this.#empty();
    this.#nextIsKey(text, slot);
    this.#pool.argument(args, i);
  }

  /** To be called after each script, with the bytes of its arguments and of the memory that it has taken. */
  scriptEnded(bytes: number): void {
    this.#scriptBytes += bytes;
    if (this.#scriptBytes > SCRIPT_BYTES_MAX) this.#empty();
  }

  get #isFull(): boolean {
    return this.#pool.length > POOL_BYTES_MAX || this.#pool.count > POOL_TEXTS_MAX;
  }

  /** Gives a site room for `count` arguments, none of which is converted but the name. */
  #prepare(site: CallSite, count: number): void {
    if (site.texts.length === 0) this.#sites.push(site);
    site.command ??= new PendingCommand();
    const { command, name } = site;
    if (command.starts.length < count) {
      command.starts = new Int32Array(count);
      command.ends = new Int32Array(count);
    }
    site.texts = [];
    while (site.texts.length < count) site.texts.push(NO_TEXT);
    if (name !== null) this.#convert(site, 0, name);
  }

  #convert(site: CallSite, i: number, text: string): void {
    const command = site.command as PendingCommand;
    const isNew = i !== KEY || text !== this.#key;
    const start = isNew ? this.#pool.length : this.#keyStart;
    if (start + text.length > COMMAND_BYTES_MAX)
      throw new LuaError('the arguments of the command are too large');
    if (i === KEY) {
      if (isNew) this.#nextIsKey(text, UNKNOWN_SLOT);
      command.slot = this.#keySlot;
    }
    if (isNew) this.#pool.word(text);
    site.texts[i] = text;
    command.starts[i] = start;
    command.ends[i] = start + text.length;
  }

  /** Notes that the next text in the pool is the latest key. */
  #nextIsKey(text: string, slot: number): void {
    this.#key = text;
    this.#keyStart = this.#pool.length;
    this.#keySlot = slot;
  }

  #empty(): void {
    const { buffer } = this.#pool.clear();
    for (const site of this.#sites) {
      if (site.texts.length > KEPT_ARGUMENTS_MAX) site.command = null;
      else (site.command as PendingCommand).buffer = buffer;
      site.texts = [];
    }
    this.#sites = [];
    this.#key = NO_TEXT;
    this.#scriptBytes = 0;
  }
}

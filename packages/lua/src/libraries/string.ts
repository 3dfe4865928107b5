// The library `string`.

import { argumentError, callError } from '../errors.ts';
import { made } from '../runtime/growth.ts';
import { journal } from '../runtime/journal.ts';
import { requireRoom } from '../runtime/memory.ts';
import { textOfBytes } from '../strings/bytes.ts';
import { addCaptures, captureOf, matchStart, runsOf, search } from '../strings/matching.ts';
import { type Pattern, patternOf } from '../strings/patterns.ts';
import type { LuaTable } from '../table.ts';
import { type LuaFunction, type LuaResults, type LuaValue, NOTHING } from '../values.ts';
import {
  integerArgument,
  optionalInteger,
  stringArgument,
  typeArgumentError,
} from './arguments.ts';
import { format } from './format.ts';
import { libraryOf, RESULTS_MAX } from './library.ts';
import { checkLength, convertInParts } from './long-strings.ts';
import { gsub } from './substitution.ts';

function byte(...args: LuaValue[]): LuaResults {
  const count = args.length;
  const text = stringArgument(args[0], 1, count);
  const first = fromStart(optionalInteger(args[1], 2, count, 1), text.length);
  const last = fromStart(optionalInteger(args[2], 3, count, first), text.length);
  const start = Math.max(first, 1) - 1;
  const end = Math.min(last, text.length);
  if (end - start === 1) return text.charCodeAt(start);
  if (end <= start) return NOTHING;
  if (end - start + count > RESULTS_MAX) {
    throw callError('stack overflow (string slice too long)');
  }
  return Array.from({ length: end - start }, (_, i) => text.charCodeAt(start + i));
}

function char(...args: LuaValue[]): string {
  const count = args.length;
  let text = '';
  for (let i = 0; i < count; i++) {
    const code = integerArgument(args[i], i + 1, count) | 0;
    if (code < 0 || code > 255) throw argumentError(i + 1, 'invalid value');
    text += String.fromCharCode(code);
  }
  return made(text);
}

/** Compiled functions have no bytecode. Real Lua refuses its own functions in the same words. */
function dump(...args: LuaValue[]): never {
  if (typeof args[0] !== 'function') throw typeArgumentError('function', args[0], 1, args.length);
  throw callError('unable to dump given function');
}

function find(...args: LuaValue[]): LuaResults {
  const count = args.length;
  const text = stringArgument(args[0], 1, count);
  const source = stringArgument(args[1], 2, count);
  const from = searchStart(args, text);
  const isPlain = args[3] !== undefined && args[3] !== false;
  if (isPlain || !hasSpecials(source)) {
    const at = text.indexOf(source, from);
    return at < 0 ? undefined : [at + 1, at + source.length];
  }
  const pattern = patternOf(source);
  const end = search(pattern, text, from);
  if (end < 0) return undefined;
  const results: LuaValue[] = [matchStart + 1, end];
  if (pattern.captures.length > 0) addCaptures(pattern, text, end, results);
  return results;
}

function match(...args: LuaValue[]): LuaResults {
  const count = args.length;
  const text = stringArgument(args[0], 1, count);
  const pattern = patternOf(stringArgument(args[1], 2, count));
  return capturesOf(pattern, text, search(pattern, text, searchStart(args, text)));
}

function gmatch(...args: LuaValue[]): LuaFunction {
  const count = args.length;
  const text = stringArgument(args[0], 1, count);
  const source = stringArgument(args[1], 2, count);
  // An anchor has no meaning here: `^` is an ordinary character.
  const pattern = patternOf(source[0] === '^' ? `%${source}` : source);
  if (pattern.run !== null) return runsOf(pattern.run, text);
  let from = 0;
  const stamp = journal.call;
  return () => {
    if (stamp !== journal.call) journal.noteIrreversible();
    const end = from <= text.length ? search(pattern, text, from) : -1;
    if (end < 0) {
      from = text.length + 1;
      return NOTHING;
    }
    from = end > matchStart ? end : end + 1;
    return capturesOf(pattern, text, end);
  };
}

function capturesOf(pattern: Pattern, text: string, end: number): LuaResults {
  if (end < 0) return undefined;
  if (pattern.captures.length < 2) return captureOf(pattern, text, end, 0);
  const results: LuaValue[] = [];
  addCaptures(pattern, text, end, results);
  return results;
}

/** Where `find` and `match` begin, from their third argument. */
function searchStart(args: readonly LuaValue[], text: string): number {
  const first = fromStart(optionalInteger(args[2], 3, args.length, 1), text.length);
  return Math.min(Math.max(first - 1, 0), text.length);
}

function hasSpecials(source: string): boolean {
  for (let i = 0; i < source.length; i++) {
    const code = source.charCodeAt(i);
    if (code === 0) return false;
    if (IS_SPECIAL[code] === 1) return true;
  }
  return false;
}

const IS_SPECIAL = new Uint8Array(256);
for (const special of '^$*+?.([%-') IS_SPECIAL[special.charCodeAt(0)] = 1;

function len(...args: LuaValue[]): number {
  return stringArgument(args[0], 1, args.length).length;
}

/** Only ASCII letters change. JavaScript would change others as well. */
function lower(...args: LuaValue[]): string {
  const text = stringArgument(args[0], 1, args.length);
  return convertInParts(text, (part) =>
    /[\x80-\xff]/.test(part)
      ? part.replace(/[A-Z]+/g, (letters) => letters.toLowerCase())
      : part.toLowerCase(),
  );
}

function upper(...args: LuaValue[]): string {
  const text = stringArgument(args[0], 1, args.length);
  return convertInParts(text, (part) =>
    /[\x80-\xff]/.test(part)
      ? part.replace(/[a-z]+/g, (letters) => letters.toUpperCase())
      : part.toUpperCase(),
  );
}

function rep(...args: LuaValue[]): string {
  const count = args.length;
  const text = stringArgument(args[0], 1, count);
  const times = Math.max(0, integerArgument(args[1], 2, count) | 0);
  checkLength(text.length * times);
  return made(text.repeat(times));
}

function reverse(...args: LuaValue[]): string {
  const text = stringArgument(args[0], 1, args.length);
  const { length } = text;
  // The text exists in pieces first.
  requireRoom(2 * length);
  const bytes = new Uint8Array(length);
  for (let i = 0; i < length; i++) bytes[i] = text.charCodeAt(length - 1 - i);
  return made(textOfBytes(bytes));
}

function sub(...args: LuaValue[]): string {
  const count = args.length;
  const text = stringArgument(args[0], 1, count);
  const first = fromStart(integerArgument(args[1], 2, count), text.length);
  const last = fromStart(optionalInteger(args[2], 3, count, -1), text.length);
  return first > last ? '' : text.slice(Math.max(first - 1, 0), last);
}

/** Negative positions count from the end. */
function fromStart(position: number, length: number): number {
  return position >= 0 ? position : Math.max(position + length + 1, 0);
}

/** A new table of the library `string`. */
export function stringLibrary(): LuaTable {
  return libraryOf({
    ...{
      byte,
      char,
      dump,
      find,
      format,
      gmatch,
      gsub,
      len,
      lower,
      match,
      rep,
      reverse,
      sub,
      upper,
    },
    gfind: gmatch,
  });
}

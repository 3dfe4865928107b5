// Hot path: per command sent. Encodes commands as clients send them, as arrays of bulk strings.

import { checkBytes, wrongType } from './argument-types.ts';
import { countLength, textLength, writeBytes, writeCount, writeText } from './bytes.ts';
import type { Arguments } from './command-decoder.ts';

const CR = 0x0d;
const LF = 0x0a;
const DOLLAR = 0x24;
const STAR = 0x2a;

/** An argument of a command: bytes, or text that is sent as UTF-8. */
export type CommandArgument = string | Uint8Array;

/**
 * Encodes a command. Numbers are sent as their text.
 * @throws RangeError if there are no arguments, because servers do not reply to an empty command
 */
export function encodeCommand(args: readonly (CommandArgument | number | bigint)[]): Uint8Array {
  return encodeCommands([args]);
}

/**
 * Encodes several commands into one buffer, to send them with one write.
 * @throws RangeError if a command has no arguments, because servers do not reply to an empty command
 */
export function encodeCommands(
  commands: readonly (readonly (CommandArgument | number | bigint)[])[],
): Uint8Array {
  const lengths: number[] = [];
  let size = 0;
  for (const args of commands) {
    if (!Array.isArray(args)) throw wrongType('a command', 'an array of arguments', args);
    if (args.length === 0) throw new RangeError('a command needs at least one argument, its name');
    size += arrayHeaderLength(args.length);
    for (const given of args) {
      const argument = numberAsText(given);
      if (typeof argument !== 'string')
        checkBytes(argument, 'an argument that is not a string or a number');
      const length = typeof argument === 'string' ? textLength(argument) : argument.length;
      lengths.push(length);
      size += argumentLength(length);
    }
  }
  const bytes = new Uint8Array(size);
  let at = 0;
  let next = 0;
  for (const args of commands) {
    at = writeArrayHeader(bytes, at, args.length);
    for (const given of args) {
      const argument = numberAsText(given);
      const length = lengths[next++];
      at = writeHeader(bytes, at, DOLLAR, length);
      at =
        typeof argument === 'string'
          ? writeText(bytes, at, argument, length)
          : writeBytes(bytes, at, argument, 0, length);
      bytes[at++] = CR;
      bytes[at++] = LF;
    }
  }
  return bytes;
}

function numberAsText(argument: CommandArgument | number | bigint): CommandArgument {
  return typeof argument === 'number' || typeof argument === 'bigint' ? String(argument) : argument;
}

/** Number of bytes of a command as an array of bulk strings, also if it was received as an inline command. */
export function encodedLength({ count, starts, ends }: Arguments): number {
  let size = arrayHeaderLength(count);
  for (let i = 0; i < count; i++) size += argumentLength(ends[i] - starts[i]);
  return size;
}

/** Number of bytes that {@link writeArrayHeader} writes. */
export function arrayHeaderLength(count: number): number {
  return 3 + countLength(count);
}

/** Number of bytes of an argument of that length as a bulk string. */
export function argumentLength(length: number): number {
  return 5 + countLength(length) + length;
}

/** Writes a received command at `at`, as an array of bulk strings. Returns its end. See {@link encodedLength}. */
export function writeCommand(bytes: Uint8Array, at: number, args: Arguments): number {
  let end = writeArrayHeader(bytes, at, args.count);
  for (let i = 0; i < args.count; i++) end = writeArgument(bytes, end, args, i);
  return end;
}

/** Writes the line that begins an array of `count` elements. Returns its end. */
export function writeArrayHeader(bytes: Uint8Array, at: number, count: number): number {
  return writeHeader(bytes, at, STAR, count);
}

/** Writes argument `i` of a received command as a bulk string. Returns its end. See {@link argumentLength}. */
export function writeArgument(
  bytes: Uint8Array,
  at: number,
  { buffer, starts, ends }: Arguments,
  i: number,
): number {
  const start = writeHeader(bytes, at, DOLLAR, ends[i] - starts[i]);
  const end = writeBytes(bytes, start, buffer, starts[i], ends[i]);
  bytes[end] = CR;
  bytes[end + 1] = LF;
  return end + 2;
}

function writeHeader(bytes: Uint8Array, at: number, type: number, count: number): number {
  bytes[at] = type;
  const end = writeCount(bytes, at + 1, count);
  bytes[end] = CR;
  bytes[end + 1] = LF;
  return end + 2;
}

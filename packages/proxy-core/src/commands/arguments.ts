// Reads arguments of commands that the proxy executes itself.

import { type Arguments, CommandDecoder, encodeCommand } from '@slotmesh/resp';
import { concatBytes } from '../bytes.ts';

const decoder = new TextDecoder();

/** Argument `i` as text. */
export function textAt({ buffer, starts, ends }: Arguments, i: number): string {
  return decoder.decode(buffer.subarray(starts[i], ends[i]));
}

/** Argument `i` in lower case, for words such as options. */
export function wordAt(args: Arguments, i: number): string {
  return textAt(args, i).toLowerCase();
}

/** Argument `i` as a whole number, or null. */
export function integerAt(args: Arguments, i: number): number | null {
  const text = textAt(args, i);
  return /^(0|-?[1-9]\d{0,14})$/.test(text) ? Number(text) : null;
}

/** Views of all arguments. */
export function listArguments({ buffer, starts, ends, count }: Arguments): Uint8Array[] {
  return Array.from({ length: count }, (_, i) => buffer.subarray(starts[i], ends[i]));
}

/** The opposite of {@link listArguments}. */
export function argumentsOf(list: readonly Uint8Array[]): Arguments {
  const starts = new Int32Array(list.length);
  const ends = new Int32Array(list.length);
  for (const [i, { length }] of list.entries()) {
    starts[i] = i === 0 ? 0 : ends[i - 1];
    ends[i] = starts[i] + length;
  }
  return { count: list.length, buffer: concatBytes(list), starts, ends };
}

/** A copy that stays valid when the input has gone on. */
export function copyArguments({ buffer, starts, ends, count }: Arguments): Arguments {
  const first = starts[0];
  return {
    count,
    buffer: buffer.slice(first, ends[count - 1]),
    starts: starts.slice(0, count).map((start) => start - first),
    ends: ends.slice(0, count).map((end) => end - first),
  };
}

/** The command as it is sent to a node, with `replaced` in the place of argument `i`. */
export function encodeArguments(args: Arguments, i = -1, replaced = ''): Uint8Array {
  return encodeCommand(listArguments(args).map((one, at) => (at === i ? replaced : one)));
}

/** The opposite of {@link encodeArguments}. */
export function decodeArguments(command: Uint8Array): Arguments {
  const args = new CommandDecoder();
  args.push(command);
  args.next();
  return args;
}

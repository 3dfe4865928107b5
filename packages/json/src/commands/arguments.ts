// Options and integers are declared as bytes and read here, because RedisJSON has its own errors for them.

import { type Argument, arg, type Call, CommandError } from '@slotmesh/extension';
import { asciiText } from '../buffers.ts';
import type { Budget } from '../limits.ts';
import { parsePath } from '../path/parse-path.ts';
import type { Path } from '../path/path.ts';
import { isInt64 } from '../text/numbers.ts';
import { parseJson } from '../text/parse-json.ts';

/** The longest option or integer. */
const WORD_BYTES_MAX = 20;

export const OPTIONAL: Argument<Uint8Array | undefined> = arg.optional(arg.bytes());
/** Options, or the surplus arguments that RedisJSON ignores. */
export const REST: Argument<Uint8Array[] | undefined> = arg.optional(arg.many(arg.bytes()));

/** Release 0.5.0 has another name, because it would send us commands whose paths have two meanings. */
export const NEWER_PATHS = 'ReJSON-paths-2';

/**
 * The path of a write. Redis skips a command of its primary that it cannot parse, so only replicas that announce it get a path that is not portable.
 * A path with two meanings goes to no replica and no file: a server sends the effects of a command that has read the time.
 */
export function writePathOf(source: Uint8Array | undefined, budget: Budget, call: Call): Path {
  const path = parsePath(source, budget);
  if (path.isPortable) return path;
  const hasTwoMeanings = path.older !== null && !call.isReplayed;
  if (call.usesFeature !== undefined && !hasTwoMeanings) call.usesFeature(NEWER_PATHS);
  else void call.nowMs;
  return path;
}

/** Empty for an argument that is too long to be a word. */
export function wordOf(bytes: Uint8Array): string {
  return bytes.length > WORD_BYTES_MAX ? '' : asciiText(bytes);
}

/** In upper case. Empty for a path from `$` or `.`, without the cost of a string. */
export function optionOf(bytes: Uint8Array): string {
  return bytes[0] >= 0x41 ? wordOf(bytes).toUpperCase() : '';
}

/** An integer of 64 bits. Rounding does no harm, because no array is that long. Without a fallback, an invalid one is an error. */
export function indexOf(bytes: Uint8Array, fallback?: number): number {
  const word = wordOf(bytes);
  if (/^(0|-?[1-9]\d*)$/.test(word) && isInt64(BigInt(word))) return Number(word);
  if (fallback === undefined) throw new CommandError("Couldn't parse as integer");
  return fallback;
}

/** The canonical text of a value that is not stored as it is. RedisJSON gives only these syntax errors a code. */
export function operandOf(bytes: Uint8Array): Uint8Array {
  try {
    return parseJson(bytes).text;
  } catch (error) {
    throw error instanceof CommandError ? new CommandError(`ERR ${error.message}`) : error;
  }
}

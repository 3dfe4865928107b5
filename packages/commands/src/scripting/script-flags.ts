// What a script or a function says of itself: `#!lua flags=no-writes`, or the flags of `redis.register_function`. A script without such a
// line has the rules of the time before there were flags.

import { CommandFlag } from '@slotmesh/command-table';
import { CommandDecoder, ProtocolError } from '@slotmesh/resp';
import { latin1Bytes, latin1Of } from '../bytes/bytes.ts';
import { textBeforeZero } from './value-replies.ts';

export const ScriptFlag = {
  noWrites: 1,
  allowOom: 2,
  allowStale: 4,
  noCluster: 8,
  allowCrossSlot: 16,
  /** The script has no line with flags. */
  isOldStyle: 32,
  /** Upstash's flag for narrower locks. It has no effect, because one script runs at a time. */
  allowKeyLocking: 64,
} as const;

/** Other servers refuse code with this flag, so a replica announces it like an extension. */
export const KEY_LOCKING = 'allow-key-locking';

/** Every combination of flags is below this. */
export const FLAG_SETS: number = 2 * Math.max(...Object.values(ScriptFlag));

/** In the order in which FUNCTION LIST prints them. */
export const SCRIPT_FLAG_NAMES: readonly (readonly [name: string, flag: number])[] = [
  ['no-writes', ScriptFlag.noWrites],
  ['allow-oom', ScriptFlag.allowOom],
  ['allow-stale', ScriptFlag.allowStale],
  ['no-cluster', ScriptFlag.noCluster],
  ['allow-cross-slot-keys', ScriptFlag.allowCrossSlot],
  [KEY_LOCKING, ScriptFlag.allowKeyLocking],
];

/** The flag of that name, 0 if there is none. */
export function scriptFlag(name: string): number {
  return SCRIPT_FLAG_NAMES.find(([known]) => known === name)?.[1] ?? 0;
}

export interface ScriptHead {
  readonly flags: number;
  /** Length of the first line without its end; 0 if the script begins without `#!`. */
  readonly length: number;
}

/** Reads the first line of a script. Returns what is wrong with it as a string. */
export function scriptHead(code: string): ScriptHead | string {
  if (!code.startsWith('#!')) return { flags: ScriptFlag.isOldStyle, length: 0 };
  const length = lineLength(code);
  if (length < 0) return 'Invalid script shebang';
  const words = splitLine(code.slice(0, length));
  if (words === null || words.length === 0) return 'Invalid engine in script shebang';
  const [engine, ...options] = words;
  let flags = 0;
  for (const option of options) {
    if (!option.startsWith('flags=')) return `Unknown lua shebang option: ${option}`;
    const list = option.slice('flags='.length);
    for (const name of list === '' ? [] : list.split(',')) {
      const flag = scriptFlag(name);
      if (flag === 0) return `Unexpected flag in script shebang: ${name}`;
      flags |= flag;
    }
  }
  if (engine.toLowerCase() !== '#!lua')
    return `Could not find scripting engine '${engine.slice(2)}'`;
  return { flags, length };
}

/** Length of the first line, -1 if it does not end. The C servers do not look behind a zero byte. */
export function lineLength(code: string): number {
  const end = code.indexOf('\n');
  const zero = code.indexOf('\0');
  return zero >= 0 && zero < end ? -1 : end;
}

/** The words of a line, with the quoting of an inline command; null if quotes do not match. */
export function splitLine(line: string): string[] | null {
  const decoder = new CommandDecoder();
  decoder.push(latin1Bytes(`${line}\n`));
  try {
    decoder.next();
  } catch (error) {
    if (error instanceof ProtocolError) return null;
    throw error;
  }
  return Array.from({ length: decoder.count }, (_, i) => textBeforeZero(latin1Of(decoder, i)));
}

/**
 * The flags of a command that runs a script with these flags: the checks before the command follow what the script says, and not what
 * scripts in general may do.
 */
export function commandFlagsOf(commandFlags: number, scriptFlags: number): number {
  if ((scriptFlags & ScriptFlag.isOldStyle) !== 0) return commandFlags;
  const { stale, denyOom, write, mayReplicate } = CommandFlag;
  let flags = commandFlags & ~(stale | denyOom | write | mayReplicate);
  if ((scriptFlags & ScriptFlag.noWrites) === 0) {
    flags |= write;
    if ((scriptFlags & ScriptFlag.allowOom) === 0) flags |= denyOom;
  }
  if ((scriptFlags & ScriptFlag.allowStale) !== 0) flags |= stale;
  return flags;
}

// A script runs on one node. If it calls KEYS or FLUSHALL, that node acts on its own keys as if they were all.
//
// The text of a script shows most such calls, so it is refused before it has any effect. But the proxy has no text for EVALSHA and FCALL,
// and a script can compute a command's name. So the node's own counters are read before and after a script without keys, in one
// transaction. For scripts with keys that would cost too much.

import { type Arguments, encodeCommand, latin1 } from '@slotmesh/resp';
import { TEXT_BYTES_MAX } from './arguments.ts';

/** SCAN follows DBSIZE and RANDOMKEY, because the guard of emulated databases calls it for them. */
export const WHOLE_KEYSPACE_COMMANDS: readonly string[] = [
  ...['keys', 'dbsize', 'randomkey', 'scan', 'flushall', 'flushdb'],
];
/** SELECT 0 is left out: it is harmless in database 0, and the guard refuses it elsewhere. */
const CALL = /call\s*\(\s*["'](?!select["']\s*,\s*["']?0\b)(\w{1,32})["']/gi;
const HASH_TAG = /^[^{]*\{[^}]+\}/;
/** A long script is searched in pieces, which overlap by more than a call is long. */
const OVERLAP_BYTES = 1024;

/** The reply has the number of calls of each command. */
export const COUNT_COMMANDS: Uint8Array = encodeCommand(['INFO', 'commandstats']);

/**
 * The error for EVAL if its text calls a command for all keys, or null. With a hash tag in its first key, the script is taken to
 * look for keys with that tag, which its node has.
 */
export function problemOfSource(args: Arguments): string | null {
  if (args.count > 3 && pieceOf(args, 2) !== '0' && HASH_TAG.test(pieceOf(args, 3))) return null;
  const name = findCall(args, 1, WHOLE_KEYSPACE_COMMANDS);
  if (name === null) return null;
  return `ERR ${name} is not available in a script through the proxy: it would see the keys of one node only`;
}

/** The first of these commands that the script in argument `i` calls by its name, in capitals; or null. */
export function findCall(args: Arguments, i: number, names: readonly string[]): string | null {
  for (let at = args.starts[i]; at < args.ends[i]; at += TEXT_BYTES_MAX - OVERLAP_BYTES) {
    for (const [, name] of pieceOf(args, i, at).matchAll(CALL)) {
      if (names.includes(name.toLowerCase())) return name.toUpperCase();
    }
  }
  return null;
}

function pieceOf({ buffer, starts, ends }: Arguments, i: number, at = starts[i]): string {
  return latin1(buffer, at, Math.min(ends[i], at + TEXT_BYTES_MAX));
}

/** The error for a script that has called a command for all keys, or null. The arguments are replies to {@link COUNT_COMMANDS}. */
export function problemOfCounts(before: Uint8Array, after: Uint8Array): string | null {
  const texts = [latin1(before), latin1(after)];
  const called = WHOLE_KEYSPACE_COMMANDS.find((name) => {
    const [first, second] = texts.map(
      (text) => new RegExp(`^cmdstat_${name}:calls=(\\d+)`, 'm').exec(text)?.[1] ?? '0',
    );
    return first !== second;
  });
  if (called === undefined) return null;
  return `ERR the script was executed, but its ${called.toUpperCase()} saw the keys of one node only`;
}

// A script runs on one node. If it calls KEYS or FLUSHALL, that node acts on its own keys as if they were all.
//
// The text of a script shows most such calls, so it is refused before it has any effect. But the proxy has no text for EVALSHA and FCALL,
// and a script can compute a command's name. So the node's own counters are read before and after a script without keys, in one
// transaction. For scripts with keys that would cost too much.

import { type Arguments, encodeCommand, latin1 } from '@slotmesh/resp';
import { TEXT_BYTES_MAX } from './arguments.ts';

const NAMES = ['keys', 'scan', 'dbsize', 'randomkey', 'flushall', 'flushdb'];
const CALL = new RegExp(`call\\s*\\(\\s*["'](${NAMES.join('|')})["']`, 'i');
const HASH_TAG = /^[^{]*\{[^}]+\}/;
/** A long script is searched in pieces, which overlap by more than a call is long. */
const OVERLAP_BYTES = 1024;

/** The reply has the number of calls of each command. */
export const COUNT_COMMANDS: Uint8Array = encodeCommand(['INFO', 'commandstats']);

/**
 * The error for EVAL if its text calls a command for all keys, or null. With a hash tag in its first key, the script is taken to
 * look for keys with that tag, which its node has.
 */
export function problemOfSource({ buffer, starts, ends, count }: Arguments): string | null {
  const textOf = (i: number, at = starts[i]) =>
    latin1(buffer, at, Math.min(ends[i], at + TEXT_BYTES_MAX));
  if (count > 3 && textOf(2) !== '0' && HASH_TAG.test(textOf(3))) return null;
  for (let at = starts[1]; at < ends[1]; at += TEXT_BYTES_MAX - OVERLAP_BYTES) {
    const name = CALL.exec(textOf(1, at))?.[1].toUpperCase();
    if (name === undefined) continue;
    return `ERR ${name} is not available in a script through the proxy: it would see the keys of one node only`;
  }
  return null;
}

/** The error for a script that has called a command for all keys, or null. The arguments are replies to {@link COUNT_COMMANDS}. */
export function problemOfCounts(before: Uint8Array, after: Uint8Array): string | null {
  const texts = [latin1(before), latin1(after)];
  const called = NAMES.find((name) => {
    const [first, second] = texts.map(
      (text) => new RegExp(`^cmdstat_${name}:calls=(\\d+)`, 'm').exec(text)?.[1] ?? '0',
    );
    return first !== second;
  });
  if (called === undefined) return null;
  return `ERR the script was executed, but its ${called.toUpperCase()} saw the keys of one node only`;
}

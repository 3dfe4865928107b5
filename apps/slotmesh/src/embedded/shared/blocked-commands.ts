// A command that was blocked when its holder left goes to the next holder. Its timeout and the ids `$` and `+` refer to the moment of
// the call, so the same words would mean something else there.

import { wordOf } from '../refusals.ts';
import type { Command } from './connection-state.ts';

/** Where a blocking command has its timeout in seconds; -1 is the last argument. */
const TIMEOUT_AT: ReadonlyMap<string, number> = new Map([
  ...['BLPOP', 'BRPOP', 'BRPOPLPUSH', 'BLMOVE', 'BZPOPMIN', 'BZPOPMAX'].map(
    (name) => [name, -1] as const,
  ),
  ['BLMPOP', 1],
  ['BZMPOP', 1],
]);

/** The indexes of the value of BLOCK and of the first key, in XREAD or XREADGROUP. Each is 0 if it is missing. */
function streamOptions(command: Command): { blockAt: number; keysAt: number } {
  let blockAt = 0;
  for (let at = 1; at < command.length; at++) {
    const word = wordOf(command[at]);
    if (word === 'STREAMS') return { blockAt, keysAt: at + 1 };
    if (word === 'BLOCK') blockAt = ++at;
    if (word === 'GROUP') at += 2;
  }
  return { blockAt: 0, keysAt: 0 };
}

/** The ids of a blocking XREAD that stand for the end of their streams: their indexes, with their keys. */
export function relativeIds(command: Command): { at: number; key: Command[number] }[] {
  if (command[0].length !== 5 || wordOf(command[0]) !== 'XREAD') return [];
  const { blockAt, keysAt } = streamOptions(command);
  const count = (command.length - keysAt) / 2;
  if (blockAt === 0 || !Number.isInteger(count)) return [];
  return command
    .slice(keysAt, keysAt + count)
    .map((key, i) => ({ at: keysAt + count + i, key }))
    .filter(({ at }) => /^[$+]$/.test(wordOf(command[at])));
}

/** The command with the rest of its timeout. */
export function afterWaiting(command: Command, waitedMs: number): Command {
  const name = wordOf(command[0]);
  const isStream = name === 'XREAD' || name === 'XREADGROUP';
  const at = isStream ? streamOptions(command).blockAt : (TIMEOUT_AT.get(name) ?? 0);
  const unitMs = isStream ? 1 : 1000;
  const timeoutMs = at === 0 ? 0 : Number(wordOf(command.at(at) ?? '')) * unitMs;
  // 0 waits for ever.
  if (!(timeoutMs > 0)) return command;
  return command.with(at, String(Math.max(1, Math.ceil(timeoutMs - waitedMs)) / unitMs));
}

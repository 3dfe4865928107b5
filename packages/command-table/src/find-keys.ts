// Hot path: which arguments of a command are keys, and what it does with each.

import { type Arguments, isSpace } from '@slotmesh/resp';
import { isWord } from '@slotmesh/resp/internal';
import type { Command } from './command.ts';
import type { FoundKeys } from './found-keys.ts';
import type { KeyRange, KeysAfterWord } from './key-spec.ts';

const PLUS = 0x2b;
const ZERO = 0x30;

/**
 * Finds the keys of a command. `at` is the argument that holds the command's name: 0, but in commands such as COMMAND GETKEYS.
 * Positions count from there.
 *
 * @returns false where the arguments are malformed, a count that is no number for example, so that there is no telling;
 *   `found` is empty then
 */
export function findKeys(command: Command, args: Arguments, found: FoundKeys, at = 0): boolean {
  found.count = 0;
  const { findByOptions } = command;
  if (findByOptions !== null) {
    findByOptions(args, found, at);
    return found.count > 0;
  }
  const argumentCount = args.count - at;
  for (const spec of command.keys) {
    switch (spec.kind) {
      case 'range':
        addRange(spec, argumentCount, found);
        break;
      case 'counted': {
        const keyCount = smallNumber(args, at + spec.countAt);
        const first = spec.countAt + 1;
        const step = spec.step ?? 1;
        if (keyCount === null || first + keyCount * step > argumentCount) {
          found.count = 0;
          return false;
        }
        for (let i = 0; i < keyCount; i++) found.add(first + i * step, spec.flags);
        break;
      }
      case 'afterWord':
        addAfterWord(spec, args, found, at);
        break;
      case 'unspecified':
        break;
    }
  }
  return found.count > 0 || command.keys.length === 0;
}

function addRange(spec: KeyRange, argumentCount: number, found: FoundKeys): void {
  const last = lastKey(spec, argumentCount);
  for (let i = spec.first; i <= last; i += spec.step) found.add(i, spec.flags);
}

/** The last argument of a range, for a command of that many arguments; less than `first` where there is no key. */
function lastKey({ last }: KeyRange, argumentCount: number): number {
  return Math.min(argumentCount - 1, last < 0 ? argumentCount + last : last);
}

function addAfterWord(spec: KeysAfterWord, args: Arguments, found: FoundKeys, at: number): void {
  const argumentCount = args.count - at;
  const step = spec.from < 0 ? -1 : 1;
  let word = spec.from < 0 ? argumentCount + spec.from : spec.from;
  while (word > 0 && word < argumentCount && !isWord(args, at + word, spec.word)) word += step;
  if (word <= 0 || word >= argumentCount) return;
  const following = argumentCount - word - 1;
  // Every node refuses XREAD with a list of odd length, so the list has no keys. COMMAND GETKEYS of redis-server still shows some.
  if (spec.extent === 'firstHalf' && following % 2 === 1) return;
  const keyCount =
    spec.extent === 'all'
      ? following
      : spec.extent === 'one'
        ? Math.min(1, following)
        : Math.floor(following / 2);
  for (let i = word + 1; i <= word + keyCount; i++) found.add(i, spec.flags);
}

/** The number that an argument begins with, as C's `atoi` reads it. Null if it begins with none, or with a negative one. */
function smallNumber({ buffer, starts, ends, count }: Arguments, i: number): number | null {
  if (i >= count) return null;
  const end = ends[i];
  let at = starts[i];
  while (at < end && isSpace(buffer[at])) at++;
  if (at < end && buffer[at] === PLUS) at++;
  const first = at;
  let value = 0;
  for (; at < end; at++) {
    const digit = buffer[at] - ZERO;
    if (digit < 0 || digit > 9) break;
    // The 32 bits of C's `int`: 4294967297 is 1.
    value = (Math.imul(value, 10) + digit) | 0;
  }
  return at === first || value < 0 ? null : value;
}

// Commands whose options decide which arguments are keys, or what happens to them: no specification can say it.

import type { Arguments } from '@slotmesh/resp';
import { isWord } from '@slotmesh/resp/internal';
import type { FoundKeys } from './found-keys.ts';

/** `at` is the argument that holds the command's name; positions count from there. */
export type KeyFinder = (args: Arguments, found: FoundKeys, at: number) => void;

const READ = 'RO access';
const READ_AND_CHANGE = 'RW access update';
const OVERWRITE = 'OW update';
const MOVE_AWAY = 'RW access delete';

/** SET reads the old value if GET or a comparison is among its options. */
function keysOfSet(args: Arguments, found: FoundKeys, at: number): void {
  let flags = OVERWRITE;
  for (let i = at + 3; i < args.count; i++) {
    if (isWord(args, i, 'GET')) flags = READ_AND_CHANGE;
    else if (flags === OVERWRITE && isComparison(args, i)) flags = 'RW update';
  }
  found.add(1, flags);
}

function isComparison(args: Arguments, i: number): boolean {
  return (
    isWord(args, i, 'IFEQ') ||
    isWord(args, i, 'IFNE') ||
    isWord(args, i, 'IFDEQ') ||
    isWord(args, i, 'IFDNE')
  );
}

/** DELEX reads the value if it has a comparison. */
function keysOfDelex(args: Arguments, found: FoundKeys, at: number): void {
  found.add(1, args.count > at + 2 && isComparison(args, at + 2) ? 'RW delete' : 'RM delete');
}

/** BITFIELD only reads if all its operations are GET. */
function keysOfBitfield(args: Arguments, found: FoundKeys, at: number): void {
  let i = at + 2;
  while (i < args.count) {
    const following = args.count - i - 1;
    if (isWord(args, i, 'GET') && following >= 2) i += 3;
    else if (isWord(args, i, 'OVERFLOW') && following >= 1) i += 2;
    else break;
  }
  found.add(1, i < args.count ? READ_AND_CHANGE : READ);
}

/** SORT writes to the key after STORE; the last STORE wins. Keys made from the patterns of BY and GET are not known. */
function keysOfSort(args: Arguments, found: FoundKeys, at: number): void {
  found.add(1, READ);
  for (let i = at + 2; i < args.count; i++) {
    if (isWord(args, i, 'LIMIT')) i += 2;
    else if (isWord(args, i, 'GET') || isWord(args, i, 'BY')) i++;
    else if (isWord(args, i, 'STORE') && i + 1 < args.count) {
      found.count = 1;
      found.add(++i - at, OVERWRITE);
    }
  }
}

/** MIGRATE names one key, or an empty one and the keys after KEYS. With a key in both places it has none, and is refused. */
function keysOfMigrate(args: Arguments, found: FoundKeys, at: number): void {
  const isNamed = args.ends[at + 3] > args.starts[at + 3];
  // KEYS as the last word names nothing.
  for (let i = at + 6; i < args.count - 1; i++) {
    if (isWord(args, i, 'AUTH')) i++;
    else if (isWord(args, i, 'AUTH2')) i += 2;
    else if (isWord(args, i, 'KEYS')) {
      if (isNamed) return;
      for (let key = i + 1; key < args.count; key++) found.add(key - at, MOVE_AWAY);
      return;
    }
  }
  found.add(3, MOVE_AWAY);
}

/** GEORADIUS writes to the key after its last STORE or STOREDIST. All of them count, as the first of each does in Redis. */
function keysOfGeoradius(firstOption: number): KeyFinder {
  return (args, found, at) => {
    found.add(1, READ);
    for (const word of ['STORE', 'STOREDIST']) {
      for (let i = at + firstOption; i + 1 < args.count; i++) {
        if (isWord(args, i, word)) found.add(i + 1 - at, OVERWRITE);
      }
    }
  };
}

/** A group or a consumer may have the name STREAMS, and GROUP need not be the first option. */
function keysOfXreadgroup(args: Arguments, found: FoundKeys, at: number): void {
  let word = at + 1;
  while (word < args.count && !isWord(args, word, 'STREAMS'))
    word += isWord(args, word, 'GROUP') ? 3 : 1;
  const following = args.count - word - 1;
  if (following % 2 !== 0) return;
  for (let i = 1; i <= following / 2; i++) found.add(word + i - at, READ);
}

/** By the full names of the commands. */
export const KEYS_BY_OPTIONS: ReadonlyMap<string, KeyFinder> = new Map([
  ['set', keysOfSet],
  ['delex', keysOfDelex],
  ['bitfield', keysOfBitfield],
  ['sort', keysOfSort],
  ['migrate', keysOfMigrate],
  ['georadius', keysOfGeoradius(6)],
  ['georadiusbymember', keysOfGeoradius(5)],
  ['xreadgroup', keysOfXreadgroup],
]);

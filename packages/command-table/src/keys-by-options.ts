// Commands whose options decide which arguments are keys, or what happens to them: no specification can say it.

import type { Arguments } from '@slotmesh/resp';
import type { FoundKeys } from './found-keys.ts';
import { isWord } from './words.ts';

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

/** By the full names of the commands. */
export const KEYS_BY_OPTIONS: ReadonlyMap<string, KeyFinder> = new Map([
  ['set', keysOfSet],
  ['delex', keysOfDelex],
  ['bitfield', keysOfBitfield],
  ['sort', keysOfSort],
  ['migrate', keysOfMigrate],
]);

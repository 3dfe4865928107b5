// Where a command's keys are among its arguments, in the four forms that Redis has. Argument 0 is the command's name,
// argument 1 of a subcommand is the subcommand's word.

/**
 * What a command does with the keys of a specification: words of `RO`, `RW`, `OW` (overwrites), `RM` (removes), `access`
 * (reads the value), `update`, `insert`, `delete`, `not_key`, `incomplete` (there may be more keys than these) and
 * `variable_flags` (it depends on the options), in the order of the wire.
 */
type KeyFlags = string;

interface Described {
  readonly flags: KeyFlags;
  readonly notes?: string;
}

/** Arguments `first`, `first + step`, ... up to `last`; a negative `last` counts from the end, -1 being the last one. */
export interface KeyRange extends Described {
  readonly kind: 'range';
  readonly first: number;
  readonly last: number;
  readonly step: number;
}

/** As many keys as argument `countAt` says, right after it. */
export interface CountedKeys extends Described {
  readonly kind: 'counted';
  readonly countAt: number;
  /** Arguments from one key to the next; 1 if it is missing. */
  readonly step?: number;
}

/**
 * What follows a word: one key, all arguments to the end, or the first half of them. The search begins at argument
 * `from`; where that is negative it goes backwards from there, -1 being the last argument.
 */
export interface KeysAfterWord extends Described {
  readonly kind: 'afterWord';
  readonly word: string;
  readonly from: number;
  readonly extent: 'one' | 'all' | 'firstHalf';
}

/** No rule tells where these keys are: `findKeys` has code for the commands concerned. */
export interface UnspecifiedKeys extends Described {
  readonly kind: 'unspecified';
}

/** Where some keys of a command are among its arguments. */
export type KeySpec = KeyRange | CountedKeys | KeysAfterWord | UnspecifiedKeys;

/** One key. */
export function keyAt(at: number, flags: KeyFlags, notes?: string): KeyRange {
  return { kind: 'range', first: at, last: at, step: 1, flags, ...noted(notes) };
}

/** See {@link KeyRange}. */
export function keyRange(first: number, last: number, flags: KeyFlags, step = 1): KeyRange {
  return { kind: 'range', first, last, step, flags };
}

/** See {@link CountedKeys}. */
export function countedKeys(countAt: number, flags: KeyFlags, notes?: string): CountedKeys {
  return { kind: 'counted', countAt, flags, ...noted(notes) };
}

/** See {@link KeysAfterWord}. */
export function keysAfter(
  word: string,
  from: number,
  extent: KeysAfterWord['extent'],
  flags: KeyFlags,
): KeysAfterWord {
  return { kind: 'afterWord', word, from, extent, flags };
}

/** See {@link UnspecifiedKeys}. */
export function unspecifiedKeys(flags: KeyFlags, notes?: string): UnspecifiedKeys {
  return { kind: 'unspecified', flags, ...noted(notes) };
}

function noted(notes: string | undefined): { notes?: string } {
  return notes === undefined ? {} : { notes };
}

// The errors of scripts, and the building blocks of their commands. The parser is shared with the playground.

import { type LineKind as Kind, lineParser } from '@slotmesh/memory-host';

/** Why a script cannot be run. */
export type ScriptErrorCode =
  /** The loop of a block cannot be read. */
  | 'BAD_SYNTAX'
  | 'UNKNOWN_COMMAND'
  /** A command cannot have this argument. */
  | 'BAD_ARGUMENT'
  | 'NO_SUCH_NODE'
  /** The command makes no sense now: there is no connection, or the node is down. */
  | 'NOT_POSSIBLE'
  /** A condition does not hold, or did not hold in time. */
  | 'NOT_SO'
  | 'INVARIANT';

/** A script is wrong, or the cluster did not do what the script demands. */
export class ScriptError extends Error {
  override readonly name = 'ScriptError';
  readonly code: ScriptErrorCode;
  /** From 1; 0 = not known yet. */
  readonly line: number;
  /** The transcript of the block up to the error. */
  transcript: readonly string[] = [];

  constructor(code: ScriptErrorCode, message: string, line = 0, cause?: unknown) {
    super(line === 0 ? message : `line ${line}: ${message}`, { cause });
    this.code = code;
    this.line = line;
  }
}

export function badArgument(message: string): ScriptError {
  return new ScriptError('BAD_ARGUMENT', message);
}

export type { Kind };
export const pattern: typeof lineParser.pattern = lineParser.pattern;
export const phrase: typeof lineParser.phrase = lineParser.phrase;
export const either: typeof lineParser.either = lineParser.either;
export const optional: typeof lineParser.optional = lineParser.optional;
export const several: typeof lineParser.several = lineParser.several;

/** Throws {@link ScriptError}. */
export function readAll<T>(kind: Kind<T>, words: readonly string[]): T {
  return lineParser.parse(kind, words, (reason) => {
    throw badArgument(reason);
  });
}

/** An argument behind a keyword. */
export function after<T>(word: string, kind: Kind<T>): Kind<T> {
  return phrase([word, kind], (value) => value as T);
}

/** Whether a keyword is there. */
export function flag(word: string): Kind<boolean> {
  return optional(meanings({ [word]: true }), false);
}

/** Words, and what they mean. */
export function meanings<const T>(table: Readonly<Record<string, T>>): Kind<T> {
  return either(...Object.keys(table).map((word) => phrase([word], () => table[word])));
}

export function oneOf<const T extends string>(...words: readonly T[]): Kind<T> {
  return either(...words.map((word) => phrase([word], () => word)));
}

/** Reads the value of NAME=VALUE. */
export type Setting<T> = (value: string) => T;

export function setting<V, T>(kind: Kind<V>, make: (value: V) => T): Setting<T> {
  return (value) => make(readAll(kind, [value]));
}

/** NAME=VALUE, any number of them. */
export function settings<T>(
  name: string,
  table: Readonly<Record<string, Setting<T>>>,
): Kind<readonly T[]> {
  const usage = `${name}=VALUE`;
  const one = pattern(usage, `${usage} (${Object.keys(table).join(', ')})`, (word) => {
    const [key, ...value] = word.split('=');
    return value.length > 0 && Object.hasOwn(table, key) ? table[key](value.join('=')) : undefined;
  });
  return { ...optional(several(one), []), usage: `[${usage}]...` };
}

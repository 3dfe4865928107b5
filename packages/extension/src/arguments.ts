// A command declares its arguments once. The server derives from that the parser, the arity, the positions of keys, and COMMAND DOCS.

import type { Key, WritableKey } from './key.ts';

/** The declaration of an argument that reaches the handler as a `T`. Make it with {@link arg}. */
export type Argument<T = unknown> = (
  | { readonly kind: 'key'; readonly isWritable: boolean }
  | { readonly kind: 'bytes' | 'text' }
  | { readonly kind: 'integer' | 'number'; readonly min?: number; readonly max?: number }
  | { readonly kind: 'oneOf'; readonly words: readonly string[] }
  | { readonly kind: 'optional' | 'many'; readonly of: Argument }
  | { readonly kind: 'group'; readonly args: NamedArguments }
  | { readonly kind: 'option'; readonly word: string; readonly of: Argument | null }
) & {
  /** Carries the type. It is never set. */
  readonly value?: () => T;
};

/** Declarations by the names under which the handler gets the values. */
export type NamedArguments = { readonly [name: string]: Argument };

/** What the handler gets for its declarations. */
export type ArgumentValues<Args extends NamedArguments> = {
  readonly [Name in keyof Args]: Args[Name] extends { readonly value?: () => infer T } ? T : never;
};

/**
 * Declares arguments. Required ones come first. They may be followed by optional ones, and then by `many` or by options. Required ones may
 * also follow `many`. A key may be neither optional nor behind an argument of varying length.
 */
export const arg = {
  /** A key that the command only reads. */
  key: (): Argument<Key> => ({ kind: 'key', isWritable: false }),
  /** A key that the command may change. */
  writableKey: (): Argument<WritableKey> => ({ kind: 'key', isWritable: true }),
  /** Any bytes, as a view of the client's input. Do not change them. */
  bytes: (): Argument<Uint8Array> => ({ kind: 'bytes' }),
  /** Valid UTF-8 of at most 16 MiB. */
  text: (): Argument<string> => ({ kind: 'text' }),
  /** A safe integer of JavaScript, within the inclusive bounds. */
  integer: (bounds?: { min?: number; max?: number }): Argument<number> => ({
    kind: 'integer',
    ...bounds,
  }),
  /** A finite number, within the inclusive bounds. */
  number: (bounds?: { min?: number; max?: number }): Argument<number> => ({
    kind: 'number',
    ...bounds,
  }),
  /** One of these words, in any case. The handler gets it as it is written here. */
  oneOf: <const Word extends string>(...words: Word[]): Argument<Word> => ({
    kind: 'oneOf',
    words,
  }),
  /** An argument that the client may leave out. `optional(many(...))` takes any number. */
  optional: <T>(of: Argument<T>): Argument<T | undefined> => ({ kind: 'optional', of }),
  /** One or more. */
  many: <T>(of: Argument<T>): Argument<T[]> => ({ kind: 'many', of }),
  /** Several required arguments in a row, such as the pairs of `many`. */
  group: <Args extends NamedArguments>(args: Args): Argument<ArgumentValues<Args>> => ({
    kind: 'group',
    args,
  }),
  /** An option with a value, such as `COUNT 10`. Clients send options in any order. */
  option: <T>(word: string, of: Argument<T>): Argument<T | undefined> => ({
    kind: 'option',
    word,
    of,
  }),
  /** An option without a value, such as `NX`. */
  flag: (word: string): Argument<boolean> => ({ kind: 'option', word, of: null }),
};

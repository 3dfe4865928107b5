// A rule of the language is its usage, such as `wait until CONDITION [within TIME]`, and a function.
//
// The usage becomes a regular expression, the help text, and the types of the function's arguments:
//
//   WORD   an argument of that kind       a|b    one of these words, which is an argument too
//   a/b    a keyword in two forms         [...]  optional, with one argument at the end

import type { Stage } from './stage.ts';

/** An argument that was read. It gets its value when its line runs, because nodes and variables come and go. */
export type Bound<T> = (stage: Stage) => T;

/** A kind of argument. */
export interface Kind<T> {
  /** A regular expression without capturing groups. */
  readonly pattern: string;
  /** Throws a `ScenarioError` if a text that fits the pattern is wrong all the same. */
  readonly read: (text: string) => Bound<T>;
}

export interface Rule<T> {
  readonly usage: string;
  /** The whole rule, as in {@link Kind}. */
  readonly pattern: string;
  /** Undefined if the text does not fit. */
  readonly read: (text: string) => Bound<T> | undefined;
}

type Kinds = Readonly<Record<string, Kind<unknown>>>;

type Choice<Word> = Word extends `${infer First}|${infer Rest}` ? First | Choice<Rest> : Word;

type Argument<K, Word, Absent = never> = Word extends `[${infer Inner}`
  ? Argument<K, Inner>
  : Word extends `${infer Inner}]`
    ? Argument<K, Inner, undefined>
    : Word extends keyof K
      ? [(K[Word] extends Kind<infer T> ? T : never) | Absent]
      : Word extends `${string}|${string}`
        ? [Choice<Word> | Absent]
        : [];

type Arguments<K, Usage> = Usage extends `${infer Word} ${infer Rest}`
  ? [...Argument<K, Word>, ...Arguments<K, Rest>]
  : Argument<K, Usage>;

type RuleMaker<K> = <Usage extends string, T>(
  usage: Usage,
  run: (stage: Stage, ...args: Arguments<K, Usage>) => T,
) => Rule<T>;

/** Returns the function that makes rules with these kinds of arguments. */
export function rulesWith<K extends Kinds>(kinds: K): RuleMaker<K> {
  return <Usage extends string, T>(
    usage: Usage,
    run: (stage: Stage, ...args: Arguments<K, Usage>) => T,
  ): Rule<T> => {
    const { pattern, argumentKinds } = compile(usage, kinds);
    const whole = new RegExp(`^${pattern}$`);
    return {
      usage: usage.replace(/\/\w+/g, ''),
      // Every capturing group of `compile` begins like this.
      pattern: pattern.replaceAll('((?:', '(?:(?:'),
      read: (text) => {
        const found = whole.exec(text);
        if (found === null) return undefined;
        const args = argumentKinds.map((kind, i) => {
          return found[i + 1] === undefined ? () => undefined : kind.read(found[i + 1]);
        });
        return (stage) => run(stage, ...(args.map((bound) => bound(stage)) as Arguments<K, Usage>));
      },
    };
  };
}

function compile(usage: string, kinds: Kinds): { pattern: string; argumentKinds: Kind<unknown>[] } {
  const argumentKinds: Kind<unknown>[] = [];
  const parts = usage.split(' ').map((written, i) => {
    const word = written.replace(/[[\]]/g, '');
    const choice = { pattern: word.replaceAll('.', '\\.'), read: (text: string) => () => text };
    const kind = kinds[word] ?? (word.includes('|') ? choice : undefined);
    if (kind !== undefined) argumentKinds.push(kind);
    const body = kind === undefined ? `(?:${word.replace('/', '|')})` : `((?:${kind.pattern}))`;
    const [open, close] = [written.startsWith('[') ? '(?:' : '', written.endsWith(']') ? ')?' : ''];
    return `${open}${i === 0 ? '' : ' +'}${body}${close}`;
  });
  return { pattern: parts.join(''), argumentKinds };
}

/** Reads a text by the first rule that fits. */
export function readBy<T>(rules: readonly Rule<T>[], text: string): Bound<T> | undefined {
  for (const rule of rules) {
    const bound = rule.read(text);
    if (bound !== undefined) return bound;
  }
  return undefined;
}

// A rule of the language is its usage, such as `wait until CONDITION [within TIME]`, and a function.
//
// The usage becomes a phrase of the parser, the help text, and the types of the function's arguments:
//
//   WORD   an argument of that kind       a|b    one of these words, which is an argument too
//   a/b    a keyword in two forms         [...]  optional, with one argument at the end

import { type LineKind, lineParser } from '@slotmesh/memory-host';
import type { Stage } from './stage.ts';

const { optional, parse, pattern, phrase } = lineParser;

/** A text in quotes is one word. */
const WORD = /(?:"(?:[^"\\]|\\.)*"|'[^']*')(?= |$)|[^ ]+/g;

/** An argument that was read. It gets its value when its line runs, because nodes and variables come and go. */
export type Bound<T> = (stage: Stage) => T;

/** A kind of argument. */
export interface Kind<T> {
  /** The words that it takes. */
  readonly syntax: LineKind<unknown>;
  /** Throws a `ScenarioError` if a text that fits the syntax is wrong all the same. */
  readonly read: (text: string) => Bound<T>;
}

/** Its value reads the arguments, which may throw. So that happens only after the whole line has fitted. */
export type Rule<T> = LineKind<() => Bound<T>>;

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
    const parts = (usage.match(/\[.*?\]|\S+/g) ?? []).map((written) => partOf(written, kinds));
    return phrase(parts, (...found: (() => Bound<unknown>)[]) => () => {
      const args = found.map((read) => read());
      return (stage) => run(stage, ...(args.map((bound) => bound(stage)) as Arguments<K, Usage>));
    });
  };
}

function partOf(written: string, kinds: Kinds): string | Rule<unknown> {
  if (written.startsWith('[')) {
    const parts = written
      .slice(1, -1)
      .split(' ')
      .map((one) => partOf(one, kinds));
    const present = phrase(parts, (...found: (() => Bound<unknown>)[]) => found[0]);
    return optional(present, () => () => undefined);
  }
  const kind = written.includes('|') ? wordKind(written.replaceAll('.', '\\.')) : kinds[written];
  if (kind === undefined) return written;
  return {
    usage: written,
    *read(line, at) {
      for (const [, next] of kind.syntax.read(line, at)) {
        yield [() => kind.read(line.words.slice(at, next).join(' ')), next];
      }
    },
  };
}

/** One word that matches a regular expression. */
export function word(source: string): LineKind<unknown> {
  const whole = new RegExp(`^(?:${source})$`);
  return pattern(source, source, (text) => whole.test(text) || undefined);
}

/** A kind of one word that stands for itself. */
export function wordKind(source: string): Kind<string> {
  return { syntax: word(source), read: (text) => () => text };
}

/** Reads a text by the first rule that fits. */
export function readBy<T>(rules: readonly Rule<T>[], text: string): Bound<T> | undefined {
  return parse(lineParser.either(...rules), text.match(WORD) ?? [], () => undefined)?.();
}

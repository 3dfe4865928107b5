// The regular expressions of `=~`, in the syntax of Rust's regex crate, which RedisJSON uses.

import { CommandError } from '@slotmesh/extension';
import { NESTING_MAX } from '../limits.ts';

export type Anchor = 'start' | 'end' | 'lineStart' | 'lineEnd' | 'boundary' | 'noBoundary';

export type Pattern =
  | { readonly kind: 'character'; readonly code: number }
  /** `source` is a JavaScript expression that matches one character. */
  | { readonly kind: 'class'; readonly source: string; readonly ignoresCase: boolean }
  | { readonly kind: 'anchor'; readonly anchor: Anchor }
  | { readonly kind: 'sequence' | 'choice'; readonly parts: readonly Pattern[] }
  | { readonly kind: 'repeat'; readonly part: Pattern; readonly min: number; readonly max: number };

export const WORD_CLASS = '[\\p{Alphabetic}\\p{M}\\p{Nd}\\p{Pc}\\p{Join_Control}]';

const CLASSES: Partial<Record<string, string>> = {
  d: '\\p{Nd}',
  s: '\\p{White_Space}',
  w: WORD_CLASS,
};
const ANCHORS: Partial<Record<string, Anchor>> = {
  A: 'start',
  z: 'end',
  b: 'boundary',
  B: 'noBoundary',
};
const CONTROLS: Partial<Record<string, number>> = { a: 7, t: 9, n: 10, v: 11, f: 12, r: 13 };
const POSIX_CLASSES = new Map([
  ['alnum', '0-9A-Za-z'],
  ['alpha', 'A-Za-z'],
  ['ascii', '\\0-\\x7f'],
  ['blank', '\\t '],
  ['cntrl', '\\0-\\x1f\\x7f'],
  ['digit', '0-9'],
  ['graph', '!-~'],
  ['lower', 'a-z'],
  ['print', ' -~'],
  ['punct', '!-/:-@[-`{-~'],
  ['space', '\\t-\\r '],
  ['upper', 'A-Z'],
  ['word', '\\w'],
  ['xdigit', '0-9A-Fa-f'],
]);

/** Throws a `SyntaxError` for an invalid expression, and a `CommandError` for a valid one that is not supported. */
export function parsePattern(source: string): Pattern {
  return new PatternParser(source).parse();
}

class PatternParser {
  readonly #source: string;
  #at = 0;
  #flags = '';

  constructor(source: string) {
    this.#source = source;
  }

  parse(): Pattern {
    const pattern = this.#choice(0);
    return this.#at === this.#source.length ? pattern : invalid();
  }

  #choice(depth: number): Pattern {
    checkDepth(depth);
    const choices: Pattern[] = [];
    do {
      const parts: Pattern[] = [];
      while (!this.#take(/(?=[|)]|$)/y)) {
        const flags = this.#take(/\(\?([a-zA-Z-]+)\)/y);
        if (flags) this.#setFlags(flags[1]);
        else parts.push(this.#repeated(this.#atom(depth)));
      }
      choices.push({ kind: 'sequence', parts });
    } while (this.#take(/\|/y));
    return { kind: 'choice', parts: choices };
  }

  /** Lazy and greedy repetitions match the same strings. */
  #repeated(part: Pattern): Pattern {
    const found = this.#take(/(?:([*+?])|\{(\d+)(,(\d*))?\})\??/y);
    if (!found) return part;
    if (this.#take(/[*+?]|\{\d/y)) unsupported('a repetition right after another');
    const [, sign, least, comma, most] = found;
    const min = sign ? Number(sign === '+') : Number(least);
    const max = sign === '?' ? 1 : sign || comma ? Number(most || Infinity) : min;
    return min <= max ? { kind: 'repeat', part, min, max } : invalid();
  }

  #atom(depth: number): Pattern {
    const group = this.#take(/\((?:\?([a-zA-Z-]*):|\?P?<\w+>)?/y);
    if (group) {
      const outerFlags = this.#flags;
      this.#setFlags(group[1] ?? '');
      const inner = this.#choice(depth + 1);
      this.#flags = outerFlags;
      return this.#take(/\)/y) ? inner : invalid();
    }
    if (this.#take(/[*+?{]/y)) invalid();
    if (this.#take(/\\(?:[<>]|b\{[se])/y)) unsupported('a one-sided word boundary');
    const anchor = this.#anchor();
    if (anchor) return { kind: 'anchor', anchor };
    const anything = this.#flags.includes('s') ? '[^]' : '[^\\n]';
    const member = this.#take(/\./y) ? anything : this.#member(depth);
    const ignoresCase = this.#flags.includes('i');
    if (typeof member === 'number' && !ignoresCase) return { kind: 'character', code: member };
    return { kind: 'class', source: sourceOf(member), ignoresCase };
  }

  #anchor(): Anchor | undefined {
    if (this.#take(/\^/y)) return this.#flags.includes('m') ? 'lineStart' : 'start';
    if (this.#take(/\$/y)) return this.#flags.includes('m') ? 'lineEnd' : 'end';
    return ANCHORS[this.#take(/\\([AzbB])/y)?.[1] ?? ''];
  }

  /** A code point, or the source of a class. */
  #member(depth: number): number | string {
    if (this.#take(/\[/y)) return this.#bracket(depth + 1);
    const plain = this.#take(/[^\\]/uy);
    if (plain) return plain[0].codePointAt(0)!;
    const hex = this.#take(/\\(?:[xuU]\{\p{AHex}{1,8}\}|x\p{AHex}{2}|u\p{AHex}{4}|U\p{AHex}{8})/uy);
    if (hex) return Number.parseInt(hex[0].slice(2).replace('{', ''), 16);
    const property = this.#take(/\\([pP])(?:\{([\w=]+)\}|(\w))/y);
    if (property) return propertyClass(property[1], property[2] ?? property[3]);
    const letter = (this.#take(/\\([ -~])/y) ?? invalid())[1];
    const named = CLASSES[letter.toLowerCase()];
    if (named) return letter >= 'a' ? named : negated(named);
    return CONTROLS[letter] ?? (/[a-z\d]/i.test(letter) ? invalid() : letter.charCodeAt(0));
  }

  #bracket(depth: number): string {
    checkDepth(depth);
    const isNegated = this.#take(/\^/y);
    const members = new Set<string>();
    do {
      if (members.size > 0 && this.#take(/&&|--|~~/y)) unsupported('an operation on classes');
      const posix = this.#take(/\[:(\^?)([a-z]+):\]/y);
      const first = posix
        ? `[${posix[1]}${POSIX_CLASSES.get(posix[2]) ?? invalid()}]`
        : this.#member(depth);
      if (this.#take(/-(?![\]-])/y)) {
        const last = this.#take(/\[/y) ? 0x5b : this.#member(depth);
        if (typeof first !== 'number' || typeof last !== 'number') invalid();
        members.add(`[${sourceOf(first)}-${sourceOf(last)}]`);
      } else members.add(sourceOf(first));
    } while (!this.#take(/\]/y));
    const source = [...members].join('|');
    return isNegated ? negated(source) : source;
  }

  #setFlags(change: string): void {
    if (/[^imsuUxR-]/.test(change)) invalid();
    const [on, off = ''] = change.split('-');
    if (/[xR]/.test(on) || off.includes('u')) unsupported('one of the flags x, R and -u');
    const wanted = this.#flags + on;
    this.#flags = [...'ims']
      .filter((flag) => wanted.includes(flag) && !off.includes(flag))
      .join('');
  }

  #take(token: RegExp): RegExpExecArray | null {
    token.lastIndex = this.#at;
    const found = token.exec(this.#source);
    if (found) this.#at = token.lastIndex;
    return found;
  }
}

function sourceOf(member: number | string): string {
  return typeof member === 'string' ? member : `\\u{${member.toString(16)}}`;
}

function negated(source: string): string {
  return `(?!${source})[^]`;
}

/** JavaScript needs `Script=` before the name of a script. */
function propertyClass(letter: string, name: string): string {
  try {
    return new RegExp(`\\${letter}{${name}}`, 'u').source;
  } catch {
    return `\\${letter}{Script=${name}}`;
  }
}

function checkDepth(depth: number): void {
  if (depth > NESTING_MAX) unsupported(`more than ${NESTING_MAX} levels`);
}

function invalid(): never {
  throw new SyntaxError('invalid regular expression');
}

export function unsupported(what: string): never {
  throw new CommandError(`ERR a regular expression with ${what} is not supported`);
}

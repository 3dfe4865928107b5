// Lua patterns, translated into items that `matching.ts` runs.
//
// C reads a pattern while it matches, so it notices a mistake only if the match gets there. Here such a mistake is an item that
// throws. Captures are numbered by their place in the pattern, because a pattern has no alternatives.

import { detached } from '../runtime/growth.ts';
import { charge } from '../runtime/memory.ts';
import { beforeZero } from './bytes.ts';
import {
  ANY_CHARACTER,
  bracketSet,
  type CharacterSet,
  escapedSet,
  NO_CHARACTER,
  singleCharacter,
} from './character-sets.ts';

/** Captures of a pattern, as in C. */
export const CAPTURES_MAX = 32;
/** Items that may be tried in several ways. Each can take one call on the stack. */
const REPETITIONS_MAX = 200;
/** Patterns whose translation is kept. */
const CACHED_MAX = 500;
/** Longer patterns are hardly used twice. */
const CACHED_LENGTH_MAX = 500;
/** Rough size of an item, for the limit of memory. */
const ITEM_BYTES = 128;

/** What an item does. Constants rather than strings, because matching switches on them. */
export const ONE = 0;
export const OPTIONAL = 1;
export const LONGEST = 2;
export const SHORTEST = 3;
export const OPEN = 4;
export const CLOSE = 5;
export const BALANCED = 6;
export const FRONTIER = 7;
export const BACK_REFERENCE = 8;
export const TEXT_END = 9;
export const PATTERN_END = 10;
export const MISTAKE = 11;

const REPETITIONS: ReadonlyMap<string | undefined, number> = new Map([
  ['?', OPTIONAL],
  ['*', LONGEST],
  ['+', LONGEST],
  ['-', SHORTEST],
]);

export interface Item {
  readonly kind: number;
  /** The characters that a single character item takes, or those behind a frontier. */
  readonly set: CharacterSet;
  /** LONGEST: the fewest repetitions. OPEN, CLOSE, BACK_REFERENCE: the capture. BALANCED: the opening character. */
  readonly number: number;
  /** BALANCED: the closing character. */
  readonly closing: number;
  /** MISTAKE: the message. */
  readonly message: string;
}

/** What a capture holds. A capture that is never closed is an error once its value is needed. */
export type CaptureKind = 'text' | 'position' | 'unfinished';

export interface Pattern {
  readonly items: readonly Item[];
  readonly captures: readonly CaptureKind[];
  /** The pattern begins with `^`. */
  readonly anchored: boolean;
  /** The characters with which a match can begin; null if it can begin anywhere, or is {@link anchored}. */
  readonly first: CharacterSet | null;
  /** The pattern is nothing but one or more of these characters, such as `%a+` or `([^,]+)`. Null for all others. */
  readonly run: CharacterSet | null;
}

const cache = new Map<string, Pattern>();

export function patternOf(source: string): Pattern {
  const known = cache.get(source);
  if (known !== undefined) return known;
  if (source.length > CACHED_LENGTH_MAX) return new Translation(source).pattern();
  const kept = detached(source);
  const pattern = new Translation(kept).pattern();
  if (cache.size >= CACHED_MAX) cache.clear();
  cache.set(kept, pattern);
  return pattern;
}

/** What is wrong with a pattern. */
class Mistake extends Error {}

class Translation {
  readonly #source: string;
  readonly #items: Item[] = [];
  readonly #captures: CaptureKind[] = [];
  #at = 0;
  #repetitions = 0;

  constructor(source: string) {
    this.#source = beforeZero(source);
  }

  pattern(): Pattern {
    const anchored = this.#source[0] === '^';
    this.#at = anchored ? 1 : 0;
    try {
      while (this.#at < this.#source.length) this.#readItem();
      this.#add(PATTERN_END);
    } catch (error) {
      if (!(error instanceof Mistake)) throw error;
      this.#add(MISTAKE, { message: error.message });
    }
    const items = this.#items;
    return {
      items,
      captures: this.#captures,
      anchored,
      first: anchored ? null : firstCharacters(items),
      run: anchored ? null : runOf(items),
    };
  }

  #add(kind: number, fields: Partial<Item> = {}): void {
    const { set = ANY_CHARACTER, number = 0, closing = 0, message = '' } = fields;
    charge(ITEM_BYTES);
    this.#items.push({ kind, set, number, closing, message });
  }

  #readItem(): void {
    const next = this.#source[this.#at + 1];
    switch (this.#source[this.#at]) {
      case '(':
        this.#openCapture(next === ')');
        break;
      case ')':
        this.#closeCapture();
        break;
      case '$':
        if (next === undefined) {
          this.#add(TEXT_END);
          this.#at++;
        } else this.#readCharacters();
        break;
      case '%':
        if (next === 'b') this.#readBalanced();
        else if (next === 'f') this.#readFrontier();
        else if (next !== undefined && next >= '0' && next <= '9') this.#readBackReference();
        else this.#readCharacters();
        break;
      default:
        this.#readCharacters();
    }
  }

  #openCapture(isPosition: boolean): void {
    const number = this.#captures.length;
    if (number === CAPTURES_MAX) throw new Mistake('too many captures');
    this.#captures.push(isPosition ? 'position' : 'unfinished');
    this.#add(OPEN, { number });
    this.#at += isPosition ? 2 : 1;
  }

  #closeCapture(): void {
    const number = this.#captures.lastIndexOf('unfinished');
    if (number < 0) throw new Mistake('invalid pattern capture');
    this.#captures[number] = 'text';
    this.#add(CLOSE, { number });
    this.#at++;
  }

  #readBalanced(): void {
    const number = this.#source.charCodeAt(this.#at + 2);
    const closing = this.#source.charCodeAt(this.#at + 3);
    if (Number.isNaN(closing)) throw new Mistake('unbalanced pattern');
    this.#add(BALANCED, { number, closing });
    this.#at += 4;
  }

  #readFrontier(): void {
    this.#at += 2;
    if (this.#source[this.#at] !== '[') throw new Mistake("missing '[' after '%f' in pattern");
    this.#add(FRONTIER, { set: this.#readSet() });
  }

  #readBackReference(): void {
    const number = Number(this.#source[this.#at + 1]) - 1;
    const kind = this.#captures[number];
    if (kind === undefined || kind === 'unfinished') throw new Mistake('invalid capture index');
    // A position has no text that could be repeated.
    if (kind === 'position') this.#add(ONE, { set: NO_CHARACTER });
    else this.#add(BACK_REFERENCE, { number });
    this.#at += 2;
  }

  /** A single character, a class or a set, with its repetition. */
  #readCharacters(): void {
    const set = this.#readSet();
    const kind = REPETITIONS.get(this.#source[this.#at]);
    if (kind === undefined) {
      this.#add(ONE, { set });
      return;
    }
    if (this.#repetitions++ === REPETITIONS_MAX) throw new Mistake('pattern too complex');
    this.#add(kind, { set, number: this.#source[this.#at] === '+' ? 1 : 0 });
    this.#at++;
  }

  #readSet(): CharacterSet {
    const source = this.#source;
    const character = source[this.#at++]!;
    if (character === '.') return ANY_CHARACTER;
    if (character === '[') return this.#readBracketSet();
    if (character !== '%') return singleCharacter(character.charCodeAt(0));
    if (this.#at === source.length) throw new Mistake("malformed pattern (ends with '%')");
    return escapedSet(source.charCodeAt(this.#at++));
  }

  #readBracketSet(): CharacterSet {
    const source = this.#source;
    const start = this.#at;
    let end = source[start] === '^' ? start + 1 : start;
    // The first character belongs to the set even if it is a bracket.
    do {
      if (end >= source.length) throw new Mistake("malformed pattern (missing ']')");
      end += source[end] === '%' && end + 1 < source.length ? 2 : 1;
    } while (source[end] !== ']');
    this.#at = end + 1;
    return bracketSet(source.slice(start, end));
  }
}

function firstCharacters(items: readonly Item[]): CharacterSet | null {
  const item = items.find(({ kind }) => kind !== OPEN)!;
  const takesOne = item.kind === ONE || (item.kind === LONGEST && item.number === 1);
  return takesOne && item.set !== ANY_CHARACTER ? item.set : null;
}

/** See {@link Pattern.run}. */
function runOf(items: readonly Item[]): CharacterSet | null {
  const isCaptured = items[0]!.kind === OPEN;
  const [item, ...others] = isCaptured ? items.slice(1) : items;
  const isRun = item!.kind === LONGEST && item!.number === 1;
  const rest = isCaptured ? [CLOSE, PATTERN_END] : [PATTERN_END];
  const isAll = others.length === rest.length && others.every(({ kind }, i) => kind === rest[i]);
  return isRun && isAll ? item!.set : null;
}

// Hot path: matches texts with Lua patterns.
//
// The search goes back and tries the next way where C does. Such a search can take for ever, so its steps are counted.

import { callError } from '../errors.ts';
import { journal } from '../runtime/journal.ts';
import { countSteps } from '../runtime/steps.ts';
import { type LuaFunction, type LuaValue, NOTHING } from '../values.ts';
import type { CharacterSet } from './character-sets.ts';
import {
  BACK_REFERENCE,
  BALANCED,
  CAPTURES_MAX,
  CLOSE,
  FRONTIER,
  type Item,
  LONGEST,
  MISTAKE,
  ONE,
  OPEN,
  OPTIONAL,
  PATTERN_END,
  type Pattern,
  SHORTEST,
  TEXT_END,
} from './patterns.ts';

/** Where the captures of the last match begin and end. They are valid until the next match. */
const captureStarts = new Int32Array(CAPTURES_MAX);
const captureEnds = new Int32Array(CAPTURES_MAX);

/** The start of the last match that {@link search} found. */
export let matchStart = 0;

/**
 * Finds the first match at `from` or behind it. Returns its end, and -1 if there is none. The start is {@link matchStart}.
 */
export function search(pattern: Pattern, text: string, from: number): number {
  const { items, first, anchored, run } = pattern;
  if (run !== null) return searchRun(run, text, from);
  for (let start = from; start <= text.length; start++) {
    if (first !== null) {
      while (start < text.length && first[text.charCodeAt(start)] === 0) start++;
      if (start === text.length) return -1;
    }
    const end = matchItems(items, 0, text, start);
    if (end >= 0) {
      matchStart = start;
      return end;
    }
    if (anchored) return -1;
  }
  return -1;
}

/** {@link search} for a pattern that is one run of characters: the usual way to split a text. */
function searchRun(set: CharacterSet, text: string, from: number): number {
  const start = endOfRun(set, 0, text, from);
  if (start >= text.length) return -1;
  const end = endOfRun(set, 1, text, start + 1);
  countSteps(end - from);
  matchStart = start;
  captureStarts[0] = start;
  captureEnds[0] = end;
  return end;
}

/** The function that `string.gmatch` returns for such a pattern. */
export function runsOf(set: CharacterSet, text: string): LuaFunction {
  let from = 0;
  const stamp = journal.call;
  return () => {
    if (stamp !== journal.call) journal.noteIrreversible();
    const start = endOfRun(set, 0, text, from);
    if (start >= text.length) {
      from = start;
      return NOTHING;
    }
    const end = endOfRun(set, 1, text, start + 1);
    countSteps(end - from);
    // The character that ends a run cannot begin the next one.
    from = end + 1;
    return text.slice(start, end);
  };
}

/** Passes characters while they are in a set (`isMember` 1), or while they are not (0). */
function endOfRun(set: CharacterSet, isMember: 0 | 1, text: string, start: number): number {
  const { length } = text;
  let at = start | 0;
  while (at < length && set[text.charCodeAt(at)] === isMember) at = (at + 1) | 0;
  return at;
}

/**
 * A capture of the last match, which ended at `end`. Without captures in the pattern, the first one is the whole match. Its value is
 * text, or a number for a position.
 */
export function captureOf(
  pattern: Pattern,
  text: string,
  end: number,
  capture: number,
): string | number {
  const { captures } = pattern;
  if (capture >= captures.length) {
    if (capture > 0) throw callError('invalid capture index');
    return text.slice(matchStart, end);
  }
  const start = captureStarts[capture]!;
  switch (captures[capture]) {
    case 'position':
      return start + 1;
    case 'text':
      return text.slice(start, captureEnds[capture]);
    default:
      throw callError('unfinished capture');
  }
}

/** Appends all captures of the last match to `results`. */
export function addCaptures(
  pattern: Pattern,
  text: string,
  end: number,
  results: LuaValue[],
): void {
  const count = Math.max(1, pattern.captures.length);
  for (let i = 0; i < count; i++) results.push(captureOf(pattern, text, end, i));
}

/** The end of the match of the items from `first` on that begins at `start`; -1 if there is none. */
function matchItems(items: readonly Item[], first: number, text: string, start: number): number {
  countSteps(1);
  let at = start;
  for (let i = first; ; i++) {
    const item = items[i]!;
    const { set } = item;
    switch (item.kind) {
      case ONE:
        if (at >= text.length || set[text.charCodeAt(at)] === 0) return -1;
        at++;
        break;
      case OPTIONAL:
        if (at < text.length && set[text.charCodeAt(at)] === 1) {
          const end = matchItems(items, i + 1, text, at + 1);
          if (end >= 0) return end;
        }
        break;
      case LONGEST:
        return matchLongest(items, i, text, at);
      case SHORTEST:
        return matchShortest(items, i, text, at);
      case OPEN:
        captureStarts[item.number] = at;
        break;
      case CLOSE:
        captureEnds[item.number] = at;
        break;
      case BALANCED:
        at = endOfBalanced(text, at, item);
        if (at < 0) return -1;
        break;
      case FRONTIER:
        // Before the text and behind it there is a zero byte.
        if (set[at === 0 ? 0 : text.charCodeAt(at - 1)] === 1) return -1;
        if (set[at === text.length ? 0 : text.charCodeAt(at)] === 0) return -1;
        break;
      case BACK_REFERENCE:
        at = endOfRepeated(text, at, item.number);
        if (at < 0) return -1;
        break;
      case TEXT_END:
        return at === text.length ? at : -1;
      case PATTERN_END:
        return at;
      case MISTAKE:
        throw callError(item.message);
    }
  }
}

function matchLongest(items: readonly Item[], i: number, text: string, start: number): number {
  const { set, number } = items[i]!;
  const next = items[i + 1]!;
  let at = start;
  while (at < text.length && set[text.charCodeAt(at)] === 1) at++;
  countSteps(at - start);
  if (next.kind === PATTERN_END) return at >= start + number ? at : -1;
  for (; at >= start + number; at--) {
    if (next.kind === ONE && (at === text.length || next.set[text.charCodeAt(at)] === 0)) continue;
    const end = matchItems(items, i + 1, text, at);
    if (end >= 0) return end;
  }
  return -1;
}

function matchShortest(items: readonly Item[], i: number, text: string, start: number): number {
  const { set } = items[i]!;
  for (let at = start; ; at++) {
    const end = matchItems(items, i + 1, text, at);
    if (end >= 0) return end;
    if (at >= text.length || set[text.charCodeAt(at)] === 0) return -1;
  }
}

function endOfBalanced(text: string, start: number, { number: opening, closing }: Item): number {
  if (start >= text.length || text.charCodeAt(start) !== opening) return -1;
  let depth = 1;
  for (let at = start + 1; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === closing) {
      if (--depth === 0) {
        countSteps(at - start);
        return at + 1;
      }
    } else if (code === opening) depth++;
  }
  countSteps(text.length - start);
  return -1;
}

/** The end of a repetition of what a capture holds. */
function endOfRepeated(text: string, start: number, capture: number): number {
  const from = captureStarts[capture]!;
  const length = captureEnds[capture]! - from;
  if (length > text.length - start) return -1;
  countSteps(length);
  for (let i = 0; i < length; i++) {
    if (text.charCodeAt(from + i) !== text.charCodeAt(start + i)) return -1;
  }
  return start + length;
}

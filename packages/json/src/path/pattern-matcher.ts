// Runs a regular expression as a Thompson automaton: all its states advance together, so the time is at most states times characters.
// JavaScript's own engine backtracks. It only gets to decide whether one character belongs to a class.

import { compareBytes } from '../buffers.ts';
import { type Budget, PATTERN_SIZE_MAX } from '../limits.ts';
import {
  type Anchor,
  type Pattern,
  parsePattern,
  unsupported,
  WORD_CLASS,
} from './parse-pattern.ts';

const STEP_WORK = 3;
/** Per byte and per state of an expression. */
const COMPILE_WORK = 100;
/** JavaScript's engine compiles each class, and expands each Unicode property to hundreds of ranges. */
const CLASS_WORK = 20_000;
const PROPERTY_WORK = 200_000;
const CACHED_PATTERNS_MAX = 16;
const CACHED_CLASSES_MAX = 256;
/** The code point before and after the text. */
const EDGE = -1;

type CharacterTest = (code: number) => boolean;

/** A state consumes a character, checks an anchor, or branches. The one without a successor accepts. */
interface State {
  readonly test: CharacterTest | null;
  readonly anchor: Anchor | null;
  readonly next: State[];
  /** The last step in which it was reached. */
  step: number;
}

/** Matches for one search, and keeps the automata of its latest expressions. */
export class PatternMatcher {
  readonly #budget: Budget;
  readonly #compiled: { readonly source: Uint8Array; readonly start: State | null }[] = [];
  readonly #classes = new Map<string, CharacterTest>();
  #isWord: CharacterTest | null = null;
  #size = 0;
  #step = 0;

  constructor(budget: Budget) {
    this.#budget = budget;
  }

  /** Whether the expression matches a part of the text, or the whole. Both are valid UTF-8. An invalid expression matches nothing. */
  matches(source: Uint8Array, text: Uint8Array, isWhole = false): boolean {
    let compiled = this.#compiled.find((each) => compareBytes(each.source, source) === 0);
    if (compiled === undefined) {
      compiled = { source, start: this.#compile(source) };
      if (this.#compiled.unshift(compiled) > CACHED_PATTERNS_MAX) this.#compiled.pop();
    }
    return compiled.start !== null && this.#run(compiled.start, text, isWhole);
  }

  #run(start: State, text: Uint8Array, isWhole: boolean): boolean {
    let current: State[] = [];
    let following: State[] = [];
    for (let at = 0, previous = EDGE; ; ) {
      let code = at < text.length ? text[at++] : EDGE;
      if (code >= 0x80) {
        code &= code < 0xe0 ? 0x1f : 0x0f;
        while ((text[at] & 0xc0) === 0x80) code = (code << 6) | (text[at++] & 0x3f);
      }
      const step = ++this.#step;
      const first = isWhole && previous !== EDGE ? current.pop() : start;
      for (let state = first; state !== undefined; state = current.pop()) {
        this.#budget.spend(STEP_WORK);
        if (state.step === step) continue;
        state.step = step;
        if (state.next.length === 0 && (!isWhole || code === EDGE)) return true;
        if (state.test !== null) {
          if (code !== EDGE && state.test(code)) following.push(state.next[0]);
        } else if (state.anchor === null || this.#isAt(state.anchor, previous, code)) {
          for (const next of state.next) current.push(next);
        }
      }
      const isAnchored = isWhole || start.anchor === 'start';
      if (code === EDGE || (isAnchored && following.length === 0)) return false;
      [current, following] = [following, current];
      previous = code;
    }
  }

  #isAt(anchor: Anchor, before: number, after: number): boolean {
    if (anchor === 'start') return before === EDGE;
    if (anchor === 'end') return after === EDGE;
    if (anchor === 'lineStart') return before === EDGE || before === 0x0a;
    if (anchor === 'lineEnd') return after === EDGE || after === 0x0a;
    this.#isWord ??= this.#classTest(WORD_CLASS, false);
    const isBoundary =
      (before !== EDGE && this.#isWord(before)) !== (after !== EDGE && this.#isWord(after));
    return isBoundary === (anchor === 'boundary');
  }

  #compile(source: Uint8Array): State | null {
    if (source.length > PATTERN_SIZE_MAX) unsupported(`more than ${PATTERN_SIZE_MAX} bytes`);
    const text = new TextDecoder('utf-8', { ignoreBOM: true }).decode(source);
    this.#budget.spend(source.length * COMPILE_WORK + countProperties(text) * PROPERTY_WORK);
    this.#size = 0;
    try {
      return this.#build(parsePattern(text), stateOf([]));
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error;
      this.#budget.spend(CLASS_WORK);
      return null;
    }
  }

  /** Returns the first state of a pattern that continues with `next`. */
  #build(pattern: Pattern, next: State): State {
    if (++this.#size > PATTERN_SIZE_MAX) unsupported(`more than ${PATTERN_SIZE_MAX} states`);
    this.#budget.spend(COMPILE_WORK);
    switch (pattern.kind) {
      case 'character':
        return stateOf([next], (code) => code === pattern.code);
      case 'class':
        return stateOf([next], this.#classTest(pattern.source, pattern.ignoresCase));
      case 'anchor':
        return stateOf([next], null, pattern.anchor);
      case 'sequence':
        return pattern.parts.reduceRight((rest, part) => this.#build(part, rest), next);
      case 'choice': {
        const starts = pattern.parts.map((part) => this.#build(part, next));
        return starts.length === 1 ? starts[0] : stateOf(starts);
      }
      case 'repeat': {
        const { part, min, max } = pattern;
        let start = stateOf([next]);
        if (max === Infinity) start.next.push(this.#build(part, start));
        else for (let i = min; i < max; i++) start = stateOf([next, this.#build(part, start)]);
        for (let i = 0; i < min; i++) start = this.#build(part, start);
        return start;
      }
    }
  }

  #classTest(source: string, ignoresCase: boolean): CharacterTest {
    const flags = ignoresCase ? 'iu' : 'u';
    this.#budget.spend(source.length);
    const known = this.#classes.get(flags + source);
    if (known !== undefined) return known;
    this.#budget.spend(
      CLASS_WORK + source.length * COMPILE_WORK + countProperties(source) * PROPERTY_WORK,
    );
    const expression = new RegExp(`^(?:${source})`, flags);
    const ascii: (boolean | undefined)[] = new Array(0x80);
    const test = (code: number): boolean => {
      if (code >= 0x80) {
        this.#budget.spend(STEP_WORK + (source.length >> 2));
        return expression.test(String.fromCodePoint(code));
      }
      ascii[code] ??= expression.test(String.fromCharCode(code));
      return ascii[code];
    };
    if (this.#classes.size === CACHED_CLASSES_MAX) this.#classes.clear();
    this.#classes.set(flags + source, test);
    return test;
  }
}

function stateOf(
  next: State[],
  test: CharacterTest | null = null,
  anchor: Anchor | null = null,
): State {
  return { test, anchor, next, step: 0 };
}

function countProperties(source: string): number {
  return source.split(/\\p/i).length - 1;
}

// Hot path. The grammar of paths: that of Redis 8.10, joined with RFC 9535. It is read by recursive descent.
//
//   path     = sum
//   sum      = factor, joined by * / % and then by + -
//   factor   = [sign] (($ | @) segments | literal | call | "(" sum ")") {"." call} ["~"]
//   segments = {("." | "..") (name | "*") | ["." | ".."] "[" selector {"," selector} "]"}
//   selector = string | index | slice | "*" | "?" filter
//   filter   = test, joined by && and then by ||
//   test     = "!" test | "(" filter ")" | sum [operator sum]

import { CommandError } from '@slotmesh/extension';
import { type Budget, PATH_SEGMENTS_MAX } from '../limits.ts';
import { Document } from '../storage/document.ts';
import { rootOf } from '../storage/node.ts';
import {
  BACKSLASH,
  CLOSE_ARRAY,
  COLON,
  COMMA,
  DOT,
  isDigit,
  MINUS,
  OPEN_ARRAY,
  QUOTE,
} from '../text/syntax.ts';
import { joinFilters } from './equality-lists.ts';
import { findFunction, NO_FUNCTION } from './functions.ts';
import type { ArithmeticOperator, Expression, Filter, Operator, Segment } from './path.ts';
import {
  APOSTROPHE,
  DOLLAR,
  END,
  isBlank,
  isCallAt,
  OPEN_GROUP,
  type Scanner,
  TILDE,
} from './scanner.ts';

const COMPARISONS: readonly Operator[] = ['==', '!=', '<=', '>=', '<', '>', '=~'];
const WORD_OPERATORS: readonly Operator[] = [
  'in',
  'nin',
  'subsetof',
  'anyof',
  'noneof',
  'size',
  'sizeof',
  'empty',
];
const SIGNS: readonly ArithmeticOperator[] = ['+', '-'];
const PRODUCT_OPERATORS: readonly ArithmeticOperator[] = ['*', '/', '%'];

const ALL_ITEMS: Segment = { kind: 'items', filter: null };
const CURRENT: Expression = { kind: 'current', isConstant: false, isSingular: true, segments: [] };
const NEVER: Filter = { kind: 'or', filters: [] };

export class PathParser {
  readonly #input: Scanner;
  readonly #budget: Budget;
  #segmentCount = 0;
  /** The segments and calls that a search may have on its stack at this place. */
  #depth = 0;

  constructor(input: Scanner, budget: Budget) {
    this.#input = input;
    this.#budget = budget;
  }

  parse(): Expression {
    const input = this.#input;
    const path = input.take(DOLLAR) ? this.#path('root', []) : null;
    if (path !== null && input.nextToken() === END) return path;
    input.isNewer = true;
    const expression = this.#sum(path);
    return input.nextToken() === END
      ? expression
      : input.fail("'.', '..', '[', the end of the path");
  }

  // ---- segments ----------------------------------------------------------------------------------------------------

  #path(kind: 'root' | 'current', segments: Segment[]): Expression {
    while (this.#addSegment(segments)) this.#countSegment();
    const isSingular = segments.every((each) => each.kind === 'name' || each.kind === 'index');
    return { kind, isConstant: kind === 'root', isSingular, segments };
  }

  #addSegment(segments: Segment[]): boolean {
    const input = this.#input;
    const start = input.at;
    const hasDot = input.take(DOT);
    const isDeep = hasDot && input.peek() === DOT;
    if (isDeep) {
      input.at++;
      segments.push({ kind: 'descendants' });
    }
    if (input.take(OPEN_ARRAY)) {
      segments.push(this.#selectors());
      return input.take(CLOSE_ARRAY) || input.fail("']'");
    }
    if (!hasDot) return false;
    const segment = this.#shorthand() ?? input.fail("<string>, '*'");
    const isCall = !isDeep && input.nextToken() === OPEN_GROUP;
    if (isCall) input.at = start;
    else segments.push(segment);
    return !isCall;
  }

  #countSegment(): void {
    // A replica of an earlier release applies the limit to all tests of a filter together.
    if (++this.#segmentCount > PATH_SEGMENTS_MAX) this.#input.isAmbiguous = true;
    if (++this.#depth > PATH_SEGMENTS_MAX) {
      throw new CommandError(`ERR the path has more than ${PATH_SEGMENTS_MAX} segments`);
    }
  }

  /** A name without quotes, or a star. */
  #shorthand(): Segment | null {
    const input = this.#input;
    if (input.takeText('*')) return ALL_ITEMS;
    const { bytes, at: start } = input;
    input.skipName();
    return input.at === start ? null : { kind: 'name', bytes, start, end: input.at };
  }

  /** The first segment after `@` or `$` needs no dot. But in `@ in [1]` and `@ * 2`, what looks like one is an operator. */
  #firstSegment(): Segment[] {
    const input = this.#input;
    const hasBlank = isBlank(input.peek());
    const word = this.#nextWordOperator();
    const start = input.at;
    const first = String.fromCharCode(input.peek());
    const segment = this.#shorthand();
    if (segment === null) return [];
    const length = input.at - start;
    const next = String.fromCharCode(input.nextToken());
    if (word !== undefined) input.isAmbiguous = true;
    const isOperator =
      length === word?.length
        ? hasBlank && !'.,=!<>&|)]'.includes(next)
        : length === 1 && '+-*/%'.includes(first) && /[\d@$(]/.test(next);
    if (!isOperator || input.dialect === '8.8') return [segment];
    if (next === '[') input.hasOperatorOrMember = true;
    input.at = start;
    return [];
  }

  #selectors(): Segment {
    const input = this.#input;
    const first = this.#selector();
    if (input.nextToken() !== COMMA) return first;
    const selectors = [first];
    while (input.take(COMMA)) selectors.push(this.#selector());
    const olderKind = first.kind === 'name' ? 'name' : 'index';
    if (selectors.some(({ kind }) => kind !== olderKind)) input.isNewer = true;
    return { kind: 'union', selectors };
  }

  #selector(): Segment {
    const input = this.#input;
    const index = input.integer();
    if (input.take(COLON)) {
      const to = input.integer();
      const step = input.take(COLON) ? (input.integer() ?? 1) : 1;
      if (step < 1) input.isNewer = true;
      return { kind: 'slice', from: index, to, step };
    }
    if (index !== null) return { kind: 'index', index };
    if (input.takeText('*')) return ALL_ITEMS;
    if (input.takeText('?')) return { kind: 'items', filter: this.#filter() };
    const bytes = input.string() ?? input.fail("'<number>', <string>, ':', '*', '?'");
    return { kind: 'name', bytes, start: 1, end: bytes.length - 1 };
  }

  // ---- filters -----------------------------------------------------------------------------------------------------

  #filter(): Filter {
    return this.#input.nested(() =>
      this.#chain('or', '||', () => this.#chain('and', '&&', () => this.#test())),
    );
  }

  #chain(kind: 'and' | 'or', word: string, next: () => Filter): Filter {
    const depth = this.#depth;
    const filters: Filter[] = [];
    let deepest = depth;
    do {
      this.#depth = depth;
      filters.push(next());
      deepest = Math.max(deepest, this.#depth);
    } while (this.#input.takeText(word));
    this.#depth = deepest;
    return filters.length === 1 ? filters[0] : joinFilters(kind, filters);
  }

  #test(): Filter {
    const input = this.#input;
    if (input.takeText('!')) {
      input.isNewer = true;
      return { kind: 'not', filter: input.nested(() => this.#test()) };
    }
    if (!input.take(OPEN_GROUP)) return this.#comparison(this.#sum(null));
    const group = this.#closed(this.#filter());
    if (group.kind !== 'exists') return group;
    // The parentheses may be those of an operand: `(@.a + 1) * 2 > 5`.
    const filter = this.#comparison(this.#sum(group.operand));
    if (filter.kind !== 'exists') input.isNewer = true;
    return filter;
  }

  #comparison(left: Expression): Filter {
    const input = this.#input;
    const operator = COMPARISONS.find((each) => input.takeText(each)) ?? this.#takeWordOperator();
    if (operator === undefined) {
      // Redis 8.8 only asks whether a literal exists, so `false` passes as `@` does.
      const isFalse =
        left.kind === 'literal' && left.value.kind === 'boolean' && !left.value.isTrue;
      if (isFalse) input.isAmbiguous = true;
      return { kind: 'exists', operand: isFalse && input.dialect !== '8.10' ? CURRENT : left };
    }
    const right = this.#sum(null);
    if (operator === '=~') {
      // Redis 8.8 matches nothing if the text is a literal, or if the expression needs escapes.
      if (left.kind === 'literal' || needsEscapes(right)) input.isAmbiguous = true;
      if (left.kind === 'literal' && input.dialect !== '8.10') return NEVER;
    }
    return { kind: 'compare', operator, left, right };
  }

  #nextWordOperator(): Operator | undefined {
    const word = this.#input.nextWord();
    return WORD_OPERATORS.find((each) => each === word);
  }

  #takeWordOperator(): Operator | undefined {
    const operator = this.#nextWordOperator();
    if (operator !== undefined && this.#input.takeText(operator)) this.#input.isNewer = true;
    return operator;
  }

  // ---- expressions -------------------------------------------------------------------------------------------------

  /** `start` is the first operand, if the caller has read it already. */
  #sum(start: Expression | null): Expression {
    const product = (first: Expression): Expression =>
      this.#arithmetic(first, PRODUCT_OPERATORS, () => this.#factor());
    const first = product(start === null ? this.#factor() : this.#methods(start));
    return this.#arithmetic(first, SIGNS, () => product(this.#factor()));
  }

  #arithmetic(
    first: Expression,
    allowed: readonly ArithmeticOperator[],
    next: () => Expression,
  ): Expression {
    const operators: ArithmeticOperator[] = [];
    const operands = [first];
    for (;;) {
      const operator = allowed.find((each) => this.#input.takeText(each));
      if (operator === undefined) break;
      operators.push(operator);
      operands.push(next());
    }
    if (operators.length === 0) return first;
    this.#input.isNewer = true;
    return { kind: 'arithmetic', isConstant: areConstant(operands), operators, operands };
  }

  #factor(): Expression {
    const input = this.#input;
    const isNumber = input.nextToken() === MINUS && isDigit(input.bytes[input.at + 1]);
    const sign = isNumber ? undefined : SIGNS.find((each) => input.takeText(each));
    const operand = this.#methods(this.#operand());
    return sign === undefined ? operand : this.#callOf(sign, [operand]);
  }

  #operand(): Expression {
    const input = this.#input;
    if (input.take(DOLLAR)) return this.#path('root', this.#firstSegment());
    if (input.takeText('@')) return this.#path('current', this.#firstSegment());
    if (isCallAt(input.bytes, input.at)) return this.#call([]);
    if (input.take(OPEN_GROUP)) {
      input.isNewer = true;
      return this.#closed(input.nested(() => this.#sum(null)));
    }
    const value = rootOf(new Document(input.literal(), this.#budget));
    return { kind: 'literal', isConstant: true, value };
  }

  /** `a.f(b)` is `f(a, b)`, and `a~` is `keys(a)`. */
  #methods(receiver: Expression): Expression {
    if (this.#input.take(TILDE)) return this.#callOf('keys', [receiver]);
    let result = receiver;
    while (this.#input.take(DOT)) result = this.#call([result]);
    return result;
  }

  #call(operands: Expression[]): Expression {
    const input = this.#input;
    const name = input.nextWord();
    if (!isCallAt(input.bytes, input.at)) input.fail('a function');
    input.at = input.bytes.indexOf(OPEN_GROUP, input.at) + 1;
    if (input.takeText(')')) return this.#callOf(name, operands);
    do operands.push(input.nested(() => this.#sum(null)));
    while (input.take(COMMA));
    return this.#callOf(name, this.#closed(operands));
  }

  #callOf(name: string, operands: Expression[]): Expression {
    this.#input.isNewer = true;
    this.#countSegment();
    const found = findFunction(name, operands.length);
    // Redis gives a wrong call no value, and may send it to its replicas. A client learns of its mistake.
    if (typeof found === 'string' && this.#budget.isLimited) throw new CommandError(found);
    const apply = typeof found === 'string' ? NO_FUNCTION : found;
    return { kind: 'call', isConstant: areConstant(operands), apply, operands };
  }

  #closed<T>(inner: T): T {
    return this.#input.takeText(')') ? inner : this.#input.fail("')', an operator");
  }
}

function areConstant(operands: readonly Expression[]): boolean {
  return operands.every(({ isConstant }) => isConstant);
}

function needsEscapes(pattern: Expression): boolean {
  if (pattern.kind !== 'literal' || pattern.value.kind !== 'string') return false;
  return pattern.value
    .string()
    .some((byte) => byte === BACKSLASH || byte === QUOTE || byte === APOSTROPHE);
}

// Hot path. Decides filters and computes expressions, with the results of RedisJSON.

import { type Budget, VISIT_WORK } from '../limits.ts';
import { areEqual, compareScalars } from '../storage/compare.ts';
import { Node } from '../storage/node.ts';
import { calculate } from './functions.ts';
import type {
  Comparison,
  Expression,
  Filter,
  FunctionTools,
  Operator,
  SegmentList,
} from './path.ts';
import { PatternMatcher } from './pattern-matcher.ts';
import {
  collapsed,
  isStored,
  itemsOf,
  lengthOf,
  numberOf,
  type Result,
  scalarNode,
  some,
} from './results.ts';
import { ValueSets } from './value-sets.ts';

const LOGIC_WORK = 4;

/** Gives the matches of a path inside an expression. */
type Find = (start: Node, path: SegmentList) => Result;

/** Serves one search, during which the document does not change. `node` is what `@` means, and `root` what `$` means. */
export class Evaluator implements FunctionTools {
  readonly budget: Budget;
  readonly #find: Find;
  #constants: Map<Expression, Result> | null = null;
  #sets: ValueSets | null = null;
  #matcher: PatternMatcher | null = null;

  constructor(budget: Budget, find: Find) {
    this.budget = budget;
    this.#find = find;
  }

  passes(filter: Filter, node: Node, root: Node): boolean {
    switch (filter.kind) {
      case 'and':
        return filter.filters.every((each) => this.passes(each, node, root));
      case 'or':
        this.budget.spend(LOGIC_WORK);
        return filter.filters.some((each) => this.passes(each, node, root));
      case 'not':
        this.budget.spend(LOGIC_WORK);
        return !this.passes(filter.filter, node, root);
      case 'exists': {
        const result = this.evaluate(filter.operand, node, root);
        const isVerdict = result?.kind === 'boolean' && !isStored(result);
        return isVerdict ? result.isTrue : some(result, () => true);
      }
      case 'among':
        return some(this.evaluate(filter.operand, node, root), (value) =>
          this.#valueSets.has(filter.values, filter, value, value.isContainer),
        );
      case 'compare':
        return this.#compare(filter, node, root);
    }
  }

  /** An expression without `@` is computed once, so `@.price > avg($..price)` takes no pass per row. */
  evaluate(expression: Expression, node: Node, root: Node): Result {
    if (expression.kind === 'literal' || !isSameForAllRows(expression, root)) {
      return this.#compute(expression, node, root);
    }
    this.#constants ??= new Map();
    let result = this.#constants.get(expression);
    if (result === undefined) {
      result = collapsed(this.#compute(expression, node, root));
      this.#constants.set(expression, result);
    }
    (result instanceof Node ? result : node).document.charge(VISIT_WORK);
    return result;
  }

  matches(text: Result, pattern: Result, isWhole: boolean): boolean {
    if (text?.kind !== 'string' || pattern?.kind !== 'string') return false;
    this.#matcher ??= new PatternMatcher(this.budget);
    const isMatch = this.#matcher.matches(pattern.string(), text.string(), isWhole);
    text.document.charge(0);
    pattern.document.charge(0);
    return isMatch;
  }

  get #valueSets(): ValueSets {
    this.#sets ??= new ValueSets();
    return this.#sets;
  }

  #compute(expression: Expression, node: Node, root: Node): Result {
    switch (expression.kind) {
      case 'literal':
        expression.value.document.charge(VISIT_WORK);
        return expression.value;
      case 'root':
        return this.#find(root, expression);
      case 'current':
        return this.#find(node, expression);
      case 'call':
        this.budget.spend(VISIT_WORK);
        return expression.apply(this.#operands(expression.operands, node, root), this);
      case 'arithmetic': {
        const numbers = this.#operands(expression.operands, node, root).map(numberOf);
        const result = numbers.reduce((a, b, i) =>
          a === null || b === null ? null : calculate(a, expression.operators[i - 1], b),
        );
        return scalarNode(result, this.budget);
      }
    }
  }

  #operands(expressions: readonly Expression[], node: Node, root: Node): Result[] {
    this.budget.spend(expressions.length * VISIT_WORK);
    return expressions.map((each) => collapsed(this.evaluate(each, node, root)));
  }

  /** A comparison holds if it holds for any pair of values. `!=`, `nin` and `noneof` are the negations of their counterparts. */
  #compare(filter: Comparison, node: Node, root: Node): boolean {
    const { operator } = filter;
    const left = this.evaluate(filter.left, node, root);
    const right = this.evaluate(filter.right, node, root);
    const identity = isSameForAllRows(filter.right, root) ? filter : null;
    switch (operator) {
      case 'in':
      case 'nin': {
        const values = collapsed(left);
        // RedisJSON tells 1 from 1.0 if the left side has several matches.
        const isMember = this.#membership(right, identity, values?.kind === 'matches');
        return (values?.kind !== 'sequence' && some(values, isMember)) === (operator === 'in');
      }
      case 'anyof':
      case 'noneof': {
        const isMember = this.#membership(right, identity, false);
        return someMatch(left, (each) => some(itemsOf(each), isMember)) === (operator === 'anyof');
      }
      case 'subsetof': {
        const isMember = this.#membership(right, identity, false);
        return someMatch(left, (each) => itemsOf(each)?.some((item) => !isMember(item)) === false);
      }
      case 'size':
      case 'sizeof':
      case 'empty':
        return someMatch(left, (a) => someMatch(right, (b) => hasLength(lengthOf(a), operator, b)));
      case '=~':
        return someMatch(left, (a) => someMatch(right, (b) => this.matches(a, b, false)));
      default: {
        // `@.id == $.ids[*]` is another way to write `in`.
        const isLookup =
          identity !== null &&
          right?.kind === 'matches' &&
          (operator === '==' || operator === '!=');
        const test = (a: Node): boolean =>
          isLookup && !a.isContainer
            ? this.#valueSets.has(right, identity, a, false)
            : some(right, (b) => holds(a, operator, b));
        return some(left, test) !== (operator === '!=');
      }
    }
  }

  #membership(list: Result, identity: object | null, isStrict: boolean): (value: Node) => boolean {
    const items = itemsOf(identity === null ? collapsed(list) : list);
    return (value) =>
      items !== null && this.#valueSets.has(items, identity, value, isStrict || value.isContainer);
  }
}

/** Inside a path from `@`, the meaning of `$` changes with the row. */
function isSameForAllRows(expression: Expression, root: Node): boolean {
  return expression.isConstant && (root.parent === null || expression.kind === 'literal');
}

/** Tests each match of a path, and any other result as a whole. */
function someMatch(result: Result, test: (each: Result) => boolean): boolean {
  return result?.kind === 'matches' ? result.some(test) : test(result);
}

function hasLength(length: number | null, operator: Operator, wanted: Result): boolean {
  if (length === null) return false;
  if (operator === 'empty') return wanted?.kind === 'boolean' && wanted.isTrue === (length === 0);
  return wanted?.kind === 'number' && Math.trunc(Number(wanted.number())) === length;
}

function holds(a: Node, operator: '==' | '!=' | '<' | '<=' | '>' | '>=', b: Node): boolean {
  if (operator === '==' || operator === '!=') {
    // Inside a literal array or object, RedisJSON tells 1 from 1.0.
    return areEqual(a, b, a.isContainer && !(isStored(a) && isStored(b)));
  }
  const order = compareScalars(a, b);
  a.document.charge(0);
  b.document.charge(0);
  if (order === 0) return operator === '<=' || operator === '>=';
  return operator === '<' || operator === '<=' ? order < 0 : order > 0;
}

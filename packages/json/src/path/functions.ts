// The functions and the arithmetic of paths, with the results of RedisJSON 8.10. An operand of the wrong type gives nothing.

import { type Budget, VISIT_WORK } from '../limits.ts';
import { textOf, writeText } from '../storage/decode.ts';
import { countItems, itemAt } from '../storage/items.ts';
import { Node } from '../storage/node.ts';
import { isInt64, type JsonNumber } from '../text/numbers.ts';
import { CLOSE_ARRAY, COMMA, OPEN_ARRAY, QUOTE } from '../text/syntax.ts';
import type { ArithmeticOperator, PathFunction } from './path.ts';
import {
  computedNode,
  countOf,
  forEach,
  isStored,
  itemsOf,
  type List,
  lengthOf,
  numberOf,
  type Result,
  scalarNode,
  some,
  someItem,
} from './results.ts';

/** The count of arguments includes the value before the dot. Null: one or more. */
type Row = readonly [argumentCount: number | null, apply: PathFunction];

const FUNCTIONS = new Map<string, Row>([
  ['length', counting(lengthOf)],
  ['count', counting(countOf)],
  ['value', [1, ([operand]) => onlyValue(operand)]],
  ['match', matching(true)],
  ['search', matching(false)],
  ['+', numeric((x) => x)],
  ['-', numeric((x) => calculate(x, '*', -1n))],
  ['abs', numeric((x) => (typeof x === 'number' ? Math.abs(x) : toInt64(x < 0n ? -x : x)))],
  ['ceiling', numeric((x) => (typeof x === 'number' ? toInt64(Math.ceil(x)) : x))],
  ['floor', numeric((x) => (typeof x === 'number' ? toInt64(Math.floor(x)) : x))],
  ['sum', statistic(sumOf)],
  ['min', statistic((list) => fold(list, Infinity, Math.min))],
  ['max', statistic((list) => fold(list, -Infinity, Math.max))],
  ['avg', statistic((list) => sumOf(list) / countOf(list))],
  ['stddev', statistic(deviationOf)],
  ['first', [1, ([list]) => pick(list, 0)]],
  ['last', [1, ([list]) => pick(list, -1)]],
  [
    'index',
    [
      2,
      ([list, at]) => (at?.kind === 'number' ? pick(list, Math.trunc(Number(at.number()))) : null),
    ],
  ],
  ['concat', [null, (parts, { budget }) => concat(parts, budget)]],
  ['keys', [1, ([objects], { budget }) => namesOf(objects, budget)]],
  ['append', [2, ([list, item], { budget }) => append(list, item, budget)]],
]);

export const NO_FUNCTION: PathFunction = () => null;

/** The function, or the text of an error. */
export function findFunction(name: string, argumentCount: number): PathFunction | string {
  const row = FUNCTIONS.get(name);
  if (row === undefined) return `ERR the path calls the unknown function ${name}()`;
  const [count, apply] = row;
  if (count === null ? argumentCount > 0 : argumentCount === count) return apply;
  return `ERR wrong number of arguments for ${name}() in the path: it takes ${count ?? '1 or more'}`;
}

/** Integers stay integers, except in a division and after an overflow. */
export function calculate(
  a: JsonNumber,
  operator: ArithmeticOperator,
  b: JsonNumber,
): JsonNumber | null {
  const areIntegers = typeof a === 'bigint' && typeof b === 'bigint';
  const x = Number(a);
  const y = Number(b);
  switch (operator) {
    case '+':
      return (areIntegers ? toInt64(a + b) : null) ?? x + y;
    case '-':
      return (areIntegers ? toInt64(a - b) : null) ?? x - y;
    case '*':
      return (areIntegers ? toInt64(a * b) : null) ?? x * y;
    case '/':
      return y === 0 ? null : x / y;
    case '%':
      if (y === 0) return null;
      if (!areIntegers) return x % y;
      return isInt64(a / b) ? a % b : null;
  }
}

function toInt64(whole: JsonNumber): bigint | null {
  if (typeof whole === 'number') return Number.isFinite(whole) ? toInt64(BigInt(whole)) : null;
  return isInt64(whole) ? whole : null;
}

function scalar(compute: (operand: Result) => JsonNumber | null): Row {
  return [1, ([operand], { budget }) => scalarNode(compute(operand), budget)];
}

function counting(count: (operand: Result) => number | null): Row {
  return scalar((operand) => {
    const found = count(operand);
    return found === null ? null : BigInt(found);
  });
}

function numeric(compute: (value: JsonNumber) => JsonNumber | null): Row {
  return scalar((operand) => {
    const value = numberOf(operand);
    return value === null ? null : compute(value);
  });
}

function matching(isWhole: boolean): Row {
  return [
    2,
    ([text, pattern], tools) => scalarNode(tools.matches(text, pattern, isWhole), tools.budget),
  ];
}

/** Of a list that is not empty. The result is always a double. */
function statistic(compute: (list: List) => number): Row {
  return scalar((operand) => {
    const list = itemsOf(operand);
    return list?.some(() => true) ? compute(list) : null;
  });
}

/** NaN if an item is no number. */
function fold(list: List, start: number, add: (total: number, value: number) => number): number {
  let total = start;
  forEach(list, (item) => {
    total = add(total, Number(numberOf(item) ?? Number.NaN));
  });
  return total;
}

function sumOf(list: List): number {
  return fold(list, -0, (total, value) => total + value);
}

/** Of the whole population. */
function deviationOf(list: List): number {
  const count = countOf(list);
  const mean = sumOf(list) / count;
  return Math.sqrt(fold(list, 0, (total, x) => total + (x - mean) * (x - mean)) / count);
}

function onlyValue(operand: Result): Node | null {
  if (operand instanceof Node) return isStored(operand) ? operand : null;
  return pick(operand, 1) === null ? pick(operand, 0) : null;
}

/** A negative index counts from the end. */
function pick(list: Result, index: number): Node | null {
  if (list instanceof Node) {
    const count = list.kind === 'array' ? countItems(list) : 0;
    list.document.charge(0);
    return index >= -count && index < count ? itemAt(list, (count + index) % count) : null;
  }
  let rest = index < 0 ? countOf(list) + index : index;
  let found: Node | null = null;
  some(list, (item) => {
    if (rest-- === 0) found = item;
    return rest < 0;
  });
  return found;
}

function concat(parts: readonly Result[], budget: Budget): Node | null {
  if (!parts.every((part): part is Node => part?.kind === 'string')) return null;
  const bytes = parts.reduce((total, part) => total + part.bytes, 0);
  return computedNode(bytes, budget, (out) => {
    out.byte(QUOTE);
    for (const part of parts) out.copy(textOf(part).subarray(1, -1));
    out.byte(QUOTE);
  });
}

function namesOf(objects: Result, budget: Budget): List | null {
  if (objects?.kind !== 'object' && objects?.kind !== 'matches') return null;
  const nameOf = ({ document, itemStart, start }: Node): Node =>
    computedNode(start - 1 - itemStart, budget, (out) =>
      document.copyTo(out, itemStart, start - 1),
    );
  return {
    kind: 'sequence',
    some: (visit) =>
      some(
        objects,
        (each) => each.kind === 'object' && someItem(each, (member) => visit(nameOf(member))),
      ),
  };
}

/** A list is appended as one array. */
function append(start: Result, item: Result, budget: Budget): List | null {
  if (item === null) return null;
  const last = item instanceof Node ? item : arrayOf(item, budget);
  const before = itemsOf(start) ?? start;
  return {
    kind: 'sequence',
    some(visit) {
      budget.spend(VISIT_WORK);
      return some(before, visit) || visit(last);
    },
  };
}

export function arrayOf(list: List, budget: Budget): Node {
  let bytes = 2;
  forEach(list, (item) => {
    bytes += item.bytes + 1;
  });
  return computedNode(bytes, budget, (out) => {
    out.byte(OPEN_ARRAY);
    forEach(list, (item) => {
      if (out.length > 1) out.byte(COMMA);
      writeText(out, item);
    });
    out.byte(CLOSE_ARRAY);
  });
}

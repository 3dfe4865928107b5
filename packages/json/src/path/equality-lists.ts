// Programs ask for rows by `@.id == 1 || @.id == 2 || ...`. Such a run becomes one lookup, whose cost does not grow with its length.

import { compareBytes } from '../buffers.ts';
import type { Node } from '../storage/node.ts';
import type { Expression, Filter, Segment } from './path.ts';

/** Fewer comparisons cost less than a table. */
const RUN_LENGTH_MIN = 4;

/** Joins tests with `||` or `&&`. For `&&`, a run consists of `!=`. */
export function joinFilters(kind: 'and' | 'or', tests: readonly Filter[]): Filter {
  const operator = kind === 'or' ? '==' : '!=';
  const filters: Filter[] = [];
  for (let at = 0; at < tests.length; ) {
    const first = tests[at];
    const values: Node[] = [];
    for (let i = at; first.kind === 'compare' && i < tests.length; i++) {
      const test = tests[i];
      if (test.kind !== 'compare' || test.operator !== operator) break;
      if (test.right.kind !== 'literal' || !isSamePath(first.left, test.left)) break;
      values.push(test.right.value);
    }
    if (first.kind === 'compare' && values.length >= RUN_LENGTH_MIN) {
      const filter: Filter = { kind: 'among', operand: first.left, values };
      filters.push(kind === 'or' ? filter : { kind: 'not', filter });
      at += values.length;
    } else filters.push(tests[at++]);
  }
  return { kind, filters };
}

function isSamePath(a: Expression, b: Expression): boolean {
  if (a.kind !== 'current' || b.kind !== 'current') return false;
  return (
    a.segments.length === b.segments.length &&
    a.segments.every((segment, i) => isSameSegment(segment, b.segments[i]))
  );
}

function isSameSegment(a: Segment, b: Segment): boolean {
  if (a.kind === 'index' && b.kind === 'index') return a.index === b.index;
  if (a.kind !== 'name' || b.kind !== 'name') return a === b;
  return compareBytes(a.bytes.subarray(a.start, a.end), b.bytes.subarray(b.start, b.end)) === 0;
}

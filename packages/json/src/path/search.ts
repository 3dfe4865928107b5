// Hot path. Finds the matches of a path depth first, without lists of intermediate results. Every step is charged to the budget.

import { VISIT_WORK } from '../limits.ts';
import type { Document } from '../storage/document.ts';
import { countItems, Items, itemAt, memberOf } from '../storage/items.ts';
import { type Node, rootOf } from '../storage/node.ts';
import { Evaluator } from './evaluator.ts';
import { arrayOf } from './functions.ts';
import type { Expression, Path, Segment, SegmentList, Selector } from './path.ts';
import { collapsed, type Result, type Visitor } from './results.ts';

export function firstMatch(document: Document, path: SegmentList): Node | null {
  let node: Node | null = rootOf(document);
  if (path.isSingular) {
    for (let i = 0; i < path.segments.length && node !== null; i++) {
      node = select(node, path.segments[i] as Selector);
    }
    return node;
  }
  const isFound = new Search().walk(node, path.segments, 0, node, (match) => {
    node = match;
    return true;
  });
  return isFound ? node : null;
}

export function forEachMatch(
  document: Document,
  path: Path,
  visit: (node: Node) => void,
  isNestedFirst = false,
): void {
  const root = rootOf(document);
  new Search(isNestedFirst).walk(root, meaningOf(path, document).segments, 0, root, (node) => {
    document.budget.countMatch();
    visit(node);
    return false;
  });
}

/**
 * A file or a stream does not say which meaning its writer gave a path. But it has only writes that matched something. So the older
 * meaning applies to such a write, unless it has no match.
 */
function meaningOf(path: Path, document: Document): SegmentList {
  const { older } = path;
  if (older === null || document.budget.isLimited) return path;
  return firstMatch(document, older) === null ? path : older;
}

/** The values of an expression such as `$.a.length()`. */
export function compute(document: Document, expression: Expression): Result {
  const root = rootOf(document);
  const result = collapsed(new Search().evaluatorFor(document).evaluate(expression, root, root));
  return result?.kind === 'matches' ? arrayOf(result, document.budget) : result;
}

/** As in RedisJSON, an index before the start of an array selects its first item. */
export function select(node: Node, selector: Selector): Node | null {
  if (selector.kind === 'name') return node.kind === 'object' ? memberOf(node, selector) : null;
  return node.kind === 'array' ? itemAt(node, fromStart(node, selector.index)) : null;
}

function fromStart(array: Node, index: number): number {
  return index < 0 ? Math.max(0, countItems(array) + index) : index;
}

class Search {
  readonly #isNestedFirst: boolean;
  #evaluator: Evaluator | null = null;

  constructor(isNestedFirst = false) {
    this.#isNestedFirst = isNestedFirst;
  }

  evaluatorFor(document: Document): Evaluator {
    // What a filter selects must not depend on the order.
    if (this.#isNestedFirst) this.#evaluator ??= new Search().evaluatorFor(document);
    this.#evaluator ??= new Evaluator(document.budget, (start, path) => this.#find(start, path));
    return this.#evaluator;
  }

  /** Applies the segments from number `i` on. Returns whether the visitor has ended the search. */
  walk(node: Node, segments: readonly Segment[], i: number, root: Node, visit: Visitor): boolean {
    node.document.charge(VISIT_WORK);
    if (i === segments.length) return visit(node);
    return node.isContainer && this.#step(segments[i], node, segments, i, root, visit);
  }

  /** Applies segment `i`, or one selector of it, and then the later segments. */
  #step(
    segment: Segment,
    node: Node,
    segments: readonly Segment[],
    i: number,
    root: Node,
    visit: Visitor,
  ): boolean {
    switch (segment.kind) {
      case 'name':
      case 'index': {
        const item = select(node, segment);
        return item !== null && this.walk(item, segments, i + 1, root, visit);
      }
      case 'union':
        for (const selector of segment.selectors) {
          node.document.charge(VISIT_WORK);
          if (this.#step(selector, node, segments, i, root, visit)) return true;
        }
        return false;
      case 'slice':
        return someOfSlice(node, segment, (item) => this.walk(item, segments, i + 1, root, visit));
      case 'items': {
        const { filter } = segment;
        const items = new Items(node);
        for (let item = items.next(); item !== null; item = items.next()) {
          if (filter && !this.evaluatorFor(node.document).passes(filter, item, root)) continue;
          if (this.walk(item, segments, i + 1, root, visit)) return true;
        }
        return false;
      }
      case 'descendants': {
        if (!this.#isNestedFirst && this.walk(node, segments, i + 1, root, visit)) return true;
        const items = new Items(node);
        for (let item = items.next(); item !== null; item = items.next()) {
          if (this.walk(item, segments, i, root, visit)) return true;
        }
        return this.#isNestedFirst && this.walk(node, segments, i + 1, root, visit);
      }
    }
  }

  /** As in RedisJSON, `$` in a filter inside a path from `@` means that `@`. */
  #find(start: Node, { isSingular, segments }: SegmentList): Result {
    if (!isSingular) {
      return { kind: 'matches', some: (visit) => this.walk(start, segments, 0, start, visit) };
    }
    let node: Node | null = start;
    let i = 0;
    while (i < segments.length && node !== null) node = select(node, segments[i++] as Selector);
    start.document.charge((i + 1) * VISIT_WORK);
    return node;
  }
}

function someOfSlice(
  array: Node,
  { from, to, step }: Segment & { kind: 'slice' },
  visit: Visitor,
): boolean {
  if (array.kind !== 'array' || step === 0) return false;
  if (step > 0) {
    const end = to === null ? Infinity : fromStart(array, to);
    const items = new Items(array).skip(fromStart(array, from ?? 0));
    for (let item = items.next(); item !== null && item.index < end; item = items.next()) {
      if (visit(item)) return true;
      items.skip(step - 1);
    }
    return false;
  }
  const count = countItems(array);
  const bounded = (index: number): number =>
    index < 0 ? Math.max(count + index, -1) : Math.min(index, count - 1);
  const end = to === null ? -1 : bounded(to);
  for (let index = bounded(from ?? -1); index > end; index += step) {
    if (visit(itemAt(array, index)!)) return true;
  }
  return false;
}

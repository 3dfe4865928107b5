// Hot path. Finds the matches of a path depth first, without lists of intermediate results. Every step is charged to the budget.

import { VISIT_WORK } from '../limits.ts';
import { areEqual, compareScalars } from '../storage/compare.ts';
import type { Document } from '../storage/document.ts';
import { countItems, Items, itemAt, memberOf } from '../storage/items.ts';
import { type Node, rootOf } from '../storage/node.ts';
import type { Filter, Operand, Operator, Path, Segment, Selector } from './path.ts';
import { PatternMatcher } from './pattern-matcher.ts';

/** Returns true to end the search. */
type Visitor = (node: Node) => boolean;

export function firstMatch(document: Document, path: Path): Node | null {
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

export function forEachMatch(document: Document, path: Path, visit: (node: Node) => void): void {
  const root = rootOf(document);
  new Search().walk(root, path.segments, 0, root, (node) => {
    document.budget.countMatch();
    visit(node);
    return false;
  });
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
  #matcher: PatternMatcher | null = null;

  /** Applies the segments from number `i` on. Returns whether the visitor has ended the search. */
  walk(node: Node, segments: readonly Segment[], i: number, root: Node, visit: Visitor): boolean {
    node.document.charge(VISIT_WORK);
    if (i === segments.length) return visit(node);
    if (!node.isContainer) return false;
    const segment = segments[i];
    switch (segment.kind) {
      case 'name':
      case 'index': {
        const item = select(node, segment);
        return item !== null && this.walk(item, segments, i + 1, root, visit);
      }
      case 'union':
        for (const selector of segment.selectors) {
          node.document.charge(VISIT_WORK);
          const item = select(node, selector);
          if (item !== null && this.walk(item, segments, i + 1, root, visit)) return true;
        }
        return false;
      case 'slice': {
        if (node.kind !== 'array') return false;
        const end = fromStart(node, segment.to);
        const items = new Items(node).skip(fromStart(node, segment.from));
        for (let item = items.next(); item !== null && item.index < end; item = items.next()) {
          if (this.walk(item, segments, i + 1, root, visit)) return true;
          items.skip(segment.step - 1);
        }
        return false;
      }
      case 'items': {
        const items = new Items(node);
        for (let item = items.next(); item !== null; item = items.next()) {
          if (segment.filter !== null && !this.#passes(item, segment.filter, root)) continue;
          if (this.walk(item, segments, i + 1, root, visit)) return true;
        }
        return false;
      }
      case 'descendants': {
        if (this.walk(node, segments, i + 1, root, visit)) return true;
        const items = new Items(node);
        for (let item = items.next(); item !== null; item = items.next()) {
          if (this.walk(item, segments, i, root, visit)) return true;
        }
        return false;
      }
    }
  }

  /** A comparison holds if it holds for any pair of values. Only `!=` needs all pairs to differ. */
  #passes(node: Node, filter: Filter, root: Node): boolean {
    switch (filter.kind) {
      case 'and':
        return filter.filters.every((each) => this.#passes(node, each, root));
      case 'or':
        return filter.filters.some((each) => this.#passes(node, each, root));
      case 'exists':
        return this.#some(node, filter.operand, root, () => true);
      case 'compare': {
        const { operator, left, right } = filter;
        const holds = this.#some(node, left, root, (a) =>
          this.#some(node, right, root, (b) => this.#holds(a, operator, b)),
        );
        // RedisJSON applies a regular expression only to strings of the document.
        if (operator === '=~' && left.kind === 'literal') return false;
        return operator === '!=' ? !holds : holds;
      }
    }
  }

  /** As in RedisJSON, `$` in a filter inside a path from `@` means that `@`. */
  #some(node: Node, operand: Operand, root: Node, visit: Visitor): boolean {
    if (operand.kind === 'literal') {
      operand.value.document.charge(VISIT_WORK + operand.value.bytes);
      return visit(operand.value);
    }
    const start = operand.kind === 'root' ? root : node;
    return this.walk(start, operand.segments, 0, start, visit);
  }

  #holds(a: Node, operator: Operator, b: Node): boolean {
    switch (operator) {
      case '==':
      case '!=':
        return areEqual(a, b, false);
      case '<':
        return compareScalars(a, b) < 0;
      case '<=':
        return compareScalars(a, b) <= 0;
      case '>':
        return compareScalars(a, b) > 0;
      case '>=':
        return compareScalars(a, b) >= 0;
      case '=~':
        if (a.kind !== 'string' || b.kind !== 'string') return false;
        this.#matcher ??= new PatternMatcher(a.document.budget);
        return this.#matcher.matches(b.string(), a.string());
    }
  }
}

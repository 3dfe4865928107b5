// A write finds all its matches before it changes the first. Changes move the bytes, so it remembers each match by its route: the names
// and indexes that lead to it. Routes are rows of one table off the heap, and share the rows of common ancestors.

import { IntList, Output } from '../buffers.ts';
import { VISIT_WORK } from '../limits.ts';
import type { Document } from '../storage/document.ts';
import { type Node, rootOf } from '../storage/node.ts';
import { isDigit } from '../text/syntax.ts';
import { select } from './search.ts';

// The columns. START and END are the value's range before any change. An item of an array has its index in KEY, and -1 in KEY_END.
const PARENT = 0;
const START = 1;
const END = 2;
const KEY = 3;
const KEY_END = 4;

export const NO_ROUTE = -1;

export class Routes {
  readonly #table = new IntList();
  readonly #names = new Output();
  /** By depth: the node that was added last. A search is depth first, so only these can be ancestors of the next match. */
  readonly #latest: { readonly node: Node; readonly route: number }[] = [];

  /** Also charges for finding the node again. */
  add(node: Node): number {
    const { depth } = node;
    let work = VISIT_WORK * depth;
    for (let at = node; at.parent !== null; at = at.parent) work += at.start - at.itemStart;
    node.document.charge(work);
    return this.#add(node, depth);
  }

  /** The value that the route leads to now, or null if an earlier change has removed it. */
  follow(document: Document, route: number): Node | null {
    const { items } = this.#table;
    if (items[route + PARENT] === NO_ROUTE) return rootOf(document);
    const parent = this.follow(document, items[route + PARENT]);
    if (parent === null) return null;
    const start = items[route + KEY];
    const end = items[route + KEY_END];
    if (end < 0) return select(parent, { kind: 'index', index: start });
    return select(parent, { kind: 'name', bytes: this.#names.bytes, start, end });
  }

  /**
   * An order in which no change shifts a later one: inner values before their containers, and high indexes first. Names are in
   * RedisJSON's order, because it decides the order of the remaining members and the reply for a legacy path.
   */
  compare(a: number, b: number): number {
    const { items } = this.#table;
    if (items[a + START] === items[b + START]) return 0;
    if (this.#contains(a, b)) return 1;
    if (this.#contains(b, a)) return -1;
    let x = a;
    let y = b;
    while (!this.#contains(items[x + PARENT], b)) x = items[x + PARENT];
    while (!this.#contains(items[y + PARENT], a)) y = items[y + PARENT];
    return items[x + KEY_END] < 0 ? items[y + KEY] - items[x + KEY] : this.#compareNames(x, y);
  }

  /** The routes that lie inside no other one, in the order of `compare`. */
  outermost(routes: number[]): number[] {
    const kept: number[] = [];
    for (const route of routes.sort((a, b) => this.compare(b, a))) {
      if (kept.length === 0 || !this.#contains(kept[kept.length - 1], route)) kept.push(route);
    }
    return kept.reverse();
  }

  #add(node: Node, depth: number): number {
    if (this.#latest[depth]?.node === node) return this.#latest[depth].route;
    const parent = node.parent === null ? NO_ROUTE : this.#add(node.parent, depth - 1);
    const table = this.#table;
    const route = table.length;
    const hasName = node.itemStart < node.start;
    table.push(parent);
    table.push(node.start);
    table.push(node.end);
    table.push(hasName ? this.#names.length : node.index);
    if (hasName) node.document.copyTo(this.#names, node.itemStart + 1, node.start - 2);
    table.push(hasName ? this.#names.length : -1);
    this.#latest[depth] = { node, route };
    return route;
  }

  #contains(outer: number, inner: number): boolean {
    const { items } = this.#table;
    return items[outer + START] < items[inner + START] && items[inner + START] < items[outer + END];
  }

  /** Words in ascending order, then numbers in descending order. */
  #compareNames(a: number, b: number): number {
    const isNumber = this.#isNumber(a);
    if (isNumber !== this.#isNumber(b)) return isNumber ? 1 : -1;
    const { items } = this.#table;
    const { bytes } = this.#names;
    let x = items[a + KEY];
    let y = items[b + KEY];
    const longer = items[a + KEY_END] - x - (items[b + KEY_END] - y);
    let order = 0;
    while (order === 0 && x < items[a + KEY_END] && y < items[b + KEY_END]) {
      order = bytes[x++] - bytes[y++];
    }
    return isNumber ? -(longer || order) : order || longer;
  }

  #isNumber(route: number): boolean {
    const { items } = this.#table;
    let at = items[route + KEY];
    while (at < items[route + KEY_END] && isDigit(this.#names.bytes[at])) at++;
    return at === items[route + KEY_END] && at > items[route + KEY];
  }
}

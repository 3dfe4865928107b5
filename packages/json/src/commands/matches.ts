// Hot path. Runs a command for each match of its path. All matches are found and charged first, so that a refusal comes before the work.

import type { Reply } from '@slotmesh/extension';
import { IntList, Output } from '../buffers.ts';
import { isPath } from '../path/parse-path.ts';
import type { Expression, Path, Query } from '../path/path.ts';
import { forEach, some } from '../path/results.ts';
import { NO_ROUTE, Routes } from '../path/routes.ts';
import { compute, firstMatch, forEachMatch } from '../path/search.ts';
import { Document } from '../storage/document.ts';
import { type Kind, Node } from '../storage/node.ts';
import { missingPath } from './errors.ts';
import { listReply } from './replies.ts';

/** Which of its readings a query has in this document. */
export function resolve(document: Document, query: Query): Path | Expression {
  if (!isPath(query)) return query.computed!;
  if (query.computed === null || firstMatch(document, query) !== null) return query;
  return some(compute(document, query.computed), () => true) ? query.computed : query;
}

/** Computed values are always a list, also after a legacy path. */
export function isComputed(target: Path | Expression): target is Expression {
  return 'kind' in target;
}

/** In the order in which a reply lists the matches. */
function forEachListed(document: Document, path: Path, visit: (node: Node) => void): void {
  forEachMatch(document, path, visit, document.budget.listsNestedFirst && !path.isLegacy);
}

/** The matches or the computed values of a read, off the heap. */
export class Matches {
  /** The stored size of all matches, which is at least that of their text. */
  bytes = 0;
  readonly #document: Document;
  readonly #ranges = new IntList();

  constructor(document: Document, path: Path | Expression) {
    if (isComputed(path)) {
      this.#document = this.#collect(document, path);
      return;
    }
    this.#document = document;
    forEachListed(document, path, (node) => {
      this.#ranges.push(node.start);
      this.#ranges.push(node.end);
      this.bytes += node.bytes;
    });
  }

  /** Copies the values into a document of their own. */
  #collect(document: Document, expression: Expression): Document {
    const { budget } = document;
    const values = compute(document, expression);
    forEach(values, (node) => {
      budget.countMatch();
      this.#ranges.push(this.bytes);
      this.bytes += node.bytes;
      this.#ranges.push(this.bytes);
    });
    budget.countComputed(this.bytes);
    const out = new Output(this.bytes);
    forEach(values, (node) => node.document.copyTo(out, node.start, node.end));
    return new Document(out.view(), budget);
  }

  get count(): number {
    return this.#ranges.length / 2;
  }

  /** Charges for a reply that shows the matches whole. */
  charge(): this {
    this.#document.budget.countReply(this.bytes);
    this.#document.charge(this.bytes);
    return this;
  }

  at(index: number): Node {
    const { items } = this.#ranges;
    return new Node(this.#document, items[2 * index], items[2 * index + 1]);
  }

  reply(convert: (node: Node) => Reply): Reply {
    return listReply(this.count, (index) => convert(this.at(index)));
  }
}

/** A small result for each match of one kind, and null for the others. */
export function mapMatches(
  document: Document,
  path: Path,
  kind: Kind,
  convert: (node: Node) => number,
): Reply {
  const results: Reply[] = [];
  forEachListed(document, path, (node) => results.push(node.kind === kind ? convert(node) : null));
  return results;
}

export interface Edit<T> {
  /** Matches of other kinds stay as they are. */
  readonly kind: Kind;
  /** It changes the indexes of items, so it has to reach inner matches first. */
  readonly shiftsItems?: boolean;
  /** The work of writing its arguments to one match. */
  readonly work?: number;
  apply(node: Node): T;
}

export interface Edited<T> {
  /** For each match, or null if it has another kind. */
  readonly results: (T | null)[];
  /** Of the edit that ran last, if any. */
  readonly last: T | undefined;
}

export function editMatches<T>(document: Document, path: Path, edit: Edit<T>): Edited<T> {
  if (path.isSingular) {
    const node = firstMatch(document, path);
    const last = node?.kind === edit.kind ? edit.apply(node) : undefined;
    return { results: node === null ? [] : [last ?? null], last };
  }
  const routes = new Routes();
  const found = new IntList();
  const order: number[] = [];
  forEachListed(document, path, (node) => {
    if (node.kind === edit.kind) order.push(found.length);
    found.push(node.kind === edit.kind ? routes.add(node) : NO_ROUTE);
  });
  chargeCopies(document, order.length, edit.work ?? 0);
  if (edit.shiftsItems) order.sort((a, b) => routes.compare(found.items[a], found.items[b]));
  const results = new Array<T | null>(found.length).fill(null);
  let last: T | undefined;
  for (const index of order) {
    last = edit.apply(routes.follow(document, found.items[index])!);
    results[index] = last;
  }
  return { results, last };
}

/** A legacy path gives the last result, or an error that ends with `problem`. */
export function editedReply(path: Path, { results, last }: Edited<number>, problem: string): Reply {
  return path.isLegacy ? (last ?? missingPath(problem)) : results;
}

export function routesOf(document: Document, path: Path, routes: Routes): number[] {
  const found: number[] = [];
  forEachMatch(document, path, (node) => found.push(routes.add(node)));
  return found;
}

/** The client has sent the first copy of a value. The path causes the others. */
export function chargeCopies(document: Document, count: number, workEach: number): void {
  if (count > 1) document.charge((count - 1) * workEach);
}

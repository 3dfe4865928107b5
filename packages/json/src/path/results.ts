// What an expression gives: nothing, one value, or a list. A list is walked again for each use, so that it takes no memory.

import { asciiBytes, Output } from '../buffers.ts';
import { type Budget, VISIT_WORK } from '../limits.ts';
import { Document } from '../storage/document.ts';
import { countItems, Items } from '../storage/items.ts';
import { Node, rootOf } from '../storage/node.ts';
import { formatNumber, isInt64, type JsonNumber } from '../text/numbers.ts';

/** Returns true to end the walk. */
export type Visitor = (node: Node) => boolean;

export interface List {
  /** The matches of a path stand for any one of them. A sequence, which `keys()` and `append()` give, is more like an array. */
  readonly kind: 'matches' | 'sequence';
  /** Returns whether the visitor has ended the walk. */
  some(visit: Visitor): boolean;
}

export type Result = Node | List | null;

/** Visits the value, or those of the list. */
export function some(result: Result, visit: Visitor): boolean {
  return result instanceof Node ? visit(result) : (result?.some(visit) ?? false);
}

export function forEach(result: Result, visit: (node: Node) => void): void {
  some(result, (node) => {
    visit(node);
    return false;
  });
}

/** As in RedisJSON, a path with one match gives that value, and a path without a match gives nothing. */
export function collapsed(result: Result): Result {
  if (result?.kind !== 'matches') return result;
  const found: Node[] = [];
  return result.some((node) => found.push(node) > 1) ? result : (found[0] ?? null);
}

/** The items of an array or a list, and null for anything else. */
export function itemsOf(result: Result): List | null {
  if (!(result instanceof Node)) return result;
  if (result.kind !== 'array') return null;
  return { kind: 'sequence', some: (visit) => someItem(result, visit) };
}

export function someItem(container: Node, visit: Visitor): boolean {
  const items = new Items(container);
  for (let item = items.next(); item !== null; item = items.next()) {
    container.document.charge(VISIT_WORK);
    if (visit(item)) return true;
  }
  return false;
}

export function countOf(result: Result): number {
  let count = 0;
  forEach(result, () => count++);
  return count;
}

/** The characters of a string, or the items of a container or a sequence. */
export function lengthOf(result: Result): number | null {
  if (!(result instanceof Node)) return result?.kind === 'sequence' ? countOf(result) : null;
  if (!result.isContainer && result.kind !== 'string') return null;
  const length = result.isContainer ? countItems(result) : countCharacters(result.string());
  result.document.charge(0);
  return length;
}

function countCharacters(utf8: Uint8Array): number {
  let count = 0;
  for (let at = 0; at < utf8.length; at++) if ((utf8[at] & 0xc0) !== 0x80) count++;
  return count;
}

/** An integer above the signed range counts as a double. */
export function numberOf(result: Result): JsonNumber | null {
  if (result?.kind !== 'number') return null;
  const value = result.number();
  return isInt64(value) ? value : Number(value);
}

/** Whether it is part of a key's document, and neither a literal nor computed. */
export function isStored(node: Node): boolean {
  return node.document.rootStart > 0;
}

/** A new value. `write` gives its canonical text, which has at most `bytesMax` bytes. */
export function computedNode(bytesMax: number, budget: Budget, write: (out: Output) => void): Node {
  budget.countComputed(bytesMax);
  const out = new Output(bytesMax);
  write(out);
  return rootOf(new Document(out.view(), budget));
}

/** JSON has no infinity, so an overflow gives nothing. */
export function scalarNode(value: JsonNumber | boolean | null, budget: Budget): Node | null {
  if (value === null || !Number.isFinite(Number(value))) return null;
  const text = typeof value === 'boolean' ? String(value) : formatNumber(value);
  budget.countComputed(text.length);
  return rootOf(new Document(asciiBytes(text), budget));
}

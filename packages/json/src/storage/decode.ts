// Hot path. The text of a value is its stored bytes without the directories and footers.

import { Output } from '../buffers.ts';
import { CLOSE_ARRAY, CLOSE_OBJECT } from '../text/syntax.ts';
import { Items } from './items.ts';
import { FOOTER_BYTES } from './layout.ts';
import type { Node } from './node.ts';

/** A range of the document, or a closing bracket, which indexed containers do not store. */
export type Piece = { readonly start: number; readonly end: number } | number;

/** A copy of the canonical text. */
export function textOf(node: Node): Uint8Array {
  const out = new Output(node.bytes);
  writeText(out, node);
  return out.view();
}

export function writeText(out: Output, node: Node): void {
  if (node.isText) {
    node.document.copyTo(out, node.start, node.end);
    return;
  }
  for (const piece of piecesOf(node)) {
    if (typeof piece === 'number') out.byte(piece);
    else node.document.copyTo(out, piece.start, piece.end);
  }
}

/** The pieces of the text in their order. Neighbouring items of a leaf make one piece. */
export function* piecesOf(node: Node): Generator<Piece> {
  let { start } = node;
  if (node.isText || node.kind === 'string') {
    yield { start, end: node.isText ? node.end : node.end - FOOTER_BYTES };
    return;
  }
  /** The position of the bracket or comma before the next item. */
  let end = start;
  const items = new Items(node);
  for (let item = items.next(); item !== null; item = items.next()) {
    if (item.itemStart !== end + 1) {
      yield { start, end: end + 1 };
      start = item.itemStart;
    }
    if (!item.isText) {
      yield { start, end: item.start };
      yield* piecesOf(item);
      start = item.end;
    }
    end = item.end;
  }
  yield { start, end };
  yield node.kind === 'array' ? CLOSE_ARRAY : CLOSE_OBJECT;
}

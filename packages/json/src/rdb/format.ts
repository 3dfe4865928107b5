// RedisJSON's values in RDB files and DUMP. We write version 3, the plain text, because RedisJSON and valkey-json both read it.

import type { LongString, RdbFormat, RdbPart, Value } from '@slotmesh/extension';
import { Output } from '../buffers.ts';
import { Budget } from '../limits.ts';
import { piecesOf, textOf } from '../storage/decode.ts';
import { Document } from '../storage/document.ts';
import { encodeInSteps } from '../storage/encode.ts';
import { VERSION } from '../storage/layout.ts';
import { type Node, rootOf } from '../storage/node.ts';
import { parseJsonInSteps } from '../text/parse-json.ts';
import { cborToText } from './cbor.ts';
import { Parts, treeToText } from './parts.ts';

/** Other commands may run after this much text. */
const SLICE_BYTES = 32 * 1024;

export const rdbFormat: RdbFormat = {
  version: 3,
  save,
  *load(source, _value, version) {
    const parts = new Parts(source);
    const { text } = yield* parseJsonInSteps(readText(parts, version));
    yield Uint8Array.of(VERSION);
    yield* encodeInSteps(text);
    // Version 2 may name a search index, which no later version uses.
    if (version === 2 && parts.integer() > 0n) {
      parts.string();
      parts.string();
    }
    parts.end();
  },
};

function readText(parts: Parts, version: number): Uint8Array {
  if (version === 0) return treeToText(parts);
  if (version === 2 || version === 3) return parts.string();
  if (version === 4) return cborToText(parts.string());
  throw new Error(`JSON value of the unknown version ${version}`);
}

function* save(value: Value): Generator<RdbPart | LongString | null> {
  const root = rootOf(new Document(value, new Budget(false)));
  if (root.bytes <= SLICE_BYTES) {
    yield textOf(root);
    return;
  }
  let length = 0;
  let pauseAt = SLICE_BYTES;
  for (const piece of piecesOf(root)) {
    length += typeof piece === 'number' ? 1 : piece.end - piece.start;
    if (length < pauseAt) continue;
    pauseAt = length + SLICE_BYTES;
    root.document.closeWindow();
    yield null;
  }
  root.document.closeWindow();
  yield { length, chunks: slicesOf(root) };
}

function* slicesOf(root: Node): Generator<Uint8Array> {
  const out = new Output(2 * SLICE_BYTES);
  for (const piece of piecesOf(root)) {
    if (typeof piece === 'number') {
      out.byte(piece);
      continue;
    }
    for (let at = piece.start; at < piece.end; at += SLICE_BYTES) {
      if (out.length >= SLICE_BYTES) {
        root.document.closeWindow();
        yield out.view();
        out.length = 0;
      }
      root.document.copyTo(out, at, Math.min(at + SLICE_BYTES, piece.end));
    }
  }
  yield out.view();
}

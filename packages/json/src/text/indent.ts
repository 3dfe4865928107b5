import { Output } from '../buffers.ts';
import type { Budget } from '../limits.ts';
import {
  CLOSE_ARRAY,
  CLOSE_OBJECT,
  COLON,
  COMMA,
  OPEN_ARRAY,
  OPEN_OBJECT,
  QUOTE,
  skipString,
} from './syntax.ts';

/** The options of JSON.GET. */
export interface Spacing {
  readonly indent: Uint8Array;
  readonly newline: Uint8Array;
  readonly space: Uint8Array;
}

/** The gap after a colon, which is no line break. */
const SAME_LINE = -1;

/** Spreads canonical text over lines. It measures the result first, so that one too large is refused before it is built. */
export function indentText(text: Uint8Array, spacing: Spacing, budget: Budget): Uint8Array {
  const { indent, newline, space } = spacing;
  let added = 0;
  forEachGap(text, (_, depth) => {
    added += depth === SAME_LINE ? space.length : newline.length + depth * indent.length;
  });
  budget.countReply(added);

  const out = new Output(text.length + added);
  let copied = 0;
  forEachGap(text, (at, depth) => {
    out.copy(text, copied, at);
    copied = at;
    out.copy(depth === SAME_LINE ? space : newline);
    for (let i = 0; i < depth && indent.length > 0; i++) out.copy(indent);
  });
  out.copy(text, copied);
  return out.view();
}

function forEachGap(text: Uint8Array, visit: (at: number, depth: number) => void): void {
  for (let at = 0, depth = 0; at < text.length; at++) {
    const byte = text[at];
    if (byte === QUOTE) at = skipString(text, at) - 1;
    else if (byte === COLON) visit(at + 1, SAME_LINE);
    else if (byte === COMMA) visit(at + 1, depth);
    else if (byte === CLOSE_ARRAY || byte === CLOSE_OBJECT) visit(at, --depth);
    else if (byte === OPEN_ARRAY || byte === OPEN_OBJECT) {
      if (text[at + 1] === CLOSE_ARRAY || text[at + 1] === CLOSE_OBJECT) at++;
      else visit(at + 1, ++depth);
    }
  }
}

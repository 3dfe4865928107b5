// A line of input as redis-cli reads it: words, some of them quoted.

import { concatBytes } from '@slotmesh/resp/internal';

const ESCAPES: Readonly<Record<string, number>> = { n: 10, r: 13, t: 9, b: 8, a: 7 };

const NAMES: ReadonlyMap<number, string> = new Map([
  [7, '\\a'],
  [8, '\\b'],
  [9, '\\t'],
  [10, '\\n'],
  [13, '\\r'],
  [34, '\\"'],
  [92, '\\\\'],
]);

/**
 * The words of a line, as bytes. In double quotes \n, \r, \t, \b, \a and \xHH stand for a byte, in single quotes only \' does. Null if a quote is not
 * closed, or if no space follows it.
 */
export function wordsOf(line: string): Uint8Array[] | null {
  const words: Uint8Array[] = [];
  let rest = line.trimStart();
  while (rest !== '') {
    const quoted = /^"((?:[^"\\]|\\.)*)"|^'((?:[^'\\]|\\.)*)'/s.exec(rest);
    const length = quoted?.[0].length ?? rest.search(/\s|$/);
    if (quoted === null && /^["']/.test(rest)) return null;
    if (!/^(\s|$)/.test(rest.slice(length))) return null;
    words.push(
      quoted?.[1] === undefined
        ? encode(quoted?.[2].replaceAll("\\'", "'") ?? rest.slice(0, length))
        : unescapeBytes(quoted[1]),
    );
    rest = rest.slice(length).trimStart();
  }
  return words;
}

function unescapeBytes(text: string): Uint8Array {
  const parts = text.split(/(\\x[0-9a-f]{2}|\\.)/isu).map((part, i) => {
    if (i % 2 === 0) return encode(part);
    const byte = part.length === 4 ? Number.parseInt(part.slice(2), 16) : ESCAPES[part[1]];
    return byte === undefined ? encode(part.slice(1)) : [byte];
  });
  return concatBytes(parts);
}

function encode(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

export function capitalsOf(word: Uint8Array): string {
  return new TextDecoder().decode(word).toUpperCase();
}

/** Bytes in double quotes. Bytes that are not printable ASCII are escaped. */
export function quote(bytes: Uint8Array): string {
  let text = '"';
  for (const byte of bytes) {
    const isPrintable = byte >= 0x20 && byte < 0x7f;
    const character = isPrintable
      ? String.fromCharCode(byte)
      : `\\x${byte.toString(16).padStart(2, '0')}`;
    text += NAMES.get(byte) ?? character;
  }
  return `${text}"`;
}

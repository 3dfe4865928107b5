// A line of input as redis-cli reads it: words, some of them quoted.

import { isSpace } from '@slotmesh/resp';

const DOUBLE_QUOTE = 0x22;
const SINGLE_QUOTE = 0x27;
const BACKSLASH = 0x5c;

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
 * The words of a line, as bytes. Only the white space of ASCII separates them. In double quotes \n, \r, \t, \b, \a and \xHH stand for a
 * byte, in single quotes only \' does. Null if a quote is not closed, or if no space follows it.
 *
 * A line that redis-cli accepts is read as there. In any other line only the start of a word opens a quote, so `{"a":1}` is a word.
 */
export function wordsOf(line: string | Uint8Array): Uint8Array[] | null {
  const bytes = typeof line === 'string' ? new TextEncoder().encode(line) : line;
  // An editor may have put a byte order mark before the first command of a file.
  const hasMark = bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf;
  const rest = bytes.subarray(hasMark ? 3 : 0);
  return split(rest, 'redis-cli') ?? split(rest, 'lenient');
}

type Rules = 'redis-cli' | 'lenient';

function split(line: Uint8Array, rules: Rules): Uint8Array[] | null {
  const words: Uint8Array[] = [];
  for (let at = 0; at < line.length; at++) {
    if (isSpace(line[at])) continue;
    const start = at;
    for (; at < line.length && !endsWord(line[at]); at++) {
      if (isQuote(line[at]) && (at === start || rules === 'redis-cli')) break;
    }
    const open = at;
    if (isQuote(line[open])) {
      at = closingQuote(line, open, rules) + 1;
      if (at === 0 || (at < line.length && !isSpace(line[at]))) return null;
    }
    const word = new Uint8Array(line.subarray(start, at));
    words.push(at === open ? word : unquote(word, open - start));
  }
  return words;
}

const isQuote = (byte: number): boolean => byte === DOUBLE_QUOTE || byte === SINGLE_QUOTE;

/** A vertical tab and a form feed are skipped between words, but do not end one. */
const endsWord = (byte: number): boolean => isSpace(byte) && byte !== 0x0b && byte !== 0x0c;

/** -1 if there is none. For redis-cli, the last quote of `'a\\'` is escaped. */
function closingQuote(line: Uint8Array, open: number, rules: Rules): number {
  const mark = line[open];
  const escapesAny = mark === DOUBLE_QUOTE || rules === 'lenient';
  for (let at = open + 1; at < line.length; at++) {
    if (line[at] === mark) return at;
    if (line[at] === BACKSLASH && (escapesAny || line[at + 1] === mark)) at++;
  }
  return -1;
}

/** Removes the quotes at `open` and at the end, and replaces the escapes between them. Overwrites `word`. */
function unquote(word: Uint8Array, open: number): Uint8Array {
  const [mark, close] = [word[open], word.length - 1];
  let length = open;
  for (let at = open + 1; at < close; at++) {
    let byte = word[at];
    if (byte === BACKSLASH && mark === DOUBLE_QUOTE) {
      const text = String.fromCharCode(word[at + 1], word[at + 2], word[at + 3]);
      const isHex = /^x[\da-fA-F]{2}/.test(text);
      byte = isHex ? Number.parseInt(text.slice(1), 16) : (ESCAPES[text[0]] ?? word[at + 1]);
      at += isHex ? 3 : 1;
    } else if (byte === BACKSLASH && word[at + 1] === mark && at + 1 < close) byte = word[++at];
    word[length++] = byte;
  }
  return word.slice(0, length);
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

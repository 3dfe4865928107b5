// A canonical string is UTF-8 in which only quotes, backslashes and control characters are escaped.

import { CommandError } from '@slotmesh/extension';
import { Output } from '../buffers.ts';
import { BACKSLASH, QUOTE } from './syntax.ts';

const ESCAPE_LETTERS = '"\\bfnrt';
const ESCAPED = '"\\\b\f\n\r\t';
export const LETTER_U = 0x75;

/** The character that a backslash and this letter stand for in canonical text, or -1. */
export function escapedBy(letter: number): number {
  const index = ESCAPE_LETTERS.indexOf(String.fromCharCode(letter));
  return index < 0 ? -1 : ESCAPED.charCodeAt(index);
}

/** The value of four hexadecimal digits, or -1. */
export function hexAt(bytes: Uint8Array, start: number): number {
  let value = 0;
  for (let at = start; at < start + 4; at++) {
    const byte = bytes[at];
    const lower = byte | 0x20;
    if (byte >= 0x30 && byte <= 0x39) value = value * 16 + byte - 0x30;
    else if (lower >= 0x61 && lower <= 0x66) value = value * 16 + lower - 0x57;
    else return -1;
  }
  return value;
}

export function writeEscapedByte(out: Output, byte: number): void {
  if (byte >= 0x20 && byte !== QUOTE && byte !== BACKSLASH) {
    out.byte(byte);
    return;
  }
  const index = ESCAPED.indexOf(String.fromCharCode(byte));
  out.byte(BACKSLASH);
  out.ascii(index < 0 ? `u${byte.toString(16).padStart(4, '0')}` : ESCAPE_LETTERS[index]);
}

export function writeCodePoint(out: Output, code: number): void {
  if (code < 0x80) {
    writeEscapedByte(out, code);
    return;
  }
  const following = code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
  out.byte((0xff80 >> following) | (code >> (6 * following)));
  for (let i = following - 1; i >= 0; i--) out.byte(0x80 | ((code >> (6 * i)) & 0x3f));
}

export function writeString(out: Output, content: Uint8Array): void {
  out.byte(QUOTE);
  for (let at = 0; at < content.length; at++) writeEscapedByte(out, content[at]);
  out.byte(QUOTE);
}

/** The content of a canonical string that is given without its quotes. It may be the argument itself. */
export function unescaped(text: Uint8Array): Uint8Array {
  if (!text.includes(BACKSLASH)) return text;
  const out = new Output(text.length);
  for (let at = 0; at < text.length; at++) {
    if (text[at] !== BACKSLASH) out.byte(text[at]);
    else if (text[++at] !== LETTER_U) out.byte(escapedBy(text[at]));
    else {
      out.byte(hexAt(text, at + 1));
      at += 4;
    }
  }
  return out.view();
}

/** The end of the character of several bytes at `start`. Throws unless it is valid UTF-8. */
export function skipMultibyte(bytes: Uint8Array, start: number): number {
  const first = bytes[start];
  const end = start + (first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4);
  // The range of the second byte rules out overlong forms, surrogates, and code points above U+10FFFF.
  const min = first === 0xe0 ? 0xa0 : first === 0xf0 ? 0x90 : 0x80;
  const max = first === 0xed ? 0x9f : first === 0xf4 ? 0x8f : 0xbf;
  let isValid = first >= 0xc2 && first <= 0xf4 && end <= bytes.length;
  isValid &&= bytes[start + 1] >= min && bytes[start + 1] <= max;
  for (let at = start + 2; at < end; at++) isValid &&= (bytes[at] & 0xc0) === 0x80;
  if (!isValid) throw new CommandError("Couldn't parse as UTF-8 string");
  return end;
}

export function checkUtf8(bytes: Uint8Array): void {
  for (let at = 0; at < bytes.length; ) at = bytes[at] < 0x80 ? at + 1 : skipMultibyte(bytes, at);
}

// Text for bytes that are usually UTF-8, such as the names of users. Different bytes never give the same text: in a word that is not
// UTF-8, each byte above 127 becomes the unpaired surrogate U+DC00 plus its value. JSON keeps those.

import { textOf } from './reply-fields.ts';

const RAW_BYTE = 0xdc00;
const RAW_BYTES = /([\udc80-\udcff]+)/u;
const SPACE = 0x20;
/** A BOM at the start of a name is part of it. */
const decoder = new TextDecoder('utf-8', { ignoreBOM: true, fatal: true });
const encoder = new TextEncoder();

/** Like `textOf`. A word between spaces has the same text whatever stands beside it. */
export function losslessTextOf(reply: unknown): string {
  if (!ArrayBuffer.isView(reply)) return textOf(reply);
  const bytes = reply as Uint8Array;
  return utf8Of(bytes) ?? wordsOf(bytes).map(wordText).join(' ');
}

/** The opposite of {@link losslessTextOf}. */
export function losslessBytesOf(text: string): Uint8Array {
  const parts = text.split(RAW_BYTES);
  if (parts.length === 1) return encoder.encode(text);
  const bytes = new Uint8Array(text.length * 3);
  let length = 0;
  for (const [i, part] of parts.entries()) {
    if (i % 2 === 0) length += encoder.encodeInto(part, bytes.subarray(length)).written;
    else for (const unit of part) bytes[length++] = unit.charCodeAt(0) - RAW_BYTE;
  }
  return bytes.slice(0, length);
}

/** The same as an argument of a command. Plain text stays text, so that errors can show it. */
export function losslessArgumentOf(text: string): string | Uint8Array {
  return RAW_BYTES.test(text) ? losslessBytesOf(text) : text;
}

function utf8Of(bytes: Uint8Array): string | null {
  try {
    return decoder.decode(bytes);
  } catch {
    return null;
  }
}

function wordsOf(line: Uint8Array): Uint8Array[] {
  const words: Uint8Array[] = [];
  for (let start = 0, end = 0; end <= line.length; end++) {
    if (end < line.length && line[end] !== SPACE) continue;
    words.push(line.subarray(start, end));
    start = end + 1;
  }
  return words;
}

function wordText(word: Uint8Array): string {
  const character = (byte: number): string =>
    String.fromCharCode(byte < 0x80 ? byte : RAW_BYTE + byte);
  return utf8Of(word) ?? Array.from(word, character).join('');
}

// Text with one character per byte.

import { writeLatin1 } from '@slotmesh/resp';

export function bytesOf(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  writeLatin1(bytes, 0, text);
  return bytes;
}

/** Changes only ASCII letters: other characters are parts of UTF-8 sequences. */
export function lowerCase(text: string): string {
  return text.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
}

/** Whether the text can be one word of a line: it has no white space, no zero byte, and no character that is not a byte. */
export function isOneWord(text: string): boolean {
  return !/[\0\t-\r \u0100-\uffff]/.test(text);
}

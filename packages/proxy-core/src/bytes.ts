// Conversions between bytes and text that need nothing of Node.js.

import { latin1, writeLatin1 } from '@slotmesh/resp';

/** The overhead of a longer string does not matter. */
const COMPACT_BYTES_MAX = 256;
const encoder = new TextEncoder();
const decoder = new TextDecoder();

export function utf8Bytes(text: string): Uint8Array {
  return encoder.encode(text);
}

export function utf8Text(bytes: Uint8Array): string {
  return decoder.decode(bytes);
}

/** One byte per character. All characters must be below U+0100. */
export function latin1Bytes(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  writeLatin1(bytes, 0, text);
  return bytes;
}

/** `prefix` and `bytes[start, end)`, one character per byte. For text that is kept: that of `latin1` can take twice the memory. */
export function compactText(bytes: Uint8Array, start: number, end: number, prefix = ''): string {
  if (end - start > COMPACT_BYTES_MAX) return prefix + latin1(bytes, start, end);
  const codes: number[] = [];
  for (let i = 0; i < prefix.length; i++) codes.push(prefix.charCodeAt(i));
  for (let i = start; i < end; i++) codes.push(bytes[i]);
  return String.fromCharCode(...codes);
}

/** Whether the bytes begin with this ASCII text. */
export function startsWith(bytes: Uint8Array, text: string, start = 0): boolean {
  for (let i = 0; i < text.length; i++) if (bytes[start + i] !== text.charCodeAt(i)) return false;
  return true;
}

/** A copy of all pieces, one after the other. */
export function concatBytes(pieces: readonly Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(pieces.reduce((sum, piece) => sum + piece.length, 0));
  let at = 0;
  for (const piece of pieces) {
    bytes.set(piece, at);
    at += piece.length;
  }
  return bytes;
}

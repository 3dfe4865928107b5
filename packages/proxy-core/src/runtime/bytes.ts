// Conversions between bytes and text that need nothing of Node.js.

import { latin1 } from '@slotmesh/resp';

export { concatBytes, latin1Bytes } from '@slotmesh/resp/internal';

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

// What may stand in a text of the bus, both ways.
//
// Hosts and addresses end up in the lines of CLUSTER NODES and in redirections, where a space or a
// line feed would forge fields and lines. So white space and control characters are refused in them.
// Node names and zones are free text: Redis and Valkey let an operator put any bytes there.

import { BusDecodeError, BusEncodeError } from './errors.ts';

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const lossyDecoder = new TextDecoder('utf-8', { ignoreBOM: true });
const utf8 = new TextEncoder();
const LONE_SURROGATE = /\p{Surrogate}/u;

function isForbidden(byte: number): boolean {
  return byte <= 0x20 || byte === 0x7f;
}

/**
 * The text in bytes[start, end), which must be valid UTF-8 without white space or control
 * characters.
 * @throws BusDecodeError `BUS_BAD_TEXT`
 */
export function decodeText(bytes: Uint8Array, start: number, end: number): string {
  for (let i = start; i < end; i++) {
    const byte = bytes[i];
    if (isForbidden(byte)) {
      throw new BusDecodeError('BUS_BAD_TEXT', `byte 0x${byte.toString(16)} in a host or name`);
    }
  }
  try {
    return decoder.decode(bytes.subarray(start, end));
  } catch {
    throw new BusDecodeError('BUS_BAD_TEXT', 'a host or name that is not UTF-8');
  }
}

/**
 * The bytes of a text that {@link decodeText} reads back.
 * @throws BusEncodeError `BUS_BAD_TEXT`
 */
export function encodeText(text: string): Uint8Array {
  const bytes = utf8.encode(text);
  // A lone surrogate would silently become the replacement character.
  if (bytes.some(isForbidden) || LONE_SURROGATE.test(text)) {
    throw new BusEncodeError('BUS_BAD_TEXT', `${JSON.stringify(text)} cannot be a host or name`);
  }
  return bytes;
}

/** The free text in bytes[start, end). Bytes that are not UTF-8 become U+FFFD. */
export function decodeFreeText(bytes: Uint8Array, start: number, end: number): string {
  return lossyDecoder.decode(bytes.subarray(start, end));
}

/**
 * The bytes of a text that {@link decodeFreeText} reads back.
 * @throws BusEncodeError `BUS_BAD_TEXT`
 */
export function encodeFreeText(text: string): Uint8Array {
  if (text.includes('\0') || LONE_SURROGATE.test(text)) {
    throw new BusEncodeError('BUS_BAD_TEXT', `${JSON.stringify(text)} cannot be a name or zone`);
  }
  return utf8.encode(text);
}

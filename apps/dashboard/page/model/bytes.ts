// Keys and values as text. They arrive as strings with one character for each byte.

import { quote } from '@slotmesh/prompt';
import { latin1 } from '@slotmesh/resp';

/** Characters that are invisible, or reverse the direction of text. Tabs, line ends and the joiner of emoji are fine. */
const HIDDEN = /(?![\t\r\n\u200d])[\p{Cc}\p{Cf}]/u;

function toArray(bytes: string): Uint8Array {
  return Uint8Array.from(bytes, (character) => character.charCodeAt(0));
}

/** Null if the bytes are not readable UTF-8. If they are cut, their last character may be incomplete. */
export function textOf(bytes: string, isCut = false): string | null {
  try {
    const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
    const text = decoder.decode(toArray(bytes), { stream: isCut });
    return HIDDEN.test(text) ? null : text;
  } catch {
    return null;
  }
}

/** The bytes as a quoted word of a command. For readable text, the escapes of JSON are those of redis-cli. */
export function wordOf(bytes: string): string {
  const text = textOf(bytes);
  return text === null ? quote(toArray(bytes)) : JSON.stringify(text);
}

/** The bytes of a typed pattern. `\xHH` matches that byte. */
export function patternOf(text: string): string {
  return latin1(new TextEncoder().encode(text)).replace(/\\x([\da-f]{2})|\\./gis, (whole, hex) =>
    hex === undefined ? whole : `\\${String.fromCharCode(Number.parseInt(hex, 16))}`,
  );
}

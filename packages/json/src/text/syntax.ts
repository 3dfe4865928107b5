// Hot path. Canonical text is JSON as JSON.GET replies it: no spaces, no repeated names, and one spelling of each string and number.

export const QUOTE = 0x22;
export const COMMA = 0x2c;
export const MINUS = 0x2d;
export const DOT = 0x2e;
export const ZERO = 0x30;
export const COLON = 0x3a;
export const OPEN_ARRAY = 0x5b;
export const BACKSLASH = 0x5c;
export const CLOSE_ARRAY = 0x5d;
export const OPEN_OBJECT = 0x7b;
export const CLOSE_OBJECT = 0x7d;

export function isDigit(byte: number): boolean {
  return byte >= 0x30 && byte <= 0x39;
}

/** The end of the string at `start` of canonical text. The search gives up at `stop`. */
export function skipString(text: Uint8Array, start: number, stop: number = text.length): number {
  let at = start + 1;
  while (at < stop) {
    const byte = text[at++];
    if (byte === QUOTE) break;
    if (byte === BACKSLASH) at++;
  }
  return at;
}

/** The end of the value or the member at `start` of canonical text. */
export function skipValue(text: Uint8Array, start: number): number {
  let at = start;
  for (let depth = 0; at < text.length; at++) {
    const byte = text[at];
    if (byte === QUOTE) at = skipString(text, at) - 1;
    else if (byte === OPEN_ARRAY || byte === OPEN_OBJECT) depth++;
    else if (byte === CLOSE_ARRAY || byte === CLOSE_OBJECT) {
      if (depth-- === 0) break;
    } else if (byte === COMMA && depth === 0) break;
  }
  return at;
}

// Hot path (per call). Encodes short commands into one buffer. A new buffer for each command would cost more than running a GET.

import { argumentLength, writeArrayHeader } from '@slotmesh/resp';

const DOLLAR = 0x24;
const CR = 0x0d;
const LF = 0x0a;
const ASCII_MAX = 0x7f;

const BUFFER = new Uint8Array(512);
/** Views of its start, by their length. */
const VIEWS: (Uint8Array | undefined)[] = Array.from({ length: BUFFER.length + 1 });

/** The bytes are valid until the next call. Null unless the command is short and consists of ASCII text. */
export function encodeShortCommand(args: readonly (string | Uint8Array)[]): Uint8Array | null {
  let at = writeArrayHeader(BUFFER, 0, args.length);
  for (const text of args) {
    if (typeof text !== 'string' || at + argumentLength(text.length) > BUFFER.length) return null;
    // The header of a string differs from an array's only in its first byte.
    const start = at;
    at = writeArrayHeader(BUFFER, start, text.length);
    BUFFER[start] = DOLLAR;
    for (let i = 0; i < text.length; i++) {
      const code = text.charCodeAt(i);
      if (code > ASCII_MAX) return null;
      BUFFER[at++] = code;
    }
    BUFFER[at++] = CR;
    BUFFER[at++] = LF;
  }
  const view = VIEWS[at] ?? BUFFER.subarray(0, at);
  VIEWS[at] = view;
  return view;
}

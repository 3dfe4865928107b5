// Hot path: per command.

import type { Arguments } from './command-decoder.ts';

/** Whether argument `i` is `word`, in any case; `word` is in upper case. */
export function isWord({ buffer, starts, ends }: Arguments, i: number, word: string): boolean {
  const start = starts[i];
  if (ends[i] - start !== word.length) return false;
  for (let at = 0; at < word.length; at++) {
    const byte = buffer[start + at];
    const upper = byte >= 0x61 && byte <= 0x7a ? byte - 0x20 : byte;
    if (upper !== word.charCodeAt(at)) return false;
  }
  return true;
}

/** Four bytes as one integer, which is compared faster than in a loop. */
export function fourBytesAt(bytes: Uint8Array, at: number): number {
  return bytes[at] | (bytes[at + 1] << 8) | (bytes[at + 2] << 16) | (bytes[at + 3] << 24);
}

/** {@link fourBytesAt} of a command's name in lower case, to be compared with letters only. 0 if the name has another length. */
export function foldedNameOf({ buffer, starts, ends }: Arguments): number {
  return ends[0] - starts[0] === 4 ? fourBytesAt(buffer, starts[0]) | 0x2020_2020 : 0;
}

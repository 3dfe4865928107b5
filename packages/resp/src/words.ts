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

// Hot path: the texts of handlers; bench in apps/node/bench/leaderboard.bench.ts. Short ASCII does without a call of the platform's codec.

import { latin1 } from '../bytes/bytes.ts';
import type { CommandBuffer } from '../bytes/command-buffer.ts';

const SHORT_BYTES_MAX = 64;

let decoder: InstanceType<typeof TextDecoder> | undefined;

/** Null if the bytes are not UTF-8. */
export function utf8Text(bytes: Uint8Array, start: number, end: number): string | null {
  let bits = end - start > SHORT_BYTES_MAX ? 0x80 : 0;
  for (let at = start; at < end && bits < 0x80; at++) bits |= bytes[at];
  if (bits < 0x80) return latin1(bytes, start, end);
  decoder ??= new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
  try {
    return decoder.decode(bytes.subarray(start, end));
  } catch {
    return null;
  }
}

export function addText(command: CommandBuffer, text: string): void {
  if (text.length <= SHORT_BYTES_MAX && command.ascii(text)) return;
  const bytes = new TextEncoder().encode(text);
  command.bytes(bytes, 0, bytes.length);
}

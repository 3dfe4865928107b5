// Names for keys that take little memory, however long the keys are.

import { latin1 } from '@slotmesh/resp';

const HEAD_BYTES = 96;
const TAIL_BYTES = 32;

/** The key `buffer[start, end)` with one character per byte. In a long one, the number of bytes stands for its middle. */
export function keyName(buffer: Uint8Array, start: number, end: number): string {
  const hidden = end - start - HEAD_BYTES - TAIL_BYTES;
  if (hidden <= 0) return latin1(buffer, start, end);
  const [head, tail] = [
    latin1(buffer, start, start + HEAD_BYTES),
    latin1(buffer, end - TAIL_BYTES, end),
  ];
  return `${head}... (${hidden} more bytes) ...${tail}`;
}

// A pattern has one slot in a cluster if no wildcard comes before the end of its hash tag.

import { keySlotOfRange } from '@slotmesh/crc16-slots';
import type { Arguments } from '@slotmesh/resp';
import { latin1Of } from '../../bytes/bytes.ts';

/** The slot of all keys that the pattern in argument `i` can match; -1 if there may be several, or `i` is -1. */
export function slotOfPattern(args: Arguments, i: number): number {
  if (i < 0) return -1;
  const pattern = latin1Of(args, i);
  const wildcard = pattern.search(/[*?[\\]/);
  const plain = wildcard < 0 ? pattern : pattern.slice(0, wildcard);
  if (wildcard >= 0 && !/^[^{]*\{[^}]+\}/.test(plain)) return -1;
  return keySlotOfRange(args.buffer, args.starts[i], args.starts[i] + plain.length);
}

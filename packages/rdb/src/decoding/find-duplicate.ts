// Finds duplicates. A server that loaded a set with a duplicate member would have wrong counts from then on.

import { TextSet } from '@slotmesh/machine/internal';
import { asciiText } from '../number-text.ts';

/** Up to this many bytes a loop is faster than TextDecoder. */
const LOOPED_MAX = 48;

let decoder: InstanceType<typeof TextDecoder> | undefined;

/** A text that is equal for equal bytes only. */
export function textKey(item: Uint8Array): string {
  // Both ways map each byte to one character, but not to the same ones. They never mix, because equal items have equal
  // lengths.
  if (item.length <= LOOPED_MAX) return asciiText(item, 0, item.length);
  decoder ??= new TextDecoder('latin1');
  return decoder.decode(item);
}

/** Index of the first item that is equal to an earlier one. -1 if all are different. */
export function findDuplicate(items: readonly Uint8Array[]): number {
  if (items.length < 2) return -1;
  const seen = new TextSet();
  for (let i = 0; i < items.length; i++) if (seen.add(textKey(items[i])).size === i) return i;
  return -1;
}

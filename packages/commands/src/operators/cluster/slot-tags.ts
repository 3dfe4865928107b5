// The hash tags in the cursors of CLUSTERSCAN. As in Valkey, a slot's tag is its shortest key of letters and digits.

import { keySlot, SLOT_COUNT } from '@slotmesh/crc16-slots';

/** This order decides between keys of one length. */
const CHARACTERS = '0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ';

/** By slot. Created on first use. */
let tags: readonly string[] | undefined;

export function tagOfSlot(slot: number): string {
  tags ??= findTags();
  return tags[slot];
}

function findTags(): string[] {
  const found = new Array<string>(SLOT_COUNT).fill('');
  for (let number = 0, missing = SLOT_COUNT; missing > 0; number++) {
    const key = nthKey(number);
    const slot = keySlot(key);
    if (found[slot] !== '') continue;
    found[slot] = key;
    missing--;
  }
  return found;
}

/** Counts through all keys, the shorter ones first. */
function nthKey(number: number): string {
  const { length } = CHARACTERS;
  const head = number < length ? '' : nthKey(Math.floor(number / length) - 1);
  return head + CHARACTERS[number % length];
}

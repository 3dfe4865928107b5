// The cluster reaches a point if the histories have the data of each slot there, from one shard.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { State } from './states.ts';

export type Claim = Pick<State, 'slots' | 'isGuess'>;

/** The slots that each claim gives, and those that none has. Null if two shards claim a slot, as they do while it moves. */
export function share<T extends Claim>(
  claims: readonly T[],
): { parts: T[]; missing: SlotSet } | null {
  const parts: T[] = [];
  let missing = SlotSet.ALL;
  for (const claim of [...claims].sort((a, b) => Number(a.isGuess) - Number(b.isGuess))) {
    const slots = claim.slots.intersection(missing);
    const isCopy = parts.some((part) => part.slots.equals(claim.slots));
    if (!claim.isGuess && !isCopy && slots.count < claim.slots.count) return null;
    if (slots.count > 0) parts.push({ ...claim, slots });
    missing = missing.difference(slots);
  }
  return { parts, missing };
}

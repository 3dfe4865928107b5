// The type, size and expiry of a key.

import { keySlot } from '@slotmesh/crc16-slots';
import type { Clipped } from './clipping-reader.ts';
import type { KeyFacts } from './messages.ts';
import { type Command, required } from './node-access.ts';

export function factCommands(key: Uint8Array): Command[] {
  return [
    ['TYPE', key],
    ['PTTL', key],
    ['MEMORY', 'USAGE', key],
  ];
}

/** From the replies to {@link factCommands}. */
export function factsOf(key: Uint8Array, [type, ttl, memory]: readonly Clipped[]): KeyFacts {
  return {
    type: required<string>(type),
    ttlMs: required<bigint>(ttl) < 0 ? null : Number(ttl),
    memoryBytes: typeof memory === 'bigint' ? Number(memory) : null,
    slot: keySlot(key),
  };
}

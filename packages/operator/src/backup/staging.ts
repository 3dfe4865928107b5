// While clients work, a value that takes several commands is built under another name in its slot, and then renamed.

import { keySlot, SLOT_COUNT } from '@slotmesh/crc16-slots';
import { ReplyError } from '@slotmesh/resp';
import type { ClusterReply } from '@slotmesh/slot-migration';
import type { Command } from '@slotmesh/slot-migration/internal';

let tags: Uint32Array | null = null;

/** The smallest number whose digits have each slot. */
function findTags(): Uint32Array {
  const found = new Uint32Array(SLOT_COUNT);
  for (let tag = 1, left = SLOT_COUNT; left > 0; tag++) {
    const slot = keySlot(String(tag));
    if (found[slot] !== 0) continue;
    found[slot] = tag;
    left--;
  }
  return found;
}

export function stagingKeyOf(slot: number): Uint8Array {
  tags ??= findTags();
  return new TextEncoder().encode(`slotmesh:restore:{${tags[slot]}}`);
}

/** A value that has expired is gone before it is renamed. */
export function isHarmless([name]: Command, reply: ClusterReply): boolean {
  const isRename = name === 'RENAME' || name === 'RENAMENX';
  return isRename && reply instanceof ReplyError && reply.message === 'ERR no such key';
}

// While clients work, a value that takes several commands is built under another name in its slot, and then renamed.

import { keyForSlot } from '@slotmesh/crc16-slots';
import { ReplyError } from '@slotmesh/resp';
import type { ClusterReply } from '@slotmesh/slot-migration';
import type { Command } from '@slotmesh/slot-migration/internal';

export function stagingKeyOf(slot: number): Uint8Array {
  return new TextEncoder().encode(keyForSlot(slot, 'slotmesh:restore:'));
}

/** A value that has expired is gone before it is renamed. */
export function isHarmless([name]: Command, reply: ClusterReply): boolean {
  const isRename = name === 'RENAME' || name === 'RENAMENX';
  return isRename && reply instanceof ReplyError && reply.message === 'ERR no such key';
}

// The keys that the tools write for their own use. They are no data: neither a rewind nor a restore brings one back.
// A value that takes several commands is built under a staging key in its slot, and then renamed.

import { keyForSlot, keySlot, type SlotSet } from '@slotmesh/crc16-slots';
import { latin1, ReplyError } from '@slotmesh/resp';
import { latin1Bytes } from '@slotmesh/resp/internal';
import type { ClusterReply } from '@slotmesh/slot-migration';
import type { Command } from '@slotmesh/slot-migration/internal';

/** Exists while a restore is unfinished. */
export const POSITION_KEY = 'slotmesh:restore';
export const POSITION_SLOT: number = /* @__PURE__ */ keySlot(POSITION_KEY);
/** A hash with the runs that may have staging keys: see run-mark.ts. It is in the slot of the position. */
export const RUNS_KEY = 'slotmesh:restore:runs:{1C1}';
/** With the tag of any slot. A node that has such a key keeps its history: see rewind/keep-keys.ts. */
export const KEEP_PREFIX = 'slotmesh:restore:keep:';

/** The position, the runs, the keys that keep the history, and staging keys with or without the id of a run. */
const TOOL_KEY = /^slotmesh:restore(:(runs:|keep:|[0-9a-f]+-\d+-\d+:)?\{[0-9A-Za-z]{3}\})?$/;
const TOOL_KEY_BYTES_MAX = 100;

/** Whether the key in `bytes[start, end)` is one of the tools' own. Other keys that begin alike are data. */
export function isToolKey(bytes: Uint8Array, start = 0, end: number = bytes.length): boolean {
  if (end - start < POSITION_KEY.length || end - start > TOOL_KEY_BYTES_MAX) return false;
  for (let i = 0; i < POSITION_KEY.length; i++) {
    if (bytes[start + i] !== POSITION_KEY.charCodeAt(i)) return false;
  }
  return TOOL_KEY.test(latin1(bytes.subarray(start, end)));
}

export function stagingPrefixOf(run: string): string {
  return `${POSITION_KEY}:${run}:`;
}

export function stagingKeyOf(slot: number, prefix = `${POSITION_KEY}:`): Uint8Array {
  return latin1Bytes(keyForSlot(slot, prefix));
}

/** One for each of these primaries, which own slots. */
export function keepKeysOf(
  primaries: readonly { readonly slots: SlotSet }[],
): { database: number; key: Uint8Array }[] {
  return primaries.map(({ slots: [slot] }) => ({
    database: 0,
    key: stagingKeyOf(slot, KEEP_PREFIX),
  }));
}

/** A value that has expired is gone before it is renamed. */
export function isHarmless([name]: Command, reply: ClusterReply): boolean {
  const isRename = name === 'RENAME' || name === 'RENAMENX';
  return isRename && reply instanceof ReplyError && reply.message === 'ERR no such key';
}

// The keys that a cluster must have after the restore of an RDB file, and until when. Keeps no values.

import { keySlotOfRange, type SlotSet } from '@slotmesh/crc16-slots';
import {
  NO_EXPIRY,
  type RdbEntryHead,
  type RdbEntryVisitor,
  RdbReader,
  type RdbTime,
  SKIP_COLLECTIONS,
} from '@slotmesh/rdb';
import type { KeyCommand } from './key-commands.ts';

/** EXISTS for one key. */
export interface ExpectedKey extends KeyCommand {
  /** Unix time at which the key expires, or the last of its fields. Infinite if it stays. */
  readonly goneAtMs: number;
}

/** The keys of this many bytes of the file are looked up together. */
const STEP_BYTES = 32 * 1024;

/** The keys of the file that are in `slots`, in batches. @throws RdbError */
export function* expectedKeys(
  chunks: Iterable<Uint8Array>,
  slots: SlotSet,
): Generator<ExpectedKey[]> {
  const batch: ExpectedKey[] = [];
  const expectationOf = (head: RdbEntryHead): ExpectedKey | null => {
    const { database, keyBytes, keyStart, keyEnd, expireAtMs } = head;
    const slot = keySlotOfRange(keyBytes, keyStart, keyEnd);
    if (!slots.has(slot)) return null;
    const command = ['EXISTS', new Uint8Array(keyBytes.subarray(keyStart, keyEnd))];
    return { slot, database, command, goneAtMs: endOf(expireAtMs) };
  };
  let collection: ExpectedKey | null = null;
  /** Null while the collection has shown no field. */
  let lastFieldMs: number | null = null;
  const collections: RdbEntryVisitor = {
    ...SKIP_COLLECTIONS,
    key(head) {
      collection = expectationOf(head);
      lastFieldMs = null;
    },
    field(_field, _value, expireAtMs) {
      lastFieldMs = Math.max(lastFieldMs ?? 0, endOf(expireAtMs));
      return true;
    },
    end() {
      if (collection === null) return true;
      const goneAtMs = Math.min(collection.goneAtMs, lastFieldMs ?? Number.POSITIVE_INFINITY);
      batch.push({ ...collection, goneAtMs });
      return true;
    },
  };
  const reader = new RdbReader({ collections, readsNewer: true });
  for (const chunk of chunks) {
    for (let at = 0; at < chunk.length; at += STEP_BYTES) {
      reader.push(chunk.subarray(at, at + STEP_BYTES));
      for (let event = reader.next(); event !== null; event = reader.next()) {
        const key = event.kind === 'entry' ? expectationOf(event) : null;
        if (key !== null) batch.push(key);
      }
      if (batch.length > 0) yield batch.splice(0);
    }
  }
}

function endOf(expireAtMs: RdbTime): number {
  return expireAtMs === NO_EXPIRY ? Number.POSITIVE_INFINITY : Number(expireAtMs);
}

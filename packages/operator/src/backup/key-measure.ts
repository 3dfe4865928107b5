// Hot path: per key of a restore; bench in apps/slotmesh/bench/restore.bench.ts.
//
// Finds for each key of an RDB file when it is gone, and the least memory that it takes. Keeps no values.

import {
  NO_EXPIRY,
  type RdbEntryHead,
  type RdbEntryVisitor,
  type RdbRange,
  type RdbTime,
  SKIP_COLLECTIONS,
} from '@slotmesh/rdb';

/** What a key takes beside its name and value, at least. */
const KEY_BYTES_MIN = 8;
/** A shorter text may be stored as a number. */
const NUMBER_LENGTH_MAX = 20;

export interface MeasuredKeys {
  /** Returns whether the key is wanted. `head` is valid during the call only. */
  begin(head: RdbEntryHead): boolean;
  /** Follows for each wanted key. `goneAtMs`: Unix time at which the key expires, or the last of its fields. Infinite if it stays. */
  end(goneAtMs: number, bytes: number): void;
}

export interface MeasuringVisitor extends RdbEntryVisitor {
  /** Takes a key that the reader has returned as an event. */
  entry(head: RdbEntryHead): void;
}

export function measuringVisitor(keys: MeasuredKeys): MeasuringVisitor {
  const single = (head: RdbEntryHead, valueBytes: number): void => {
    if (keys.begin(head)) keys.end(endOf(head.expireAtMs), nameBytes(head) + valueBytes);
  };
  let isWanted = false;
  let goneAtMs = 0;
  let bytes = 0;
  /** Null while the collection has shown no field. */
  let lastFieldMs: number | null = null;
  const packed = (_bytes: Uint8Array, start: number, end: number): void => {
    bytes += end - start;
  };
  const element = ({ start, end }: RdbRange): true => {
    bytes += textBytes(end - start);
    return true;
  };
  return {
    ...SKIP_COLLECTIONS,
    ...{ listpack: packed, intset: packed, element, member: element },
    streamNode: (_id, listpack) => void element(listpack),
    entry: (head) => single(head, 0),
    string: (head, _bytes, start, end) => single(head, textBytes(end - start)),
    key(head) {
      isWanted = keys.begin(head);
      goneAtMs = endOf(head.expireAtMs);
      bytes = nameBytes(head);
      lastFieldMs = null;
    },
    field(field, value, expireAtMs) {
      lastFieldMs = Math.max(lastFieldMs ?? 0, endOf(expireAtMs));
      // A field that expires may be gone already.
      return expireAtMs !== NO_EXPIRY || (element(field) && element(value));
    },
    end() {
      if (isWanted) keys.end(Math.min(goneAtMs, lastFieldMs ?? Number.POSITIVE_INFINITY), bytes);
      return true;
    },
  };
}

function nameBytes({ keyStart, keyEnd }: RdbEntryHead): number {
  return KEY_BYTES_MIN + keyEnd - keyStart;
}

function textBytes(length: number): number {
  return length > NUMBER_LENGTH_MAX ? length : 1;
}

function endOf(expireAtMs: RdbTime): number {
  return expireAtMs === NO_EXPIRY ? Number.POSITIVE_INFINITY : Number(expireAtMs);
}

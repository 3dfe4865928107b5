// Hot path: per key of a restore; bench in apps/slotmesh/bench/restore.bench.ts.
//
// The keys that a cluster must have after the restore of an RDB file, and until when. Keeps no values.

import { keySlotOfRange, SLOT_COUNT, type SlotSet } from '@slotmesh/crc16-slots';
import { RdbReader } from '@slotmesh/rdb';
import type { CommandArgument } from '@slotmesh/resp';
import type { ClusterReply, ClusterTask } from '@slotmesh/slot-migration';
import { ByteCopies } from './byte-copies.ts';
import type { KeyCommand } from './key-commands.ts';
import { measuringVisitor } from './key-measure.ts';
import { isToolKey } from './staging.ts';

export interface ExpectedKey extends Omit<KeyCommand, 'command'> {
  readonly key: Uint8Array;
  /** Unix time at which the key expires, or the last of its fields. Infinite if it stays. */
  readonly goneAtMs: number;
  /** No server needs less memory for it. */
  readonly bytes: number;
}

/** The file is decoded in steps of this size. */
const STEP_BYTES = 32 * 1024;
/** A batch ends with the step that reaches this number of keys, or with its chunk. */
const BATCH_KEYS = 10_000;
const KEYS_PER_COMMAND_MAX = 1000;
const NO_NAME: Uint8Array = new Uint8Array(0);

/** The keys of the file that are in `slots`, in batches, without the tools' own. Without names, each `key` is empty. @throws RdbError */
export function* expectedKeys(
  chunks: Iterable<Uint8Array>,
  slots: SlotSet,
  { withNames = true }: { readonly withNames?: boolean } = {},
): Generator<ExpectedKey[]> {
  const batch: ExpectedKey[] = [];
  const copies = new ByteCopies();
  let [slot, database] = [0, 0];
  let key = NO_NAME;
  const collections = measuringVisitor({
    begin(head) {
      const { keyBytes, keyStart, keyEnd } = head;
      slot = keySlotOfRange(keyBytes, keyStart, keyEnd);
      if (!slots.has(slot) || isToolKey(keyBytes, keyStart, keyEnd)) return false;
      database = head.database;
      if (withNames) key = copies.of(keyBytes, keyStart, keyEnd);
      return true;
    },
    end: (goneAtMs, bytes) => void batch.push({ slot, database, key, goneAtMs, bytes }),
  });
  const reader = new RdbReader({ collections, readsNewer: true });
  for (const chunk of chunks) {
    for (let at = 0; at < chunk.length; at += STEP_BYTES) {
      reader.push(chunk.subarray(at, at + STEP_BYTES));
      for (let event = reader.next(); event !== null; event = reader.next()) {
        if (event.kind === 'entry') collections.entry(event);
      }
      if (batch.length >= BATCH_KEYS) yield batch.splice(0);
    }
    if (batch.length > 0) yield batch.splice(0);
  }
}

/** Those of the keys that do not exist. One EXISTS counts the keys of a slot, and only a count that is too low needs one for each. */
export function* absentKeys(
  send: (commands: readonly KeyCommand[]) => ClusterTask<ClusterReply[]>,
  keys: readonly ExpectedKey[],
): ClusterTask<ExpectedKey[]> {
  type Lookup = KeyCommand & { readonly command: CommandArgument[]; readonly keys: ExpectedKey[] };
  const lookups: Lookup[] = [];
  const byPlace = new Map<number, Lookup>();
  for (const one of keys) {
    const { slot, database } = one;
    let lookup = byPlace.get(database * SLOT_COUNT + slot);
    if (lookup === undefined || lookup.keys.length === KEYS_PER_COMMAND_MAX) {
      lookup = { slot, database, command: ['EXISTS'], keys: [] };
      byPlace.set(database * SLOT_COUNT + slot, lookup);
      lookups.push(lookup);
    }
    lookup.command.push(one.key);
    lookup.keys.push(one);
  }
  const counts = yield* send(lookups);
  const doubted = lookups.flatMap(({ keys: own }, i) => (counts[i] === own.length ? [] : own));
  const replies = yield* send(doubted.map((one) => ({ ...one, command: ['EXISTS', one.key] })));
  return doubted.filter((_, i) => replies[i] === 0);
}

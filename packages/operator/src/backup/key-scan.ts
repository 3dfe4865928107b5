// Finds the keys of a running cluster that match a pattern.

import { keySlot } from '@slotmesh/crc16-slots';
import { listOf, losslessArgumentOf, textOf } from '@slotmesh/resp/internal';
import { type ClusterTask, MigrationError } from '@slotmesh/slot-migration';
import type { ClusterAccess } from '@slotmesh/slot-migration/internal';
import type { LiveNode } from '../admin/survey.ts';
import type { KeyCommand } from './key-commands.ts';
import { writerOf } from './slot-writer.ts';

const KEYS_PER_CALL = 2000;

export interface KeyName {
  readonly database: number;
  readonly key: Uint8Array;
}

export function commandOn(words: readonly string[], { database, key }: KeyName): KeyCommand {
  return { slot: keySlot(key), database, command: [...words, key] };
}

/** `found` may get a key twice. Without `database`, all are searched. @throws MigrationError */
export function* scanKeys(
  cluster: ClusterAccess,
  primaries: readonly LiveNode[],
  { pattern, database: only }: { readonly pattern: string; readonly database?: number | undefined },
  found: (name: KeyName) => void,
): ClusterTask<void> {
  const match = losslessArgumentOf(pattern);
  const send = writerOf(cluster, primaries);
  for (const { id, slots } of primaries) {
    const [slot] = slots;
    for (const database of yield* cluster.usedDatabases(id)) {
      if (only !== undefined && database !== only) continue;
      let cursor = '0';
      do {
        const command = ['SCAN', cursor, 'MATCH', match, 'COUNT', String(KEYS_PER_CALL)];
        const [next, keys] = listOf((yield* send([{ slot, database, command }]))[0]);
        cursor = textOf(next);
        for (const key of listOf(keys) as Uint8Array[]) found({ database, key });
      } while (cursor !== '0');
    }
  }
  // SCAN gets no redirection, so it misses the keys of a slot that has gone to another node.
  yield* cluster.look();
  if (primaries.some(({ id, slots }) => !cluster.slotsOf(id).equals(slots))) {
    throw new MigrationError('TOPOLOGY_CHANGED', 'slots have changed their owner');
  }
}

// An unfinished rewind of some keys needs its history for the next run. So it writes one key into each shard, and a node that has such
// a key keeps its history as it does for the undo of a whole rewind. A key reaches the replicas, and outlasts restarts and failovers.

import { keySlot } from '@slotmesh/crc16-slots';
import type { ClusterTask } from '@slotmesh/slot-migration';
import type { ClusterAccess } from '@slotmesh/slot-migration/internal';
import type { LiveNode } from '../admin/survey.ts';
import { unlessForbidden } from '../backup/forbidden.ts';
import { commandOn, type KeyName, scanKeys } from '../backup/key-scan.ts';
import { hasRewindMark } from '../backup/run-mark.ts';
import { writerOf } from '../backup/slot-writer.ts';
import { KEEP_PREFIX, keepKeysOf } from '../backup/staging.ts';

/** The keys expire, so that a rewind that nobody finishes does not keep the history for ever. */
const KEEP_MS = 86_400_000;

export class KeepKeys {
  /** By slot. Slots may move during a run. */
  readonly #written = new Map<number, KeyName>();

  /** @throws MigrationError, also if a node is full */
  *write(cluster: ClusterAccess, primaries: readonly LiveNode[]): ClusterTask<void> {
    const names = keepKeysOf(primaries);
    for (const name of names) this.#written.set(keySlot(name.key), name);
    const commands = names.map(({ database, key }) => ({
      ...{ slot: keySlot(key), database },
      command: ['SET', key, '1', 'PX', String(KEEP_MS)],
    }));
    yield* unlessForbidden(writerOf(cluster, primaries)(commands), []);
  }

  /** After this run has removed its mark. All rewinds share the keys. `hasFormer`: an earlier run may have used other slots. */
  *remove(
    cluster: ClusterAccess,
    primaries: readonly LiveNode[],
    hasFormer: boolean,
  ): ClusterTask<void> {
    if (yield* hasRewindMark(cluster, primaries)) return;
    const names = [...this.#written.values()];
    const search = { pattern: `${KEEP_PREFIX}{???}`, database: 0 };
    if (hasFormer) {
      const scan = scanKeys(cluster, primaries, search, (name) => names.push(name));
      yield* unlessForbidden(scan, undefined);
    }
    const commands = names.map((name) => commandOn(['UNLINK'], name));
    yield* unlessForbidden(writerOf(cluster, primaries)(commands), []);
    // A run that has begun meanwhile has written its mark before its keys.
    if (yield* hasRewindMark(cluster, primaries)) yield* this.write(cluster, primaries);
  }
}

// Applies the plan of change-plan.ts to the files of a backup. Any server may load them, so only a lower bound of their memory is known.

import { type ClusterTask, keyCountOf, MigrationError } from '@slotmesh/slot-migration';
import type { ClusterAccess } from '@slotmesh/slot-migration/internal';
import { refuse } from '../admin/errors.ts';
import type { LiveNode } from '../admin/survey.ts';
import { ChangePlan, keysAt, timeMsOf } from './change-plan.ts';
import { checkDisks } from './disk-room.ts';
import { expectedKeys } from './expected-keys.ts';
import type { MemoryLimit } from './headroom.ts';
import { loggedCommands } from './key-sender.ts';
import type { BackupFolder, ShardBackup } from './manifest.ts';
import type { RdbCensus } from './rdb-census.ts';
import { memoryOf, noRoomText, sumOver } from './room.ts';
import { isToolKey } from './staging.ts';

export interface PlannedFiles {
  readonly folder: BackupFolder;
  /** With `missingOnly`, a part of the files and of their slots. */
  readonly shards: readonly ShardBackup[];
  /** Of each whole file. */
  readonly censuses: readonly RdbCensus[];
}

/** @throws MigrationError */
export function* planRestore(
  cluster: ClusterAccess,
  primaries: readonly LiveNode[],
  { folder, shards, censuses }: PlannedFiles,
  missingOnly: boolean,
): ClusterTask<ChangePlan> {
  const plan = new ChangePlan(cluster, primaries, missingOnly);
  // The plan looks up no key in an empty cluster.
  const withNames = keysAt(primaries) > 0;
  const nowMs = Math.max(...primaries.map(timeMsOf));
  for (const [i, { file, slots }] of shards.entries()) {
    const census = withNames || missingOnly ? null : censuses[i];
    if (census !== null && census.firstGoneAtMs > nowMs) {
      // All keys of the file return, so it need not be read again.
      plan.addReturning(census.keys - census.toolKeys, census.slotBytes);
      continue;
    }
    for (const keys of expectedKeys(folder.read(file), slots, { withNames })) yield* plan.add(keys);
  }
  return plan;
}

/**
 * Refuses only what cannot fit. `raised`: the limits that stores get during a restore. `isResumed`: an earlier run may have left a part
 * of a value. @throws MigrationError `TARGET_OUT_OF_MEMORY`
 */
export function requireRoom(
  primaries: readonly LiveNode[],
  plan: ChangePlan,
  raised: readonly MemoryLimit[],
  isResumed: boolean,
): void {
  const mayFree = isResumed || plan.changing + plan.going > 0;
  for (const { id, name, slots, report } of primaries) {
    const { limitBytes, keptBytes } = memoryOf(report.info);
    const limit = raised.find(({ node }) => node === id)?.raised ?? limitBytes;
    // After a flush, the memory of the former keys is freed in the background.
    const isFreeing =
      keyCountOf(report.info) === 0 || Number(report.info.get('lazyfree_pending_objects')) > 0;
    const roomBytes = limit - (mayFree || isFreeing ? 0 : keptBytes);
    const neededBytes = sumOver(slots, plan.addedBytes);
    if (neededBytes === 0 || neededBytes <= roomBytes) continue;
    const message = `${noRoomText(name, neededBytes, roomBytes)}. Nothing was changed: raise its maxmemory, and run the same command again`;
    throw new MigrationError('TARGET_OUT_OF_MEMORY', message);
  }
}

/** Returns warnings. `isResumed`: the keys that exist may be done. @throws AdminError */
export function* requireDisks(
  cluster: ClusterAccess,
  nodes: readonly LiveNode[],
  { folder, shards, censuses }: PlannedFiles,
  plan: ChangePlan,
  { isResumed, missingOnly }: { isResumed: boolean; missingOnly: boolean },
): ClusterTask<readonly string[]> {
  const { refusal, warnings } = yield* checkDisks(cluster, nodes, (owned) => {
    const parts = shards.map(({ file, slots }) => ({ file, slots: slots.intersection(owned) }));
    const leastBytes = sumOver(owned, isResumed ? plan.returningBytes : plan.addedBytes);
    let allBytes = 0;
    for (const { slots } of parts)
      for (const { slotBytes } of censuses) allBytes += sumOver(slots, slotBytes);
    return {
      ...{ memoryBytes: leastBytes, leastBytes, omittedBytes: allBytes - leastBytes },
      *commands() {
        for (const { file, slots } of parts) {
          yield* loggedCommands(folder.read(file), {
            slots,
            online: missingOnly ? 'missing' : undefined,
            wants: (_database, key) => !isToolKey(key),
          });
        }
      },
    };
  });
  if (refusal !== null)
    refuse(`${refusal}. Nothing was changed: free space there, and run the same command again`);
  return warnings;
}

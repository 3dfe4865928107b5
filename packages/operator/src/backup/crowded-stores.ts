// A store gets a higher limit during a restore, so that the backup of a full store fits (headroom.ts). That room is not meant for a
// store that also keeps other keys: it would stay far above its limit, and refuse the writes of its clients.
// So the plan refuses what cannot fit beside those keys. Its estimate is a lower bound, so the memory is read again at the end.

import { keySlot, SlotSet } from '@slotmesh/crc16-slots';
import { type ClusterTask, keyCountOf, MigrationError } from '@slotmesh/slot-migration';
import type { ClusterAccess } from '@slotmesh/slot-migration/internal';
import { isLive, type LiveNode, ownersOf, survey } from '../admin/survey.ts';
import type { ChangePlan } from './change-plan.ts';
import { expectedKeys } from './expected-keys.ts';
import { unlessForbidden } from './forbidden.ts';
import { excessBytesOf, type MemoryLimit } from './headroom.ts';
import { commandOn, type KeyName } from './key-scan.ts';
import type { PlannedFiles } from './restore-plan.ts';
import { memoryOf, noRoomText, sumOver } from './room.ts';
import { writerOf } from './slot-writer.ts';

/** A value may free more than MEMORY USAGE reports, because a node takes memory in pages. */
const FREED_SHARE = 1.25;
/** Collections can take about this many times their lower bound. */
const COLLECTION_FACTOR = 3;
/** A node frees replaced values and its buffers in the background. */
const LOOKS_MAX = 10;
const LOOK_EVERY_MS = 500;

/** The primaries that get keys, never evict, and keep data that the backup lacks. `toolKeys` are no data. */
export function crowdedStores(
  primaries: readonly LiveNode[],
  plan: ChangePlan,
  stores: readonly MemoryLimit[],
  toolKeys: readonly KeyName[],
): LiveNode[] {
  return primaries.filter(({ id, slots, report: { info } }) => {
    if (!stores.some(({ node }) => node === id) || info.get('maxmemory_policy') !== 'noeviction')
      return false;
    const own = toolKeys.filter(({ key }) => slots.has(keySlot(key))).length;
    const others = keyCountOf(info) - own - sumOver(slots, plan.existingKeys);
    return others > 0 && sumOver(slots, plan.addedBytes) > 0;
  });
}

/** `replaced`: null if existing keys stay. `toolKeys` are freed too. @throws MigrationError `TARGET_OUT_OF_MEMORY` */
export function* requireRoomBeside(
  cluster: ClusterAccess,
  primaries: readonly LiveNode[],
  { slots, name, report: { info } }: LiveNode,
  plan: ChangePlan,
  { replaced, toolKeys }: { replaced: PlannedFiles | null; toolKeys: readonly KeyName[] },
): ClusterTask<void> {
  const { limitBytes, keptBytes } = memoryOf(info);
  const neededBytes = sumOver(slots, plan.addedBytes);
  let roomBytes = Math.max(0, limitBytes - keptBytes + Number(info.get('mem_clients_normal') ?? 0));
  if (neededBytes <= roomBytes || Number(info.get('lazyfree_pending_objects')) > 0) return;
  const send = writerOf(cluster, primaries);
  function* free(names: readonly KeyName[]): ClusterTask<void> {
    const commands = names
      .map((one) => commandOn(['MEMORY', 'USAGE'], one))
      .map((one) => ({ ...one, command: [...one.command, 'SAMPLES', '0'] }));
    for (const bytes of yield* unlessForbidden(send(commands), [Number.POSITIVE_INFINITY]))
      roomBytes += FREED_SHARE * Number(bytes);
  }
  yield* free(toolKeys.filter(({ key }) => slots.has(keySlot(key))));
  if (replaced !== null && sumOver(slots, plan.existingKeys) > 0) {
    for (const shard of replaced.shards) {
      const common = shard.slots.intersection(slots);
      if (common.count === 0) continue;
      for (const keys of expectedKeys(replaced.folder.read(shard.file), common)) {
        yield* free(keys);
        if (neededBytes <= roomBytes) return;
      }
    }
  }
  if (neededBytes <= roomBytes) return;
  const message = `${noRoomText(name, neededBytes, roomBytes)} beside the keys that it keeps. Nothing was changed: raise its maxmemory, delete keys, or restore into an empty cluster`;
  throw new MigrationError('TARGET_OUT_OF_MEMORY', message);
}

/** For the plan, about the stores whose room is only a little above the lower bound of the keys that return. */
export function crowdingWarnings(stores: readonly LiveNode[], plan: ChangePlan): string[] {
  return stores.flatMap(({ slots, name, report }) => {
    const { limitBytes, keptBytes } = memoryOf(report.info);
    const neededBytes = sumOver(slots, plan.returningBytes);
    const roomBytes = Math.max(0, limitBytes - keptBytes);
    if (COLLECTION_FACTOR * neededBytes <= roomBytes) return [];
    return `Warning: ${noRoomText(name, neededBytes, roomBytes)}. Collections can take up to ${COLLECTION_FACTOR} times that estimate, and the store would then refuse writes. Raise its maxmemory first.`;
  });
}

/** Names a present owner of the slots of `stores` that stays above its limit. Null if there is none. */
export function* overfullText(
  cluster: ClusterAccess,
  stores: readonly LiveNode[],
): ClusterTask<string | null> {
  if (stores.length === 0) return null;
  const crowded = stores.reduce((all, { slots }) => all.union(slots), SlotSet.EMPTY);
  for (let looks = 1; ; looks++) {
    const full = ownersOf((yield* survey(cluster)).filter(isLive)).find(
      ({ slots, report }) =>
        slots.intersection(crowded).count > 0 && excessBytesOf(report.info) > 0,
    );
    if (full === undefined) return null;
    if (looks === LOOKS_MAX) {
      const { limitBytes, keptBytes } = memoryOf(full.report.info);
      return `${full.name} is at ${Math.ceil((100 * keptBytes) / limitBytes)} % of its maxmemory, and refuses writes`;
    }
    yield* cluster.wait(LOOK_EVERY_MS);
  }
}

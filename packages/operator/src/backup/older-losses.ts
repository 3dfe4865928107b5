// A schedule keeps taking backups after a shard is lost, so the newest backup may know nothing of that shard. This finds the older
// backup that still has its keys. The tool only names that backup: clients may have deleted the keys, and only the operator can know.

import type { SlotSet } from '@slotmesh/crc16-slots';
import { TextSet } from '@slotmesh/machine/internal';
import { RdbError } from '@slotmesh/rdb';
import { latin1 } from '@slotmesh/resp';
import type { ClusterTask } from '@slotmesh/slot-migration';
import { briefly } from '@slotmesh/slot-migration/internal';
import { AdminError } from '../admin/errors.ts';
import { ownersOf } from '../admin/survey.ts';
import { timeMsOf } from './change-plan.ts';
import { absentKeys, expectedKeys } from './expected-keys.ts';
import type { KeyName } from './key-scan.ts';
import { type LossSearch, lostShards } from './lost-shards.ts';
import { type BackupFolder, backupIdOf, readManifest, type ShardBackup } from './manifest.ts';

/** This many missing keys stand for their shard. */
const SAMPLE_KEYS = 1000;

export interface OlderSearch extends LossSearch {
  /** The backups before `folder`, newest first. */
  readonly older: readonly BackupFolder[];
  /** Only shards with some of these slots count. */
  readonly slots: SlotSet;
  /** What the position of an unfinished restore has as its backup. */
  readonly begun: string | undefined;
}

interface SavedShard extends ShardBackup {
  readonly folder: BackupFolder;
}

/** Says which older backup has keys that are lost, and what to do. Null if none has. @throws MigrationError */
export function* olderLoss(search: OlderSearch): ClusterTask<string | null> {
  const later = shardsOf(search.folder);
  for (const folder of search.older) {
    const shards = shardsOf(folder);
    const advice = `Run this command with ${folder.path} in place of the directory`;
    if (shards.length > 0 && search.begun?.startsWith(`${backupIdOf(shards)} missing`))
      return `a restore from an older backup is unfinished. ${advice}`;
    for (const shard of shards.filter(({ slots }) => slots.intersects(search.slots))) {
      if (later.some((one) => one.keys > 0 && isSameShard(one, shard))) continue;
      if (!(yield* isLost(search, shard, later))) continue;
      return `the cluster and ${search.folder.path} lack most keys of slots ${briefly(shard.slots)} that an older backup has, so that shard seems lost. ${advice}. If clients have deleted those keys, give ${search.folder.path}`;
    }
    later.push(...shards);
  }
  return null;
}

function isSameShard(a: ShardBackup, b: ShardBackup): boolean {
  return a.node === b.node || (a.shard !== undefined && a.shard === b.shard);
}

/** A damaged backup has no shards, because it must not prevent a restore from the newest. */
function shardsOf(folder: BackupFolder): SavedShard[] {
  try {
    const [manifest, files] = [readManifest(folder), folder.list()];
    const isWhole =
      manifest?.isComplete && manifest.shards.every(({ file }) => files.includes(file));
    return isWhole ? manifest.shards.map((shard) => ({ ...shard, folder })) : [];
  } catch (error) {
    if (error instanceof AdminError) return [];
    throw error;
  }
}

/** If a later backup has the missing keys, they have outlived their shard: they were moved or restored, and went afterwards. */
function* isLost(
  search: LossSearch,
  shard: SavedShard,
  later: readonly SavedShard[],
): ClusterTask<boolean> {
  try {
    if ((yield* lostShards({ ...search, folder: shard.folder }, [shard])).length === 0)
      return false;
    const sample = yield* missingSample(search, shard);
    const half = sample.size / 2;
    for (const { folder, file, slots } of later) {
      if (!slots.intersects(shard.slots)) continue;
      for (const keys of expectedKeys(folder.read(file), slots.intersection(shard.slots)))
        for (const key of keys) sample.delete(idOf(key));
      if (sample.size <= half) return false;
    }
    return sample.size > 0;
  } catch (error) {
    if (error instanceof RdbError) return false;
    throw error;
  }
}

function* missingSample(
  { nodes, send }: LossSearch,
  { folder, file, slots }: SavedShard,
): ClusterTask<TextSet> {
  const nowMs = Math.max(...ownersOf(nodes).map(timeMsOf));
  const sample = new TextSet();
  for (const batch of expectedKeys(folder.read(file), slots)) {
    const lasting = batch.filter(({ goneAtMs }) => goneAtMs > nowMs);
    for (const key of yield* absentKeys(send, lasting)) sample.add(idOf(key));
    if (sample.size >= SAMPLE_KEYS) break;
  }
  return sample;
}

function idOf({ database, key }: KeyName): string {
  return `${database} ${latin1(key)}`;
}

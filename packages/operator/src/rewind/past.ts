// The data of an earlier time as one RDB file for each shard of that time, and how they differ from the cluster's.

import { keySlot, SLOT_COUNT, type SlotSet } from '@slotmesh/crc16-slots';
import { RdbError } from '@slotmesh/rdb';
import type { ClusterTask } from '@slotmesh/slot-migration';
import type { ClusterAccess } from '@slotmesh/slot-migration/internal';
import type { LiveNode } from '../admin/survey.ts';
import { ChangePlan, keysAt, type SourceKey, timeMsOf } from '../backup/change-plan.ts';
import { unlessForbidden } from '../backup/forbidden.ts';
import { scanKeys } from '../backup/key-scan.ts';
import { isToolKey, POSITION_KEY } from '../backup/staging.ts';
import { ImportError, refuse } from '../import/errors.ts';
import { fileKeys } from '../import/file-keys.ts';
import type { Job } from '../import/job.ts';
import { nameOf } from '../import/servers.ts';
import type { Task } from '../import/tasks.ts';
import { ValueDigest } from '../import/value-digest.ts';
import type { ChosenKeys } from './chosen-keys.ts';
import { onCluster } from './cluster-work.ts';
import type { Found } from './history.ts';
import type { RewindHost } from './ports.ts';

const KEYS_PER_BATCH = 1000;
/** A node loads a piece in one turn. */
const PIECE_BYTES: number = 256 * 1024;

export interface PastPart {
  readonly slots: SlotSet;
  /** The RDB file. It may have keys of other slots. */
  chunks(): Iterable<Uint8Array>;
  readonly sizeBytes: number;
  /** What its keys take in a node. */
  readonly memoryBytes: number;
  /** The same by slot, without what the keys share. */
  readonly slotBytes: Float64Array;
  /** A restore was unfinished at that time. */
  readonly isRestoring: boolean;
  readonly source: Found;
}

/** Leaves out the tools' own keys. `chosen` is offered all others. @throws ImportError */
export function replayPart(
  { scratch, replay, uniqueId }: RewindHost,
  source: Found,
  databases: number,
  chosen: ChosenKeys | null,
): PastPart {
  const slotBytes = new Float64Array(SLOT_COUNT);
  let isRestoring = false;
  const keeps = (database: number, key: Uint8Array, bytes: number): boolean => {
    if (isToolKey(key)) {
      isRestoring ||= key.length === POSITION_KEY.length;
      return false;
    }
    const slot = keySlot(key);
    slotBytes[slot] += bytes;
    if (source.slots.has(slot)) chosen?.offer(database, key, bytes);
    return true;
  };
  const name = uniqueId();
  let memoryBytes: number;
  try {
    memoryBytes = replay({ ...source.data, databases, keeps }, (bytes) =>
      scratch.append(name, bytes),
    );
  } catch (error) {
    if (error instanceof ImportError) throw error;
    const advice = 'If the nodes have extensions, give them with --loadmodule';
    refuse(
      `the history of ${nameOf(source.files.server)} cannot be loaded: ${(error as Error).message}. ${advice}`,
    );
  }
  source.files.forgetAll();
  const sizeBytes = scratch.sizeOf(name) ?? 0;
  function* chunks(): Generator<Uint8Array> {
    for (let at = 0; at < sizeBytes; at += PIECE_BYTES)
      yield* scratch.read(name, at, Math.min(at + PIECE_BYTES, sizeBytes));
  }
  return { slots: source.slots, chunks, sizeBytes, memoryBytes, slotBytes, isRestoring, source };
}

/** The number of keys of the past in each slot. */
export function countKeys(parts: readonly PastPart[]): Uint32Array {
  const counts = new Uint32Array(SLOT_COUNT);
  for (const { slots, chunks } of parts) {
    for (const batch of fileKeys(chunks())) {
      for (const slot of batch.map(({ key }) => keySlot(key))) if (slots.has(slot)) counts[slot]++;
    }
  }
  return counts;
}

/** For a whole rewind. `counts` are those of {@link countKeys}. @throws Disruption, ImportError */
export function compareAll(
  job: Job,
  parts: readonly PastPart[],
): Task<{ changes: ChangePlan; counts: Uint32Array }> {
  return onCluster(job, function* (cluster, primaries) {
    const { changes, counts } = yield* compare(job, cluster, primaries, parts, null);
    changes.going = Math.max(0, keysAt(primaries) - changes.changing - changes.staying);
    if (changes.going > 0) {
      changes.toolKeysGoing = yield* unlessForbidden(countToolKeys(cluster, primaries), 0);
      changes.going = Math.max(0, changes.going - changes.toolKeysGoing);
    }
    return { changes, counts };
  });
}

function* countToolKeys(
  cluster: ClusterAccess,
  primaries: readonly LiveNode[],
): ClusterTask<number> {
  const names = new Set<string>();
  yield* scanKeys(cluster, primaries, { pattern: `${POSITION_KEY}*` }, ({ database, key }) => {
    if (isToolKey(key)) names.add(`${database} ${key}`);
  });
  return names.size;
}

/** For a rewind of some keys. It marks each of them. @throws Disruption, ImportError */
export function compareChosen(
  job: Job,
  parts: readonly PastPart[],
  chosen: ChosenKeys,
): Task<ChangePlan> {
  const { match: pattern = '*', database, missingOnly } = chosen.scope;
  return onCluster(job, function* (cluster, primaries) {
    chosen.forgetFates();
    if (database !== undefined) yield* requireDatabase(cluster, primaries, database);
    const { changes } = yield* compare(job, cluster, primaries, parts, chosen);
    if (missingOnly) return changes;
    yield* scanKeys(cluster, primaries, { pattern, database }, (name) => {
      if (!isToolKey(name.key) && chosen.isLater(name)) changes.going++;
    });
    return changes;
  });
}

function* compare(
  { output }: Job,
  cluster: ClusterAccess,
  primaries: readonly LiveNode[],
  parts: readonly PastPart[],
  chosen: ChosenKeys | null,
): ClusterTask<{ changes: ChangePlan; counts: Uint32Array }> {
  const changes = new ChangePlan(cluster, primaries, chosen?.scope.missingOnly ?? false);
  const counts = new Uint32Array(SLOT_COUNT);
  const exact = { nowMs: Math.min(...primaries.map(timeMsOf)) };
  const digests = new ValueDigest(exact);
  let [databaseMax, keysCompared] = [0, 0];
  for (const { slots, chunks } of parts) {
    for (const batch of fileKeys(chunks(), exact)) {
      const keys = batch.flatMap(({ database, key, expiry, digest, hasExpired }): SourceKey[] => {
        const slot = keySlot(key);
        if (!slots.has(slot)) return [];
        counts[slot]++;
        const row = chosen?.table.find(database, key) ?? 0;
        if (row < 0) return [];
        const goneAtMs = hasExpired ? 0 : expiry === '-1' ? Infinity : Number(expiry);
        const isSame = (found: string, payload: Uint8Array): boolean =>
          found === expiry && digestOf(digests, payload) === digest;
        return [{ database, key, slot, goneAtMs, bytes: chosen?.table.bytesOf(row) ?? 0, isSame }];
      });
      const database = keys.reduce((max, one) => Math.max(max, one.database), databaseMax);
      if (database > databaseMax) yield* requireDatabase(cluster, primaries, database);
      databaseMax = database;
      for (let i = 0; i < keys.length; i += KEYS_PER_BATCH) {
        const some = keys.slice(i, i + KEYS_PER_BATCH);
        yield* changes.add(some, (key, fate) => chosen?.decide(key, fate));
      }
      keysCompared += keys.length;
      output.status(`${keysCompared} keys compared`, { phase: 'comparing', keysCompared });
    }
  }
  return { changes, counts };
}

function digestOf(digests: ValueDigest, payload: Uint8Array): string {
  try {
    return digests.ofPayload(payload);
  } catch (error) {
    if (!(error instanceof RdbError)) throw error;
    throw new ImportError('DATA_DIFFER', `a value cannot be compared: ${error.message}`);
  }
}

/** The commands behind a SELECT that fails would run in database 0. @throws ImportError */
function* requireDatabase(
  cluster: ClusterAccess,
  primaries: readonly LiveNode[],
  database: number,
): ClusterTask<void> {
  for (const { id, name } of database === 0 ? [] : primaries) {
    if (yield* cluster.hasDatabase(id, database)) continue;
    refuse(
      `${name} has no database ${database}. Choose another one with --database, or start all nodes with cluster-databases ${database + 1} or more`,
    );
  }
}

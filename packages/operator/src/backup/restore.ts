// Writes a backup into a running cluster of any shape, with ordinary commands.
//
// The position is kept in a key of the cluster, because the folder may be read-only. An attempt reads it and continues there.
// If a primary was replaced or restarted, acknowledged commands may be lost, and the restore starts over.
// At the end every key is looked up, because keys may have been deleted since they were written.
// A later restore or rewind takes over from it, as run-mark.ts describes.

import { SLOT_COUNT, SlotSet } from '@slotmesh/crc16-slots';
import { RdbError } from '@slotmesh/rdb';
import { requirementText } from '@slotmesh/rdb/internal';
import { latin1 } from '@slotmesh/resp';
import { infoOf, textOf } from '@slotmesh/resp/internal';
import { type ClusterTask, MigrationError } from '@slotmesh/slot-migration';
import {
  briefly,
  type ClusterAccess,
  count,
  isFailure,
  type Run,
  retry,
} from '@slotmesh/slot-migration/internal';
import { kindOf } from '../admin/agreement.ts';
import { AdminError, refuse } from '../admin/errors.ts';
import { surveyLoaded } from '../admin/loads.ts';
import type { Operation, Step } from '../admin/steps.ts';
import { isLive, type LiveNode, ownersOf, survey, surveyWhole } from '../admin/survey.ts';
import { keysAt } from './change-plan.ts';
import {
  crowdedStores,
  crowdingWarnings,
  overfullText,
  requireRoomBeside,
} from './crowded-stores.ts';
import { definitionRemarks, definitionSteps, type WantedDefinitions } from './definitions.ts';
import { absentKeys, expectedKeys } from './expected-keys.ts';
import { unlessForbidden } from './forbidden.ts';
import { Headroom, type MemoryLimit } from './headroom.ts';
import type { KeyCommand } from './key-commands.ts';
import { commandOn, type KeyName } from './key-scan.ts';
import { NOTE_EVERY_MS, sendKeys } from './key-sender.ts';
import { lostShards } from './lost-shards.ts';
import {
  type BackupFolder,
  backupIdOf,
  type Definitions,
  MANIFEST_FILE,
  readManifest,
  type ShardBackup,
} from './manifest.ts';
import { olderLoss } from './older-losses.ts';
import { RdbCensus } from './rdb-census.ts';
import { ReadAhead } from './read-ahead.ts';
import { planRestore, requireDisks, requireRoom } from './restore-plan.ts';
import { RESTORE_SCOPE, RunMark, TAKEN_OVER } from './run-mark.ts';
import type { Place } from './shared-staging.ts';
import { ownerTable, writerOf } from './slot-writer.ts';
import { isToolKey, keepKeysOf, POSITION_KEY, POSITION_SLOT, RUNS_KEY } from './staging.ts';

/** What is stored in {@link POSITION_KEY}. */
interface Position {
  /** Identifies the backup. */
  readonly backup: string;
  /** Identifies the processes that have received the keys. */
  readonly primaries: string;
  /** The sum of their `evicted_keys` at the beginning. */
  readonly evicted: number;
  /** The index of the current shard, and the number of its keys that are done. */
  readonly shard: number;
  readonly keys: number;
  readonly limits?: readonly MemoryLimit[];
  /** With `missingOnly`: the slots that were found to be lost. */
  readonly lost?: string | undefined;
}

/** What a restore brings back. */
export interface RestoreOptions extends WantedDefinitions {
  /** Only the shards that the cluster has lost, and only keys that do not exist. Clients may work meanwhile. */
  readonly missingOnly?: boolean;
  /** With `missingOnly`: the lost slots, in place of the search for them. */
  readonly slots?: SlotSet;
  /** With `missingOnly`: earlier backups, newest first. The restore fails with the name of one that alone has a lost shard. */
  readonly olderFolders?: readonly BackupFolder[];
}

interface Backup {
  readonly folder: BackupFolder;
  readonly id: string;
  readonly shards: readonly ShardBackup[];
  readonly censuses: readonly RdbCensus[];
  readonly definitions: Definitions;
  /** Set if only the missing keys of these slots are wanted. */
  readonly lost?: SlotSet;
}

/** Reads all files first, so that a damaged one changes nothing. @throws AdminError */
export function* restore(
  run: Run,
  folder: BackupFolder,
  options: RestoreOptions = {},
): ClusterTask<Operation> {
  const { cluster, limits } = run;
  const whole = verifyBackup(folder);
  yield* surveyLoaded(run);
  const nodes = (yield* surveyWhole(cluster)).filter(isLive);
  const primaries = ownersOf(nodes);
  const position = yield* readPosition(cluster, primaries);
  const backup = options.missingOnly
    ? yield* lostPartOf(cluster, nodes, whole, options.slots, position)
    : whole;
  const older = (options.missingOnly && options.olderFolders) || [];
  const remainingLoss = yield* olderLoss({
    ...{ cluster, nodes, folder, older, send: writerOf(cluster, primaries) },
    slots: options.slots ?? SlotSet.ALL,
    begun: position?.backup,
  });
  if (remainingLoss !== null && backup.lost?.count === 0) refuse(remainingLoss);
  const isResumed = position?.backup === backup.id;
  const mark = new RunMark(
    { scope: RESTORE_SCOPE, command: `restore ADDRESS ${folder.path}` },
    {
      places: () => (position?.lost === undefined ? [] : placesOf(backup)),
      canBuildInPlace: !backup.lost,
      note: (text) => run.note(text),
    },
  );
  const needsEmpty = !isResumed && !limits.replaceKeys && !options.missingOnly;
  const headroom = new Headroom(run, backup.shards);
  headroom.learn(nodes, position?.limits);
  const toolKeys =
    needsEmpty || headroom.limits.length > 0 ? yield* toolKeysAt(cluster, primaries, mark) : [];
  const present = needsEmpty ? keysAt(primaries) - toolKeys.length : 0;
  if (present > 0) {
    refuse(
      `the cluster has ${count(present, 'key')}. Empty it first, or use --replace-keys, which overwrites those that the backup has, or --missing-only for a lost shard`,
    );
  }
  requireExtensions(nodes, backup);
  yield* requireCapable(cluster, primaries, backup);
  const keys = backup.shards.reduce((sum, shard) => sum + shard.keys - (shard.toolKeys ?? 0), 0);
  const libraries = librariesOf(backup).length;
  let isDone = backup.lost?.count === 0;
  const changes = yield* retry(run, function* () {
    return yield* planRestore(cluster, yield* primariesOf(cluster), backup, !!backup.lost);
  });
  requireRoom(primaries, changes, headroom.limits, position !== null);
  const crowded = crowdedStores(primaries, changes, headroom.limits, toolKeys);
  const freed = { replaced: backup.lost ? null : backup, toolKeys };
  // An interrupted restore has changed keys already, and may have left a raised limit that only a run lowers.
  for (const store of position === null ? crowded : [])
    yield* retry(run, function* () {
      yield* requireRoomBeside(cluster, yield* primariesOf(cluster), store, changes, freed);
    });
  const warnings = yield* requireDisks(cluster, nodes, backup, changes, {
    isResumed,
    missingOnly: !!backup.lost,
  });
  const counts = isDone ? [] : [changes.summary, ...changes.omissions('of the backup', isResumed)];
  const step: Step = {
    kind: 'work',
    text: backup.lost
      ? `Write the missing keys of slots ${briefly(backup.lost)} from ${folder.path}. Keys that exist stay, and so do all other slots`
      : `Write ${count(keys, 'key')} and ${count(libraries, 'function library', 'function libraries')} from ${folder.path} to ${count(primaries.length, 'primary', 'primaries')}`,
    *run() {
      const untilStopped = <T>(work: () => ClusterTask<T>) => retry(run, work, run.isStopped);
      try {
        yield* untilStopped(function* () {
          yield* mark.takeOver(cluster, yield* primariesOf(cluster));
        });
        isDone = yield* untilStopped(() => attemptWithRoom(run, backup, headroom, mark));
      } finally {
        if (!isDone) yield* mark.abandon(cluster);
      }
      const overfull = isDone ? yield* untilStopped(() => overfullText(cluster, crowded)) : null;
      if (overfull === null) return;
      const rest = later.length > 0 ? ', and restore again for the users and settings' : '';
      refuse(`all keys are written, but ${overfull}. Raise maxmemory or delete keys${rest}`);
    },
  };
  // The users come last, because the one of this command may lose its rights.
  const later = (yield* definitionSteps(run, nodes, whole.definitions, options)).map(
    (one): Step => ({
      ...one,
      *run() {
        yield* one.run();
        later.shift();
      },
    }),
  );
  const stages = () => [isDone ? [] : [step], ...later.map((one) => [one])];
  return {
    stages: stages(),
    // biome-ignore lint/correctness/useYield: the step itself reads the cluster
    *replan() {
      if (remainingLoss !== null && isDone && later.length === 0) refuse(remainingLoss);
      return stages();
    },
    remarks: [
      ...counts,
      ...warnings,
      ...crowdingWarnings(crowded, changes),
      ...(remainingLoss === null ? [] : [`It will fail at its end, because ${remainingLoss}.`]),
      ...(isResumed ? ['This continues an interrupted restore.'] : []),
      ...definitionRemarks(whole.definitions, options),
    ],
    whenDone:
      "no shard of the backup is lost. Name lost slots with --slots, or bring deleted keys back with 'rewind'",
  };
}

function placesOf({ shards, censuses }: Backup): Place[] {
  const length = 1 + Math.max(...censuses.map(({ databaseMax }) => databaseMax));
  const slots = shards.flatMap((shard) => [...shard.slots]);
  return Array.from({ length }, (_, database) => slots.map((slot) => ({ database, slot }))).flat();
}

/** A failed attempt may have left a connection in another database. */
function* primariesOf(cluster: ClusterAccess): ClusterTask<LiveNode[]> {
  const primaries = ownersOf((yield* survey(cluster)).filter(isLive));
  yield* cluster.exchange(primaries.map(({ id }) => ({ node: id, commands: [['SELECT', '0']] })));
  return primaries;
}

/** The keys that unfinished runs have left. */
function* toolKeysAt(
  cluster: ClusterAccess,
  primaries: readonly LiveNode[],
  mark: RunMark,
): ClusterTask<KeyName[]> {
  if (keysAt(primaries) === 0) return [];
  const lookup = writerOf(cluster, primaries)([onPositionKey('EXISTS', RUNS_KEY)]);
  // The command counts the position too. Both keys are small and have one slot, so either name may stand for the other.
  const [found] = yield* unlessForbidden(lookup, [0]);
  const keepKeys = keepKeysOf(primaries);
  const lookups = keepKeys.map((name) => commandOn(['EXISTS'], name));
  const exists = yield* unlessForbidden(writerOf(cluster, primaries)(lookups), []);
  return [
    ...keepKeys.filter((_name, i) => exists[i] === 1),
    ...[POSITION_KEY, RUNS_KEY]
      .slice(0, Number(found))
      .map((name) => ({ database: 0, key: new TextEncoder().encode(name) })),
    ...((yield* mark.leftovers(cluster, primaries)) ?? []),
  ];
}

function* lostPartOf(
  cluster: ClusterAccess,
  nodes: readonly LiveNode[],
  backup: Backup,
  given: SlotSet | undefined,
  position: Position | null,
): ClusterTask<Backup> {
  const idOf = (slots: SlotSet | string): string => `${backup.id} missing ${slots}`;
  const begun =
    position?.lost !== undefined && position.backup === idOf(position.lost) ? position.lost : null;
  let lost = given ?? (begun === null ? null : SlotSet.parse(begun));
  if (lost === null) {
    const search = {
      cluster,
      nodes,
      folder: backup.folder,
      send: writerOf(cluster, ownersOf(nodes)),
    };
    const shards = yield* lostShards(search, backup.shards);
    lost = shards.reduce((all, { slots }) => all.union(slots), SlotSet.EMPTY);
  }
  const shards = backup.shards
    .map((shard) => ({ ...shard, slots: shard.slots.intersection(lost) }))
    .filter(({ slots }) => slots.count > 0);
  return { ...backup, id: idOf(lost), shards, lost };
}

/** Reads every file, and checks its checksum and its number of keys. @throws AdminError `BAD_BACKUP` */
export function verifyBackup(folder: BackupFolder): Backup {
  const bad = (problem: string) => new AdminError('BAD_BACKUP', `${folder.path} ${problem}`);
  const manifest = readManifest(folder);
  if (manifest === null) throw bad(`has no ${MANIFEST_FILE}: give a directory that 'backup' wrote`);
  if (!manifest.isComplete) throw bad("has an interrupted backup. Run 'backup' again to finish it");
  const { shards } = manifest;
  const slots = shards.reduce((all, shard) => all.union(shard.slots), SlotSet.EMPTY);
  const sum = shards.reduce((all, shard) => all + shard.slots.count, 0);
  if (slots.count !== SLOT_COUNT || sum !== SLOT_COUNT) throw bad('does not have each slot once');
  const censuses = shards.map(({ file, slots: own, keys }) => {
    if (!folder.list().includes(file)) throw bad(`lacks the file ${file}`);
    const census = new RdbCensus(own);
    try {
      for (const chunk of folder.read(file)) census.push(chunk);
      census.end();
    } catch (error) {
      throw error instanceof RdbError ? bad(`has an unreadable ${file}: ${error.message}`) : error;
    }
    if (census.keys !== keys) throw bad(`has ${census.keys} keys in ${file}, and not ${keys}`);
    return census;
  });
  return { folder, id: backupIdOf(shards), shards, censuses, definitions: manifest };
}

/** Each library once, in the version of the last shard that has it. */
function librariesOf({ censuses }: Backup): Uint8Array[] {
  const codes = censuses.flatMap(({ libraries }) => libraries);
  const nameOf = (code: Uint8Array) => /name=(\S+)/i.exec(latin1(code))?.[1];
  return [...new Map(codes.map((code) => [nameOf(code), code])).values()];
}

/** @throws AdminError if a node lacks the extension of a value. Replicas count too, because they would stall. */
function requireExtensions(nodes: readonly LiveNode[], { censuses }: Backup): void {
  for (const name of censuses.flatMap(({ extensions }) => [...extensions])) {
    const lacking = nodes.find(({ report }) => !report.extensions?.includes(name));
    if (lacking !== undefined)
      refuse(
        `the backup has values of ${requirementText(name)}, which ${lacking.name} lacks. Load that extension on all nodes`,
      );
  }
}

/** @throws AdminError if a primary could not take a part of the backup */
function* requireCapable(
  cluster: ClusterAccess,
  primaries: readonly LiveNode[],
  { censuses }: Backup,
): ClusterTask<void> {
  const database = Math.max(...censuses.map(({ databaseMax }) => databaseMax));
  const hasExpiringFields = censuses.some((census) => census.hasExpiringFields);
  for (const primary of primaries) {
    const subject = `${primary.name} (${kindOf(primary).name})`;
    const commands = [
      ['COMMAND', 'INFO', 'HPEXPIREAT'],
      ['SELECT', String(database)],
      ['SELECT', '0'],
    ];
    const [known, selected] = yield* cluster.exchange([{ node: primary.id, commands }]);
    if (hasExpiringFields && Array.isArray(known) && known[0] === null) {
      refuse(
        `the backup has hashes whose fields expire, which ${subject} cannot hold. Use slotmesh, Valkey 9, or Redis 7.4 or later`,
      );
    }
    if (database > 0 && isFailure(selected)) {
      refuse(
        `the backup has keys in database ${database}, which ${subject} does not have. Use a single shard, or start all nodes with cluster-databases ${database + 1} or more, which Redis lacks`,
      );
    }
  }
}

function* attemptWithRoom(
  run: Run,
  backup: Backup,
  headroom: Headroom,
  mark: RunMark,
): ClusterTask<boolean> {
  for (;;) {
    try {
      const isDone = yield* attempt(run, backup, headroom, mark);
      if (!isDone) yield* headroom.lower();
      return isDone;
    } catch (error) {
      const isFull = error instanceof MigrationError && error.code === 'TARGET_OUT_OF_MEMORY';
      if (isFull && (yield* headroom.raise())) continue;
      yield* headroom.lower();
      throw error;
    }
  }
}

/** Returns false if it was stopped. */
function* attempt(
  run: Run,
  backup: Backup,
  headroom: Headroom,
  mark: RunMark,
): ClusterTask<boolean> {
  const { cluster, meter } = run;
  const nodes = (yield* survey(cluster)).filter(isLive);
  const primaries = ownersOf(nodes);
  if (backup.censuses.some(({ databaseMax }) => databaseMax > 0)) {
    // A failed attempt may have left a connection in another database.
    for (const { id } of primaries) yield* cluster.command(id, [['SELECT', '0']]);
  }
  const write = writerOf(cluster, primaries);
  const start = { backup: backup.id, ...stateOf(primaries), shard: 0, keys: 0 };
  const stored = yield* readPosition(cluster, primaries);
  const isResumed =
    stored?.backup === backup.id && stored.primaries === start.primaries && !mark.followsStoppedRun;
  const position = isResumed ? stored : start;
  headroom.learn(nodes, stored?.limits);
  const { limits } = headroom;
  const save = (next: Position) =>
    write([
      onPositionKey('SET', JSON.stringify({ ...next, limits, lost: backup.lost?.toString() })),
    ]);
  // The position is written before the mark, because a key of any other name would hide that a shard is lost.
  const wasEntered = mark.isEntered;
  if (!wasEntered) yield* save(position);
  mark.followsStoppedRun = false;
  if (!(yield* mark.enter(cluster, primaries))) {
    // After a flush the cluster is incomplete. After another restore that has finished, it is not.
    const isFlushed =
      stored === null && !backup.lost && (yield* countMissing(run, backup, primaries));
    if (isFlushed) yield* save(start);
    refuse(`${TAKEN_OVER}. Keep clients away, and let one restore run to its end`);
  }
  if (wasEntered) yield* save(position);
  const loads = librariesOf(backup).map((code) => ['FUNCTION', 'LOAD', 'REPLACE', code]);
  // The healthy shards have the present code.
  const isFresh = !backup.lost || primaries.every(({ report }) => report.libraries?.size === 0);
  if (isFresh) for (const { id } of primaries) yield* cluster.command(id, loads);
  meter.restart(backup.shards.map((shard, i) => ({ ...shard, isDone: i < position.shard })));
  // A position that 0.7.0 has saved counts these keys too. Writing some keys twice does no harm.
  const toolKeys = backup.censuses.reduce((sum, census) => sum + census.toolKeys, 0);
  for (const [shard, { file, slots }] of backup.shards.entries()) {
    if (shard < position.shard) continue;
    const isSent = yield* sendKeys(cluster, nodes, {
      chunks: backup.folder.read(file),
      slots,
      skip: shard === position.shard ? Math.max(0, position.keys - toolKeys) : 0,
      online: backup.lost && 'missing',
      wants: (_database, key) => !isToolKey(key),
      stagingKeyOf: mark.stagingKeyOf,
      isStopped: run.isStopped,
      note: (text) => run.note(text),
      beforeBatch: () => mark.requireRecent(cluster, primaries),
      afterBatch: () => mark.requireActive(cluster, primaries),
      beforePublish: () => mark.requireIntact(cluster, primaries),
      *acknowledged(keys) {
        yield* mark.requireRecent(cluster, primaries);
        yield* save({ ...position, shard, keys });
        meter.keysCopied(keys);
      },
    });
    if (!isSent) return false;
    meter.forgetCopies();
    meter.slotsMovedWithKeys(slots);
  }
  // Clients that work meanwhile may delete keys.
  const missing = backup.lost ? 0 : yield* countMissing(run, backup, primaries);
  if (missing === null) return false;
  const end = stateOf(ownersOf(yield* survey(cluster)).filter(isLive));
  if (end.primaries !== position.primaries) {
    throw new MigrationError('TOPOLOGY_CHANGED', 'a primary was replaced during the restore');
  }
  if (end.evicted > position.evicted) {
    yield* save({ ...start, ...end });
    const evicted = count(end.evicted - position.evicted, 'key');
    refuse(`the cluster has evicted ${evicted} meanwhile. Raise maxmemory, and restore again`);
  }
  if (missing > 0) {
    yield* save({ ...start, ...end });
    const problem = `the cluster lacks ${count(missing, 'key')} that the restore has written`;
    if (position.shard === 0 && position.keys === 0) {
      refuse(`${problem}. Keep clients away, and restore again`);
    }
    run.note(`Starting over, because ${problem}.`);
    return yield* attempt(run, backup, headroom, mark);
  }
  yield* mark.requireActive(cluster, primaries);
  yield* headroom.lower();
  yield* mark.leave(cluster, primaries);
  yield* write([onPositionKey('DEL')]);
  return true;
}

/** The number of the backup's keys that the cluster lacks although they have not expired. Null if it was stopped. */
function* countMissing(
  run: Run,
  { folder, shards }: Backup,
  primaries: readonly LiveNode[],
): ClusterTask<number | null> {
  const { cluster, isStopped } = run;
  const send = writerOf(cluster, primaries);
  const owners = ownerTable(primaries);
  let missing = 0;
  let expired = 0;
  const total = shards.reduce((sum, { keys }) => sum + keys, 0);
  let seen = 0;
  let noteAtMs = cluster.nowMs + NOTE_EVERY_MS;
  for (const { file, slots } of shards) {
    const batches = new ReadAhead(expectedKeys(folder.read(file), slots));
    for (const keys of batches) {
      if (isStopped()) return null;
      const absent = yield* batches.during(absentKeys(send, keys));
      seen += keys.length;
      if (cluster.nowMs >= noteAtMs) {
        run.note(`${seen} of ${total} keys looked up.`);
        noteAtMs = cluster.nowMs + NOTE_EVERY_MS;
      }
      // Each owner's clock is read after the lookup, so a key that has expired meanwhile is not missed.
      const clocks = new Map<string, number>();
      for (const { slot, goneAtMs } of absent) {
        const owner = owners[slot];
        const nowMs = clocks.get(owner) ?? (yield* timeMsOf(cluster, owner));
        clocks.set(owner, nowMs);
        if (goneAtMs > nowMs) missing++;
        else expired++;
      }
    }
  }
  if (expired > 0) run.note(`${count(expired, 'key')} expired since the backup.`);
  return missing;
}

function* timeMsOf(cluster: ClusterAccess, node: string): ClusterTask<number> {
  const [reply] = yield* cluster.command(node, [['INFO', 'server']]);
  return Number(infoOf(reply).get('server_time_usec') ?? 0) / 1000;
}

function stateOf(primaries: readonly LiveNode[]): Pick<Position, 'primaries' | 'evicted'> {
  const infos = primaries.map(({ report }) => report.info);
  return {
    primaries: String(infos.map((info) => info.get('run_id')).sort()),
    evicted: infos.reduce((sum, info) => sum + Number(info.get('evicted_keys') ?? 0), 0),
  };
}

function onPositionKey(name: string, ...args: string[]): KeyCommand {
  return { slot: POSITION_SLOT, database: 0, command: [name, POSITION_KEY, ...args] };
}

function* readPosition(
  cluster: ClusterAccess,
  primaries: readonly LiveNode[],
): ClusterTask<Position | null> {
  const { slot, command } = onPositionKey('GET');
  const [reply] = yield* cluster.command(ownerTable(primaries)[slot], [command]);
  try {
    return JSON.parse(textOf(reply));
  } catch {
    return null;
  }
}

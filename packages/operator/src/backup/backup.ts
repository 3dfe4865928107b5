// Takes a snapshot of each primary, as a replica would.
//
// The snapshots are not of one moment, so a slot that moves between two of them could be in both or in neither. A snapshot
// therefore counts only while its primary has the slots and the config epoch that it had before, and no slot is open. A slot
// that leaves changes the slots, and one that comes back changes the epoch. Any other snapshot is taken again. The same
// rule decides which files of an interrupted run are kept.

import { RdbError } from '@slotmesh/rdb';
import { type ClusterTask, keyCountOf, NoReply, slotsToCount } from '@slotmesh/slot-migration';
import { briefly, isFailure, ownEntryOf, type Run } from '@slotmesh/slot-migration/internal';
import { recordOf } from '../admin/durable-state.ts';
import { AdminError, refuse } from '../admin/errors.ts';
import { listOf } from '../admin/node-names.ts';
import type { Operation, Stages, Step } from '../admin/steps.ts';
import {
  isImporting,
  isLive,
  isLoading,
  type LiveNode,
  ownersOf,
  survey,
  surveyWhole,
} from '../admin/survey.ts';
import type { AdminTask, Download } from '../admin/task.ts';
import { readDefinitions } from './definitions.ts';
import { excessBytesOf } from './headroom.ts';
import { shardIdsOf } from './lost-shards.ts';
import {
  type BackupFolder,
  MANIFEST_FILE,
  readManifest,
  type ShardBackup,
  writeManifest,
} from './manifest.ts';
import { RdbCensus } from './rdb-census.ts';
import { SyncAnswer } from './sync-answer.ts';

/** Each snapshot costs its primary a pass over all keys. */
const ATTEMPTS_MAX = 5;
/** Older files of an interrupted run would make the shards too different in age. */
const KEPT_MS_MAX = 60 * 60 * 1000;
/** A primary sends a line feed every second until its snapshot begins. */
const SILENCE_MS_MAX = 60_000;

const GREETING = [
  // Without a file on the primary's disk, which may be full.
  ['REPLCONF', 'capa', 'eof'],
  ['REPLCONF', 'rdb-only', '1'],
  // Valkey writes hashes with expiring fields only for a version that can read them.
  ['REPLCONF', 'version', '9.0.0'],
];

/** @throws AdminError if the folder has other content than an interrupted backup */
export function* backup(run: Run, folder: BackupFolder): ClusterTask<Operation> {
  const manifest = readManifest(folder);
  if (manifest?.isComplete) refuse(`${folder.path} has a backup already. Choose another directory`);
  const others = folder.list().filter((name) => name.endsWith('.rdb'));
  if (manifest === null && others.length > 0) {
    refuse(`${folder.path} has other RDB files but no ${MANIFEST_FILE}. Choose another directory`);
  }
  const job = new Backup(run, folder, manifest?.shards ?? []);
  if (ownersOf(yield* surveyWhole(run.cluster)).some(isImporting)) {
    refuse(
      'the cluster has only a part of its data until the cut-over of its import, or the end of its rewind',
    );
  }
  const stages = yield* job.missingSteps();
  return { stages, replan: () => job.missingSteps(), whenDone: 'the backup is complete' };
}

class Backup {
  readonly #run: Run;
  readonly #folder: BackupFolder;
  /** The snapshots in the folder, by the id of their primary. */
  readonly #shards: Map<string, ShardBackup>;
  /** How often a snapshot of each primary was requested in this run, and why the last one has failed. */
  readonly #attempts = new Map<string, { count: number; failure: string | null }>();
  /** The record of each primary's last import or rewind, before its snapshot. A snapshot during one has only a part of the data. */
  readonly #importRecords = new Map<string, string>();
  #isComplete = false;

  constructor(run: Run, folder: BackupFolder, shards: readonly ShardBackup[]) {
    this.#run = run;
    this.#folder = folder;
    const files = folder.list();
    const present = shards.filter((shard) => files.includes(shard.file) && isIntact(folder, shard));
    this.#shards = new Map(present.map((shard) => [shard.node, shard]));
  }

  *missingSteps(): ClusterTask<Stages> {
    if (this.#isComplete) return [];
    const primaries = ownersOf(yield* survey(this.#run.cluster)).filter(isLive);
    const unsettled = slotsToCount(primaries.map(({ report }) => report.view));
    const wait: Step = {
      kind: 'wait',
      text: 'Wait until no slot is moving',
      detail: `slots ${briefly(unsettled)} are open or have no owner that answers. 'check' says more`,
    };
    const missing = primaries.filter((primary) => !this.#hasSnapshotOf(primary));
    const download: Step = {
      kind: 'work',
      text: `Save a snapshot of ${listOf(missing)} in ${this.#folder.path}`,
      run: () => this.#download(primaries, missing),
    };
    const finish: Step = {
      kind: 'work',
      text: 'Check that no slot has moved meanwhile, and mark the backup as complete',
      run: () => this.#finish(primaries),
    };
    return [
      unsettled.count > 0 ? [wait] : [],
      awaitData(missing),
      missing.length > 0 ? [download] : [],
      [finish],
    ];
  }

  #hasSnapshotOf(primary: LiveNode): boolean {
    const shard = this.#shards.get(primary.id);
    const record = importRecordOf(primary);
    if (shard === undefined || (this.#importRecords.get(primary.id) ?? record) !== record)
      return false;
    const now = describe(primary);
    const isFresh = this.#attempts.has(primary.id) || now.takenAtMs - shard.takenAtMs < KEPT_MS_MAX;
    return isFresh && shard.configEpoch === now.configEpoch && shard.slots.equals(now.slots);
  }

  *#download(primaries: readonly LiveNode[], missing: readonly LiveNode[]): AdminTask<void> {
    const { cluster, meter } = this.#run;
    for (const primary of missing) this.#countAttempt(primary);
    this.#save();
    this.#restartMeter(primaries);
    const inFlight = new Set<RdbCensus>();
    const transfers = missing.map((primary) => this.#transfer(primary, inFlight));
    const replies = cluster.take(yield { kind: 'download', downloads: transfers }, transfers);
    meter.forgetCopies();
    for (const [i, reply] of replies.entries()) {
      const cause = reply instanceof NoReply ? reply.reason : isFailure(reply) && reply.message;
      const failure = transfers[i].close() ?? (cause || null);
      this.#attempts.get(missing[i].id)!.failure = failure;
      if (failure !== null) meter.failed(`${missing[i].name} sent no snapshot: ${failure}`);
    }
    if (missing.some(({ id }) => this.#attempts.get(id)?.failure)) yield* cluster.wait(1000);
  }

  #countAttempt({ id, name }: LiveNode): void {
    const { count, failure } = this.#attempts.get(id) ?? { count: 0, failure: null };
    if (count === ATTEMPTS_MAX) {
      const cause = failure ?? 'its slots keep moving. Run it again after the migration';
      throw new AdminError('BAD_BACKUP', `the backup lacks a snapshot of ${name}: ${cause}`);
    }
    if (count > 0 && failure === null) this.#run.note(`Slots of ${name} have moved meanwhile.`);
    this.#attempts.set(id, { count: count + 1, failure: null });
  }

  /** `close` discards an unfinished file, and returns what was wrong with the answer. */
  #transfer(primary: LiveNode, inFlight: Set<RdbCensus>): Download & { close(): string | null } {
    const { cluster, meter, isStopped, note } = this.#run;
    const shard = describe(primary);
    this.#shards.delete(primary.id);
    this.#importRecords.set(primary.id, importRecordOf(primary));
    const file = this.#folder.create(shard.file);
    const census = new RdbCensus(shard.slots);
    inFlight.add(census);
    let error: RdbError | null = null;
    let isSaved = false;
    const check = (read: () => void): void => {
      try {
        if (error === null) read();
      } catch (thrown) {
        if (!(thrown instanceof RdbError)) throw thrown;
        error = thrown;
      }
    };
    // A file that only its own server can read is still a backup.
    const damage = () => (error === null || UNREADABLE.has(error.code) ? null : error.message);
    const answer = new SyncAnswer((bytes) => {
      file.write(bytes);
      check(() => census.push(bytes));
    });
    const commit = (): void => {
      check(() => census.end());
      if (answer.refusal !== null || damage() !== null) return;
      if (error !== null) note(`'restore' cannot read ${shard.file}: ${error.message}.`);
      file.commit();
      isSaved = true;
      const { keys, toolKeys } = census;
      const counted = { ...shard, keys, ...(toolKeys > 0 && { toolKeys }) };
      this.#shards.set(shard.node, error === null ? counted : shard);
      this.#save();
      inFlight.delete(census);
      meter.slotsMovedWithKeys(shard.slots);
    };
    return {
      address: primary.report.address,
      node: primary.id,
      greeting: GREETING,
      command: ['SYNC'],
      timeoutMs: SILENCE_MS_MAX,
      receive(chunk, nowMs) {
        cluster.nowMs = nowMs;
        const hasEnded = answer.push(chunk);
        if (hasEnded) commit();
        meter.keysCopied([...inFlight].reduce((sum, { keys }) => sum + keys, 0));
        return hasEnded || damage() !== null || isStopped();
      },
      close() {
        if (!isSaved) file.discard();
        return answer.refusal ?? damage();
      },
    };
  }

  *#finish(primaries: readonly LiveNode[]): AdminTask<void> {
    const folder = this.#folder;
    const { cluster } = this.#run;
    const ids = yield* shardIdsOf(cluster, primaries);
    const shards = primaries.map(({ id }, i) => ({
      ...(this.#shards.get(id) as ShardBackup),
      ...(ids[i] !== null && { shard: ids[i] }),
    }));
    const definitions = yield* readDefinitions(cluster, primaries[0]);
    for (const name of folder.list()) {
      const isOurs = /^[0-9a-f]{40}\.rdb/.test(name);
      if (isOurs && !shards.some(({ file }) => file === name)) folder.remove(name);
    }
    writeManifest(folder, { isComplete: true, shards, ...definitions });
    this.#isComplete = true;
    this.#restartMeter(primaries);
  }

  #save(): void {
    writeManifest(this.#folder, { isComplete: false, shards: [...this.#shards.values()] });
  }

  #restartMeter(primaries: readonly LiveNode[]): void {
    this.#run.meter.restart(
      primaries.map((primary) => {
        const isDone = this.#hasSnapshotOf(primary);
        return { ...(isDone ? this.#shards.get(primary.id)! : describe(primary)), isDone };
      }),
    );
  }
}

function importRecordOf({ report }: LiveNode): string {
  return report.info.get('import_record') ?? '';
}

/** The snapshot of such a primary would lack writes that other nodes have. */
function awaitData(primaries: readonly LiveNode[]): Step[] {
  const node = primaries.find(
    (one) => isLoading(one) || isImporting(one) || recordOf(one)?.role === 'outsider',
  );
  if (node === undefined) return [];
  const state =
    isLoading(node) || isImporting(node) ? 'is loading' : 'may lack acknowledged writes';
  const detail = `${node.name} ${state}. 'check' says more`;
  return [{ kind: 'wait', text: 'Wait until the primaries have their data', detail }];
}

const UNREADABLE: ReadonlySet<string> = new Set([
  'UNSUPPORTED_VERSION',
  'UNSUPPORTED_TYPE',
  'UNKNOWN_OPCODE',
  'TOO_LARGE',
]);

/** Whether the file of an interrupted run is undamaged, as far as it can be read. */
function isIntact(folder: BackupFolder, { file, slots, keys }: ShardBackup): boolean {
  const census = new RdbCensus(slots);
  try {
    for (const chunk of folder.read(file)) census.push(chunk);
    census.end();
    return census.keys === keys;
  } catch (error) {
    if (!(error instanceof RdbError)) throw error;
    return UNREADABLE.has(error.code);
  }
}

/** The record of a snapshot that begins now. Its number of keys is an estimate. */
function describe({ id, name, slots, report: { view, info } }: LiveNode): ShardBackup {
  return {
    file: `${id}.rdb`,
    node: id,
    address: name,
    configEpoch: ownEntryOf(view).configEpoch,
    slots,
    keys: keyCountOf(info),
    ...(excessBytesOf(info) > 0 && { excessBytes: excessBytesOf(info) }),
    takenAtMs: Math.floor(Number(info.get('server_time_usec') ?? 0) / 1000),
  };
}

// The import of files: it checks them, copies their snapshot, compares the cluster with it, and runs the commands behind it.

import { keySlotOfRange, SlotSet } from '@slotmesh/crc16-slots';
import { requirementText } from '@slotmesh/rdb/internal';
import { readCommands } from '@slotmesh/router/internal';
import { databasesOf, type ImportRecord } from '@slotmesh/slot-migration/internal';
import { extensionsOf } from '../../admin/extensions.ts';
import { ImportError, refuse, retry } from '../errors.ts';
import { type FileKey, fileKeys } from '../file-keys.ts';
import {
  begin,
  finish,
  type ImportPlan,
  type Job,
  REPLICAS_MS_MAX,
  requireEmpty,
  runningImport,
} from '../job.ts';
import { dataDiffer, digestOf, readKeys, type Side, TARGET_GREETING } from '../key-states.ts';
import { writeLibraries } from '../libraries.ts';
import { checkRoom, type Load, listed, megabytes } from '../preflight.ts';
import { nameOf } from '../servers.ts';
import { sendSnapshot } from '../snapshot-sender.ts';
import { importCommand, type Shard } from '../target.ts';
import { given, type StopSignal, type Task } from '../tasks.ts';
import { CommandCensus } from './command-census.ts';
import { offsetOf, sendCommands } from './command-sender.ts';
import type { FileSource } from './file-source.ts';

const KEYS_PER_BATCH = 500;

/** Changes nothing. @throws ImportError, Disruption */
export function* planFileImport(
  job: Job,
  shards: readonly Shard[],
  file: FileSource,
): Task<ImportPlan> {
  const { target, disrupted } = job;
  const { census, commandCount, warnings } = file;
  if (shards.some(({ record }) => record?.state === 'fenced')) {
    refuse('an interrupted cut-over may have fenced its source. Finish it, or give --abort first');
  }
  const needs = new CommandCensus(file, shards);
  if (commandCount > 0) {
    const [commands] = yield* target.channel.call(shards[0], [['COMMAND']]);
    needs.read(readCommands(commands));
  }
  const { databaseMax, libraries } = needs;
  const load: Load = {
    databaseMax,
    libraries,
    parts: [{ slots: SlotSet.ALL, bytes: file.snapshotBytes }],
  };
  for (const shard of shards) {
    const [modules] = yield* target.channel.call(shard, [['INFO', 'modules']]);
    const lacking = [...needs.extensions].find((name) => !extensionsOf(modules).includes(name));
    if (lacking)
      refuse(`the file has values of ${requirementText(lacking)}, which ${nameOf(shard)} lacks`);
  }
  const running = runningImport(shards);
  const resumed = running?.source === file.name ? running : null;
  const lines = [
    ...stepsOf(file, shards).map((step, i) => `${i + 1}. ${step}`),
    'The cluster refuses commands on keys until then. Later writes of the source are not in the file.',
    ...warnings,
    ...(needs.skipped.size > 0
      ? [`The import skips ${listed([...needs.skipped])}. All keys are copied.`]
      : []),
    ...(resumed === null ? yield* requireEmpty(target, shards, load.libraries) : []),
    ...(yield* checkRoom(target, shards, load)),
  ];
  const start = function* (signal: StopSignal) {
    const record = resumed ?? (yield* begin(job, signal, file.name, load.parts));
    const { filled, offset } = yield* retry(signal, disrupted, function* (progressed) {
      yield* writeLibraries(target.channel, yield* target.shardsOf(record.id), libraries);
      return yield* fill(job, signal, record, file, progressed);
    });
    file.requireUnchanged();
    yield* finish(job, record.id, [offset], filled);
    for (const warning of warnings) job.output.note(warning);
    const done = { text: 'The cluster has the data and serves clients', keysCompared: census.keys };
    if (commandCount === 0) return done;
    const text = `${done.text}. ${census.keys} keys were compared, and then ${commandCount} commands ran without an error`;
    return { ...done, text, commandsRun: commandCount };
  };
  return { lines, start };
}

function stepsOf(file: FileSource, shards: readonly Shard[]): string[] {
  const { name, census, commandCount } = file;
  const route = `from ${name} to ${shards.map(nameOf).join(', ')}`;
  const copy = `Copy ${census.keys} keys ${route}.`;
  const compare = 'Compare all values and expiry times with the';
  const serve = 'and let the cluster serve clients.';
  if (commandCount === 0) return [copy, `${compare} file, ${serve}`];
  const limits = 'The results of commands are not compared, and their memory is not estimated.';
  return census.keys === 0
    ? [`Send ${commandCount} commands ${route}, ${serve} ${limits}`]
    : [
        copy,
        `${compare} snapshot.`,
        `Run the ${commandCount} commands behind it, ${serve} ${limits}`,
      ];
}

/** Each shard continues at its record. One that has run a command was compared before that. */
function* fill(
  job: Job,
  signal: StopSignal,
  record: ImportRecord,
  file: FileSource,
  progressed: () => void,
): Task<{ filled: readonly Shard[]; offset: number }> {
  const { target, output } = job;
  const shards = yield* target.shardsOf(record.id);
  const empty = shards.filter((shard) => shard.record.parts[0].position === null);
  if (empty.length > 0) {
    if (file.snapshotBytes > 0) output.step('Copy the keys');
    yield* copy(job, signal, empty, record, file);
    progressed();
  }
  const unchanged = shards.filter((shard) => offsetOf(shard) === 0);
  if (unchanged.length > 0 && file.snapshotBytes > 0) {
    output.step(
      `Compare all values and expiry times${file.commandCount > 0 ? ' of the snapshot' : ''}`,
    );
    yield* compare(job, signal, unchanged, file);
  }
  if (file.commandCount > 0) output.step('Run the commands');
  const offset = yield* sendCommands(job, signal, shards, file, (bytes) => {
    progressed();
    const copiedBytes = file.snapshotBytes + bytes;
    output.status(`${megabytes(bytes)} of commands run`, { phase: 'copying', copiedBytes });
  });
  yield* target.replicate(shards, importCommand('STATE', record.id, 'COPYING'), REPLICAS_MS_MAX);
  return { filled: shards, offset };
}

function* copy(
  { target, output }: Job,
  signal: StopSignal,
  shards: readonly Shard[],
  record: ImportRecord,
  file: FileSource,
): Task<void> {
  const loaded = (copiedBytes: number): void => {
    const text = `${megabytes(copiedBytes)} of ${megabytes(Math.max(copiedBytes, file.snapshotBytes))} copied`;
    output.status(text, { phase: 'copying', copiedBytes });
  };
  const chunks = file.snapshot()[Symbol.iterator]();
  yield* sendSnapshot({ access: target.access, shards, record, part: 0, signal, loaded }, () =>
    given(chunks.next().value ?? null),
  );
  yield* target.broadcast(shards, [importCommand('LOADED', record.id, 0, 'file', 0)]);
}

/** The shards have each key of the snapshot that is theirs. If they have the same number of keys, they have no other. */
function* compare(
  { target, output }: Job,
  signal: StopSignal,
  shards: readonly Shard[],
  file: FileSource,
): Task<void> {
  const side = { channel: target.channel, owners: shards, greeting: TARGET_GREETING };
  let keysCompared = 0;
  const slots = shards.reduce((sum, shard) => sum.union(shard.slots), SlotSet.EMPTY);
  for (const batch of fileKeys(file.snapshot())) {
    const keys = batch.filter(({ key }) => slots.has(keySlotOfRange(key, 0, key.length)));
    for (const database of new Set(keys.map((one) => one.database))) {
      const own = keys.filter((one) => one.database === database);
      for (let i = 0; i < own.length; i += KEYS_PER_BATCH) {
        signal.check();
        yield* compareBatch(side, database, own.slice(i, i + KEYS_PER_BATCH));
      }
    }
    keysCompared += keys.length;
    output.status(`${keysCompared} keys compared`, { phase: 'verifying', keysCompared });
  }
  let present = 0;
  for (const shard of shards) {
    for (const count of databasesOf(yield* target.channel.info(shard, 'keyspace')).values()) {
      present += count;
    }
  }
  if (present === keysCompared) return;
  const problem = `the cluster has ${present} keys, and the file ${keysCompared}`;
  throw new ImportError('DATA_DIFFER', `the verification has failed: ${problem}`);
}

function* compareBatch(side: Side, database: number, keys: readonly FileKey[]): Task<void> {
  const names = keys.map(({ key }) => key);
  const states = yield* readKeys(side, database, names);
  const differences = keys.flatMap(({ key, expiry, digest }, i) => {
    const { payload, expiry: found } = states[i];
    if (payload === null) return { database, key, problem: 'is missing' };
    if (found !== expiry) return { database, key, problem: 'has another expiry time' };
    return digestOf(payload) === digest ? [] : { database, key, problem: 'has another value' };
  });
  if (differences.length > 0) throw dataDiffer(differences);
}

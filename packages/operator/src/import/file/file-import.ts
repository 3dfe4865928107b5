// The import { SlotSet } from '@slotmesh/crc16-slots';

import { SlotSet } from '@slotmesh/crc16-slots';
import { requirementText } from '@slotmesh/rdb/internal';
import { textOf } from '@slotmesh/resp/internal';
import { databasesOf, type ImportRecord } from '@slotmesh/slot-migration/internal';
import { extensionsOf } from '../../admin/extensions.ts';
import { RdbCensus } from '../../backup/rdb-census.ts';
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
import type { ImportFile } from '../ports.ts';
import { checkRoom, type Load, megabytes } from '../preflight.ts';
import { nameOf } from '../servers.ts';
import { sendSnapshot } from '../snapshot-sender.ts';
import { importCommand, type Shard } from '../target.ts';
import { given, type StopSignal, type Task } from '../tasks.ts';

const KEYS_PER_BATCH = 500;

export class RdbFile {
  /** With a hash of its content, so that another file under the same name is another source. */
  readonly name: string;
  readonly census: RdbCensus = new RdbCensus(SlotSet.ALL);
  readonly sizeBytes: number = 0;
  readonly #file: ImportFile;

  /** Reads the whole file. @throws ImportError */
  constructor(file: ImportFile) {
    this.#file = file;
    this.name = file.identify();
    try {
      for (const chunk of this.chunks()) {
        this.census.push(chunk);
        this.sizeBytes += chunk.length;
      }
      this.census.end();
    } catch (error) {
      refuse(`${file.path} cannot be imported: ${(error as Error).message}`);
    }
  }

  /** Each chunk is valid until the next. */
  chunks(): Iterable<Uint8Array> {
    return this.#file.chunks();
  }

  get load(): Load {
    const { databaseMax, libraries } = this.census;
    const nameIn = (code: Uint8Array) => /name=(\S+)/i.exec(textOf(code))?.[1];
    return {
      databaseMax,
      parts: [{ slots: SlotSet.ALL, bytes: this.sizeBytes }],
      libraries: new Map(libraries.map((code) => [nameIn(code) ?? '', code])),
    };
  }
}

/** Changes nothing. @throws ImportError, Disruption */
export function* planFileImport(
  job: Job,
  shards: readonly Shard[],
  file: RdbFile,
): Task<ImportPlan> {
  const { target, output, disrupted } = job;
  const { census, load } = file;
  if (shards.some(({ record }) => record?.state === 'fenced')) {
    refuse('an interrupted cut-over may have fenced its source. Finish it, or give --abort first');
  }
  for (const shard of shards) {
    const [modules] = yield* target.channel.call(shard, [['INFO', 'modules']]);
    const lacking = [...census.extensions].find((name) => !extensionsOf(modules).includes(name));
    if (lacking)
      refuse(`the file has values of ${requirementText(lacking)}, which ${nameOf(shard)} lacks`);
  }
  const running = runningImport(shards);
  const resumed = running?.source === file.name ? running : null;
  const lines = [
    `1. Copy ${census.keys} keys from ${file.name} to ${shards.map(nameOf).join(', ')}.`,
    '2. Compare all values and expiry times with the file, and let the cluster serve clients.',
    'The cluster refuses commands on keys until then. Later writes of the source are not in the file.',
    ...(resumed === null ? yield* requireEmpty(target, shards, load.libraries) : []),
    ...(yield* checkRoom(target, shards, load)),
  ];
  const start = function* (signal: StopSignal) {
    const record = resumed ?? (yield* begin(job, signal, file.name, load.parts));
    const verified = yield* retry(signal, disrupted, function* (progressed) {
      const now = yield* target.shardsOf(record.id);
      yield* writeLibraries(target.channel, now, load.libraries);
      if (now.some((shard) => shard.record.parts[0].position === null)) {
        output.step('Copy the keys');
        yield* copy(job, signal, now, record, file);
        progressed();
      }
      output.step('Compare all values and expiry times');
      yield* compare(job, signal, now, file);
      yield* target.replicate(now, importCommand('STATE', record.id, 'COPYING'), REPLICAS_MS_MAX);
      return now;
    });
    yield* finish(job, record.id, [0], verified);
    return { text: 'The cluster has the data and serves clients', keysCompared: census.keys };
  };
  return { lines, start };
}

function* copy(
  { target, output }: Job,
  signal: StopSignal,
  shards: readonly Shard[],
  record: ImportRecord,
  file: RdbFile,
): Task<void> {
  const loaded = (copiedBytes: number): void => {
    const text = `${megabytes(copiedBytes)} of ${megabytes(file.sizeBytes)} copied`;
    output.status(text, { phase: 'copying', copiedBytes });
  };
  const chunks = file.chunks()[Symbol.iterator]();
  yield* sendSnapshot({ access: target.access, shards, record, part: 0, signal, loaded }, () =>
    given(chunks.next().value ?? null),
  );
  yield* target.broadcast(shards, [importCommand('LOADED', record.id, 0, 'file', 0)]);
}

/** The cluster has each key of the file. If it has the same number of keys, it has no other. */
function* compare(
  { target, output }: Job,
  signal: StopSignal,
  shards: readonly Shard[],
  file: RdbFile,
): Task<void> {
  const side = { channel: target.channel, owners: shards, greeting: TARGET_GREETING };
  let keysCompared = 0;
  for (const keys of fileKeys(file.chunks())) {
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

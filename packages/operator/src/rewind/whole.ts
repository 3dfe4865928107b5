// Rewinds all data, as an import of the past: docs/internals/rewind.md. Each step reads the shards' records, so any run can continue.
//
// 1. All shards are fenced. They keep their data, and from now on their history.
// 2. The record gets a time at which all were fenced. Going to that time undoes the rewind.
// 3. Each shard is emptied, and loads its keys of the past.
// 4. The shards serve clients again.

import { SlotSet } from '@slotmesh/crc16-slots';
import { latin1Bytes } from '@slotmesh/resp/internal';
import { keyCountOf } from '@slotmesh/slot-migration';
import {
  formatImportRecord,
  formatRewindSource,
  type ImportRecord,
  type RewindSource,
  rewindOf,
} from '@slotmesh/slot-migration/internal';
import { memoryOf, noDiskText, noRoomText, sumOver } from '../backup/room.ts';
import { closeConnections } from '../backup/run-connections.ts';
import { all, Disruption, ImportError, refuse, retry } from '../import/errors.ts';
import { EMPTY_RDB } from '../import/file/file-source.ts';
import { finish, type Job, REPLICAS_MS_MAX } from '../import/job.ts';
import { megabytes } from '../import/preflight.ts';
import { nameOf, serverOf } from '../import/servers.ts';
import { sendSnapshot } from '../import/snapshot-sender.ts';
import { importCommand, type Shard } from '../import/target.ts';
import { given, type StopSignal, sleep, type Task } from '../import/tasks.ts';
import { listFiles } from './node-files.ts';
import type { PastPart } from './past.ts';
import { goalOf, pointText } from './point.ts';

/** A rewind that has begun at some shard. */
export interface Unfinished extends RewindSource {
  readonly id: string;
  /** `fenced`: all shards have their former data. `done`: a shard serves the past already. */
  readonly state: ImportRecord['state'];
  readonly partCount: number;
}

/** Null if no shard is in a rewind. @throws ImportError during an import */
export function unfinishedOf(shards: readonly Shard[]): Unfinished | null {
  const busy = shards.filter(({ isImporting }) => isImporting);
  if (busy.length === 0) return null;
  if (busy.some(({ record }) => rewindOf(record) === null))
    refuse("an import is under way. Finish it, or give 'import --abort'");
  const id = busy[0].record?.id;
  const rank = ({ state, revision }: Unfinished): number =>
    state === 'done' ? Number.MAX_SAFE_INTEGER : 2 * revision + Number(state === 'copying');
  return shards
    .flatMap(({ record }): Unfinished[] => {
      const source = rewindOf(record);
      return record !== null && record.id === id && source !== null
        ? [{ ...source, id, state: record.state, partCount: record.parts.length }]
        : [];
    })
    .reduce((a, b) => (rank(b) > rank(a) ? b : a));
}

/** The past may have been a little above the limit, as a store is after its last write. */
const MEMORY_SLACK = 1.05;
const CLOCK_GAP_MS_MAX = 30_000;

function* clocksOf({ target }: Job): Task<number[]> {
  return (yield* target.nodes()).flatMap(({ report }) =>
    report === null ? [] : [Math.floor(Number(report.info.get('server_time_usec')) / 1000)],
  );
}

/** @throws ImportError */
export function* requireRoom(
  job: Job,
  shards: readonly Shard[],
  parts: readonly PastPart[],
): Task<void> {
  const clocks = yield* clocksOf(job);
  if (Math.max(...clocks) - Math.min(...clocks) > CLOCK_GAP_MS_MAX)
    refuse("the clocks of the nodes differ, so it could not be undone. 'check' names them");
  for (const shard of shards) {
    const sumOf = (bytesOf: (part: PastPart) => number): number =>
      parts.reduce(
        (sum, part) =>
          sum +
          (bytesOf(part) * sumOver(part.slots.intersection(shard.slots), part.slotBytes)) /
            (sumOver(SlotSet.ALL, part.slotBytes) || 1),
        0,
      );
    const memoryBytes = sumOf((part) => part.memoryBytes);
    // The commands that load the data, and the base of the rewrite after them.
    const diskBytes = 2 * sumOf((part) => part.sizeBytes);
    const replicas = shard.replicas.flatMap(({ id, report }) =>
      report ? { node: id, ...report } : [],
    );
    for (const server of [shard, ...replicas]) {
      const { limitBytes } = memoryOf(server.info);
      if (memoryBytes > MEMORY_SLACK * limitBytes + 1e6)
        refuse(`${noRoomText(nameOf(server), memoryBytes, limitBytes)}. Nothing was changed`);
      const { freeBytes } = yield* listFiles(job, server);
      if (freeBytes !== null && freeBytes < diskBytes)
        refuse(`${noDiskText(nameOf(server), diskBytes, freeBytes)}. Nothing was changed`);
    }
  }
}

/** Only while all shards have their former data. */
export function* liftFence({ target, disrupted }: Job): Task<void> {
  yield* retry(null, disrupted, function* () {
    const fenced = (yield* target.shards()).filter(
      ({ isImporting, record }) => isImporting && rewindOf(record) !== null,
    );
    yield* target.replicate(fenced, importCommand('ABORT'), REPLICAS_MS_MAX);
  });
}

export function* finishRewind(job: Job, id: string, partCount: number): Task<void> {
  yield* finish(job, id, new Array<number>(partCount).fill(0), null);
}

export class WholeRewind {
  readonly #job: Job;
  readonly #parts: readonly PastPart[];
  readonly #counts: Uint32Array;
  readonly #id: string;
  #source: RewindSource;

  constructor(
    job: Job,
    parts: readonly PastPart[],
    counts: Uint32Array,
    goal: Pick<RewindSource, 'untilMs' | 'agoMs' | 'positions'>,
    begun: Unfinished | null,
  ) {
    this.#job = job;
    this.#parts = parts;
    this.#counts = counts;
    this.#id = begun?.id ?? job.uniqueId();
    const source = { ...goal, undoMs: begun?.undoMs ?? 0, revision: begun?.revision ?? 0 };
    const isNewGoal = begun !== null && pointText(goalOf(begun)) !== pointText(goalOf(source));
    this.#source = { ...source, revision: source.revision + Number(isNewGoal) };
  }

  /** Returns the time that undoes it. */
  *run(signal: StopSignal): Task<number> {
    const job = this.#job;
    if (this.#source.undoMs === 0) {
      try {
        yield* retry(signal, job.disrupted, () => this.#prepare());
      } catch (error) {
        yield* liftFence(job);
        throw error;
      }
    }
    const { undoMs } = this.#source;
    job.output.step('Replace the data');
    yield* retry(signal, job.disrupted, (progressed) => this.#fill(signal, progressed));
    yield* retry(signal, job.disrupted, () => this.#awaitClocks(undoMs));
    yield* finishRewind(job, this.#id, this.#parts.length);
    return undoMs;
  }

  #begin(shard: Shard, state: 'fenced' | 'copying'): Task<unknown> {
    const parts = this.#parts.map(({ slots }) => ({ slots, position: null }));
    const source = formatRewindSource(this.#source);
    const text = formatImportRecord({
      version: 1,
      id: this.#id,
      source,
      state,
      slots: shard.slots,
      parts,
    });
    return this.#job.target.replicate([shard], importCommand('BEGIN', text), REPLICAS_MS_MAX);
  }

  /** It is repeated, because without durable writes a failover can lose the fence. */
  *#fence(): Task<void> {
    const open = (yield* this.#job.target.shards()).filter(({ record }) => record?.id !== this.#id);
    yield* all(open.map((shard) => this.#begin(shard, 'fenced')));
  }

  *#prepare(): Task<void> {
    const job = this.#job;
    job.output.step('Keep clients out');
    yield* this.#fence();
    // A later run has to find the same files.
    const nodes = yield* job.target.nodes();
    for (const { source } of this.#parts) {
      const node = nodes.find(
        ({ id, report }) => id === source.files.server.node && report !== null,
      );
      if (node === undefined) continue;
      const { files } = yield* listFiles(job, serverOf(node));
      const gone = source.names.find((name) => !files.some((file) => file.name === name));
      if (gone !== undefined)
        refuse(`${nameOf(source.files.server)} has removed ${gone} meanwhile. Nothing was changed`);
    }
    // The last write may be of this very millisecond, and the time of a flush means the data before it.
    const undoMs = Math.max(...(yield* clocksOf(job))) + 1;
    yield* this.#awaitClocks(undoMs);
    this.#source = { ...this.#source, undoMs };
  }

  /** All later notes of the time have to be after that one. */
  *#awaitClocks(timeMs: number): Task<void> {
    for (;;) {
      const leftMs = timeMs + 1 - Math.min(...(yield* clocksOf(this.#job)));
      if (leftMs <= 0 || leftMs > 2 * CLOCK_GAP_MS_MAX) return;
      yield* sleep(Math.min(leftMs, 1000));
    }
  }

  #isCurrent({ record }: Shard): boolean {
    const isSame =
      record?.state === 'copying' && record.source === formatRewindSource(this.#source);
    return (
      isSame &&
      String(record.parts.map(({ slots }) => slots)) ===
        String(this.#parts.map(({ slots }) => slots))
    );
  }

  *#fill(signal: StopSignal, progressed: () => void): Task<void> {
    const { target } = this.#job;
    yield* this.#fence();
    const fenced = yield* target.shardsOf(this.#id);
    yield* all(
      fenced
        .filter((shard) => !this.#isCurrent(shard))
        .map((shard) => this.#begin(shard, 'copying')),
    );
    for (const part of this.#parts.keys()) {
      const shards = yield* target.shardsOf(this.#id);
      const lacking = shards.filter(({ record }) => !record.parts[part]?.position);
      if (lacking.length === 0) continue;
      yield* this.#load(signal, lacking, part);
      progressed();
    }
    const shards = yield* target.shardsOf(this.#id);
    // The marks of all restores and rewinds of some keys have gone with the former data.
    const primaries = shards.flatMap(({ node }) => (node === undefined ? [] : [{ id: node }]));
    yield* target.perform((cluster) => closeConnections(cluster, primaries));
    for (const shard of shards) {
      const isLoaded =
        this.#isCurrent(shard) && shard.record.parts.every(({ position }) => position !== null);
      if (!isLoaded)
        throw new Disruption(`${nameOf(shard)} has lost a part of the data in a failover`);
      const [found, wanted] = [keyCountOf(shard.info), sumOver(shard.slots, this.#counts)];
      if (found !== wanted)
        throw new ImportError(
          'DATA_DIFFER',
          `${nameOf(shard)} has ${found} keys, and should have ${wanted}`,
        );
    }
    yield* target.replicate(shards, importCommand('STATE', this.#id, 'COPYING'), REPLICAS_MS_MAX);
  }

  /** A shard that has no slot of the part gets an empty file. */
  *#load(
    signal: StopSignal,
    shards: readonly (Shard & { readonly record: ImportRecord })[],
    part: number,
  ): Task<void> {
    const { target, output } = this.#job;
    const { slots, chunks, sizeBytes } = this.#parts[part];
    const loaded = (copiedBytes: number): void => {
      const text = `${megabytes(copiedBytes)} of ${megabytes(sizeBytes)} written, part ${part + 1} of ${this.#parts.length}`;
      output.status(text, { phase: 'copying', part, copiedBytes });
    };
    for (const isConcerned of [false, true]) {
      const own = shards.filter((shard) => shard.slots.intersects(slots) === isConcerned);
      if (own.length === 0) continue;
      const pieces = (isConcerned ? chunks() : [latin1Bytes(EMPTY_RDB)])[Symbol.iterator]();
      const transfer = { access: target.access, shards: own, record: own[0].record, part, signal };
      yield* sendSnapshot({ ...transfer, loaded: isConcerned ? loaded : () => undefined }, () =>
        given(pieces.next().value ?? null),
      );
      yield* target.broadcast(own, [importCommand('LOADED', this.#id, part, 'file', 0)]);
    }
  }
}

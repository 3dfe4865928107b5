// `slotmesh import`: decides from the shards' records what is left to do. docs/internals/import.md has the design.

import { SlotSet } from '@slotmesh/crc16-slots';
import { keyCountOf } from '@slotmesh/slot-migration';
import { hasReached, type ImportRecord, rewindOf } from '@slotmesh/slot-migration/internal';
import { Disruption, ImportError, refuse, retry } from './errors.ts';
import { planFileImport } from './file/file-import.ts';
import { FileSource } from './file/file-source.ts';
import { finish, type ImportPlan, type Job, newJob, REPLICAS_MS_MAX } from './job.ts';
import { hasFenced, planLiveImport } from './live/live-import.ts';
import type { ImportCommand, ImportFile, ImportHost, OpenFiles } from './ports.ts';
import { requireImporters } from './preflight.ts';
import { nameOf } from './servers.ts';
import { Fence } from './source/fence.ts';
import { laterWrites } from './source/later-writes.ts';
import { Source } from './source/source.ts';
import { importCommand, type Shard } from './target.ts';
import { Scheduler, type StopSignal, type Task } from './tasks.ts';

const AGAIN =
  'To import again, empty the cluster with FLUSHALL on each primary, unless it has writes of its own';

/** One run of the tool. */
export class Import {
  readonly #scheduler: Scheduler;
  readonly #command: ImportCommand;
  readonly #job: Job;
  readonly #source: Source | null;
  readonly #fence: Fence | null;
  #files: OpenFiles | null = null;

  constructor(command: ImportCommand, host: ImportHost) {
    this.#command = command;
    this.#job = newJob(host);
    this.#source =
      command.from && 'address' in command.from ? new Source(command.from, command.sentinel) : null;
    this.#fence = this.#source && new Fence(this.#source, this.#job);
    this.#scheduler = new Scheduler(host.time);
  }

  /** Runs `plan()`, or the `start` of a plan. */
  run<T>(task: Task<T>, done: (result: T) => void, failed: (error: unknown) => void): void {
    this.#scheduler.run(task, done, failed);
  }

  /** Changes nothing. @throws ImportError, MigrationError */
  *plan(): Task<ImportPlan> {
    let shards: readonly Shard[] = [];
    try {
      shards = yield* this.#job.target.shards();
      return yield* this.#plan(shards);
    } catch (error) {
      if (shards.some(({ record }) => record?.state === 'fenced')) {
        for (const line of yield* this.#fenceWarnings()) this.#job.output.note(line);
      }
      throw error instanceof Disruption ? new ImportError('REFUSED', error.message) : error;
    }
  }

  /** For a process that ends at once. */
  remindOfFence(): void {
    this.#fence?.remind();
  }

  close(): void {
    this.#job.target.close();
    this.#source?.close();
    this.#files?.close();
  }

  *#fenceWarnings(): Task<string[]> {
    return this.#fence === null ? [] : yield* this.#fence.warnings();
  }

  *#plan(shards: readonly Shard[]): Task<ImportPlan> {
    const job = this.#job;
    const { from, aborts } = this.#command;
    requireImporters(shards);
    if (shards.some(({ isImporting, record }) => isImporting && rewindOf(record) !== null)) {
      refuse(
        "a rewind is under way. Finish it with 'rewind --continue', or undo it with 'rewind --abort'",
      );
    }
    const unfinished = shards.flatMap(({ record, isImporting }) => (isImporting ? record?.id : []));
    const done = shards.flatMap(({ record }) => (record?.state === 'done' ? record : []));
    const decided = done.find(({ id }) => unfinished.includes(id));
    if (decided !== undefined) {
      const marks = [
        ...decided.parts.map(({ position }) => position?.offset ?? 0),
        decided.repairs ?? 0,
      ];
      const lacking = shards.find(
        ({ record }) => record?.id === decided.id && !hasReached(record, marks),
      );
      if (lacking !== undefined) {
        const problem = `${nameOf(lacking)} has lost verified data, and other shards serve theirs`;
        if (!aborts) refuse(`${problem}. Give --abort. ${AGAIN}`);
        const { lines, start } = yield* this.#planAbort(shards);
        return { lines: [...lines, `Warning: ${problem}. ${AGAIN}.`], start };
      }
      if (aborts) refuse('a shard serves clients already. Finish the import without --abort');
      const changeSince = () => retry(null, job.disrupted, () => this.#changeSince(decided));
      const start = function* () {
        yield* finish(job, decided.id, marks, null);
        const change = yield* changeSince();
        if (change !== null)
          throw new ImportError('DATA_DIFFER', `all shards serve clients, but ${change}. ${AGAIN}`);
        return { text: 'All shards serve clients' };
      };
      return { lines: [`1. Finish the interrupted cut-over from ${decided.source}.`], start };
    }
    if (aborts) return yield* this.#planAbort(shards);
    const source = this.#source ?? this.#open(from as ImportFile);
    const hasKeys = shards.some(({ info }) => keyCountOf(info) > 0);
    const finished = done.find((one) => one.source === source.name);
    if (unfinished.length === 0 && hasKeys && finished !== undefined) {
      const filled = done
        .filter(({ id }) => id === finished.id)
        .reduce((sum, { slots }) => sum.union(slots), SlotSet.EMPTY);
      const empty = shards.find(
        ({ slots, info }) => keyCountOf(info) === 0 && slots.difference(filled).count > 0,
      );
      if (empty)
        refuse(`${nameOf(empty)} lacks its part of the import from ${source.name}. ${AGAIN}`);
      const change = yield* this.#changeSince(finished);
      if (change !== null)
        refuse(`an import from ${source.name} has finished, but ${change}. ${AGAIN}`);
      const line = `Nothing to do: an import from ${source.name} has finished. Later writes of the source are not copied.`;
      return { lines: [line], start: null };
    }
    return yield* source instanceof Source
      ? planLiveImport(job, shards, source, this.#fence!, this.#command)
      : planFileImport(job, shards, source);
  }

  #open(file: ImportFile): FileSource {
    this.#files = file.open();
    return new FileSource(this.#files);
  }

  /** Null if the source still has the data that were verified. */
  *#changeSince(record: ImportRecord): Task<string | null> {
    const { cutsOver, writesStopped } = this.#command;
    return this.#source && (yield* laterWrites(this.#source, record, cutsOver && !writesStopped));
  }

  *#planAbort(shards: readonly Shard[]): Task<ImportPlan> {
    const job = this.#job;
    const { target, disrupted } = job;
    const importing = shards.filter(({ isImporting }) => isImporting);
    if (importing.length === 0)
      return {
        lines: ['Nothing to do: no import is under way.', ...(yield* this.#fenceWarnings())],
        start: null,
      };
    const keys = importing.reduce((sum, { info }) => sum + keyCountOf(info), 0);
    const isFenced = importing.some(({ record }) => record?.state === 'fenced');
    const source = isFenced ? this.#source : null;
    const lines = [
      `1. Delete the ${keys} keys of the unfinished import, and let the cluster serve clients.`,
    ];
    const fence = source && this.#fence;
    if (source && hasFenced(shards, source, yield* source.primaries()))
      lines.push('Before that, lift the fence from the source.');
    else if (isFenced)
      lines.push(
        'Warning: the source may be fenced. To lift that, add --from before you confirm. Afterwards, --abort with --from prints the commands.',
      );
    const start = function* (signal: StopSignal) {
      if (fence !== null) yield* fence.lift();
      yield* retry(signal, disrupted, function* () {
        yield* target.replicate(yield* target.shards(), importCommand('ABORT'), REPLICAS_MS_MAX);
      });
      return { text: 'The import is aborted' };
    };
    return { lines, start };
  }
}

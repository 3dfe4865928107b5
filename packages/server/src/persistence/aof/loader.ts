// Loads the files of a manifest, and changes none of them. The commands of a file are read twice: a check decides how much of it
// can be trusted, and only that part is executed.

import {
  AofCheck,
  type AofFile,
  AofReader,
  type AofVerdict,
  BASE_FIELDS,
  beginsWithRdb,
} from '@slotmesh/aof';
import { LastChanges } from '@slotmesh/aof/internal';
import type { Replay } from '@slotmesh/commands';
import type { DatasetLoader } from '@slotmesh/commands/internal';
import type { Config } from '../../config/config.ts';
import { fileFailureText } from '../../runtime/error-text.ts';
import type { FileReader, Host, Log } from '../../runtime/host.ts';
import type { Persistence } from '../persistence.ts';
import { nextChunk, type Steps, waitFor } from './steps.ts';
import { UNSYNCED_BYTES_MAX } from './write-path.ts';

/** Work between two turns, in which clients get LOADING and the bus is served. */
const SLICE_MS = 5;
/** Compressed bytes of an RDB part may unpack to 88 times this size. */
const PIECE_BYTES: number = 16 * 1024;
const FAILURES_LOGGED_MAX = 10;
/** Within these limits, a node of a cluster keeps as many bytes of the last commands as its backlog holds. A replica executes them in one step. */
const KEPT_BYTES = { min: 1024 * 1024, max: 16 * 1024 * 1024 } as const;
const WAY_OUT =
  'No file was changed. `slotmesh aof check` shows the details, and `slotmesh aof restore` copies what is before the damage.';

/** A file of the manifest, and where it is. */
export interface ListedFile extends AofFile {
  readonly path: string;
  readonly isBase: boolean;
}

/** A file that has been loaded. */
export interface LoadedFile extends ListedFile {
  /** How much of it was loaded. */
  readonly goodBytes: number;
  /** Null if it has no commands behind an RDB part. */
  readonly verdict: AofVerdict | null;
  /** The end of the good bytes that no seal reports as synced. Only of the last file. */
  readonly tail: readonly Uint8Array[];
}

export interface LoaderParts {
  readonly host: Host;
  readonly config: Config;
  readonly log: Log;
  readonly persistence: Persistence;
  readonly replay: Replay;
}

/** The start must end: the data would be wrong or incomplete. */
class Refusal extends Error {}

export class Loader {
  readonly lastChanges: LastChanges | undefined;
  readonly #parts: LoaderParts;
  #loadedBytes = 0;
  /** Where the last changes begin, counted from the start of the present file. */
  #keptFrom = 0;
  #loggedCount = 0;
  /** The incremental file that continues the base, if the base names it. */
  #nextSequence: number | undefined;

  constructor(parts: LoaderParts) {
    this.#parts = parts;
    if (parts.config.isOn('cluster-enabled')) this.lastChanges = new LastChanges();
  }

  /** Loads into empty databases. After an error they have a part of the data. */
  *load(files: readonly ListedFile[]): Steps<LoadedFile[]> {
    const sizes = files.map(({ path }) => this.#sizeOf(path));
    const totalBytes = sizes.reduce((sum, size) => sum + size, 0);
    const backlogBytes = this.#parts.config.number('repl-backlog-size');
    this.#keptFrom = totalBytes - Math.min(Math.max(backlogBytes, KEPT_BYTES.min), KEPT_BYTES.max);
    this.#parts.persistence.beginLoading(totalBytes);
    const loaded: LoadedFile[] = [];
    for (const [i, file] of files.entries()) {
      const isLast = i === files.length - 1;
      try {
        loaded.push(yield* this.#loadFile(file, sizes[i], loaded.at(-1), isLast));
      } catch (error) {
        if (error instanceof Refusal) throw error;
        const reason = fileFailureText(error);
        throw new Refusal(`Error reading the append only file ${file.path}: ${reason}`);
      }
      if (file.isBase) this.#checkSuccessor(file, files[1]);
      this.#keptFrom -= sizes[i];
    }
    return loaded;
  }

  #open(path: string): FileReader {
    const file = this.#parts.host.files.open(path);
    if (file !== null) return file;
    throw new Refusal(`The append only file ${path} of the manifest: No such file or directory`);
  }

  #sizeOf(path: string): number {
    const file = this.#open(path);
    file.close();
    return file.sizeBytes;
  }

  #checkSuccessor(base: ListedFile, successor: ListedFile | undefined): void {
    const sequence = this.#nextSequence;
    if (sequence === undefined || sequence === successor?.sequence) return;
    throw new Refusal(
      `The manifest lacks the incremental file with seq ${sequence}, which continues ${base.path}`,
    );
  }

  *#loadFile(
    file: ListedFile,
    sizeBytes: number,
    previous: LoadedFile | undefined,
    isLast: boolean,
  ): Steps<LoadedFile> {
    const start = previous === undefined ? yield* this.#loadRdbPart(file.path) : 0;
    if (start > 0 && start === sizeBytes) {
      return { ...file, goodBytes: start, verdict: null, tail: [] };
    }
    const check = new AofCheck(start);
    yield* this.#read(file.path, start, sizeBytes, (piece) => check.push(piece));
    const verdict = check.end();
    this.#judge(file, verdict, isLast);
    this.#checkLink(file, verdict, previous);
    if (file.isBase) this.#nextSequence ??= verdict.firstSeal?.nextSequence;
    const { goodBytes, syncedBytes, firstSeal } = verdict;
    const hasTail = isLast && firstSeal !== null;
    const tailStart = hasTail ? Math.max(syncedBytes, goodBytes - UNSYNCED_BYTES_MAX) : goodBytes;
    const tail = yield* this.#execute(file.path, { start, tailStart, end: goodBytes });
    return { ...file, goodBytes, verdict, tail };
  }

  /** Returns the size of the RDB part; 0 if the file has none. */
  *#loadRdbPart(path: string): Steps<number> {
    const { persistence, host } = this.#parts;
    const state: { loader: DatasetLoader | null } = { loader: null };
    const pace = persistence.loadPace();
    const pauseMs = (): number => pace.pauseMs(state.loader?.loadedCount ?? 0);
    const take = (piece: Uint8Array, position: number): 'stop' | undefined => {
      if (state.loader?.isDone || (position === 0 && !beginsWithRdb(piece))) return 'stop';
      // A later command may need a key that has expired by now.
      state.loader ??= persistence.openLoader(true);
      state.loader.offer(piece);
      this.#advance(piece.length);
      return state.loader.isDone ? 'stop' : undefined;
    };
    try {
      yield* this.#read(path, 0, Number.POSITIVE_INFINITY, take, function* endValue(): Steps {
        while (state.loader?.isPaused) {
          yield* waitFor((done) => host.time.soon(() => done(null)));
          state.loader.resume();
        }
        for (let ms = pauseMs(); ms > 0; ms = pauseMs()) {
          yield* waitFor((done) => host.time.after(ms, () => done(null)));
        }
      });
      state.loader?.end();
    } catch (error) {
      state.loader?.abort();
      throw error;
    }
    const next = state.loader?.aux.get(BASE_FIELDS.nextSequence);
    if (next !== undefined) this.#nextSequence = Number(next);
    return state.loader?.consumedBytes ?? 0;
  }

  /** Only the last file may have a flaw, and only one that a crash explains. */
  #judge({ path, isBase }: ListedFile, verdict: AofVerdict, isLast: boolean): void {
    const { config } = this.#parts;
    const { flaw, sizeBytes, goodBytes, syncedBytes, firstSeal, isClosed } = verdict;
    const refuse = (isShort: boolean, why: string): never => {
      const what = isShort ? 'Unexpected end of file' : 'Bad file format';
      throw new Refusal(`${what} reading the append only file ${path}: ${why}`);
    };
    if (flaw === null) {
      // An old single file may have seals too, but it is a log, which can end anywhere.
      const isOurBase = isBase && path.endsWith('.base.aof') && firstSeal?.mark === 'open';
      if (isOurBase && !isClosed) refuse(true, `it ends at byte ${sizeBytes}. ${WAY_OUT}`);
      return;
    }
    const isShort = flaw.kind === 'cutOff' || flaw.kind === 'unsealed';
    const isTolerated =
      syncedBytes <= goodBytes &&
      sizeBytes - goodBytes <= config.number('aof-load-corrupt-tail-max-size');
    if (!isLast) refuse(isShort, `${flaw.message}, and another file follows. ${WAY_OUT}`);
    if (flaw.isDamage && !isTolerated) refuse(false, `${flaw.message}. ${WAY_OUT}`);
    if (!flaw.isDamage && !config.isOn('aof-load-truncated')) {
      refuse(true, `${flaw.message}. With aof-load-truncated yes the server cuts that end off.`);
    }
  }

  /** An incremental file records the size of the one that it continues. */
  #checkLink({ path }: ListedFile, { firstSeal }: AofVerdict, previous?: LoadedFile): void {
    const expected = firstSeal?.previousBytes;
    if (expected === undefined || previous === undefined || previous.isBase) return;
    if (expected === previous.goodBytes) return;
    throw new Refusal(
      `The append only file ${path} continues a file of ${expected} bytes, but ${previous.path} ends at byte ${previous.goodBytes}. ${WAY_OUT}`,
    );
  }

  /** Executes the commands from `start` to `end`. Returns the bytes from `tailStart` on. */
  *#execute(
    path: string,
    range: Record<'start' | 'tailStart' | 'end', number>,
  ): Steps<Uint8Array[]> {
    const { replay } = this.#parts;
    const { time } = this.#parts.host;
    const reader =
      this.lastChanges?.reader(range.start, this.#keptFrom) ?? new AofReader(range.start);
    const tail: Uint8Array[] = [];
    replay.nextFile();
    const apply = (): void =>
      replay.apply(reader, (outcome, at) => this.#notApplied(outcome, `${path} at byte ${at}`));
    const take = (piece: Uint8Array, position: number): void => {
      reader.push(piece);
      apply();
      const skipped = Math.max(0, range.tailStart - position);
      if (skipped < piece.length) tail.push(piece.subarray(skipped));
      this.#advance(piece.length);
    };
    yield* this.#read(path, range.start, range.end, take, function* endScripts(): Steps {
      while (replay.isPaused) {
        yield* waitFor((done) => time.soon(() => done(null)));
        apply();
      }
    });
    return tail;
  }

  #notApplied(outcome: 'failed' | 'unknown', place: string): void {
    const { replay, log } = this.#parts;
    const error = replay.lastError.replace(/[^ -~]/g, '?');
    if (outcome === 'unknown') {
      throw new Refusal(`Can't execute the append only file ${place}: ${error}`);
    }
    if (this.#loggedCount++ < FAILURES_LOGGED_MAX) log.warning(`Loading ${place}: ${error}`);
  }

  #advance(bytes: number): void {
    this.#loadedBytes += bytes;
    this.#parts.persistence.loaded(this.#loadedBytes);
  }

  /** Passes the bytes from `start` to `end` to `take`, in slices. The pieces are the caller's. `finish` runs after each. */
  *#read(
    path: string,
    start: number,
    end: number,
    take: (piece: Uint8Array, position: number) => unknown,
    finish?: () => Steps,
  ): Steps {
    const { time } = this.#parts.host;
    const file = this.#open(path);
    try {
      for (let position = 0; position < end; ) {
        const chunk = yield* nextChunk(file);
        this.#parts.persistence.loadSteps++;
        if (chunk === null) return;
        let untilMs = time.monotonicMs() + SLICE_MS;
        const stop = Math.min(chunk.length, end - position);
        for (let at = Math.max(0, start - position); at < stop; at += PIECE_BYTES) {
          const piece = chunk.subarray(at, Math.min(at + PIECE_BYTES, stop));
          if (take(piece, position + at) === 'stop') return;
          if (finish !== undefined) yield* finish();
          if (time.monotonicMs() < untilMs) continue;
          yield* waitFor((done) => time.soon(() => done(null)));
          untilMs = time.monotonicMs() + SLICE_MS;
        }
        position += chunk.length;
      }
    } finally {
      file.close();
    }
  }

  /** The bytes of a file from `start` on. */
  *bytesFrom(path: string, start: number): Steps<Uint8Array[]> {
    const pieces: Uint8Array[] = [];
    yield* this.#read(path, start, Number.POSITIVE_INFINITY, (piece) => pieces.push(piece));
    return pieces;
  }
}

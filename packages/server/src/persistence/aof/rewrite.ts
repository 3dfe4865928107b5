// One rewrite: a new base from a snapshot, and a new incremental file that begins in the same turn. There is no fork. After each
// step the manifest names files that a start can load without a hole.
//
// Where the files have the present data, the new incremental file continues the last one:
//
//   1. Create the new file. Between two commands, open the snapshot and switch to that file.
//   2. Sync the old file and the head of the new one. Then add the new one to the manifest.
//   3. Write the base.
//   4. Save a manifest with the base and the new file. All others become history.
//
// Where they have not (the file was off, or a full synchronization has replaced the data), step 2 is left out. So the old files
// stay valid, with the old data, until step 4.

import { type AofFile, AofWriter } from '@slotmesh/aof';
import type { CommandProcessor } from '@slotmesh/commands/internal';
import type { AppendFile, Host, HostTime } from '../../runtime/host.ts';
import { newSeed } from '../../runtime/random.ts';
import type { Persistence } from '../persistence.ts';
import { SliceBudget } from '../slice-budget.ts';
import type { Appender } from './appender.ts';
import { BaseSource } from './base-source.ts';
import type { Folder } from './folder.ts';
import { type Steps, waitFor } from './steps.ts';
import type { WritePath } from './write-path.ts';

const RETRY_MS = 1000;

export interface RewriteParts {
  readonly host: Host;
  readonly snapshotTime: HostTime;
  readonly processor: CommandProcessor;
  readonly persistence: Persistence;
  readonly path: WritePath;
  readonly folder: Folder;
  readonly isRdb: boolean;
  /** The incremental file so far is closed, and has this size. */
  readonly rotated: (previousBytes: number) => void;
  /** Runs before a first base counts as synced, so that a client whose WAITAOF returns finds the rewrite finished. */
  readonly removeHistory: () => Steps;
}

export class Rewrite {
  isCancelled = false;
  readonly #parts: RewriteParts;
  #base: BaseSource | null = null;

  constructor(parts: RewriteParts) {
    this.#parts = parts;
  }

  get writtenBytes(): number {
    return this.#base?.sizeBytes ?? 0;
  }

  /** The steps end with an error at the next safe point. */
  cancel(): void {
    this.isCancelled = true;
    if (this.#base !== null) this.#base.isCancelled = true;
  }

  #endIfCancelled(): void {
    if (this.isCancelled) throw new Error('the rewrite was cancelled');
  }

  /** Returns the size of the base. After an error, the caller has to close an incremental file that is not listed. */
  *steps(): Steps<number> {
    const { host, snapshotTime: time, processor, persistence, path, folder, isRdb } = this.#parts;
    yield* folder.create();
    const next = path.isActive ? folder.nextIncremental() : null;
    const file = yield* this.#prepare(next);
    const previous = path.appender;
    // A first base is urgent: until it is complete, no file has the data.
    const budget = previous
      ? new SliceBudget(host.time, () => processor.stats.commandsProcessed)
      : undefined;
    const source = new BaseSource(host, persistence, {
      isRdb,
      nextSequence: next?.sequence,
      time,
      budget,
    });
    this.#base = source;
    try {
      const appender =
        file && path.attach({ file, writer: new AofWriter({ seed: newSeed(host) }) });
      if (next && appender && previous) yield* this.#rotate(previous, appender, next);
      const base = folder.nextBase(isRdb);
      yield* folder.replace(folder.pathOf(base.name), source);
      if (appender && !previous) yield* waitFor((done) => appender.sync(done));
      this.#endIfCancelled();
      yield* this.#install(base, next);
      yield* this.#parts.removeHistory();
      if (appender !== null && appender === path.appender) yield* this.#promise(appender);
      return source.sizeBytes;
    } finally {
      source.close();
    }
  }

  /** Creates the incremental file, and waits until a script that is paused has ended. */
  *#prepare(next: AofFile | null): Steps<AppendFile | null> {
    const { folder, processor } = this.#parts;
    const file = next && (yield* folder.openAppend(folder.pathOf(next.name), 0));
    try {
      yield* waitFor((done) => processor.availability.whenIdle(() => done(null)));
      this.#endIfCancelled();
      return file;
    } catch (error) {
      file?.close();
      throw error;
    }
  }

  /** Commands are in the new file already, and a failed save of the manifest may have taken effect. So there is no way back. */
  *#rotate(previous: Appender, appender: Appender, next: AofFile): Steps {
    const { folder, path, rotated } = this.#parts;
    const { manifest } = folder;
    const isCurrent = (): boolean => path.appender === appender;
    yield* this.#insist(isCurrent, () => waitFor((done) => previous.sync(done)));
    yield* this.#insist(isCurrent, () => waitFor((done) => appender.sync(done)));
    const incrementals = [...manifest.incrementals, next];
    yield* this.#insist(isCurrent, () => folder.saveManifest({ ...manifest, incrementals }));
    yield* path.closeRetired(previous);
    rotated(previous.sizeBytes);
    if (isCurrent()) path.listed(appender);
  }

  /** Until a first base is listed, writes are acknowledged without the file. The rewrite has finished when those are synced too. */
  *#promise(appender: Appender): Steps {
    const { path } = this.#parts;
    const wasPromised = path.isPromised;
    path.listed(appender);
    if (wasPromised) return;
    appender.sealNow();
    const isCurrent = (): boolean => path.appender === appender;
    yield* this.#insist(isCurrent, () => waitFor((done) => appender.sync(done)));
  }

  /** Repeats a step until it succeeds. Writes are refused meanwhile. */
  *#insist(isWanted: () => boolean, step: () => Steps): Steps {
    const { host, path } = this.#parts;
    for (;;) {
      try {
        return yield* step();
      } catch (error) {
        if (!isWanted()) throw error;
        path.failed(error);
        yield* waitFor((done) => host.time.after(RETRY_MS, () => done(null)));
      }
    }
  }

  *#install(base: AofFile, next: AofFile | null): Steps {
    const { folder } = this.#parts;
    const old = folder.manifest;
    const replaced = old.incrementals.filter((one) => one !== next).reverse();
    if (old.base !== null) replaced.push(old.base);
    const history = [...replaced, ...old.history];
    yield* folder.saveManifest({ base, incrementals: next === null ? [] : [next], history });
  }
}

// Brings the folder into the state in which the server appends to it. The files are loaded first, and changed only if that has
// succeeded: what a crash has left is cut off, a single file of Redis 6 moves into the folder, and the last file is opened.

import { type AofHistory, AofWriter } from '@slotmesh/aof';
import type { Config } from '../../config/config.ts';
import { fileFailureText } from '../../runtime/error-text.ts';
import type { AppendFile, Host, Log } from '../../runtime/host.ts';
import { newSeed } from '../../runtime/random.ts';
import type { AppenderStart } from './appender.ts';
import type { Folder } from './folder.ts';
import type { ListedFile, LoadedFile, Loader } from './loader.ts';
import { refuseNewerRdb } from './newer-rdb.ts';
import { type Steps, waitFor } from './steps.ts';

const SYNC_RETRY_MS = 1000;
/** Each power failure may leave a file of cut bytes. An operator has this long to look at it. */
const CUT_KEPT_DAYS = 30;

export interface RecoveryParts {
  readonly host: Host;
  readonly config: Config;
  readonly log: Log;
  readonly folder: Folder;
}

export class Recovery {
  readonly #parts: RecoveryParts;
  #files: LoadedFile[] = [];

  constructor(parts: RecoveryParts) {
    this.#parts = parts;
  }

  /** The files to load; none if the server has never had an append-only file here. */
  findFiles(): ListedFile[] {
    const { folder } = this.#parts;
    const single = { name: folder.stem, sequence: 1, path: folder.singlePath, isBase: true };
    if (!folder.readManifest()) return folder.exists(single.path) ? [single] : [];
    const { base, incrementals } = folder.manifest;
    const files = [...(base === null ? [] : [base]), ...incrementals].map((one) => ({
      ...one,
      path: folder.pathOf(one.name),
      isBase: one === base,
    }));
    // An upgrade writes the manifest first, and may have ended before it moved the file.
    const isHalfMoved =
      files.length === 1 && base?.name === single.name && !folder.exists(files[0].path);
    return isHalfMoved && folder.exists(single.path) ? [single] : files;
  }

  /**
   * Without a manifest, files with sequence number 1 may be those of a first rewrite that did not finish. They are kept under other
   * names. Later ones prove that a manifest was lost.
   */
  *setUnlistedAside(): Steps {
    const { host, log, folder } = this.#parts;
    const files = folder.dataFiles();
    const later = files.find(({ sequence }) => sequence > 1);
    if (later !== undefined) {
      throw new Error(
        `${folder.manifestPath} is missing, but the folder has ${later.name}. Restore the manifest, or move the folder away.`,
      );
    }
    for (const { name } of files) {
      const path = folder.pathOf(`${name}.unlisted-${Math.floor(host.time.wallMs())}`);
      yield* folder.move(folder.pathOf(name), path);
      log.warning(`There is no manifest that lists ${name}. It is not loaded, and kept as ${path}`);
    }
  }

  *load(loader: Loader, files: readonly ListedFile[]): Steps {
    const { host, config, log, folder } = this.#parts;
    this.#files = yield* loader.load(files);
    yield* refuseNewerRdb(host.files, config, this.#files);
    folder.removeLeftovers(log);
    yield* this.#removeOldCuts();
    const last = this.#last;
    const flaw = last.verdict?.flaw;
    if (!flaw) return;
    const sidePath = `${last.path}.cut-${last.goodBytes}-${Math.floor(host.time.wallMs())}`;
    const pieces = yield* loader.bytesFrom(last.path, last.goodBytes);
    yield* folder.replace(sidePath, { next: () => pieces.shift() ?? null, close: () => undefined });
    // The cut is synced first. Otherwise a second crash could bring the old end back, behind new commands.
    const file = yield* folder.openAppend(last.path, last.goodBytes);
    try {
      yield* waitFor((done) => file.sync(done));
    } finally {
      file.close();
    }
    log.warning(
      `Truncating the AOF ${last.path} at offset ${last.goodBytes}: ${flaw.message}. The rest is kept in ${sidePath}`,
    );
  }

  *#removeOldCuts(): Steps {
    const { host, log, folder } = this.#parts;
    try {
      for (const name of folder.cutsBefore(host.time.wallMs() - CUT_KEPT_DAYS * 86_400_000)) {
        yield* folder.remove(name);
        log.notice(`Removed ${name}: it is older than ${CUT_KEPT_DAYS} days`);
      }
    } catch (error) {
      log.warning(`Can't remove old files in ${folder.path}: ${fileFailureText(error)}`);
    }
  }

  get isRollback(): boolean {
    return this.#parts.folder.manifest.isRollback === true;
  }

  /** Whether the files are those of a rollback. Only one start may act on that, so the mark is erased first. */
  *takeRollback(): Steps<boolean> {
    const { folder } = this.#parts;
    const { isRollback = false, ...manifest } = folder.manifest;
    if (isRollback) yield* folder.saveManifest(manifest);
    return isRollback;
  }

  get #last(): LoadedFile {
    return this.#files[this.#files.length - 1];
  }

  /** The replication history of the loaded data. */
  get history(): AofHistory | null {
    return this.#last.verdict?.history ?? null;
  }

  /** The server that wrote the files stopped in good order. */
  get wasClosed(): boolean {
    return this.#last.verdict?.isClosed ?? true;
  }

  /** The size of the base; 0 without one. */
  get baseBytes(): number {
    return this.#files.find(({ isBase }) => isBase)?.goodBytes ?? 0;
  }

  /** Of the files that are not appended to. */
  get earlierBytes(): number {
    const earlier = this.#last.isBase ? this.#files : this.#files.slice(0, -1);
    return earlier.reduce((sum, { goodBytes }) => sum + goodBytes, 0);
  }

  /** Opens the last incremental file, or a first one. */
  *open(): Steps<AppenderStart> {
    const { host, folder } = this.#parts;
    const { path, isBase, goodBytes, verdict, tail } = this.#last;
    if (path === folder.singlePath) yield* this.#upgrade();
    if (!isBase) {
      const seed = verdict?.firstSeal?.seed ?? newSeed(host);
      const file = yield* folder.openAppend(path, goodBytes);
      try {
        yield* this.#syncLoaded(file);
      } catch (error) {
        file.close();
        throw error;
      }
      const reportedBytes = tail.length > 0 ? verdict?.syncedBytes : undefined;
      return { file, writer: new AofWriter({ seed, position: goodBytes }), tail, reportedBytes };
    }
    const next = folder.nextIncremental();
    const file = yield* folder.openAppend(folder.pathOf(next.name), 0);
    const writer = new AofWriter({ seed: newSeed(host) });
    try {
      // What a crash leaves of a first seal looks like damage, so the file is listed when that seal is synced.
      const timeMs = host.time.wallMs();
      writer.timestamp(timeMs);
      const [head] = writer.seal({ timeMs, syncedBytes: 0, mark: 'open' });
      yield* waitFor((done) => file.write(0, head, done));
      yield* waitFor((done) => file.sync(done));
      yield* folder.saveManifest({ ...folder.manifest, incrementals: [next] });
    } catch (error) {
      file.close();
      throw error;
    }
    return { file, writer };
  }

  /**
   * After the death of a process the loaded data may be in the kernel's cache only. A full disk can still sync them. Under `always`
   * no client may see them before that has succeeded. Under the other policies a failure shows again at the next sync.
   */
  *#syncLoaded(file: AppendFile): Steps {
    const { host, config, log } = this.#parts;
    for (let attempt = 1; !this.wasClosed && config.text('appendfsync') === 'always'; attempt++) {
      const failure = yield* this.#rewriteTail(file);
      if (failure === null) return;
      if (attempt === 1) {
        log.warning(
          `Can't sync ${this.#last.path}: ${fileFailureText(failure)}. Clients get LOADING until that works, or until CONFIG SET appendfsync everysec.`,
        );
      }
      yield* waitFor((done) => host.time.after(SYNC_RETRY_MS, () => done(null)));
    }
    yield* waitFor((done) => file.sync(() => done(null)));
  }

  /** After a failed fsync, also one of the last process, the next one succeeds without these bytes. Returns the failure, or null. */
  *#rewriteTail(file: AppendFile): Steps<unknown> {
    const { goodBytes, tail } = this.#last;
    let at = tail.reduce((start, { length }) => start - length, goodBytes);
    for (const bytes of tail) {
      const failure = yield (done) => file.write(at, bytes, done);
      if (failure !== null) return failure;
      at += bytes.length;
    }
    return yield (done) => file.sync(done);
  }

  *#upgrade(): Steps {
    const { log, folder } = this.#parts;
    yield* folder.create();
    const base = { name: folder.stem, sequence: 1 };
    yield* folder.saveManifest({ base, incrementals: [], history: [] });
    yield* folder.move(folder.singlePath, folder.pathOf(base.name));
    log.notice(`Successfully migrated an old-style AOF into the AOF directory ${folder.path}`);
  }
}

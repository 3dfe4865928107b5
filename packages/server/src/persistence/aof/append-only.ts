// The append-only file of a server. `write-path.ts` takes the commands. Everything else that touches the folder is a job, and one job
// runs at a time: the start, a rewrite, DEBUG LOADAOF, closing a file, deleting history, and the end.

import type { AofHistory } from '@slotmesh/aof';
import type { AppendOnlyFacts, AppendOnlyPort } from '@slotmesh/commands';
import type { Config } from '../../config/config.ts';
import type { DirectiveName } from '../../config/table/names.ts';
import { errorText, fileFailureText } from '../../runtime/error-text.ts';
import { endsProcess } from '../../runtime/guard.ts';
import type { Host, HostTime } from '../../runtime/host.ts';
import { StartError } from '../../runtime/start-error.ts';
import type { LoadedData, Persistence } from '../persistence.ts';
import type { AuxField } from '../saved-history.ts';
import { FileWatch } from './file-watch.ts';
import { Folder } from './folder.ts';
import { FolderLock } from './folder-lock.ts';
import { History } from './history.ts';
import { keysOfLaterSave, laterSaveFields } from './later-save.ts';
import { type ListedFile, Loader } from './loader.ts';
import { Recovery } from './recovery.ts';
import { Rewrite } from './rewrite.ts';
import { RewriteRules } from './rewrite-rules.ts';
import { Runner, type Steps, waitFor } from './steps.ts';
import { type SyncPolicy, WritePath, type WritePathParts } from './write-path.ts';

export interface AppendOnlyParts extends Omit<WritePathParts, 'time' | 'isGuest' | 'overflowed'> {
  readonly host: Host;
  readonly config: Config;
  readonly persistence: Persistence;
  /** See `Instruments`. */
  readonly snapshotTime: HostTime;
  /** The data must not become a base: for example, they have a part of a transaction of the primary. */
  readonly isTorn: () => boolean;
  /** Replicas may have more than the data that were loaded after a crash, so the next start must not take them for complete. */
  readonly withholdsData: () => boolean;
  /** See `LostWrites.keepRdb`. */
  readonly keepRdb: (keyCount: number) => Steps;
}

type Loaded = (error: StartError | null, loaded: LoadedData | null) => void;

export class AppendOnly implements AppendOnlyPort {
  readonly feed: WritePath;
  /** @internal */
  readonly history: History;
  /** The replication history with which {@link finish} has closed the file. A promotion may still follow. */
  finalHistory: AofHistory | null = null;
  /** {@link finish} has found `dir` deleted, so no file has the data. @internal */
  hasLostFiles = false;
  readonly #parts: AppendOnlyParts;
  readonly #runner = new Runner();
  readonly #rules: RewriteRules;
  readonly #lock: FolderLock;
  readonly #watch: FileWatch;
  /** Jobs that a client or the server waits for. They go before the others. */
  readonly #requests: { steps: () => Steps; done: (error: unknown) => void }[] = [];
  #folder: Folder | null = null;
  #rewrite: Rewrite | null = null;
  #isRewriteWanted = false;
  /** Set at the end of a load, when replication does not know the history of the data yet. */
  #loaded: LoadedData | null | undefined;
  /** The size of the files that are not appended to, and that of all files after the last rewrite. A load takes the base for it. */
  #earlierBytes = 0;
  #baseSizeBytes = 0;
  #failedInLoad = 0;
  /** Imports that had ended when the base was taken. Other servers can load the files only if no later one has. */
  #importsInBase = 0;
  #hasEnded = false;

  constructor(parts: AppendOnlyParts) {
    this.#parts = parts;
    const { host, config, log } = parts;
    this.#rules = new RewriteRules(config);
    this.#lock = new FolderLock(host.files, config);
    this.feed = new WritePath({
      ...parts,
      time: host.time,
      isGuest: host.process.isGuest ?? false,
      history: () =>
        this.#loaded === undefined ? parts.history() : (this.#loaded?.history ?? null),
      overflowed: () => {
        log.warning('The disk is too slow for the append-only file: it needs a new base');
        this.dataReplaced();
      },
    });
    this.#watch = new FileWatch(this.feed, log);
    this.history = new History({
      ...parts,
      folder: () => (this.isOn ? this.#folder : null),
      isComplete: () =>
        this.feed.appender?.isListed === true && this.feed.appender.unwrittenBytes === 0,
      failure: () => this.failure,
    });
    const onChange = (names: DirectiveName[], apply: () => void): void =>
      config.onChange(names, () => {
        apply();
        return null;
      });
    config.onChange(['appendonly'], () => this.#turn(config.isOn('appendonly')));
    onChange(['dir'], () => this.dataReplaced());
    onChange(
      ['appendfsync', 'no-appendfsync-on-rewrite', 'aof-timestamp-enabled', 'maxmemory'],
      () => this.#readPolicy(),
    );
    onChange(['aof-disable-auto-gc', 'slotmesh-aof-history-seconds'], () => {
      this.history.limitChanged();
      this.#next();
    });
  }

  get isOn(): boolean {
    return this.feed.isActive;
  }

  get position(): number {
    return this.feed.position;
  }

  get syncedPosition(): number {
    return this.feed.syncedPosition;
  }

  get holdsReads(): boolean {
    return this.feed.holdsReads;
  }

  get failure(): string | null {
    return this.feed.failure;
  }

  delayWrites(ms: number): void {
    this.feed.writeDelayMs = ms;
  }

  // ---- settings ----------------------------------------------------------------------------------------------------

  /** Returns why that is not possible, or null. */
  #turn(on: boolean): string | null {
    const { host, processor } = this.#parts;
    if (on === this.isOn) return null;
    if (on) {
      if (host.files.folders === undefined) return 'this host cannot append to files';
      try {
        this.#lock.take();
      } catch (error) {
        return errorText(error);
      }
      this.feed.isActive = true;
    } else this.feed.turnOff();
    this.#rewrite?.cancel();
    this.#isRewriteWanted = on;
    this.#readPolicy();
    processor().stateChanged();
    this.#parts.synced();
    this.#next();
    return null;
  }

  #readPolicy(): void {
    const { config, persistence, processor } = this.#parts;
    const isBusy = this.#rewrite !== null || persistence.isSaving;
    const isSuspended = isBusy && config.isOn('no-appendfsync-on-rewrite');
    const policy = isSuspended ? 'no' : (config.text('appendfsync') as SyncPolicy);
    this.feed.hasTimestamps = config.isOn('aof-timestamp-enabled');
    this.feed.maxMemoryBytes = config.number('maxmemory');
    if (policy === this.feed.policy) return;
    this.feed.policy = policy;
    processor().stateChanged();
    this.#parts.heartbeat.noteEvent();
  }

  /** The data have changed without commands, as in a full synchronization. The files keep the old data until a new base is complete. */
  dataReplaced(): void {
    this.#rewrite?.cancel();
    if (this.isOn) this.feed.invalidate();
  }

  /** For an RDB file that is saved now: see `later-save.ts`. */
  rdbFields(keyCount: number): AuxField[] {
    const { host, config, isReplica } = this.#parts;
    // A replica that waits for a new base has only its primary's data.
    const isAppending = this.isOn && (this.feed.appender?.isListed || isReplica());
    if (isAppending || host.files.folders === undefined) return [];
    return laterSaveFields(new Folder(host.files, config), keyCount);
  }

  // ---- jobs --------------------------------------------------------------------------------------------------------

  /** To be called at each beat, and when a load has ended. */
  tick(): void {
    if (this.isOn) this.#readPolicy();
    this.feed.tick();
    this.history.tick();
    if (this.isOn) this.#watch.reportHanging(this.#parts.processor().availability.isBusy);
    this.#next();
  }

  #request(steps: () => Steps, done: (error: unknown) => void): void {
    this.#requests.push({ steps, done });
    this.#next();
  }

  #next(): void {
    if (this.#runner.isRunning || this.#hasEnded) return;
    const request = this.feed.retired === null ? this.#requests.shift() : undefined;
    const steps = request?.steps() ?? this.#dueJob();
    if (steps === null) return;
    this.#runner.run(steps, (error) => {
      if (endsProcess(error)) throw error;
      request?.done(error);
      this.#next();
    });
  }

  #dueJob(): Steps | null {
    if (this.feed.retired !== null) return this.#closeRetired();
    if (this.#isRewriteDue()) return this.#rewriteSteps();
    const nowMs = this.#parts.host.time.monotonicMs();
    if (!this.#folder?.manifest.history.length || nowMs < this.history.dueMs) return null;
    return this.history.prune(this.#folder);
  }

  /** What the retired files have got is synced, if the disk allows it. */
  *#closeRetired(mark?: 'close'): Steps {
    for (let file = this.feed.retired; file !== null; file = this.feed.retired) {
      const retired = file;
      const sync = (): Steps => waitFor((done) => retired.sync(() => done(null)));
      if (retired.failure === null) yield* sync();
      if (retired.failure === null) {
        retired.sealLast(mark);
        yield* sync();
      }
      yield* this.feed.closeRetired(retired);
    }
  }

  // ---- rewriting ---------------------------------------------------------------------------------------------------

  rewrite(): 'started' | 'scheduled' | 'inProgress' | 'failed' {
    const { host, config, log } = this.#parts;
    if (host.files.folders === undefined) return 'failed';
    if (config.isOn('slotmesh-disposable')) {
      log.warning('BGREWRITEAOF is refused: a cache does not start beside an append-only file');
      return 'failed';
    }
    if (this.#rewrite?.isCancelled === false) return 'inProgress';
    this.#isRewriteWanted = true;
    this.#next();
    return this.#mayRewrite ? 'started' : 'scheduled';
  }

  get #hasSoundData(): boolean {
    const { isLoading, guarantor } = this.#parts.persistence;
    return !isLoading && !this.#parts.isTorn() && !guarantor?.isFormerIdSaved;
  }

  /** Two snapshots at once would compete for the disk. */
  get #mayRewrite(): boolean {
    return this.#hasSoundData && !this.#parts.persistence.isSaving;
  }

  get #lacksBase(): boolean {
    return this.isOn && this.feed.appender === null;
  }

  get #endedImports(): number {
    return this.#parts.processor().dataset.importState.endedCount;
  }

  get #sizeBytes(): number {
    return this.#earlierBytes + (this.feed.appender?.sizeBytes ?? 0);
  }

  #isRewriteDue(): boolean {
    if (!(this.isOn || this.#isRewriteWanted) || !this.#mayRewrite) return false;
    if (this.#isRewriteWanted) return true;
    const { host, log } = this.#parts;
    if (!this.#rules.mayRetry(host.time.monotonicMs(), this.#lacksBase)) return false;
    if (this.#lacksBase || this.#endedImports !== this.#importsInBase) return true;
    if (this.#folder !== null && this.#watch.findsDeleted(this.#folder)) return true;
    // The rewrite at the end of a rewind replaces these files anyway, and until then none may go.
    if (this.#parts.processor().dataset.importState.isRewinding) return false;
    const growth = this.#rules.dueGrowth(this.#sizeBytes, this.#baseSizeBytes);
    if (growth !== null) log.notice(`Starting automatic rewriting of AOF on ${growth}% growth`);
    return growth !== null;
  }

  /** Opens the folder anew where no file is being appended to: `dir` may have changed, or a failed save may have taken effect. */
  #openFolder(): Folder {
    if (this.#folder === null || this.feed.appender === null) {
      this.#folder = null;
      const folder = new Folder(this.#parts.host.files, this.#parts.config);
      this.#lock.take();
      folder.readManifest();
      this.#folder = folder;
    }
    return this.#folder;
  }

  *#rewriteSteps(): Steps {
    const { host, config, log, persistence, snapshotTime, processor } = this.#parts;
    const { feed } = this;
    this.#isRewriteWanted = false;
    this.#rules.started(host.time.monotonicMs());
    log.notice('Background append only file rewriting started');
    try {
      const folder = this.#openFolder();
      folder.removeLeftovers(log);
      this.#rewrite = new Rewrite({
        host,
        snapshotTime,
        persistence,
        folder,
        processor: processor(),
        path: feed,
        isRdb: config.isOn('aof-use-rdb-preamble'),
        rotated: (previousBytes) => {
          this.#earlierBytes += previousBytes;
        },
        removeHistory: () => this.history.prune(folder),
      });
      this.#readPolicy();
      const imports = this.#endedImports;
      this.#earlierBytes = yield* this.#rewrite.steps();
      this.#importsInBase = imports;
      this.#baseSizeBytes = this.#sizeBytes;
      this.#rules.ended(host.time.monotonicMs(), true);
      log.notice('Background AOF rewrite finished successfully');
    } catch (error) {
      if (feed.appender?.isListed === false) feed.invalidate();
      if (this.#rewrite?.isCancelled) log.notice('Background AOF rewrite cancelled');
      else this.#rewriteFailed(error);
      throw error;
    } finally {
      this.#rewrite = null;
      this.#readPolicy();
    }
  }

  #rewriteFailed(error: unknown): void {
    const { host, log } = this.#parts;
    this.#rules.ended(host.time.monotonicMs(), false);
    log.warning(`Background AOF rewrite failed: ${fileFailureText(error)}`);
    if (this.#lacksBase) this.feed.failed(error);
  }

  // ---- loading -----------------------------------------------------------------------------------------------------

  /**
   * Loads the data of a server with `appendonly yes`, and opens the file. Where there is no such file yet, `loadRdb` loads the RDB file,
   * and its data become the first base.
   */
  start(loadRdb: (done: Loaded) => void, done: Loaded): void {
    const { persistence, processor } = this.#parts;
    this.feed.isActive = true;
    this.#readPolicy();
    processor().stateChanged();
    this.#request(
      () => this.#startSteps(loadRdb),
      (error) => {
        const loaded = this.#loaded ?? null;
        this.#loaded = undefined;
        this.#hasEnded ||= error !== null;
        persistence.endLoading(true);
        if (error === null) done(null, loaded);
        else
          done(error instanceof StartError ? error : new StartError(fileFailureText(error)), null);
      },
    );
  }

  *#startSteps(loadRdb: (done: Loaded) => void): Steps {
    const { host, config, log, persistence } = this.#parts;
    persistence.beginLoading(0);
    const folder = this.#openFolder();
    const recovery = new Recovery({ host, config, log, folder });
    const files = recovery.findFiles();
    if (files.length > 0) {
      yield* this.#load(recovery, files);
      const keyCount = yield* keysOfLaterSave(host.files, config, folder);
      if (keyCount !== null) yield* this.#parts.keepRdb(keyCount);
      return;
    }
    const { guarantor } = persistence;
    if (guarantor !== null) yield* waitFor((done) => guarantor.appendFileMissing(done));
    yield* recovery.setUnlistedAside();
    yield* waitFor((done) =>
      loadRdb((error, loaded) => {
        this.#loaded = loaded;
        done(error);
      }),
    );
    persistence.beginLoading(0);
    try {
      yield* this.#rewriteSteps();
    } catch (error) {
      throw new Error(
        `Can't create the append-only file in ${folder.path}: ${fileFailureText(error)}`,
      );
    }
    this.#rules.startedCount = 0;
  }

  /** Loads the files into empty databases, and appends to the last one if the file is on. */
  *#load(recovery: Recovery, files: readonly ListedFile[]): Steps {
    const { host, config, log, persistence, processor } = this.#parts;
    const startedMs = host.time.monotonicMs();
    persistence.loadsRollback = recovery.isRollback;
    const replay = processor().openReplay();
    const loader = new Loader({ host, config, log, persistence, replay });
    try {
      yield* recovery.load(loader, files);
    } finally {
      this.#failedInLoad = replay.failedCount;
      replay.close();
    }
    const seconds = ((host.time.monotonicMs() - startedMs) / 1000).toFixed(3);
    log.notice(`DB loaded from append only file: ${seconds} seconds`);
    const isAlways = config.text('appendfsync') === 'always';
    const mayBeBehind =
      !recovery.wasClosed && (!isAlways || config.isOn('no-appendfsync-on-rewrite'));
    const isRollback = yield* recovery.takeRollback();
    const [{ history }, { lastChanges }] = [recovery, loader];
    this.#loaded = { history, mayBeBehind, isAppended: true, isRollback, lastChanges };
    if (!this.isOn) return;
    const appender = this.feed.attach(yield* recovery.open());
    // CONFIG SET may have turned the file off meanwhile. Its seals would keep recording the current offset, without the commands.
    if (!this.isOn) this.feed.invalidate();
    this.#earlierBytes = recovery.earlierBytes;
    this.#baseSizeBytes = recovery.baseBytes;
    // If the first seal cannot be synced, the server starts and refuses writes.
    yield* waitFor((done) => appender.sync(() => done(null)));
    if (this.feed.appender !== appender) return;
    this.feed.listed(appender);
    if (appender.failure !== null) this.feed.failed(appender.failure);
  }

  reload(done: (error: string | null) => void): void {
    const { persistence, isReplica } = this.#parts;
    if (isReplica()) {
      done('a replica cannot load its append-only file while it runs');
      return;
    }
    this.#request(
      () => this.#reloadSteps(),
      (error) => {
        this.#loaded = undefined;
        persistence.endLoading(true);
        done(error === null ? null : fileFailureText(error));
      },
    );
  }

  *#reloadSteps(): Steps {
    const { host, config, log, persistence, processor } = this.#parts;
    yield* waitFor((done) =>
      host.time.soon(() => processor().availability.whenIdle(() => done(null))),
    );
    persistence.beginLoading(0);
    yield* this.#syncAll();
    this.feed.retire();
    yield* this.#closeRetired('close');
    const recovery = new Recovery({ host, config, log, folder: this.#openFolder() });
    const files = recovery.findFiles();
    if (files.length === 0) throw new Error('there is no append-only file');
    processor().dataset.empty();
    processor().dataset.code.replaceLibraries([]);
    try {
      yield* this.#load(recovery, files);
    } catch (error) {
      // The data are incomplete, so they must not become a base.
      log.warning(`${fileFailureText(error)} The append-only file is turned off.`);
      config.note('appendonly', 'no');
      this.#turn(false);
      throw error;
    }
  }

  // ---- ending ------------------------------------------------------------------------------------------------------

  *#syncAll(): Steps {
    const { appender } = this.feed;
    appender?.sealNow();
    if (appender !== null) yield* waitFor((done) => appender.sync(done));
  }

  /**
   * Syncs and closes the file before the server ends. If the files lack the present data, a base is written first. `done` gets null,
   * or why writes would be lost; the file stays on then.
   */
  finish(done: (reason: string | null) => void): void {
    if (this.feed.appender?.isListed === false && this.failure !== null) {
      done(this.failure);
      return;
    }
    if (!this.isOn || this.feed.appender?.isListed) this.#rewrite?.cancel();
    this.#request(
      () => this.#finishSteps(),
      (error) => {
        this.#hasEnded ||= error === null;
        done(error === null ? null : fileFailureText(error));
      },
    );
  }

  /** If `dir` is gone and the shutdown could not create it again, only a store keeps running. */
  #canReplaceDeleted(): boolean {
    const { host, config, log } = this.#parts;
    if (this.#folder === null || !this.#watch.findsDeletedNow(this.#folder)) return false;
    const dir = config.text('dir');
    if (host.files.folders?.list(dir) !== null) return true;
    if (config.text('slotmesh-preset') === 'store')
      throw new Error(`${dir} is gone. Create that folder again, and repeat the shutdown`);
    log.warning(`${dir} is gone, so the data of this node are not saved.`);
    this.hasLostFiles = true;
    return false;
  }

  *#finishSteps(): Steps {
    if (this.#hasSoundData && (this.#lacksBase || this.#canReplaceDeleted()))
      yield* this.#rewriteSteps();
    yield* this.#syncAll();
    this.finalHistory = this.#parts.history();
    this.feed.retire();
    yield* this.#closeRetired(this.#parts.withholdsData() ? undefined : 'close');
  }

  /** The server ends: nothing is written or loaded any more. */
  close(): void {
    this.#hasEnded = true;
    this.#rewrite?.cancel();
    this.feed.destroy();
    this.history.close();
    this.#runner.abort(new Error('the server ends'));
    this.#lock.release();
  }

  facts(): AppendOnlyFacts {
    const { feed } = this;
    const { startedMs, startedCount, failuresInRow, lastTookS } = this.#rules;
    const isRewriting = this.#rewrite !== null;
    const runningMs = this.#parts.host.time.monotonicMs() - startedMs;
    return {
      isRewriting: isRewriting || (this.#isRewriteWanted && this.#mayRewrite),
      isRewriteScheduled: !isRewriting && (this.#isRewriteWanted || this.#lacksBase),
      lastRewriteTookS: lastTookS,
      currentRewriteS: isRewriting ? Math.floor(runningMs / 1000) : -1,
      rewrittenBytes: this.#rewrite?.writtenBytes ?? 0,
      lastRewriteOk: failuresInRow === 0,
      rewrites: startedCount,
      consecutiveRewriteFailures: failuresInRow,
      sizeBytes: this.#sizeBytes,
      baseSizeBytes: this.#baseSizeBytes,
      waitingBytes: feed.appender?.unwrittenBytes ?? 0,
      bufferBytes: feed.unsyncedBytes,
      pendingFsyncs: Number(feed.appender?.isSyncing ?? false),
      delayedFsyncs: feed.delayedCount,
      failedInLoad: this.#failedInLoad,
    };
  }
}

// The files that rewrites have replaced: how long they stay, and how `slotmesh rewind` reads them.
//
// A generation is a base with the incremental files that continue it. The oldest ones go when they are too old, when they take more
// than their share of the disk, or when the disk has too little room for the next rewrite. During a whole rewind all of them stay.
// For its undo, and while a rewind of some keys is unfinished, they go only for that room.

import type { AofFile } from '@slotmesh/aof';
import type { CommandProcessor, HistoryPort } from '@slotmesh/commands/internal';
import { keyForSlot, SLOT_COUNT } from '@slotmesh/crc16-slots';
import { runTask } from '@slotmesh/machine/internal';
import type { InfoField } from '@slotmesh/metrics';
import { KEEP_PREFIX } from '@slotmesh/operator/internal';
import { latin1Bytes } from '@slotmesh/resp/internal';
import type { Config } from '../../config/config.ts';
import { fileFailureText } from '../../runtime/error-text.ts';
import type { FolderEntry, Host, Log } from '../../runtime/host.ts';
import { BaseAges } from './base-ages.ts';
import { Downloads } from './downloads.ts';
import { type Folder, isIncremental } from './folder.ts';
import type { Steps } from './steps.ts';

/** Between two searches for files that are no longer kept. A shorter time applies where the disk says how full it is. */
const INTERVAL_MS = 10_000;
const WATCHED_INTERVAL_MS = 1000;
/** Room for the writes between two searches, beside that for a new base. A small disk keeps a share free. */
const RESERVE_BYTES: number = 256 * 1024 * 1024;
const RESERVE_SHARE = 0.1;
/** After a rewind the history stays this long for its undo, unless the disk is nearly full. */
const UNDO_MS = 3_600_000;
const NO_SUCH_FILE = 'ERR The history has no such file';

export interface HistoryParts {
  readonly host: Host;
  readonly config: Config;
  readonly log: Log;
  readonly processor: () => CommandProcessor;
  /** Null while the files do not have this node's data. */
  readonly folder: () => Folder | null;
  /** The files have every write so far. */
  readonly isComplete: () => boolean;
  /** Why a write to the files has failed, or null. */
  readonly failure: () => string | null;
}

function reserveOf({ totalBytes }: { readonly totalBytes: number }): number {
  return Math.min(RESERVE_BYTES, RESERVE_SHARE * totalBytes);
}

export class History implements HistoryPort {
  /** When {@link prune} is due, on the monotonic clock. */
  dueMs = 0;
  readonly #parts: HistoryParts;
  readonly #downloads: Downloads;
  readonly #ages: BaseAges;
  /** The base at the last beat. */
  #base: AofFile | null = null;
  #keptUntilMs: number = Number.NEGATIVE_INFINITY;
  /** Where the key of an unfinished rewind was found last. */
  #keepSlot = 0;

  constructor(parts: HistoryParts) {
    this.#parts = parts;
    this.#downloads = new Downloads(parts.host);
    this.#ages = new BaseAges(parts.host.time);
  }

  /** To be called at each beat. */
  tick(): void {
    const { host, processor, folder: current } = this.#parts;
    const folder = current();
    if (folder !== null && folder.manifest.base !== this.#base) this.#basesOf(folder);
    if (processor().dataset.importState.isRewinding)
      this.#keptUntilMs = host.time.monotonicMs() + UNDO_MS;
  }

  /** The operator's new limit also ends the wait for an undo. */
  limitChanged(): void {
    this.dueMs = 0;
    this.#keptUntilMs = Number.NEGATIVE_INFINITY;
  }

  close(): void {
    this.#downloads.close();
  }

  *prune(folder: Folder): Steps {
    const { host, config, log, processor } = this.#parts;
    const isWatched = host.files.folders?.space !== undefined;
    this.dueMs = host.time.monotonicMs() + (isWatched ? WATCHED_INTERVAL_MS : INTERVAL_MS);
    this.tick();
    if (config.isOn('aof-disable-auto-gc') || processor().dataset.importState.isRewinding) return;
    // Data that are still loading may lack the key of an unfinished rewind.
    if (processor().availability.isLoading) return;
    try {
      // The search for the key costs more than the search for files.
      const isKept =
        host.time.monotonicMs() < this.#keptUntilMs ||
        (this.#obsolete(folder, false).length > 0 && this.#hasKeepKey());
      const files = this.#obsolete(folder, isKept);
      if (files.length > (isKept ? 0 : this.#tooOld(folder).length))
        log.notice(
          'The oldest history of the append-only file goes early, to keep room on the disk',
        );
      for (const { name } of files) this.#downloads.forget(folder.pathOf(name));
      yield* folder.removeHistory(files);
    } catch (error) {
      log.warning(`Can't remove the history files in ${folder.path}: ${fileFailureText(error)}`);
    }
  }

  /** An unfinished rewind of some keys has a key in one slot of each shard. The key expires if nobody finishes the rewind. */
  #hasKeepKey(): boolean {
    const [database] = this.#parts.processor().dataset.databases;
    for (let i = 0; i < SLOT_COUNT; i++) {
      const slot = (this.#keepSlot + i) % SLOT_COUNT;
      if (database.countInSlot(slot) === 0) continue;
      const key = latin1Bytes(keyForSlot(slot, KEEP_PREFIX));
      // At the time 0 no key has expired, so the lookup deletes nothing.
      if (!database.find(slot, key, 0, key.length, 0)) continue;
      this.#keepSlot = slot;
      return true;
    }
    return false;
  }

  /** `isKept`: neither the age nor the share of the disk counts. */
  #obsolete(folder: Folder, isKept: boolean): AofFile[] {
    const { host, config, failure } = this.#parts;
    const old = isKept ? [] : this.#tooOld(folder);
    const { base, incrementals, history } = folder.manifest;
    const space = old.length < history.length ? host.files.folders?.space?.(folder.path) : null;
    if (!space) return old;
    const entries = this.#entriesOf(folder);
    const bytesOf = (files: readonly (AofFile | null)[]): number =>
      files.reduce((sum, one) => sum + (entries.get(one?.name ?? '')?.sizeBytes ?? 0), 0);
    const neededBytes = bytesOf([base, ...incrementals]) + reserveOf(space);
    const share = isKept ? 1 : config.number('slotmesh-aof-history-disk-percent') / 100;
    const roomBytes = bytesOf(history) + space.freeBytes - neededBytes;
    const bytesMax = Math.min(share * space.totalBytes, roomBytes);
    // The list is sorted from new to old, and each base follows the incremental files that continue it.
    let count = history.length - old.length;
    // A quota may be used up although the disk has room.
    for (let mustDrop = /space|quota/i.test(failure() ?? ''); count > 0; mustDrop = false) {
      if (!mustDrop && bytesOf(history.slice(0, count)) <= bytesMax) break;
      for (count--; count > 0 && isIncremental(history[count - 1]); ) count--;
    }
    return history.slice(count);
  }

  get #keptMs(): number {
    return 1000 * this.#parts.config.number('slotmesh-aof-history-seconds');
  }

  /** The history files that no time within the limit needs: a base that was complete before then has replaced them. */
  #tooOld(folder: Folder): AofFile[] {
    const { base, history } = folder.manifest;
    if (this.#keptMs === 0) return [...history];
    const oldestNeeded = this.#basesOf(folder).find(({ ageMs }) => ageMs >= this.#keptMs)?.file;
    if (oldestNeeded === undefined) return [];
    return history.slice([base, ...history].indexOf(oldestNeeded));
  }

  /** The newest first. */
  #basesOf(folder: Folder): { file: AofFile; ageMs: number }[] {
    const { base, history } = folder.manifest;
    this.#base = base;
    const bases = [
      ...(base === null ? [] : [base]),
      ...history.filter((one) => !isIncremental(one)),
    ];
    const datesOf = (): Map<string, number> =>
      new Map([...this.#entriesOf(folder)].map(([name, { modifiedMs }]) => [name, modifiedMs]));
    const ages = this.#ages.of(
      bases.map(({ name }) => name),
      datesOf,
      this.#keptMs,
    );
    return bases.map((file, i) => ({ file, ageMs: ages[i] }));
  }

  #entriesOf(folder: Folder): Map<string, FolderEntry> {
    try {
      return new Map(
        this.#parts.host.files.folders?.list(folder.path)?.map((one) => [one.name, one]),
      );
    } catch {
      return new Map();
    }
  }

  // ---- what commands ask -------------------------------------------------------------------------------------------

  describe(): string {
    const { host, folder: current, isComplete } = this.#parts;
    const folder = current();
    const space = folder && host.files.folders?.space?.(folder.path);
    return JSON.stringify({
      nowMs: Math.floor(host.time.wallMs()),
      isComplete: isComplete(),
      manifest: folder?.manifest ?? null,
      files: folder === null ? [] : [...this.#entriesOf(folder).values()],
      freeBytes: space?.freeBytes ?? null,
      reserveBytes: space ? reserveOf(space) : null,
    });
  }

  read(name: string, offset: number, done: (result: Uint8Array | string) => void): void {
    const folder = this.#parts.folder();
    const { base, incrementals = [], history = [] } = folder?.manifest ?? {};
    if (folder === null || ![base, ...incrementals, ...history].some((one) => one?.name === name)) {
      done(NO_SUCH_FILE);
      return;
    }
    runTask(
      this.#downloads.read(folder.pathOf(name), offset),
      (wait, resume) => wait(resume),
      (bytes) => done(bytes ?? NO_SUCH_FILE),
      (error) => done(`ERR ${fileFailureText(error)}`),
    );
  }

  fields(): InfoField[] {
    const { host, config, folder: current } = this.#parts;
    const folder = current();
    const limit: InfoField = [
      'aof_history_limit_seconds',
      config.number('slotmesh-aof-history-seconds'),
    ];
    if (folder === null) return [limit];
    const { base, history } = folder.manifest;
    const entries = this.#entriesOf(folder);
    const nowMs = host.time.wallMs();
    const oldestMs = entries.get((history.at(-1) ?? base)?.name ?? '')?.modifiedMs ?? nowMs;
    return [
      limit,
      ['aof_history_seconds', Math.max(0, Math.floor((nowMs - oldestMs) / 1000))],
      [
        'aof_history_bytes',
        history.reduce((sum, { name }) => sum + (entries.get(name)?.sizeBytes ?? 0), 0),
      ],
    ];
  }
}

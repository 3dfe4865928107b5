// The folder of the append-only file: its manifest, the names of its files, and the deletion of those that a rewrite has replaced.

import { type AofFile, formatManifest, type Manifest, parseManifest } from '@slotmesh/aof';
import type { Config } from '../../config/config.ts';
import { fileFailureText } from '../../runtime/error-text.ts';
import type { AppendFile, ByteSource, HostFiles, HostFolders, Log } from '../../runtime/host.ts';
import { removeLeftovers } from '../../runtime/leftovers.ts';
import { type Steps, waitFor } from './steps.ts';

const EMPTY: Manifest = { base: null, incrementals: [], history: [] };
const INCREMENTAL = '.incr.aof';
/** What follows `appendfilename` in the name of a base or an incremental file. */
const SUFFIX = /^\.(\d+)\.(base\.rdb|base\.aof|incr\.aof)$/;

export const isIncremental = ({ name }: AofFile): boolean => name.endsWith(INCREMENTAL);

export class Folder {
  readonly path: string;
  readonly manifestPath: string;
  /** `appendfilename`, and the path that it had as a single file, before Redis 7.0. */
  readonly stem: string;
  readonly singlePath: string;
  /** Without files until one is read or saved. */
  manifest: Manifest = EMPTY;
  readonly #files: HostFiles;
  readonly #folders: HostFolders;
  /** A manifest that was only read may be a rename that a loss of power undoes. */
  #isDurable = false;

  constructor(files: HostFiles, config: Config) {
    if (files.folders === undefined) throw new Error('this host cannot append to files');
    this.#files = files;
    this.#folders = files.folders;
    this.stem = config.text('appendfilename');
    this.path = files.resolve(config.text('dir'), config.text('appenddirname'));
    this.singlePath = files.resolve(config.text('dir'), this.stem);
    this.manifestPath = this.pathOf(`${this.stem}.manifest`);
  }

  pathOf(name: string): string {
    return this.#files.resolve(this.path, name);
  }

  exists(path: string): boolean {
    const file = this.#files.open(path);
    file?.close();
    return file !== null;
  }

  /** Returns false if there is no manifest. */
  readManifest(): boolean {
    try {
      const bytes = this.#files.read(this.manifestPath);
      this.manifest = bytes === null ? EMPTY : parseManifest(bytes);
      return bytes !== null;
    } catch (error) {
      throw new Error(`Can't read ${this.manifestPath}: ${fileFailureText(error)}`);
    }
  }

  *saveManifest(manifest: Manifest): Steps {
    yield* this.replace(this.manifestPath, formatManifest(manifest));
    this.manifest = manifest;
    this.#isDurable = true;
  }

  /** The files that have the names of bases and incremental files, whether the manifest lists them or not. */
  dataFiles(): AofFile[] {
    return (this.#folders.list(this.path) ?? []).flatMap(({ name }) => {
      const match = name.startsWith(this.stem) ? SUFFIX.exec(name.slice(this.stem.length)) : null;
      return match === null ? [] : [{ name, sequence: Number(match[1]) }];
    });
  }

  /** The path of a file that a start would need and not find. Null if there is none, or if the folder cannot be read. */
  missingFile(): string | null {
    const { base, incrementals } = this.manifest;
    const needed = [...(base === null ? [] : [base]), ...incrementals].map(({ name }) =>
      this.pathOf(name),
    );
    try {
      const present = (this.#folders.list(this.path) ?? []).map(({ name }) => this.pathOf(name));
      return [this.manifestPath, ...needed].find((path) => !present.includes(path)) ?? null;
    } catch {
      return null;
    }
  }

  /** The files with bytes that a start has cut off before that time. */
  cutsBefore(timeMs: number): string[] {
    return (this.#folders.list(this.path) ?? [])
      .map(({ name }) => name)
      .filter(
        (name) =>
          name.startsWith(`${this.stem}.`) && Number(/\.cut-\d+-(\d+)$/.exec(name)?.[1]) < timeMs,
      );
  }

  nextBase(isRdb: boolean): AofFile {
    return this.#next(this.manifest.base?.sequence ?? 0, isRdb ? '.base.rdb' : '.base.aof');
  }

  nextIncremental(): AofFile {
    const { incrementals, history } = this.manifest;
    const used = [...incrementals, ...history.filter(isIncremental)];
    return this.#next(Math.max(0, ...used.map(({ sequence }) => sequence)), INCREMENTAL);
  }

  #next(last: number, suffix: string): AofFile {
    const { base, incrementals, history } = this.manifest;
    const name = `${this.stem}.${last + 1}${suffix}`;
    const isTaken = [base, ...incrementals, ...history].some((one) => one?.name === name);
    return isTaken ? this.#next(last + 1, suffix) : { name, sequence: last + 1 };
  }

  // ---- operations --------------------------------------------------------------------------------------------------

  /** Deletes the temporary files that killed processes have left. One may be as large as a base. To be called while none is written. */
  removeLeftovers(log: Log): void {
    removeLeftovers(this.#files, log, this.path, this.stem);
  }

  *create(): Steps {
    yield* waitFor((done) => this.#folders.create(this.path, done));
  }

  *replace(path: string, content: Uint8Array | ByteSource): Steps {
    yield* waitFor((done) => this.#files.replace(path, content, done));
  }

  *move(from: string, to: string): Steps {
    yield* waitFor((done) => this.#folders.move(from, to, done));
  }

  *remove(name: string): Steps {
    yield* waitFor((done) => this.#folders.remove(this.pathOf(name), done));
  }

  *openAppend(path: string, keepBytes: number): Steps<AppendFile> {
    let opened: AppendFile | null = null;
    let isWanted = true;
    try {
      yield* waitFor((done) =>
        this.#folders.openAppend(path, keepBytes, (file, failure) => {
          if (!isWanted) file?.close();
          opened = file;
          done(failure);
        }),
      );
    } finally {
      isWanted = false;
    }
    return opened as unknown as AppendFile;
  }

  // ---- history -----------------------------------------------------------------------------------------------------

  /** Deletes history files, and then their lines. So a crash leaves no file that the manifest has forgotten. */
  *removeHistory(files: readonly AofFile[]): Steps {
    if (files.length === 0) return;
    if (!this.#isDurable) yield* this.saveManifest(this.manifest);
    const { base, incrementals, history } = this.manifest;
    const needed = new Set([base, ...incrementals].map((one) => one?.name));
    for (const { name } of files) if (!needed.has(name)) yield* this.remove(name);
    const rest = history.filter((one) => !files.includes(one));
    yield* this.saveManifest({ base, incrementals, history: rest });
  }
}

// Finds the append-only files that a path means, and opens them. They are all opened at once, and read only as far as they reached
// then. So a running server may append, rewrite and delete meanwhile.

import {
  closeSync,
  existsSync,
  fstatSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  statSync,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { AofError, type AofFiles, type Manifest, parseManifest } from '@slotmesh/aof';

/** The default of `appenddirname`. */
export const DEFAULT_FOLDER = 'appendonlydir';
/** The default of `appendfilename`. */
export const DEFAULT_STEM = 'appendonly.aof';
/** The name of a base or an incremental file. */
export const PART: RegExp = /\.\d+\.(base\.rdb|base\.aof|incr\.aof)$/;
const MANIFEST = '.manifest';
const CHUNK_BYTES: number = 1024 * 1024;
/** A rewrite may end between reading the manifest and opening its files. */
const ATTEMPTS_MAX = 10;

/** The files cannot be found or read. The message is the line to print. */
export class SourceError extends Error {
  override readonly name = 'SourceError';
  readonly isDamage: boolean;

  constructor(message: string, { isDamage = false }: { readonly isDamage?: boolean } = {}) {
    super(message);
    this.isDamage = isDamage;
  }
}

/** A manifest or a single file. */
export interface Location {
  readonly path: string;
  readonly isSingle: boolean;
  /** `appenddirname`, if the path was that of a server's `dir`. */
  readonly folderName: string | null;
}

/** Their paths. */
export function manifestsIn(folder: string): string[] {
  // Redis writes a new manifest under the prefix `temp-`.
  const isManifest = (name: string) => name.endsWith(MANIFEST) && !name.startsWith('temp-');
  return namesIn(folder)
    .filter(isManifest)
    .map((name) => join(folder, name));
}

/** None for a file, or for a folder such as lost+found. */
export function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}

/** Takes a file, a manifest, its folder, or a server's `dir`. @throws SourceError */
export function locate(given: string): Location {
  const path = resolve(given);
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) throw new SourceError(`${path} does not exist`);
  if (stats.isFile()) return { path, isSingle: !path.endsWith(MANIFEST), folderName: null };
  const usual = join(path, DEFAULT_FOLDER);
  const inner = readdirSync(path).map((name) => join(path, name));
  for (const folders of existsSync(usual) ? [[path], [usual]] : [[path], inner]) {
    const [manifest, ...others] = folders.flatMap(manifestsIn);
    if (others.length > 0) {
      const all = [manifest, ...others].join(', ');
      throw new SourceError(`${path} has several manifests. Name one of ${all}`);
    }
    if (manifest === undefined) continue;
    const folderName = dirname(manifest) === path ? null : basename(dirname(manifest));
    return { path: manifest, isSingle: false, folderName };
  }
  const single = join(path, DEFAULT_STEM);
  if (existsSync(single)) return { path: single, isSingle: true, folderName: null };
  const orphaned = [path, usual].find((folder) => namesIn(folder).some((name) => PART.test(name)));
  if (orphaned === undefined) throw new SourceError(`${path} has no append-only file`);
  throw new SourceError(
    `${orphaned} has no manifest. Write ${DEFAULT_STEM}${MANIFEST} with a line "file NAME seq N type b" for the newest base, and one with "type i" for each incremental file that continues it`,
    { isDamage: true },
  );
}

/** Open files. The caller closes them. */
export class Source implements AofFiles {
  readonly manifest: Manifest;
  /** `appendfilename`. */
  readonly stem: string;
  /** The permissions for copies: others get no more than any of the files gives them. */
  mode = 0o666;
  readonly #open = new Map<string, { readonly descriptor: number; readonly sizeBytes: number }>();

  /** A single file is listed as a base, under `singleName`. */
  constructor({ path, isSingle }: Location, singleName: string = basename(path)) {
    this.stem = isSingle ? singleName : basename(path, MANIFEST);
    try {
      if (isSingle) this.#add(singleName, path);
      this.manifest = isSingle
        ? { base: { name: singleName, sequence: 1 }, incrementals: [], history: [] }
        : this.#openListed(path);
    } catch (error) {
      this.close();
      if (!(error instanceof AofError)) throw error;
      throw new SourceError(
        `${path}: ${error.message}. A start would be refused until it is corrected`,
        { isDamage: true },
      );
    }
  }

  #openListed(path: string): Manifest {
    const folder = dirname(path);
    for (let attempt = 1; ; attempt++) {
      const bytes = readFileSync(path);
      const manifest = parseManifest(bytes);
      const { base, incrementals, history } = manifest;
      for (const { name } of [...history, ...(base === null ? [] : [base]), ...incrementals]) {
        this.#add(name, join(folder, name));
      }
      // An upgrade from a single file writes the manifest first, and may have ended before it moved the file.
      if (base?.name === this.stem && incrementals.length === 0) {
        this.#add(base.name, join(folder, '..', base.name));
      }
      if (attempt === ATTEMPTS_MAX || bytes.equals(readFileSync(path))) return manifest;
      this.close();
    }
  }

  #add(name: string, path: string): void {
    if (this.#open.has(name)) return;
    try {
      const descriptor = openSync(path, 'r');
      const { size, mode } = fstatSync(descriptor);
      this.#open.set(name, { descriptor, sizeBytes: size });
      this.mode &= mode | 0o600;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    }
  }

  sizeOf(name: string): number | null {
    return this.#open.get(name)?.sizeBytes ?? null;
  }

  *read(name: string, start: number, end: number): Generator<Uint8Array> {
    const file = this.#open.get(name);
    if (file === undefined) return;
    const buffer = new Uint8Array(Math.min(CHUNK_BYTES, end - start));
    for (let at = start; at < end; ) {
      const length = readSync(file.descriptor, buffer, 0, Math.min(buffer.length, end - at), at);
      if (length === 0) {
        throw new SourceError(`${name} was cut while it was read. Try again`);
      }
      yield buffer.subarray(0, length);
      at += length;
    }
  }

  close(): void {
    for (const { descriptor } of this.#open.values()) closeSync(descriptor);
    this.#open.clear();
  }
}

// The files of an import. It reads them several times, and gets the same bytes each time or an error.

import { createHash } from 'node:crypto';
import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { crc32, type Manifest } from '@slotmesh/aof';
import { ImportError, type ImportFile, type OpenFiles } from '@slotmesh/operator/internal';
import { concatBytes } from '@slotmesh/resp/internal';
import { type Omission, omissionOf } from '../aof-neighbours.ts';
import { locate, Source, SourceError } from '../aof-source.ts';

const BLOCK_BYTES = 256 * 1024;
const SOURCES = '--from takes a URL, host:port, an RDB file, or an append-only file or folder';

export function importFile(path: string): ImportFile {
  return { path, open: () => new CheckedFiles(path) };
}

class CheckedFiles implements OpenFiles {
  readonly name: string;
  readonly manifest: Manifest;
  readonly isSingle: boolean;
  readonly omission: Omission | null;
  readonly #path: string;
  readonly #source: Source;
  /** Of each block of each file, from its first read. */
  readonly #checksums = new Map<string, number[]>();

  constructor(path: string) {
    this.#path = path;
    if (!existsSync(path)) {
      // Any other text may be a mistyped address with a password.
      const shown = /^(\.{0,2}\/[^:@=]*|[\w./-]+\.(rdb|aof))$/.test(path) ? path : 'the source';
      throw new ImportError('REFUSED', `${shown} is no server and no file (ENOENT). ${SOURCES}`);
    }
    const location = guarded(() => locate(path), `. ${SOURCES}`);
    this.omission = guarded(() => omissionOf(location));
    this.#source = guarded(() => new Source(location));
    this.manifest = this.#source.manifest;
    this.isSingle = location.isSingle;
    try {
      guarded(() => refuseNewerRdb(path, location.path, this.manifest));
      this.name = `${basename(location.path)} (SHA-256 ${this.#hash().slice(0, 16)})`;
    } catch (error) {
      this.close();
      throw error;
    }
  }

  sizeOf(name: string): number | null {
    return this.#source.sizeOf(name);
  }

  *read(name: string, start: number, end: number): Generator<Uint8Array> {
    const checksums = this.#checksums.get(name) ?? [];
    this.#checksums.set(name, checksums);
    for (let i = Math.floor(start / BLOCK_BYTES); Math.max(start, i * BLOCK_BYTES) < end; i++) {
      const at = i * BLOCK_BYTES;
      const chunks = this.#source.read(name, at, Math.min(at + BLOCK_BYTES, this.sizeOf(name)!));
      const block = guarded(() => concatBytes(Array.from(chunks, (chunk) => chunk.slice())));
      const checksum = crc32(0, block);
      checksums[i] ??= checksum;
      if (checksums[i] !== checksum) throw this.#changed();
      yield block.subarray(Math.max(0, start - at), end - at);
    }
  }

  requireUnchanged(): void {
    const now = new CheckedFiles(this.#path);
    now.close();
    if (now.name !== this.name || now.omission?.isCertain) throw this.#changed();
  }

  close(): void {
    this.#source.close();
  }

  #hash(): string {
    const hash = createHash('sha256');
    const { base, incrementals } = this.manifest;
    for (const { name } of base === null ? incrementals : [base, ...incrementals]) {
      const sizeBytes = this.sizeOf(name) ?? 0;
      if (!this.isSingle) hash.update(`${sizeBytes}\n`);
      for (const chunk of this.read(name, 0, sizeBytes)) hash.update(chunk);
    }
    return hash.digest('hex');
  }

  #changed(): ImportError {
    const advice = 'Stop its server, or import a copy. The next run starts over';
    return new ImportError(
      'IMPORT_FAILED',
      `${this.#path} has changed during the import. ${advice}`,
    );
  }
}

/** A server leaves its append-only files behind when they are turned off, so in its folder they may be stale. */
function refuseNewerRdb(given: string, chosen: string, { base, incrementals }: Manifest): void {
  if (!statSync(given).isDirectory()) return;
  const timeOf = (path: string) => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const last = incrementals.at(-1) ?? base;
  const writtenMs = timeOf(last === null ? chosen : join(dirname(chosen), last.name));
  const files = readdirSync(given).filter((name) => /(?<!\.base)\.rdb$/.test(name));
  const newer = files.map((name) => join(given, name)).find((path) => timeOf(path) > writtenMs);
  if (newer === undefined) return;
  throw new SourceError(
    `${newer} is newer than the append-only file. Give either it or ${chosen} in --from`,
  );
}

function guarded<T>(act: () => T, advice = ''): T {
  try {
    return act();
  } catch (error) {
    if (!(error instanceof SourceError || (error instanceof Error && 'syscall' in error)))
      throw error;
    throw new ImportError('REFUSED', error.message + advice);
  }
}

// What a save of a table of definitions writes. A small file is replaced. A large one gets the changes appended, and is replaced when
// these have doubled it. So a change writes about as many bytes in a large table as in a small one. formats.ts has the format.

import type { FileFailure, HostFiles } from '../../runtime/host.ts';
import type { Appendix, FileOwner } from '../../runtime/replaced-file.ts';
import type { EntryTable, TableMark } from './entries.ts';
import { formatChanges, formatFile, hasAppendedSaves } from './formats.ts';

/** Up to this size, replacing a file costs no more than appending to it. */
const SMALL_FILE_BYTES: number = 4 * 1024;

export interface TableFileParts {
  readonly files: HostFiles;
  readonly path: string;
  readonly table: EntryTable;
  readonly saved: (mark: TableMark) => void;
  readonly failed: (failure: FileFailure) => void;
}

export class TableFile implements FileOwner {
  readonly #parts: TableFileParts;
  /** The table at the start of the latest write. */
  #written: TableMark;
  /** The size when the file was last replaced. 0 after a start or a failure, when the file may end with an incomplete line. */
  #replacedBytes = 0;
  #appendedBytes = 0;
  #isStopping = false;

  constructor(parts: TableFileParts) {
    this.#parts = parts;
    this.#written = parts.table.mark;
  }

  content(): Uint8Array {
    const { table } = this.#parts;
    const bytes = formatFile(table.all());
    this.#written = table.mark;
    this.#replacedBytes = bytes.length;
    this.#appendedBytes = 0;
    return bytes;
  }

  appendix(): Appendix | null {
    const { table } = this.#parts;
    if (this.#isStopping || this.#replacedBytes <= SMALL_FILE_BYTES) return null;
    const names = table.namesSince(this.#written.revision);
    const offset = this.#replacedBytes + this.#appendedBytes;
    // The file may have been deleted or replaced meanwhile.
    if (names === null || this.#sizeOnDisk() !== offset) return null;
    const bytes = formatChanges(Array.from(names, (name) => table.get(name) ?? name));
    if (this.#appendedBytes + bytes.length > this.#replacedBytes) return null;
    this.#written = table.mark;
    this.#appendedBytes += bytes.length;
    return { offset, bytes };
  }

  saved(): void {
    this.#parts.saved(this.#written);
  }

  failed(failure: FileFailure): void {
    this.#replacedBytes = 0;
    this.#parts.failed(failure);
  }

  /** For a clean stop, which leaves a file that every release reads. Returns whether that takes another save. */
  stopAppending(): boolean {
    const { files, path } = this.#parts;
    this.#isStopping = true;
    try {
      return this.#appendedBytes > 0 || hasAppendedSaves(files.read(path) ?? new Uint8Array(0));
    } catch {
      return false;
    }
  }

  #sizeOnDisk(): number | null {
    try {
      const reader = this.#parts.files.open(this.#parts.path);
      reader?.close();
      return reader?.sizeBytes ?? null;
    } catch {
      return null;
    }
  }
}

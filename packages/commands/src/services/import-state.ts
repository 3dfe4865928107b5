// The record of `slotmesh import` on this node. It belongs to the data: replicas, RDB files and the append-only file have it at the same
// point as the keys that it describes. So a successor or a restarted node knows exactly where the import has to continue.

import type { Arguments } from '@slotmesh/resp';
import { type ImportRecord, parseImportRecord, rewindOf } from '@slotmesh/slot-migration/internal';
import { latin1Of } from '../bytes/bytes.ts';
import { CommandBuffer } from '../bytes/command-buffer.ts';

/** The auxiliary field of an RDB file, and the first word of a note. */
export const IMPORT_RECORD_FIELD = 'slotmesh-import';
const NOTE_HEAD = `${IMPORT_RECORD_FIELD} `;

/** A snapshot or a stream that is arriving. */
export interface ImportTransfer {
  close(): void;
}

export class ImportState {
  /** Empty if there is no record. */
  text = '';
  /** Null also if this release cannot read the text. */
  record: ImportRecord | null = null;
  /** The data are incomplete: clients get no key, and no key expires or is evicted. */
  isActive = false;
  /** Imports that have finished or were aborted, also in the files that were loaded. */
  endedCount = 0;
  /** By the number of their part. They are in the memory of the primary only. */
  readonly transfers: Map<number, ImportTransfer> = new Map();
  readonly #activeChanged: () => void;

  constructor(activeChanged: () => void) {
    this.#activeChanged = activeChanged;
  }

  /** The import that is under way is a rewind. @internal */
  get isRewinding(): boolean {
    return this.isActive && rewindOf(this.record) !== null;
  }

  set(text: string): void {
    const wasActive = this.isActive;
    this.text = text;
    this.record = text === '' ? null : parseImportRecord(text);
    this.isActive = text !== '' && this.record?.state !== 'done';
    if (wasActive && !this.isActive) this.endedCount++;
    if (this.isActive !== wasActive) this.#activeChanged();
  }

  /** Takes the record if the message of this ECHO is a note. Returns whether it is one. */
  readNote(args: Arguments): boolean {
    const message = latin1Of(args, 1);
    if (!message.startsWith(NOTE_HEAD)) return false;
    this.set(message.slice(NOTE_HEAD.length));
    return true;
  }

  closeTransfer(part: number): void {
    this.transfers.get(part)?.close();
    this.transfers.delete(part);
  }

  closeTransfers(): void {
    for (const part of this.transfers.keys()) this.closeTransfer(part);
  }
}

/** Whether the text of a record belongs to incomplete data. */
export function isUnfinished(text: string): boolean {
  return text !== '' && parseImportRecord(text)?.state !== 'done';
}

/**
 * The record as a command for replicas and the append-only file. Older releases and other servers must refuse incomplete data, so those
 * get a command that they lack. The end of an import is an ECHO, which they skip.
 */
export function importRecordNote(text: string): Arguments {
  const command = new CommandBuffer();
  return isUnfinished(text)
    ? command.begin('CLUSTER').word('IMPORT').word('RECORD').word(text)
    : command.begin('ECHO').word(NOTE_HEAD + text);
}

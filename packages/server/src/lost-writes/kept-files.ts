// The files of lost writes in `dir`. Their names say all that a list needs, so no file is opened for it:
//
//   dump.rdb.set-aside-OFFSET-ID.from-FORK.COUNT-writes.aof   the commands after the fork
//   dump.rdb.set-aside-OFFSET-ID.COUNT-keys.rdb               a whole copy
//   dump.rdb.set-aside-OFFSET-ID                              a whole copy of release 0.5.0

import type { LostWritesFile } from '@slotmesh/commands/internal';
import type { FolderEntry } from '../runtime/host.ts';

const SUFFIX = /^-(\d+-\w{1,8})(?:\.from-(\d+)\.(\d+)-writes\.aof|\.(\d+)-keys\.rdb)?$/;
/** What `auto` allows beside the files that it always keeps. */
const AUTO_BYTES_MAX: number = 2 ** 30;

/** What a node has given up: this many commands after a fork, or a copy with this many keys. */
export type Loss =
  | { readonly kind: 'commands'; readonly count: number; readonly forkOffset: number }
  | { readonly kind: 'copy'; readonly count: number };

export interface KeptFile extends LostWritesFile {
  /** `OFFSET-ID` of the last write. */
  readonly position: string;
}

/** `stem` is `<dbfilename>.set-aside`. */
export function fileName(stem: string, position: string, loss: Loss): string {
  return loss.kind === 'copy'
    ? `${stem}-${position}.${loss.count}-keys.rdb`
    : `${stem}-${position}.from-${loss.forkOffset}.${loss.count}-writes.aof`;
}

/** Null unless this is the name of such a file. No path is. */
export function matchName(stem: string, name: string): RegExpExecArray | null {
  return name.startsWith(stem) ? SUFFIX.exec(name.slice(stem.length)) : null;
}

/** The oldest first. */
export function keptFiles(stem: string, entries: readonly FolderEntry[]): KeptFile[] {
  const number = (text?: string) => (text === undefined ? null : Number(text));
  const files = entries.flatMap((entry) => {
    const match = matchName(stem, entry.name);
    if (match === null) return [];
    const [, position, fork, writes, keys] = match;
    return [{ ...entry, position, forkOffset: number(fork), count: number(writes ?? keys) }];
  });
  return files.sort((a, b) => a.modifiedMs - b.modifiedMs);
}

/** The files that have to go. `files` has the oldest first. */
export function beyondBound(files: readonly KeptFile[], bound: number | 'auto'): KeptFile[] {
  if (bound === 'auto') {
    const ours = files.filter(({ count }) => count !== null);
    const newestCopy = ours.findLast(({ forkOffset }) => forkOffset === null);
    const older = ours.slice(0, -1).filter((file) => file !== newestCopy);
    return beyondBound(older, AUTO_BYTES_MAX);
  }
  let bytes = files.reduce((sum, file) => sum + file.sizeBytes, 0);
  let count = 0;
  while (bytes > bound) bytes -= files[count++].sizeBytes;
  return files.slice(0, count);
}

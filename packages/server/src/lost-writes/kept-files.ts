// The files of lost writes in `dir`. Their names say all that a list needs, so no file is opened for it:
//
//   dump.rdb.lost-OFFSET-ID.from-FORK.COUNT-writes.aof        the commands after the fork
//   dump.rdb.set-aside-OFFSET-ID.COUNT-keys.rdb               a whole copy
//   dump.rdb.set-aside-OFFSET-ID.COUNT-keys.extra.rdb         a whole copy whose lost writes are saved as commands too
//   dump.rdb.set-aside-OFFSET-ID                              a whole copy of release 0.5.0
//
// Programs for 0.5.0 load every `set-aside-*` as an RDB file, so commands have another name.

import type { LostWritesFile } from '@slotmesh/commands/internal';
import type { FolderEntry } from '../runtime/host.ts';

const SUFFIX =
  /^\.(?:set-aside|lost(?=.*\.aof$))-(\d+-\w{1,8})(?:\.from-(\d+)\.(\d+)-writes\.aof|\.(\d+)-keys(?:\.extra)?\.rdb)?$/;
const EXTRA = '.extra.rdb';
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

/** `stem` is `dbfilename`. */
export function fileName(stem: string, position: string, loss: Loss): string {
  return loss.kind === 'copy'
    ? `${stem}.set-aside-${position}.${loss.count}-keys.rdb`
    : `${stem}.lost-${position}.from-${loss.forkOffset}.${loss.count}-writes.aof`;
}

export function extraCopyName(stem: string, position: string, keyCount: number): string {
  return `${stem}.set-aside-${position}.${keyCount}-keys${EXTRA}`;
}

export function isExtraCopy({ name }: KeptFile): boolean {
  return name.endsWith(EXTRA);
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

/** The files that have to go: extra copies, and then the oldest. `files` has the oldest first. */
export function beyondBound(files: readonly KeptFile[], bound: number | 'auto'): KeptFile[] {
  if (bound === 'auto') {
    const ours = files.filter(({ count }) => count !== null);
    const newestCopy = ours.findLast((file) => file.forkOffset === null && !isExtraCopy(file));
    const older = ours.filter(
      (file) => file !== newestCopy && file.position !== ours.at(-1)?.position,
    );
    return beyondBound(older, AUTO_BYTES_MAX);
  }
  let bytes = files.reduce((sum, file) => sum + file.sizeBytes, 0);
  let count = 0;
  const queue = [...files].sort((a, b) => Number(isExtraCopy(b)) - Number(isExtraCopy(a)));
  while (bytes > bound) bytes -= queue[count++].sizeBytes;
  return queue.slice(0, count);
}

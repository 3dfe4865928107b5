// An RDB file that is saved while the append-only file is off can have writes that this file lacks. A start with `appendonly yes`
// does not load it, and the next save would replace it. So it names the base that it has outdated, and such a start sets it aside.

import { latin1 } from '@slotmesh/resp';
import type { Config } from '../../config/config.ts';
import type { HostFiles } from '../../runtime/host.ts';
import type { AuxField } from '../saved-history.ts';
import type { Folder } from './folder.ts';
import { nextChunk, type Steps } from './steps.ts';

/** Its value is `<sequence of the base>/<keys>`. Both are too short to be compressed. */
const FIELD = 'slotmesh-after-aof';
const MARK = new RegExp(`\xfa.${FIELD}.(\\d+)/(\\d+)`, 's');
const HEAD_BYTES = 160;

const baseOf = ({ manifest }: Folder): number => manifest.base?.sequence ?? 0;

/** The auxiliary fields of an RDB file whose data are not appended to this folder. */
export function laterSaveFields(folder: Folder, keyCount: number): AuxField[] {
  try {
    return folder.readManifest() ? [[FIELD, `${baseOf(folder)}/${keyCount}`]] : [];
  } catch {
    // No start loads such a folder.
    return [];
  }
}

/** The number of keys in the RDB file, if it has outdated the folder; otherwise null. */
export function* keysOfLaterSave(
  files: HostFiles,
  config: Config,
  folder: Folder,
): Steps<number | null> {
  const path = files.resolve(config.text('dir'), config.text('dbfilename'));
  try {
    const match = MARK.exec(yield* headOf(files, path));
    return match !== null && Number(match[1]) === baseOf(folder) ? Number(match[2]) : null;
  } catch (error) {
    // A start does not need the file, so one that this user cannot have saved is no obstacle.
    if (/^(EISDIR|EACCES)$/.test((error as { code?: string }).code ?? '')) return null;
    throw error;
  }
}

/** The first auxiliary fields of an RDB file; '' if there is no such file. */
export function* headOf(files: HostFiles, path: string): Steps<string> {
  const file = files.open(path);
  let head = '';
  try {
    while (file !== null && head.length < HEAD_BYTES) {
      const chunk = yield* nextChunk(file);
      if (chunk === null) break;
      head += latin1(chunk.subarray(0, HEAD_BYTES - head.length));
    }
  } finally {
    file?.close();
  }
  return head;
}

// A member's folder: one file, locked while the member runs. There is no backup copy, because an older state would take votes back.

import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { SlotSet } from '@slotmesh/crc16-slots';
import { errorCode, FileLock, replaceFile } from '@slotmesh/io';
import { removeLeftovers } from '@slotmesh/io/internal';
import { MemberError } from '../errors.ts';
import { decodeState, encodeState } from '../formats.ts';
import type { SavedState } from '../roster/messages.ts';
import { NO_VOTE } from '../roster/voter.ts';

export interface Folder {
  /** Of the state file. */
  readonly path: string;
  readonly saved: SavedState;
  readonly lock: FileLock;
}

/** Locks the folder, and saves the number of this run. */
export async function openFolder(dir: string, name: string): Promise<Folder> {
  mkdirSync(dir, { recursive: true });
  const path = resolve(dir, 'member.json');
  const lock = FileLock.acquire(path);
  try {
    removeLeftovers(path);
    const former = readState(path);
    if (former.roster !== null && former.name !== '' && former.name !== name) {
      throw new MemberError(
        'BAD_OPTION',
        `The option name must be ${JSON.stringify(former.name)}, because ${path} belongs to that cluster`,
      );
    }
    const saved = { ...former, name, run: former.run + 1 };
    await replaceFile(path, encodeState(saved));
    return { path, saved, lock };
  } catch (error) {
    lock.release();
    throw error;
  }
}

/** A vote must not replace that of another process. */
export async function saveState({ path, lock }: Folder, bytes: Uint8Array): Promise<void> {
  if (lock.isTaken)
    throw Object.assign(new Error(`another process has locked ${path}`), { code: 'LOCKED' });
  await replaceFile(path, bytes);
}

function readState(path: string): SavedState {
  try {
    return decodeState(readFileSync(path));
  } catch (error) {
    if (errorCode(error) !== 'ENOENT')
      throw new MemberError('BAD_STATE_FILE', `Cannot use ${path}`, error);
    const id = randomBytes(20).toString('hex');
    return { id, run: 0, name: '', roster: null, strays: SlotSet.EMPTY, ...NO_VOTE };
  }
}

// A member's folder: one file, locked while the member runs. There is no backup copy, because an older state would take votes back.

import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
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
export async function openFolder(dir: string): Promise<Folder> {
  mkdirSync(dir, { recursive: true });
  const path = resolve(dir, 'member.json');
  const lock = FileLock.acquire(path);
  try {
    removeLeftovers(path);
    const former = readState(path);
    const saved = { ...former, run: former.run + 1 };
    await replaceFile(path, encodeState(saved));
    return { path, saved, lock };
  } catch (error) {
    lock.release();
    throw error;
  }
}

function readState(path: string): SavedState {
  try {
    return decodeState(readFileSync(path));
  } catch (error) {
    if (errorCode(error) !== 'ENOENT')
      throw new MemberError('BAD_STATE_FILE', `Cannot use ${path}`, error);
    return { id: randomBytes(20).toString('hex'), run: 0, roster: null, ...NO_VOTE };
  }
}

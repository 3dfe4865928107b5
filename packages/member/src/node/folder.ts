// A member's folder: one file, locked while the member runs.

import { randomBytes } from 'node:crypto';
import { StateFile } from '@slotmesh/bus-node/internal';
import { SlotSet } from '@slotmesh/crc16-slots';
import { MemberError } from '../errors.ts';
import { decodeState, encodeState } from '../formats.ts';
import type { SavedState } from '../roster/messages.ts';
import { NO_VOTE } from '../roster/voter.ts';

export interface Folder {
  readonly file: StateFile;
  readonly saved: SavedState;
}

/** Locks the folder, and saves the number of this run. */
export async function openFolder(dir: string, name: string): Promise<Folder> {
  const file = new StateFile(dir, 'member.json');
  try {
    const former = readState(file);
    if (former.roster !== null && former.name !== '' && former.name !== name) {
      throw new MemberError(
        'BAD_OPTION',
        `The option name must be ${JSON.stringify(former.name)}, because ${file.path} belongs to that cluster`,
      );
    }
    const saved = { ...former, name, run: former.run + 1 };
    await file.save(encodeState(saved));
    return { file, saved };
  } catch (error) {
    file.close();
    throw error;
  }
}

function readState(file: StateFile): SavedState {
  try {
    const bytes = file.read();
    if (bytes !== null) return decodeState(bytes);
  } catch (error) {
    throw new MemberError('BAD_STATE_FILE', `Cannot use ${file.path}`, error);
  }
  const id = randomBytes(20).toString('hex');
  return { id, run: 0, name: '', roster: null, strays: SlotSet.EMPTY, ...NO_VOTE };
}

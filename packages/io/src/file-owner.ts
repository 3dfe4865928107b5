// A file that root creates in another user's data folder would lock that user out.

import * as fs from 'node:fs';
import { dirname } from 'node:path';
import { errorCode } from './errors.ts';
import { unlessForbidden } from './forbidden.ts';

/**
 * If root has just created `path`, gives it to the owner of its folder; a file must still be empty. With `model`, it goes to the owner of
 * that file, and may have content. That user could put another file in its place, so links are left alone. Never throws.
 */
export function inheritOwner(path: string, model?: fs.Stats): void {
  if (unlessForbidden(() => process.geteuid?.(), 0) !== 0) return;
  const { O_RDONLY, O_NOFOLLOW, O_NONBLOCK, W_OK } = fs.constants;
  let descriptor: number | undefined;
  try {
    const { uid, gid } = model ?? fs.statSync(dirname(path));
    if (uid === 0) return;
    descriptor = fs.openSync(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
    const own = fs.fstatSync(descriptor);
    const isNew = own.isFile() && own.nlink === 1 && (own.size === 0 || model !== undefined);
    if (own.uid !== 0 || !(isNew || own.isDirectory())) return;
    fs.fchownSync(descriptor, uid, gid);
    try {
      fs.accessSync(path, W_OK);
    } catch (error) {
      // Without CAP_DAC_OVERRIDE, root would lock itself out.
      if (errorCode(error) === 'EACCES') fs.fchownSync(descriptor, own.uid, own.gid);
    }
  } catch {
    // Some containers and network file systems forbid the change.
  } finally {
    if (descriptor !== undefined) fs.closeSync(descriptor);
  }
}

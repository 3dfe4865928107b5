// Who may use a socket in the data folder. Its clients can write without a password, so they must be allowed to write the folder.

import { chmodSync, lchownSync, lstatSync, statSync } from 'node:fs';

/** Connecting needs only the right to write. */
const [OWNER, GROUP, OTHERS] = [0o200, 0o020, 0o002];
/** In such a folder, as in /tmp, users cannot replace each other's files. */
const STICKY = 0o1000;

/** Takes from the socket the rights that the folder does not give. A socket of root goes to the folder's owner. */
export function restrictSocket(path: string, folder: string): void {
  const { uid, gid, mode } = statSync(folder);
  try {
    if (lstatSync(path).uid === 0 && uid !== 0) lchownSync(path, uid, gid);
  } catch {
    // Root lacks that right in some containers.
  }
  const socket = lstatSync(path);
  const both = GROUP | OTHERS;
  const isComparable = socket.gid === gid || (mode & both) === both;
  const allowed = isComparable && (mode & STICKY) === 0 ? mode & both : 0;
  if ((socket.mode & both & ~allowed) !== 0) chmodSync(path, socket.mode & (OWNER | allowed));
}

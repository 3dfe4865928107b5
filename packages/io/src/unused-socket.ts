// Tells a socket file that an ended process has left from one that is in use.

import { lstatSync } from 'node:fs';
import { connect } from 'node:net';
import { errorCode, ListenError } from './errors.ts';

/**
 * Resolves if nothing is at `path`, or a socket on which no process listens. Otherwise rejects with a {@link ListenError}: `EADDRINUSE`,
 * `ENOTSOCK` for another kind of file, or the code that kept it from finding out.
 */
export async function requireUnusedSocket(path: string): Promise<void> {
  // A pipe ends with its process.
  if (process.platform === 'win32') return;
  const code = await codeOf(path).catch(errorCode);
  if (code !== 'ENOENT' && code !== 'ECONNREFUSED') throw new ListenError(path, { code });
}

async function codeOf(path: string): Promise<string> {
  if (!lstatSync(path).isSocket()) return 'ENOTSOCK';
  return new Promise((resolve, reject) => {
    const socket = connect({ path }, () => {
      socket.destroy();
      resolve('EADDRINUSE');
    });
    socket.on('error', reject);
  });
}

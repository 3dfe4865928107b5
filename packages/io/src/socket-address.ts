// The address of a unix socket has room for about 100 bytes, and a folder's path may be longer.

import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';

/** What fits into `sockaddr_un`. Node.js 20 cuts a longer path, and listens on a file of another name. */
export const UNIX_PATH_BYTES_MAX: number = process.platform === 'linux' ? 107 : 103;

/** A path to a socket that `listen` and `connect` accept. It is valid until `release` is called. */
export interface SocketAddress {
  readonly path: string;
  release(): void;
}

/** Null if the path is too long, and the OS has no shorter one. On Windows it is a named pipe, whose name must be unique without the folder. */
export function socketAddress(folder: string, name: string): SocketAddress | null {
  const release = (): void => undefined;
  if (process.platform === 'win32') return { path: `\\\\.\\pipe\\${name}`, release };
  const path = join(folder, name);
  if (Buffer.byteLength(path) <= UNIX_PATH_BYTES_MAX) return { path, release };
  if (process.platform !== 'linux') return null;
  const descriptor = openSync(folder, 'r');
  return { path: `/proc/self/fd/${descriptor}/${name}`, release: () => closeSync(descriptor) };
}

// The settings of the unix socket for clients. Their names are those of a node.

import { resolve } from 'node:path';
import { UNIX_PATH_BYTES_MAX } from '@slotmesh/io/internal';
import { type Row, SettingsError } from './row.ts';

/** The settings of the unix socket. */
export interface ProxyUnixSettings {
  /** The path of a unix socket for clients. Empty or absent: none. */
  readonly unixSocket?: string;
  /** The permission bits of that socket, such as `0o770`. 0 leaves them to the umask. */
  readonly unixSocketPerm?: number;
}

const MODE_MAX = 0o777;

export const UNIX_ROWS: readonly Row<ProxyUnixSettings>[] = [
  {
    name: 'unixsocket',
    value: 'PATH',
    help: 'unix socket for clients, beside the port (none)',
    read: (text) => ({ unixSocket: text }),
  },
  {
    name: 'unixsocketperm',
    value: 'OCTAL',
    help: 'permission bits of that socket, such as 770; 0 leaves them to the umask (0)',
    read(text, name) {
      if (/^0*[0-7]{1,3}$/.test(text)) return { unixSocketPerm: Number.parseInt(text, 8) };
      throw new SettingsError(`${name} must be an octal number from 0 to 777, not ${text}`);
    },
  },
];

/** Refuses settings that cannot work, or would have no effect. @throws SettingsError */
export function checkUnixSettings(
  settings: ProxyUnixSettings & { readonly workers: number },
): void {
  const { unixSocket, unixSocketPerm: mode = 0, workers } = settings;
  if (!(Number.isInteger(mode) && mode >= 0 && mode <= MODE_MAX)) {
    throw new SettingsError('unixsocketperm must be an octal number from 0 to 777');
  }
  if (!unixSocket) {
    if (mode !== 0) throw new SettingsError('unixsocketperm needs unixsocket');
  } else if (process.platform === 'win32') {
    if (mode !== 0 || workers > 1) {
      throw new SettingsError(
        'on Windows, unixsocket allows no unixsocketperm and only one worker',
      );
    }
  } else if (Buffer.byteLength(resolve(unixSocket)) > UNIX_PATH_BYTES_MAX) {
    throw new SettingsError(
      `unixsocket may have ${UNIX_PATH_BYTES_MAX} bytes as an absolute path: ${resolve(unixSocket)}`,
    );
  }
}

// Why a user may not run a command, in the words of Valkey 9.1 and Redis 8.8.

import type { Command } from '@slotmesh/command-table';
import { type Arguments, latin1 } from '@slotmesh/resp';

/** Why a user may not run a command. */
export interface Denial {
  readonly reason: 'database' | 'command' | 'key' | 'channel';
  /** What ACL LOG shows: the key, the channel, the number of the database, or the full name of the command. */
  readonly object: string;
  /** The error after `NOPERM `. It does not repeat the key or channel. */
  readonly message: string;
  /** The reply of ACL DRYRUN. */
  readonly details: string;
}

/** A key may have 512 MB, and the log keeps many denials. */
export const QUOTED_BYTES_MAX = 4096;

/** `position` is the argument at fault, counted from `at`; 0 is the command itself. */
export function denialOf(
  userName: string,
  reason: Denial['reason'],
  command: Command,
  { buffer, starts, ends }: Arguments,
  at: number,
  position: number,
): Denial {
  const start = starts[at + position];
  const argument = latin1(buffer, start, Math.min(ends[at + position], start + QUOTED_BYTES_MAX));
  const object = position === 0 ? command.fullName : argument;
  const lacks = `User ${userName} has no permissions to`;
  switch (reason) {
    case 'command': {
      const message = `${lacks} run the '${object}' command`;
      return { reason, object, message, details: message };
    }
    case 'database': {
      const details = `${lacks} access database ${argument}`;
      return { reason, object, message: 'No permissions to access database', details };
    }
    case 'key':
    case 'channel': {
      const details = `${lacks} access the '${object}' ${reason}`;
      return { reason, object, message: `No permissions to access a ${reason}`, details };
    }
  }
}

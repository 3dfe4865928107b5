// The ACL file: the lines of ACL LIST. Unlike redis.conf it has no quoting, so a word is any bytes but white space.

import { decodeText, encodeText, statementsOf } from '@slotmesh/conf-file';
import { latin1 } from '@slotmesh/resp';
import { AclError } from './errors.ts';
import { bytesOf } from './text.ts';
import type { User } from './user.ts';
import type { Users } from './users.ts';

/** An error lists this many wrong lines. */
const PROBLEMS_MAX = 10;

/** The contents of an ACL file with these users. */
export function formatAclFile(users: readonly User[]): Uint8Array {
  return bytesOf(users.map(({ line }) => `${line}\n`).join(''));
}

/**
 * The users of an ACL file, built by `users` but not added to it. The file may have a BOM, any line ends, and lines of comments that
 * begin with `#`.
 * @throws AclError that names the wrong lines
 */
export function parseAclFile(bytes: Uint8Array, fileName: string, users: Users): User[] {
  const found = new Map<string, User>();
  const problems: string[] = [];
  for (const { number, text } of statementsOf(decodeText(bytes))) {
    const [keyword, name, ...rules] = latin1(encodeText(text)).split(/[ \t]+/);
    try {
      if (keyword !== 'user' || name === undefined) {
        throw new AclError(
          'BAD_FILE',
          'The line should start with user keyword followed by the username',
        );
      }
      if (found.has(name)) throw new AclError('BAD_FILE', `Duplicate user '${name}' found`);
      found.set(name, users.build(name, rules));
    } catch (error) {
      if (!(error instanceof AclError)) throw error;
      if (problems.push(`${fileName}:${number}: ${error.reason}`) === PROBLEMS_MAX) break;
    }
  }
  if (problems.length > 0) throw new AclError('BAD_FILE', problems.join('. '));
  return [...found.values()];
}

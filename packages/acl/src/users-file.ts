// The ACL file: the lines of ACL LIST. Unlike redis.conf it has no quoting, so a word is any bytes but white space.

import { decodeText, encodeText, statementsOf } from '@slotmesh/conf-file';
import { TextMap } from '@slotmesh/machine/internal';
import { latin1 } from '@slotmesh/resp';
import { latin1Bytes } from '@slotmesh/resp/internal';
import { AclError } from './errors.ts';
import type { User } from './user.ts';
import { userBytes } from './user-size.ts';
import type { Users } from './users.ts';

/** An error lists this many wrong lines. */
const PROBLEMS_MAX = 10;
/** The file is decoded, and split into lines and words. */
const FILE_COPIES = 4;

/** The contents of an ACL file with these users. */
export function formatAclFile(users: readonly User[]): Uint8Array {
  return latin1Bytes(users.map(({ line }) => `${line}\n`).join(''));
}

/**
 * The users of an ACL file, built by `users` but not added to it. The file may have a BOM, any line ends, and lines of comments that
 * begin with `#`. `bytesMax` limits the memory of the users, as `userBytes` estimates it.
 * @throws AclError that names the wrong lines
 */
export function parseAclFile(
  bytes: Uint8Array,
  fileName: string,
  users: Users,
  bytesMax: number = Number.POSITIVE_INFINITY,
): User[] {
  const tooLarge = (): AclError =>
    new AclError('BAD_FILE', `${fileName} needs more than the memory budget of ${bytesMax} bytes`);
  if (bytes.length * FILE_COPIES > bytesMax) throw tooLarge();
  let leftBytes = bytesMax;
  const found = new TextMap<User>();
  const problems: string[] = [];
  for (const { number, text } of statementsOf(decodeText(bytes))) {
    const line = latin1(encodeText(text));
    const [keyword, name, ...rules] = line.split(/[ \t]+/);
    // Selectors are split into words here, so this estimate may be too high. The exact one follows.
    if (userBytes(rules, name) > 2 * leftBytes) throw tooLarge();
    try {
      if (keyword !== 'user' || name === undefined) {
        throw new AclError(
          'BAD_FILE',
          'The line should start with user keyword followed by the username',
        );
      }
      if (found.has(name)) throw new AclError('BAD_FILE', `Duplicate user '${name}' found`);
      // A user that has not changed is not built again, so loading a saved file takes little memory.
      const old = users.get(name);
      const user = old?.line === line ? old : users.build(name, rules);
      leftBytes -= userBytes(user.rules, name);
      found.set(name, user);
    } catch (error) {
      if (!(error instanceof AclError)) throw error;
      if (problems.push(`${fileName}:${number}: ${error.reason}`) === PROBLEMS_MAX) break;
    }
  }
  if (problems.length > 0) throw new AclError('BAD_FILE', problems.join('. '));
  if (leftBytes < 0) throw tooLarge();
  return [...found.values()];
}

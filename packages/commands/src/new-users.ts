import { Users, type UsersOptions } from '@slotmesh/acl';
import { SERVED_COMMANDS } from './served-commands.ts';

/** A set of users whose rules name the commands of a `CommandProcessor`: what `AuthPort.users` takes. */
export function newUsers(options?: UsersOptions): Users {
  return new Users(SERVED_COMMANDS.table, options);
}

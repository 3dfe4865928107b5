/**
 * - `Users` is the set of users of one server. A `User` never changes: a rule makes a new one, and `onChange` reports it.
 * - Names, rules and passwords are text with one character per byte, as `latin1` of `@slotmesh/resp` makes it.
 * - Rules apply from left to right, with the grammar of Valkey 9.1. One wrong rule changes nothing.
 * - The root permissions or one selector must allow the whole command: its name, its databases, and all its keys and channels.
 * - `user.rules` has only hashes of passwords, and makes the same user on every server. It leaves out `alldbs`, which Redis refuses.
 *
 * @packageDocumentation
 */

export type { Denial } from './denial.ts';
export { AclError } from './errors.ts';
export { AclLog, type AclLogEntry, type AclLogEvent } from './log.ts';
export type { SelectorText } from './selector.ts';
export { sha1, sha1Hex } from './sha1.ts';
export type { User } from './user.ts';
export { userBytes } from './user-size.ts';
export { DEFAULT_USER, type UserChange, Users, type UsersOptions } from './users.ts';
export { formatAclFile, parseAclFile } from './users-file.ts';

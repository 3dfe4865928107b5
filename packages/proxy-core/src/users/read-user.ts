// Makes a user of a node's reply to ACL GETUSER (Redis 7.0 on, Valkey).

import { AclError, type User, Users } from '@slotmesh/acl';
import { COMMANDS, type Command, CommandTable } from '@slotmesh/command-table';
import { latin1, type Reply } from '@slotmesh/resp';
import { losslessBytesOf } from '@slotmesh/resp/internal';

/** The proxy does not know how many databases the nodes have. So FLUSHALL needs `alldbs`. */
const DATABASES_MAX = 2 ** 31 - 1;

/** Made at the first login. The commands have the same ids as in a `SlotFinder`. */
let builtIn: CommandTable | undefined;
const builders = new WeakMap<CommandTable, Users>();
/** A user can judge only the commands of one table. This has its rules, and its copy for the learned table. */
const sources = new WeakMap<
  User,
  { readonly rules: string[]; table?: CommandTable; copy?: User | null }
>();

function builtInTable(): CommandTable {
  builtIn ??= new CommandTable(COMMANDS);
  return builtIn;
}

function build(table: CommandTable, name: string, rules: string[]): User {
  const users =
    builders.get(table) ??
    new Users(table, { keepsUnknownCommands: true, databaseCount: DATABASES_MAX });
  builders.set(table, users);
  return users.build(name, rules);
}

/** Whether a user of {@link readUser} can judge a command. It cannot for those that were learned from the nodes. */
export function canCheck(command: Command): boolean {
  return builtInTable().all[command.id]?.facts === command.facts;
}

/** The same user, for the commands of a learned table. Null if one of its rules does not fit them. */
export function userForTable(user: User, table: CommandTable): User | null {
  const source = sources.get(user);
  if (source !== undefined && source.table !== table) {
    source.table = table;
    try {
      source.copy = build(table, user.name, source.rules);
    } catch (error) {
      if (!(error instanceof AclError)) throw error;
      source.copy = null;
    }
  }
  return source?.copy ?? null;
}

/** The user without its passwords. Strings in `reply` are bytes. @throws AclError */
export function readUser(name: string, reply: Reply): User {
  const fields = fieldsOf(reply);
  const isEnabled = listOf(fields.get('flags')).some((flag) => textOf(flag) === 'on');
  const selectors = listOf(fields.get('selectors')).map(
    (selector) => `(${rulesOf(fieldsOf(selector)).map(quoted).join(' ')})`,
  );
  const rules = [isEnabled ? 'on' : 'off', ...rulesOf(fields), ...selectors];
  const user = build(builtInTable(), latin1(losslessBytesOf(name)), rules);
  sources.set(user, { rules });
  return user;
}

function rulesOf(fields: ReadonlyMap<string, Reply>): string[] {
  const databases = fields.has('databases') ? textOf(fields.get('databases')) || 'resetdbs' : '';
  const texts = ['keys', 'channels', 'commands'].map((name) => textOf(fields.get(name)));
  return [...texts, databases].flatMap((text) => text.split(' ')).filter((rule) => rule !== '');
}

/** A pattern may contain quotes and parentheses. */
function quoted(rule: string): string {
  return `"${rule.replace(/["\\]/g, '\\$&')}"`;
}

function fieldsOf(reply: Reply): Map<string, Reply> {
  const list = listOf(reply);
  return new Map(list.flatMap((one, i) => (i % 2 === 0 ? [[textOf(one), list[i + 1]]] : [])));
}

function listOf(reply: Reply | undefined): readonly Reply[] {
  return Array.isArray(reply) ? reply : unexpected();
}

function textOf(reply: Reply | undefined): string {
  if (typeof reply === 'string') return reply;
  return reply instanceof Uint8Array ? latin1(reply) : unexpected();
}

function unexpected(): never {
  throw new AclError('BAD_RULE', 'the reply to ACL GETUSER has an unknown form');
}

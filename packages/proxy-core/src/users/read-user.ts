// Makes a user of a node's reply to ACL GETUSER (Redis 7.0 on, Valkey).

import { AclError, type User, Users } from '@slotmesh/acl';
import { COMMANDS, type Command, CommandTable } from '@slotmesh/command-table';
import { latin1, type Reply } from '@slotmesh/resp';
import { utf8Bytes } from '../bytes.ts';

/** The proxy does not know how many databases the nodes have. So FLUSHALL needs `alldbs`. */
const DATABASES_MAX = 2 ** 31 - 1;

/** Made at the first login. The commands have the same ids as in a `SlotFinder`. */
let known: { readonly table: CommandTable; readonly users: Users } | undefined;

function rulebook(): NonNullable<typeof known> {
  if (known !== undefined) return known;
  const table = new CommandTable(COMMANDS);
  const users = new Users(table, { keepsUnknownCommands: true, databaseCount: DATABASES_MAX });
  known = { table, users };
  return known;
}

/** Whether `User.check` can judge a command. It cannot for those that were learned from the nodes. */
export function canCheck(command: Command): boolean {
  return rulebook().table.all[command.id]?.facts === command.facts;
}

/** The user without its passwords. Strings in `reply` are bytes. @throws AclError */
export function readUser(name: string, reply: Reply): User {
  const fields = fieldsOf(reply);
  const isEnabled = listOf(fields.get('flags')).some((flag) => textOf(flag) === 'on');
  const selectors = listOf(fields.get('selectors')).map(
    (selector) => `(${rulesOf(fieldsOf(selector)).map(quoted).join(' ')})`,
  );
  const rules = [isEnabled ? 'on' : 'off', ...rulesOf(fields), ...selectors];
  return rulebook().users.build(latin1(utf8Bytes(name)), rules);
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

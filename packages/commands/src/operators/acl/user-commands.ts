// The subcommands of ACL that show and change users.

import { AclError, DEFAULT_USER, type SelectorText, userBytes } from '@slotmesh/acl';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { latin1Of } from '../../bytes/bytes.ts';
import type { CommandHandler } from '../../engine/command-handler.ts';
import type { CommandContext } from '../../engine/context.ts';
import {
  awaitDefinitions,
  noteUsersInFile,
  sharedDefinitions,
  storedSettings,
} from '../../engine/definitions.ts';
import { replyWithTexts } from './acl.ts';

const NO_FILE =
  'ERR This instance is not configured to use an ACL file. You may want to specify users via the ACL SETUSER command and then ' +
  'issue a CONFIG REWRITE (assuming you have a configuration file set) in order to store users in the configuration.';
const NOT_LOADED =
  'WARNING: ACL errors detected, no change to the previously active ACL rules was performed';

/** An argument as a string in a list, beside its bytes. Up to the second size a list needs no check. */
const WORD_BYTES = 96;
const SHORT_LIST_BYTES = 16 * 1024;

export const aclSetuserCommand: CommandHandler = (context, args, reply) => {
  const { access, clientBudget } = context.server;
  const [name, ...rules] = wordsOf(context, args);
  const bytes = userBytes(rules, access.users.get(name) === undefined ? name : null);
  const refusal = clientBudget.sharedRefusal(access.countedGrowth(bytes), 'these rules');
  if (refusal !== null) context.error(refusal);
  else if (change(context, () => isRepeated(context, name, rules) || access.users.set(name, rules)))
    reply.simple('OK');
};

/** Tools send a change to every node. One that has arrived from the cluster must not miss its password, or add its selector twice. */
function isRepeated(context: CommandContext, name: string, rules: readonly string[]): boolean {
  const { users } = context.server.access;
  const former = sharedDefinitions(context, 'users')?.formerText?.(name) ?? null;
  if (former === null) return false;
  try {
    return users.build(name, [...former.split(' '), ...rules]).line === users.get(name)?.line;
  } catch (error) {
    if (!(error instanceof AclError)) throw error;
    return false;
  }
}

export const aclDeluserCommand: CommandHandler = (context, args, reply) => {
  const { users } = context.server.access;
  const names = wordsOf(context, args);
  let count = 0;
  const deleteAll = (): void => {
    // This throws before any other user is deleted.
    if (names.includes(DEFAULT_USER)) users.delete(DEFAULT_USER);
    for (const name of names) count += Number(users.delete(name));
  };
  if (change(context, deleteAll)) reply.integer(count);
};

export const aclLoadCommand: CommandHandler = (context, _args, reply) => {
  const { file } = context.server.ports.auth;
  if (!file) context.error(NO_FILE);
  else if (change(context, () => file.load(), `. ${NOT_LOADED}`)) {
    noteUsersInFile(context, true);
    reply.simple('OK');
  }
};

export const aclSaveCommand: CommandHandler = (context, _args, reply) => {
  const { file } = context.server.ports.auth;
  const failure = file?.save();
  if (failure === null) noteUsersInFile(context, false);
  // A cluster that stores its users has saved each change before its reply.
  if (failure === undefined && storedSettings(context) === null) context.error(NO_FILE);
  else if (typeof failure === 'string')
    context.error(`ERR There was an error trying to save the ACLs: ${failure}`);
  else reply.simple('OK');
};

/** False: the client has got an error. */
function change(context: CommandContext, apply: () => void, errorEnd = ''): boolean {
  try {
    context.server.access.changeBy(context.session, apply);
    awaitDefinitions(context, 'users');
    return true;
  } catch (error) {
    if (!(error instanceof AclError)) throw error;
    context.error(`ERR ${error.message}${errorEnd}`);
    return false;
  }
}

/** The arguments after the subcommand. */
function wordsOf({ server }: CommandContext, args: Arguments): string[] {
  const bytes = args.count * WORD_BYTES + 2 * (args.ends[args.count - 1] - args.starts[0]);
  if (bytes > SHORT_LIST_BYTES) server.budget.require(bytes, 'these arguments');
  return Array.from({ length: args.count - 2 }, (_, i) => latin1Of(args, i + 2));
}

export const aclGetuserCommand: CommandHandler = (context, args, reply) => {
  const user = context.server.access.users.get(latin1Of(args, 2));
  if (user === undefined) {
    reply.null();
    return;
  }
  const { flags } = user;
  const [root, ...selectors] = user.permissions;
  reply.map(7);
  reply.text('flags');
  reply.set(flags.length);
  for (const flag of flags) reply.text(flag);
  reply.text('passwords');
  replyWithTexts(reply, user.passwordHashes);
  replyWithFields(reply, root, ['commands', 'keys', 'channels']);
  reply.text('selectors');
  reply.array(selectors.length);
  for (const selector of selectors) {
    reply.map(4);
    replyWithFields(reply, selector, ['commands', 'keys', 'channels', 'databases']);
  }
  // Valkey has this field before `selectors`. Clients that know only Redis find the fields by their positions.
  replyWithFields(reply, root, ['databases']);
};

function replyWithFields(
  reply: ReplyWriter,
  selector: SelectorText,
  names: readonly (keyof SelectorText)[],
): void {
  for (const name of names) {
    reply.text(name);
    reply.latin1(selector[name]);
  }
}

export const aclListCommand: CommandHandler = (context, _args, reply) => {
  replyWithTexts(
    reply,
    context.server.access.users.list().map(({ line }) => line),
  );
};

export const aclUsersCommand: CommandHandler = (context, _args, reply) => {
  replyWithTexts(
    reply,
    context.server.access.users.list().map(({ name }) => name),
  );
};

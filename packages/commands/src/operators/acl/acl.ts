// The subcommands of ACL that change no user: CAT, DRYRUN, GENPASS, LOG and WHOAMI.

import type { AclLogEntry } from '@slotmesh/acl';
import { ACL_CATEGORIES } from '@slotmesh/command-table';
import type { ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord, latin1Of, printedOf } from '../../bytes/bytes.ts';
import { NOT_AN_INTEGER } from '../../data/errors.ts';
import type { CommandHandler } from '../../engine/command-handler.ts';
import { commandsIn } from './categories.ts';

const PASSWORD_BITS = 256;
const PASSWORD_BITS_MAX = 4096;
const HEX_DIGITS = '0123456789abcdef';
const LOG_ENTRIES_SHOWN = 10;

/** Without a name the categories, with one the commands in it. */
export const aclCatCommand: CommandHandler = (context, args, reply) => {
  if (args.count > 3) {
    context.subcommandError(printedOf(args, 1, 128));
    return;
  }
  const added = new Set(context.server.extensions.flatMap(({ category }) => category ?? []));
  if (args.count === 2) {
    replyWithTexts(reply, [...ACL_CATEGORIES, ...added]);
    return;
  }
  const category = latin1Of(args, 2).toLowerCase();
  if (!ACL_CATEGORIES.includes(category) && !added.has(category)) {
    context.error(`ERR Unknown category '${printedOf(args, 2, 128)}'`);
    return;
  }
  const members = commandsIn(context.server.table, category);
  replyWithTexts(
    reply,
    members.map(({ fullName }) => fullName),
  );
};

/** Whether a user may run a command in the caller's database. A denial is a string, not an error. */
export const aclDryrunCommand: CommandHandler = (context, args, reply) => {
  const { access, table } = context.server;
  const user = access.users.get(latin1Of(args, 2));
  const command = table.resolve(args, 3);
  if (user === undefined) context.error(`ERR User '${printedOf(args, 2)}' not found`);
  else if (command === null) context.error(`ERR Command '${printedOf(args, 3)}' not found`);
  else if (!command.accepts(args.count - 3)) {
    context.error(`ERR wrong number of arguments for '${command.fullName}' command`);
  } else {
    const denial = user.check(command, args, context.session.database, 3);
    if (denial === null) reply.simple('OK');
    else reply.latin1(denial.details);
  }
};

export const aclGenpassCommand: CommandHandler = (context, args, reply) => {
  if (args.count > 3) {
    context.subcommandError(printedOf(args, 1, 128));
    return;
  }
  const bits = args.count === 3 ? integerOf(args, 2) : PASSWORD_BITS;
  if (bits === null) {
    context.error(NOT_AN_INTEGER);
  } else if (bits <= 0 || bits > PASSWORD_BITS_MAX) {
    context.error(
      'ERR ACL GENPASS argument must be the number of bits for the output password, a positive ' +
        `number up to ${PASSWORD_BITS_MAX}`,
    );
  } else {
    const digits = Math.ceil(Number(bits) / 4);
    const bytes = context.server.ports.auth.randomBytes(Math.ceil(digits / 2));
    let text = '';
    for (const byte of bytes) text += HEX_DIGITS[byte >> 4] + HEX_DIGITS[byte & 15];
    reply.text(text.slice(0, digits));
  }
};

export const aclWhoamiCommand: CommandHandler = (context, _args, reply) => {
  reply.latin1(context.session.user);
};

export const aclLogCommand: CommandHandler = (context, args, reply) => {
  const { log } = context.server.access;
  if (args.count > 3) {
    context.subcommandError(printedOf(args, 1, 128));
    return;
  }
  if (args.count === 3 && isWord(args, 2, 'RESET')) {
    log.clear();
    reply.simple('OK');
    return;
  }
  const count = args.count === 3 ? integerOf(args, 2) : LOG_ENTRIES_SHOWN;
  if (count === null) {
    context.error(NOT_AN_INTEGER);
    return;
  }
  const entries = log.latest(Number(count));
  reply.array(entries.length);
  for (const entry of entries) replyWithEntry(reply, entry, context.nowMs);
};

function replyWithEntry(reply: ReplyWriter, entry: AclLogEntry, nowMs: number): void {
  const field = (name: string, value: string | number): void => {
    reply.text(name);
    if (typeof value === 'string') reply.latin1(value);
    else reply.integer(value);
  };
  reply.map(10);
  field('count', entry.count);
  field('reason', entry.reason);
  field('context', entry.context);
  field('object', entry.object);
  field('username', entry.userName);
  reply.text('age-seconds');
  reply.double((nowMs - entry.updatedAtMs) / 1000);
  field('client-info', entry.clientInfo);
  field('entry-id', entry.id);
  field('timestamp-created', entry.createdAtMs);
  field('timestamp-last-updated', entry.updatedAtMs);
}

/** The texts have a character per byte. */
export function replyWithTexts(reply: ReplyWriter, texts: readonly string[]): void {
  reply.array(texts.length);
  for (const text of texts) reply.latin1(text);
}

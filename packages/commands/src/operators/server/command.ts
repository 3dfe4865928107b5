// COMMAND: what clients ask to learn which commands there are and where their keys stand. Everything comes from the
// one table.

import { type Command, categoriesOf, FoundKeys, findKeys } from '@slotmesh/command-table';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { isWord, latin1Bytes, latin1Of } from '../../bytes/bytes.ts';
import { patternAt } from '../../data/argument-readers.ts';
import { SYNTAX_ERROR } from '../../data/errors.ts';
import type { CommandContext } from '../../engine/context.ts';
import { writeCommandDocs, writeCommandInfo } from './command-descriptions.ts';

export function commandCommand(
  context: CommandContext,
  _args: Arguments,
  reply: ReplyWriter,
): void {
  const { commands } = context.server.table.index;
  reply.array(commands.length);
  for (const command of commands) writeCommandInfo(reply, command);
}

export function commandCountCommand(
  context: CommandContext,
  _args: Arguments,
  reply: ReplyWriter,
): void {
  reply.integer(context.server.table.index.commands.length);
}

function named(context: CommandContext, args: Arguments, i: number): Command | null {
  return context.server.table.findFullName(args.buffer, args.starts[i], args.ends[i]);
}

export function commandInfoCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  if (args.count === 2) {
    commandCommand(context, args, reply);
    return;
  }
  reply.array(args.count - 2);
  for (let i = 2; i < args.count; i++) {
    const command = named(context, args, i);
    if (command === null) reply.null();
    else writeCommandInfo(reply, command);
  }
}

export function commandDocsCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const found: Command[] = [];
  if (args.count === 2) found.push(...context.server.table.index.commands);
  for (let i = 2; i < args.count; i++) {
    const command = named(context, args, i);
    if (command !== null) found.push(command);
  }
  reply.map(found.length);
  for (const command of found) {
    reply.text(command.fullName);
    writeCommandDocs(reply, command);
  }
}

export function commandListCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const keep = args.count === 2 ? (): boolean => true : listFilter(context, args);
  if (keep === null) return;
  const { server } = context;
  const enabled = server.table.all.filter((command) => !server.names.isDisabled(command));
  const names = enabled.filter(keep).map(({ fullName }) => fullName);
  reply.array(names.length);
  for (const name of names) reply.text(name);
}

/**
 * FILTERBY MODULE, ACLCAT or PATTERN; null: it is none of them, and the client has been told so.
 */
function listFilter(
  context: CommandContext,
  args: Arguments,
): ((command: Command) => boolean) | null {
  const isFilter = args.count === 5 && isWord(args, 2, 'FILTERBY');
  if (isFilter && isWord(args, 3, 'MODULE')) {
    const name = latin1Of(args, 4);
    return ({ facts }) => facts.module === name;
  }
  if (isFilter && isWord(args, 3, 'ACLCAT')) {
    const category = latin1Of(args, 4).toLowerCase();
    return ({ facts }) => categoriesOf(facts).includes(category);
  }
  if (isFilter && isWord(args, 3, 'PATTERN')) {
    const pattern = patternAt(context, args, 4, { ignoreCase: true });
    if (pattern === null) return null;
    return (command) => pattern.matches(latin1Bytes(command.fullName));
  }
  context.error(SYNTAX_ERROR);
  return null;
}

export function commandGetkeysCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  replyWithKeys(context, args, reply, false);
}

export function commandGetkeysandflagsCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  replyWithKeys(context, args, reply, true);
}

function replyWithKeys(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
  withFlags: boolean,
): void {
  const command = context.server.table.resolve(args, 2);
  if (command === null) {
    context.error('ERR Invalid command specified');
    return;
  }
  if (command.keys.length === 0 || command.keys.some(({ flags }) => flags === 'not_key')) {
    context.error('ERR The command has no key arguments');
    return;
  }
  if (!command.accepts(args.count - 2)) {
    context.error('ERR Invalid number of arguments specified for command');
    return;
  }
  const found = new FoundKeys();
  if (!findKeys(command, args, found, 2) && !hasOptionalKeys(command)) {
    context.error('ERR Invalid arguments specified for command');
    return;
  }
  reply.array(found.count);
  for (let i = 0; i < found.count; i++) {
    const key = found.positions[i] + 2;
    if (withFlags) reply.array(2);
    reply.bulk(args.buffer, args.starts[key], args.ends[key]);
    if (!withFlags) continue;
    const flags = found.flagsAt(i).split(' ');
    reply.set(flags.length);
    for (const flag of flags) reply.simple(flag);
  }
}

/** Scripts and functions may run without keys. */
function hasOptionalKeys({ facts }: Command): boolean {
  return (facts.flags ?? '').split(' ').includes('no_mandatory_keys');
}

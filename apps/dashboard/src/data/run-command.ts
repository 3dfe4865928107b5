// Runs a line of the console.

import { printable } from '@slotmesh/connect';
import type { NodeView } from '@slotmesh/observer';
import { commandOf, quote, typedText, wordsOf } from '@slotmesh/prompt';
import { type Reply, ReplyError } from '@slotmesh/resp';
import { type Clipped, isExcerpt } from './clipping-reader.ts';
import { type KnownCommand, rightOf } from './command-rights.ts';
import { DataError } from './data-error.ts';
import type { CommandResult, DataRequests } from './messages.ts';
import type { NodeAccess } from './node-access.ts';

/** For the replies of all nodes together. */
const SHOWN_BYTES_MAX = 128 * 1024;
/** Their replies are text with lines of its own. */
const TEXT_COMMANDS = /^(info|cluster\|(info|nodes)|memory\|doctor)$/;

export async function runCommand(
  access: NodeAccess,
  { line, node: id }: DataRequests['command'],
  allowsWrites: boolean,
): Promise<CommandResult> {
  const words = wordsOf(line);
  if (words === null) throw new DataError('a quote is not closed, or no space follows it');
  const command = allowedCommand(words, allowsWrites);
  const mayHaveWritten = rightOf(command) === 'write';
  const targets =
    id === '' ? targetsOf(command, access) : access.nodes.filter((one) => one.id === id);
  if (targets.length === 0) throw new DataError('the cluster has no such node');
  const share = Math.ceil(SHOWN_BYTES_MAX / targets.length);
  const limits = { stringBytesMax: share, replyBytesMax: share };
  const replies = targets.map(async (target) => {
    try {
      const first = await access.call(target, words, limits);
      const { node, reply } = id === '' ? await access.follow(first, words, limits) : first;
      const text = typedText(shown(reply, TEXT_COMMANDS.test(command.fullName)));
      return { node: node.address, text: printable(text), isError: reply instanceof ReplyError };
    } catch (error) {
      if (!(error instanceof DataError)) throw error;
      const doubt = mayHaveWritten ? '. The command may have run' : '';
      return { node: target.address, text: error.message + doubt, isError: true };
    }
  });
  return { replies: await Promise.all(replies), mayHaveWritten };
}

function allowedCommand(words: readonly Uint8Array[], allowsWrites: boolean): KnownCommand {
  const command = commandOf(words);
  if (command === null) throw new DataError('the console does not know this command: try help');
  const name = command.fullName.replace('|', ' ').toUpperCase();
  const right = rightOf(command);
  if (right === null) {
    if (command.subcommands !== null) throw new DataError(`${name} needs a subcommand`);
    const reason = 'manages a server, or needs a connection that stays open';
    throw new DataError(`${name} ${reason}: use slotmesh cli`, 403);
  }
  if (right === 'read' || allowsWrites) return command;
  throw new DataError(
    `the console only reads: for ${name}, start the dashboard with --allow-actions`,
    403,
  );
}

function targetsOf(
  { facts: { tips = '' } }: KnownCommand,
  access: NodeAccess,
): readonly NodeView[] {
  if (tips.includes('request_policy:all_nodes')) return access.nodes;
  return tips.includes('request_policy:all_shards') ? access.primaries : [access.entry];
}

/** Turns strings into statuses, which are printed as they are. */
function shown(reply: Clipped, isText: boolean): Reply {
  if (Array.isArray(reply)) return reply.map((element) => shown(element, isText));
  if (!isExcerpt(reply)) return reply;
  const bytes = Buffer.from(reply.bytes, 'latin1');
  const text = isText ? bytes.toString().replaceAll('\r\n', '\n').trimEnd() : quote(bytes);
  return bytes.length < reply.length
    ? `${text}… (${reply.length - bytes.length} more bytes)`
    : text;
}

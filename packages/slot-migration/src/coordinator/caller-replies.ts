// The caller's client decides in which form replies and errors arrive. They get the form of `@slotmesh/resp` here, before any rule
// reads them. A reply that is not understood becomes NoReply, because an empty result would lose keys.

import { type CommandArgument, Push, type Reply, ReplyError } from '@slotmesh/resp';
import { fieldsOf, isText, textOf } from '@slotmesh/resp/internal';
import { isFailure } from './replies.ts';
import { type ClusterReply, NoReply } from './task.ts';

type Command = readonly CommandArgument[];
type Shape = (reply: Reply) => boolean;

/** node-redis gives the errors of a server no name of their own. An unknown error counts as NoReply, which assumes the least. */
const SERVER_ERROR =
  /^(ERR|IOERR|OOM|ASK|MOVED|TRYAGAIN|CROSSSLOT|LOADING|READONLY|MISCONF|UNBLOCKED|EXECABORT|DENIED|(NO|BUSY|WRONG)[A-Z]*|[A-Z]+DOWN) /;

const text =
  (pattern: RegExp): Shape =>
  (reply) =>
    isText(reply) && pattern.test(textOf(reply));
const list =
  (shape: Shape): Shape =>
  (reply) =>
    Array.isArray(reply) && reply.every(shape);
const having =
  (field: string): Shape =>
  (reply) =>
    fieldsOf(reply).has(field);
const isOk = text(/^OK$/);
const isCount: Shape = (reply) =>
  typeof reply === 'number' ? reply >= 0 : /^\d+$/.test(textOf(reply));

/** The replies on which a decision rests, by command, or by the subcommand of CLUSTER. */
const SHAPES = new Map<unknown, Shape>([
  ['SELECT', isOk],
  ['SETSLOT', isOk],
  ['MIGRATE', text(/^(OK|NOKEY)$/)],
  ['INFO', text(/^\s*(#|\w+:|$)/)],
  ['MYID', text(/^\S+$/)],
  ['NODES', isText],
  ['DBSIZE', isCount],
  ['COUNTKEYSINSLOT', isCount],
  ['GETKEYSINSLOT', list(isText)],
  ['SCAN', (reply) => Array.isArray(reply) && isText(reply[0]) && list(isText)(reply[1])],
  ['SLOT-STATS', list((row) => Array.isArray(row) && having('key-count')(row[1]))],
  ['GETSLOTMIGRATIONS', list(having('state'))],
  ['MIGRATION STATUS', list(having('state'))],
  ['FUNCTION LIST', list(having('library_name'))],
]);

function shapeOf(command: Command): Shape | undefined {
  const at = command[0] === 'CLUSTER' ? 1 : 0;
  const [name, next] = [command[at], command[at + 1]];
  return SHAPES.get(name) ?? (typeof next === 'string' ? SHAPES.get(`${name} ${next}`) : undefined);
}

/** The replies to one request. @throws TypeError unless each call has one */
export function readReplies(
  replies: readonly unknown[],
  calls: readonly { readonly command: Command }[],
): ClusterReply[] {
  if (replies?.length !== calls.length) {
    throw new TypeError(`replies must have one reply for each of the ${calls.length} calls`);
  }
  let isQueued = false;
  return calls.map(({ command }, i) => {
    if (command[0] === 'MULTI' || command[0] === 'EXEC') isQueued = command[0] === 'MULTI';
    return readReply(replies[i], isQueued ? [] : command);
  });
}

/** What the caller has given as the reply to `command`. */
export function readReply(given: unknown, command: Command): ClusterReply {
  const reply = convert(given);
  const shape = shapeOf(command);
  if (shape === undefined || isFailure(reply)) return reply;
  if (!shape(reply)) return new NoReply('its reply is not understood');
  return shape === isCount && typeof reply !== 'number' ? Number(textOf(reply)) : reply;
}

function convert(given: unknown): ClusterReply {
  const reply = given as ClusterReply;
  if (typeof given !== 'object' || given === null || isText(given) || isFailure(reply))
    return reply;
  if (Array.isArray(given)) return given.map(convert) as Reply[];
  const kind = Object.prototype.toString.call(given);
  if (given instanceof Error || kind === '[object Error]') {
    const { name, message } = given as Error;
    const isRefusal = name === 'ReplyError' || SERVER_ERROR.test(message);
    return isRefusal ? new ReplyError(message) : new NoReply(message || given.constructor.name);
  }
  // Clients return a map of RESP3 as a plain object.
  if (kind !== '[object Object]' || given instanceof Push) return reply;
  return new Map(Object.entries(given).map(([name, value]) => [name, convert(value) as Reply]));
}

// What concerns the connection itself: HELLO, AUTH, PING, ECHO, SELECT, QUIT, RESET.

import { DEFAULT_USER } from '@slotmesh/acl';
import {
  ALL_WRITES_OPTION,
  isReceiptNote,
  isTimeNote,
  isUpstashName,
} from '@slotmesh/command-table/internal';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord, latin1Of, printedOf } from '../../bytes/bytes.ts';
import { databaseNumberAt, NO_SUCH_DATABASE } from '../../data/argument-readers.ts';
import { SYNTAX_ERROR, WRONG_PASS } from '../../data/errors.ts';
import type { CommandContext } from '../../engine/context.ts';
import { parseResumption, type Resumption } from '../../services/messages/resuming-subscribers.ts';
import { belongsInFile } from '../../services/receipts/notes.ts';
import { clientNameError } from '../client/client.ts';
import { writeModules } from './modules.ts';

export function pingCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  if (args.count > 2) {
    context.arityError();
    return;
  }
  const { session } = context;
  context.server.messages.pinged(session, args);
  if (session.isPrimaryLink && args.count === 2) {
    context.server.messages.readNote(args);
  } else if (session.reply.protocol === 2 && session.subscriptionCount > 0) {
    // Such a client expects nothing but messages, so the answer looks like one.
    reply.array(2);
    reply.text('pong');
    if (args.count === 2) reply.bulk(args.buffer, args.starts[1], args.ends[1]);
    else reply.text('');
  } else if (args.count === 2) {
    reply.bulk(args.buffer, args.starts[1], args.ends[1]);
  } else {
    reply.simple('PONG');
  }
}

export function echoCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  const { session, server } = context;
  // Receipts, times and the record of an import come from the primary, and go on to the append-only file.
  if (session.isPrimaryLink && server.ports.cluster !== null) {
    const isReceipt = isReceiptNote(args);
    if (isReceipt) server.receipts.table.apply(args.buffer, args.starts[1], args.ends[1]);
    const isTime = isTimeNote(args);
    if (isTime) server.streamTime.read(args);
    context.dirty = isTime || (isReceipt ? belongsInFile(args) : server.importState.readNote(args));
  }
  reply.bulk(args.buffer, args.starts[1], args.ends[1]);
}

export function selectCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  const index = databaseNumberAt(context, args, 1);
  if (index === null) return;
  if (index < 0 || index >= context.server.databases.length) {
    context.error(NO_SUCH_DATABASE);
  } else {
    context.session.database = index;
    reply.simple('OK');
  }
}

export function quitCommand(context: CommandContext, _args: Arguments, reply: ReplyWriter): void {
  context.session.closeAfterReply = true;
  reply.simple('OK');
}

export function resetCommand(context: CommandContext, _args: Arguments, reply: ReplyWriter): void {
  const { session } = context;
  if (session.isReplica || session.isPrimaryLink) {
    context.error('ERR can only reset normal client connections');
    return;
  }
  session.name = '';
  context.server.forgetState(session);
  session.database = 0;
  context.server.access.useDefault(session);
  session.authenticated = !context.server.access.requiresLogin;
  session.readonly = false;
  session.asking = false;
  session.noEvict = false;
  session.noTouch = false;
  session.isUpstash = false;
  // After CLIENT REPLY SKIP this reply is the one to be skipped.
  if (session.replyMode !== 'skip') session.replyMode = 'on';
  reply.protocol = 2;
  reply.simple('RESET');
}

export function authCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  const { session } = context;
  if (isNodeLogin(args) && session.transport.isOfNode?.()) context.server.access.admitNode(session);
  // A node also sends its password, which earlier releases need.
  if (session.isProvenNode) {
    reply.simple('OK');
    return;
  }
  if (args.count > 3) {
    context.error(SYNTAX_ERROR);
    return;
  }
  if (args.count === 2 && !context.server.access.defaultHasPassword) {
    context.error(
      'ERR AUTH <password> called without any password configured for the default user. ' +
        'Are you sure your configuration is correct?',
    );
    return;
  }
  const user = args.count === 3 ? latin1Of(args, 1) : DEFAULT_USER;
  if (logIn(context, args, user, args.count - 1)) reply.simple('OK');
}

/** Other servers answer `AUTH NODE BY LINK` with a syntax error, and count no failed login. */
function isNodeLogin(args: Arguments): boolean {
  return args.count === 4 && ['NODE', 'BY', 'LINK'].every((word, i) => isWord(args, i + 1, word));
}

/** False: the client has got an error. */
function logIn(
  context: CommandContext,
  args: Arguments,
  user: string,
  passwordAt: number,
): boolean {
  const { server, session } = context;
  const isAccepted = server.access.logIn(
    session,
    user,
    latin1Of(args, passwordAt),
    latin1Of(args, 0),
  );
  if (!isAccepted) context.error(WRONG_PASS);
  return isAccepted;
}

export function helloCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  let version: number | bigint | null = 0;
  if (args.count >= 2) {
    version = integerOf(args, 1);
    if (version === null) {
      context.error('ERR Protocol version is not an integer or out of range');
      return;
    }
    if (version !== 2 && version !== 3) {
      context.error('NOPROTO unsupported protocol version');
      return;
    }
  }
  const { session } = context;
  const options = helloOptions(context, args);
  if (options === null) return;
  const { userAt, name } = options;
  if (userAt > 0 && !logIn(context, args, latin1Of(args, userAt), userAt + 1)) return;
  if (!session.authenticated && context.server.access.requiresLogin) {
    context.error(HELLO_NEEDS_AUTH);
    return;
  }
  if (name !== null) session.name = name;
  if (options.messages !== undefined) context.server.messages.greet(session, options.messages);
  // Every command brings the session's replication offset up to date.
  if (options.awaitsAllWrites) context.server.filePositions?.awaitAll(session);
  session.isUpstash = isUpstashName(session.name);
  context.server.clientBudget.count(session);
  if (version === 2 || version === 3) reply.protocol = version;
  replyWithGreeting(context, reply);
}

/** Of an option that is given twice, the last one counts. */
interface HelloOptions {
  /** The argument after AUTH; 0: there is none. */
  userAt: number;
  name: string | null;
  /** MESSAGES, with which a proxy asks for numbered messages. */
  messages?: Resumption | null;
  /** ALL-WRITES, which a proxy sends before WAIT and WAITAOF. */
  awaitsAllWrites?: boolean;
}

/** Null: the client has got an error. */
function helloOptions(context: CommandContext, args: Arguments): HelloOptions | null {
  const options: HelloOptions = { userAt: 0, name: null };
  for (let i = 2; i < args.count; i++) {
    const more = args.count - 1 - i;
    let problem: string | null = null;
    if (more >= 2 && isWord(args, i, 'AUTH')) {
      options.userAt = i + 1;
      i += 2;
    } else if (more >= 1 && isWord(args, i, 'SETNAME')) {
      problem = clientNameError(context, args, ++i);
      if (problem === null) options.name = latin1Of(args, i);
    } else if (more >= 1 && isWord(args, i, 'MESSAGES')) {
      options.messages = parseResumption(latin1Of(args, ++i));
    } else if (isWord(args, i, ALL_WRITES_OPTION)) {
      options.awaitsAllWrites = true;
    } else problem = `ERR Syntax error in HELLO option '${printedOf(args, i)}'`;
    if (problem === null) continue;
    context.error(problem);
    return null;
  }
  return options;
}

const HELLO_NEEDS_AUTH =
  'NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO <proto> ' +
  'AUTH <user> <pass> option can be used to authenticate the client and select the RESP protocol ' +
  'version at the same time';

function replyWithGreeting(context: CommandContext, reply: ReplyWriter): void {
  const { cluster } = context.server.ports;
  const { availabilityZone } = context.server.settings;
  reply.map(availabilityZone === '' ? 7 : 8);
  reply.text('server');
  reply.text('redis');
  reply.text('version');
  reply.text(context.server.settings.announcedVersion);
  reply.text('proto');
  reply.integer(reply.protocol);
  reply.text('id');
  reply.integer(context.session.id);
  reply.text('mode');
  reply.text(cluster === null ? 'standalone' : 'cluster');
  reply.text('role');
  reply.text(context.server.availability.seemsReplica ? 'replica' : 'master');
  reply.text('modules');
  writeModules(reply, context.server.extensions);
  if (availabilityZone === '') return;
  reply.text('availability_zone');
  reply.text(availabilityZone);
}

// The commands of the Sentinel port that concern only their connection: logins, names and subscriptions. Errors are those of Valkey 9.1.

import { GlobPattern } from '@slotmesh/keyspace';
import { latin1Bytes } from '@slotmesh/resp/internal';
import type { SentinelParts } from './parts.ts';
import type { SentinelClient } from './sentinel-client.ts';

/** A real Sentinel has about forty channels, none with a long name. */
const SUBSCRIPTIONS_MAX = 64;
const NAME_BYTES_MAX = 256;
const WRONG_PASS = 'WRONGPASS invalid username-password pair or user is disabled.';
const NO_PASSWORD =
  'ERR AUTH <password> called without any password configured for the default user. ' +
  'Are you sure your configuration is correct?';
const BAD_NAME = 'ERR Client names cannot contain spaces, newlines or special characters.';

/** `args` follow the name of the command or subcommand. Returns the error to answer, or null after it has written the reply. */
export type Handler = (
  client: SentinelClient,
  args: readonly string[],
  parts: SentinelParts,
) => string | null;

/** A handler, and the least and the most arguments that it takes. */
export type Row<Run = Handler> = readonly [run: Run, least: number, most: number];

const ANY = Number.POSITIVE_INFINITY;

export const CONNECTION_COMMANDS: ReadonlyMap<string, Row> = new Map<string, Row>([
  ['ping', [ping, 0, 1]],
  ['quit', [quit, 0, ANY]],
  ['auth', [auth, 1, ANY]],
  ['hello', [hello, 0, ANY]],
  ['client|id', [clientId, 0, 0]],
  ['client|getname', [getName, 0, 0]],
  ['client|setname', [setName, 1, 1]],
  ['client|setinfo', [setInfo, 2, 2]],
  ['subscribe', [(client, names) => subscribe(client, 'subscribe', names), 1, ANY]],
  ['psubscribe', [(client, names) => subscribe(client, 'psubscribe', names), 1, ANY]],
  ['unsubscribe', [(client, names) => unsubscribe(client, 'unsubscribe', names), 0, ANY]],
  ['punsubscribe', [(client, names) => unsubscribe(client, 'punsubscribe', names), 0, ANY]],
]);

export function ok({ reply }: SentinelClient): null {
  reply.simple('OK');
  return null;
}

/** With RESP2 a subscriber can tell replies from messages only by their form. */
export function onlyListens(client: SentinelClient): boolean {
  return client.reply.protocol === 2 && client.subscriptionCount > 0;
}

function ping(client: SentinelClient, [text]: readonly string[]): null {
  if (onlyListens(client)) {
    client.beginPush('pong');
    client.reply.latin1(text ?? '');
  } else if (text === undefined) client.reply.simple('PONG');
  else client.reply.latin1(text);
  return null;
}

function quit(client: SentinelClient): null {
  client.session.closeAfterReply = true;
  return ok(client);
}

function logIn(
  client: SentinelClient,
  login: SentinelClient['login'],
  command: string,
  { server }: SentinelParts,
): boolean {
  const isAccepted = server.processor.logins.logIn(client.session, ...login, command);
  if (isAccepted) client.login = login;
  return isAccepted;
}

function auth(
  client: SentinelClient,
  args: readonly string[],
  parts: SentinelParts,
): string | null {
  if (args.length > 2) return 'ERR syntax error';
  if (args.length === 1 && !parts.server.processor.logins.defaultHasPassword) return NO_PASSWORD;
  const [user, password] = args.length === 2 ? args : ['default', args[0]];
  return logIn(client, [user, password], 'AUTH', parts) ? ok(client) : WRONG_PASS;
}

function hello(
  client: SentinelClient,
  args: readonly string[],
  parts: SentinelParts,
): string | null {
  const { reply, session } = client;
  const [version = String(reply.protocol)] = args;
  if (!/^-?\d{1,18}$/.test(version))
    return 'ERR Protocol version is not an integer or out of range';
  if (version !== '2' && version !== '3') return 'NOPROTO unsupported protocol version';
  let login: SentinelClient['login'] | null = null;
  let { name } = session;
  for (let i = 1; i < args.length; i++) {
    const [option, more] = [args[i].toLowerCase(), args.length - 1 - i];
    if (option === 'auth' && more >= 2) login = [args[++i], args[++i]];
    else if (option === 'setname' && more >= 1) name = args[++i];
    else return `ERR Syntax error in HELLO option '${args[i]}'`;
  }
  const problem = nameProblem(name, BAD_NAME);
  if (problem !== null) return problem;
  if (login !== null && !logIn(client, login, 'HELLO', parts)) return WRONG_PASS;
  session.name = name;
  reply.protocol = version === '3' ? 3 : 2;
  reply.map(6);
  const announced = parts.server.processor.announcedVersion;
  for (const word of ['server', 'redis', 'version', announced, 'proto']) reply.text(word);
  reply.integer(reply.protocol);
  reply.text('id');
  reply.integer(session.id);
  for (const word of ['mode', 'sentinel', 'modules']) reply.text(word);
  reply.array(0);
  return null;
}

function nameProblem(name: string, badCharacter: string): string | null {
  if (name.length > NAME_BYTES_MAX)
    return `ERR A name may have at most ${NAME_BYTES_MAX} bytes here`;
  return /^[!-~]*$/.test(name) ? null : badCharacter;
}

function clientId({ reply, session }: SentinelClient): null {
  reply.integer(session.id);
  return null;
}

function getName({ reply, session }: SentinelClient): null {
  if (session.name === '') reply.null();
  else reply.text(session.name);
  return null;
}

function setName(client: SentinelClient, [name]: readonly string[]): string | null {
  const problem = nameProblem(name, BAD_NAME);
  if (problem !== null) return problem;
  client.session.name = name;
  return ok(client);
}

function setInfo(client: SentinelClient, [given, value]: readonly string[]): string | null {
  const option = given.toLowerCase();
  if (option !== 'lib-name' && option !== 'lib-ver') return `ERR Unrecognized option '${given}'`;
  const problem = nameProblem(
    value,
    `ERR ${given} cannot contain spaces, newlines or special characters.`,
  );
  if (problem !== null) return problem;
  client.session[option === 'lib-name' ? 'libraryName' : 'libraryVersion'] = value;
  return ok(client);
}

function subscribe(
  client: SentinelClient,
  kind: 'subscribe' | 'psubscribe',
  names: readonly string[],
): string | null {
  const own = kind === 'subscribe' ? client.channels : client.patterns;
  const count = client.subscriptionCount + new Set(names.filter((name) => !own.has(name))).size;
  if (count > SUBSCRIPTIONS_MAX || names.some((name) => name.length > NAME_BYTES_MAX)) {
    return `ERR A client of the Sentinel port may have ${SUBSCRIPTIONS_MAX} subscriptions of at most ${NAME_BYTES_MAX} bytes`;
  }
  for (const name of names) {
    if (kind === 'subscribe') client.channels.add(name);
    else client.patterns.set(name, new GlobPattern(latin1Bytes(name)));
    client.beginPush(kind, name);
    client.reply.integer(client.subscriptionCount);
  }
  return null;
}

function unsubscribe(
  client: SentinelClient,
  kind: 'unsubscribe' | 'punsubscribe',
  given: readonly string[],
): null {
  const own = kind === 'unsubscribe' ? client.channels : client.patterns;
  const names = given.length > 0 ? given : [...own.keys()];
  for (const name of names.length > 0 ? names : [null]) {
    if (name !== null) own.delete(name);
    client.beginPush(kind, name);
    client.reply.integer(client.subscriptionCount);
  }
  return null;
}

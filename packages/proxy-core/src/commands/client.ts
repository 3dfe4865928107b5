// CLIENT: the clients of the proxy, not those of the nodes.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { textAt, wordAt } from '../protocol/arguments.ts';
import { merge, sum } from '../protocol/merge-replies.ts';
import { utf8Text } from '../runtime/bytes.ts';
import {
  addressOf,
  type Filter,
  filterOf,
  localAddressOf,
  usesUnixSocket,
} from './client-filter.ts';
import type { Client, CommandRules, ProxyFacts } from './rule.ts';
import { redirectIdOf } from './tracking.ts';

const SYNTAX_ERROR = 'ERR syntax error';
const PLUS = 0x2b;

export const CLIENT_RULES: CommandRules = {
  'client|id': { kind: 'local', run: (client, _args, reply) => reply.integer(client.id) },
  'client|getname': {
    kind: 'local',
    run: ({ name }, _args, reply) => (name === '' ? reply.null() : reply.text(name)),
  },
  'client|setname': { kind: 'local', run: setName },
  'client|setinfo': { kind: 'local', run: setInfo },
  'client|capa': { kind: 'local', run: setCapabilities },
  'client|info': {
    kind: 'local',
    run: (client, _args, reply) => reply.verbatim('txt', `${lineOf(client)}\n`),
  },
  'client|list': {
    kind: 'proxy',
    run: list,
    merge: (replies, _args, protocol) =>
      merge(
        replies,
        (texts, writer) =>
          writer.verbatim('txt', texts.map((text) => utf8Text(text as Uint8Array)).join('')),
        protocol,
      ),
  },
  'client|kill': {
    kind: 'proxy',
    run: kill,
    // With an address, one worker has the client and the others answer with an error.
    merge: (replies) => replies.find(([type]) => type === PLUS) ?? sum(replies),
  },
  'client|reply': { kind: 'local', waits: true, run: setReplyMode },
  // They protect a client or its keys from eviction in a node, which does not see the client.
  'client|no-evict': { kind: 'local', run: acceptSwitch },
  'client|no-touch': { kind: 'local', run: acceptSwitch },
  'client|help': { kind: 'slot', slotOf: () => null },
  'client|*': { kind: 'refused', reason: 'would concern all clients of a node' },
};

/** The error for a name with characters that would break the lines of CLIENT LIST, or null. `subject` begins the text. */
export function nameProblem(subject: string, name: string): string | null {
  if (/^[!-~]*$/.test(name)) return null;
  return `ERR ${subject} cannot contain spaces, newlines or special characters.`;
}

function setName(client: Client, args: Arguments, reply: ReplyWriter): void {
  const name = textAt(args, 2);
  const problem = nameProblem('Client names', name);
  if (problem === null) {
    client.name = name;
    reply.simple('OK');
  } else reply.error(problem);
}

function setInfo(client: Client, args: Arguments, reply: ReplyWriter): void {
  const attribute = wordAt(args, 2);
  const value = textAt(args, 3);
  const problem = nameProblem(attribute, value);
  if (attribute !== 'lib-name' && attribute !== 'lib-ver') {
    reply.error(`ERR Unrecognized option '${textAt(args, 2)}'`);
  } else if (problem !== null) {
    reply.error(problem);
  } else {
    if (attribute === 'lib-name') client.libraryName = value;
    else client.libraryVersion = value;
    reply.simple('OK');
  }
}

/** Unknown capabilities are ignored, as in Valkey. The proxy never redirects, so `redirect` only shows in CLIENT LIST. */
function setCapabilities(client: Client, args: Arguments, reply: ReplyWriter): void {
  for (let i = 2; i < args.count; i++)
    if (wordAt(args, i) === 'redirect') client.capabilities = 'r';
  reply.simple('OK');
}

/** The fields of Redis that have a meaning here. */
export function lineOf(client: Client): string {
  const { connection } = client;
  const seconds = (sinceMs: number) =>
    Math.floor((client.proxy.time.monotonicMs() - sinceMs) / 1000);
  const flags = (client.tracker === null ? '' : 't') + (usesUnixSocket(client) ? 'U' : '');
  return [
    `id=${client.id}`,
    `addr=${addressOf(client)}`,
    `laddr=${localAddressOf(client)}`,
    `name=${client.name}`,
    `age=${seconds(client.connectedMs)}`,
    `idle=${seconds(client.activeMs)}`,
    `flags=${flags || 'N'} capa=${client.capabilities} db=${client.database} sub=0 psub=0 ssub=0 multi=-1`,
    `omem=${connection.unsentBytes}`,
    `cmd=${client.lastCommand || 'NULL'}`,
    `user=${client.userName} redir=${redirectIdOf(client)}`,
    `resp=${client.protocol}`,
    `lib-name=${client.libraryName}`,
    `lib-ver=${client.libraryVersion}`,
  ].join(' ');
}

function list(proxy: ProxyFacts, args: Arguments, reply: ReplyWriter, client: Client | null): void {
  const isShown = filterOf(proxy, args, client, false);
  if (typeof isShown === 'string') reply.error(isShown);
  else {
    const lines = [...proxy.clients].filter(isShown).map((client) => `${lineOf(client)}\n`);
    reply.verbatim('txt', lines.join(''));
  }
}

/** CLIENT KILL address, or with filters. */
function kill(proxy: ProxyFacts, args: Arguments, reply: ReplyWriter, client: Client | null): void {
  const isOldForm = args.count === 3;
  const isMeant: Filter | string = isOldForm
    ? (one) => addressOf(one) === textAt(args, 2)
    : filterOf(proxy, args, client, true);
  if (typeof isMeant === 'string') {
    reply.error(isMeant);
    return;
  }
  const killed = [...proxy.clients].filter(isMeant);
  // The client that asks gets its reply first.
  for (const one of killed) {
    one.leave();
    if (one !== client) one.connection.destroy();
  }
  if (!isOldForm) reply.integer(killed.length);
  else if (killed.length > 0) reply.simple('OK');
  else reply.error('ERR No such client');
}

function acceptSwitch(_client: Client, args: Arguments, reply: ReplyWriter): void {
  if (/^(on|off)$/.test(wordAt(args, 2))) reply.simple('OK');
  else reply.error(SYNTAX_ERROR);
}

function setReplyMode(client: Client, args: Arguments, reply: ReplyWriter): void {
  const mode = wordAt(args, 2);
  if (mode !== 'on' && mode !== 'off' && mode !== 'skip') reply.error(SYNTAX_ERROR);
  else {
    // After OFF, SKIP changes nothing.
    if (mode !== 'skip' || client.replyMode === 'on') client.replyMode = mode;
    if (mode === 'on') reply.simple('OK');
  }
}

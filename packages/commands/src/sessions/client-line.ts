// A client as CLIENT LIST prints it.

import { clientMemory } from './client-memory.ts';
import type { Session } from './session.ts';

/** Logs keep this many bytes of a name that a client has chosen. */
export const LOGGED_TEXT_MAX = 4096;

export function flagsOf(session: Session): string {
  const { tracking } = session;
  const flags =
    (session.isMonitor ? 'O' : session.isReplica ? 'S' : '') +
    (session.isPrimaryLink ? 'M' : '') +
    (session.migrationLink === 'import' ? 'i' : session.migrationLink === 'export' ? 'E' : '') +
    (session.subscriptionCount > 0 ? 'P' : '') +
    (session.transaction !== null ? 'x' : '') +
    (session.isWaiting ? 'b' : '') +
    (tracking !== null ? 't' : '') +
    (tracking?.redirectBroken ? 'R' : '') +
    (tracking?.options.broadcast ? 'B' : '') +
    (session.watchBroken ? 'd' : '') +
    (session.closeAfterReply ? 'c' : '') +
    (session.isUnblocked ? 'u' : '') +
    (session.isUnixSocket ? 'U' : '') +
    (session.readonly ? 'r' : '') +
    (session.noEvict ? 'e' : '') +
    (session.noTouch ? 'T' : '') +
    (session.isImportSource ? 'I' : '');
  return flags === '' ? 'N' : flags;
}

/** What CLIENT CAPA has announced, a letter each. */
export function capabilitiesOf(session: Session): string {
  return session.followsRedirects ? 'r' : '';
}

/** One client as CLIENT LIST prints it: the fields of Valkey 9.1 in its order, without a line end. Names are cut at `textMax`. */
export function clientLine(
  session: Session,
  nowMs: number,
  textMax: number = LOGGED_TEXT_MAX,
): string {
  const { reply, transport, names } = session;
  const memory = clientMemory(session);
  return [
    `id=${session.id}`,
    `addr=${session.address}`,
    `laddr=${session.localAddress}`,
    `fd=${transport.descriptor}`,
    `name=${session.name.slice(0, textMax)}`,
    `age=${wholeSeconds(nowMs - session.createdAtMs)}`,
    `idle=${wholeSeconds(nowMs - session.lastCommandAtMs)}`,
    `flags=${flagsOf(session)}`,
    `capa=${capabilitiesOf(session)}`,
    `db=${session.database}`,
    `sub=${names.channels.count}`,
    `psub=${names.patterns.count}`,
    `ssub=${names.shardChannels.count}`,
    `multi=${session.transaction?.length ?? -1}`,
    `watch=${names.watched.count}`,
    `qbuf=${memory.inputBytes}`,
    'qbuf-free=0',
    'argv-mem=0',
    `multi-mem=${memory.transactionBytes}`,
    `rbs=${memory.replyBufferBytes}`,
    'rbp=0',
    `obl=${reply.length - memory.waitingReplyBytes}`,
    'oll=0',
    `omem=${memory.outputBytes + memory.waitingReplyBytes}`,
    `tot-mem=${memory.totalBytes}`,
    `events=${memory.outputBytes > 0 ? 'rw' : 'r'}`,
    `cmd=${session.lastCommand}`,
    `user=${session.user.slice(0, textMax)}`,
    `redir=${session.tracking?.options.redirectId ?? -1}`,
    `resp=${reply.protocol}`,
    `lib-name=${session.libraryName.slice(0, textMax)}`,
    `lib-ver=${session.libraryVersion.slice(0, textMax)}`,
    `tot-net-in=${transport.receivedBytes ?? 0}`,
    `tot-net-out=${transport.sentBytes ?? 0}`,
    `tot-cmds=${session.commandCount}`,
  ].join(' ');
}

export function wholeSeconds(ms: number): number {
  return Math.max(0, Math.floor(ms / 1000));
}

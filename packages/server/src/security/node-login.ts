// How a node logs in at the client port of another. On a protected link it says that it is a node, and the link proves that. Its
// password follows, for peers that do not know those words, and for links without protection.

import { DEFAULT_USER } from '@slotmesh/acl';
import { encodeCommands, latin1 } from '@slotmesh/resp';
import type { Config } from '../config/config.ts';
import { bytesOfText } from '../config/declared-users.ts';
import type { CloseReason, Connection, ConnectionHandler } from '../runtime/host.ts';

const NODE_LOGIN = [['AUTH', 'NODE', 'BY', 'LINK']];
const LINE_FEED = 0x0a;
/** What a server says before it closes a new connection. That is no reply, and the user of the link reports it. */
const REFUSAL = /^-(DENIED|ERR max)/;
const LINE_BYTES_MAX = 4096;

/**
 * Nodes with `--join` are started alike, so their own password stands in for `masterauth`. After a change by command, the password
 * file may have the valid one.
 */
export function nodePassword(config: Config): string {
  const atStart =
    config.text('masterauth') || (config.text('slotmesh-join') && config.text('requirepass'));
  if (atStart === '' || isValid(config, atStart)) return atStart;
  const inFile = config.passwordInFile();
  return inFile !== null && isValid(config, inFile) ? inFile : atStart;
}

function isValid(config: Config, password: string): boolean {
  const user = bytesOfText(config.text('masteruser')) || DEFAULT_USER;
  return config.users.authenticate(user, bytesOfText(password)) !== null;
}

/** Whether a node with the same users would accept the password of this one. */
export function hasValidPassword(config: Config): boolean {
  const password = nodePassword(config);
  return password === '' ? !config.users.requiresLogin : isValid(config, password);
}

/** The arguments of AUTH with which a node logs in at others. */
export function nodeCredentials(config: Config): string[] {
  const password = nodePassword(config);
  const user = config.text('masteruser');
  return password === '' ? [] : user === '' ? [password] : [user, password];
}

/** Opens a connection that begins with the login of a node. `handler` does not see the reply. */
export function connectAsNode(
  connect: (handler: ConnectionHandler) => Connection,
  handler: ConnectionHandler,
): Connection {
  let line: number[] | null = [];
  const connection = connect({
    ...(handler.onFinished && { onFinished: () => handler.onFinished?.() }),
    onOpened: () => handler.onOpened?.(),
    onDrained: () => handler.onDrained?.(),
    onClosed: (reason?: CloseReason) => handler.onClosed(reason),
    onData(chunk) {
      if (line === null) return handler.onData(chunk);
      const end = chunk.indexOf(LINE_FEED) + 1;
      for (const byte of chunk.subarray(0, end || LINE_BYTES_MAX)) line.push(byte);
      if (end === 0 && line.length < LINE_BYTES_MAX) return;
      const first = Uint8Array.from(line);
      line = null;
      if (end === 0 || REFUSAL.test(latin1(first))) handler.onData(first);
      else if (end < chunk.length) handler.onData(chunk.subarray(end));
    },
  });
  connection.write(encodeCommands(NODE_LOGIN));
  return connection;
}

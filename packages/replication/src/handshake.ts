// What a replica says to its primary before the stream, and what the replies mean.

import type { ReplicationOptions } from './contract.ts';
import { parseInteger } from './text.ts';

/** Valkey writes snapshots that this version of Valkey can read. Other primaries do not know the option. */
const VALKEY_VERSION = '9.0.0';

/** `unknown`: the primary does not know PSYNC. */
export type PsyncReply =
  | { readonly kind: 'full'; readonly id: string; readonly offset: number }
  | { readonly kind: 'continue'; readonly id: string | null }
  | { readonly kind: 'retryLater' | 'badProtocol' | 'unknown' };

/** Whether a reply to PING lets the handshake continue. A server with a password answers with one of these errors. */
export function isAlive(line: string): boolean {
  return /^(\+|-NOAUTH|-NOPERM|-ERR operation not permitted)/.test(line);
}

/** Whether a refusal only means that the primary is not ready yet. */
export function isTemporary(line: string): boolean {
  return /^-(NOMASTERLINK|LOADING|BUSY)/.test(line);
}

/** The commands between PING and PSYNC. */
export function introduction(options: ReplicationOptions): string[][] {
  const { user, password, announcePort, announceHost, announceNodeId } = options;
  const commands: string[][] = [];
  if (password !== null) commands.push(['AUTH', ...(user === null ? [] : [user]), password]);
  commands.push(['REPLCONF', 'listening-port', String(announcePort)]);
  if (announceHost !== null) commands.push(['REPLCONF', 'ip-address', announceHost]);
  const extensions = (options.extensions ?? []).flatMap((name) => ['capa', `extension:${name}`]);
  commands.push(['REPLCONF', 'capa', 'eof', 'capa', 'psync2', ...extensions]);
  commands.push(['REPLCONF', 'version', VALKEY_VERSION]);
  if (announceNodeId !== null) commands.push(['REPLCONF', 'set-cluster-node-id', announceNodeId]);
  return commands;
}

/** How notices name a command of the {@link introduction}. */
export function optionOf([name, option]: readonly string[]): string {
  return name === 'REPLCONF' ? option : name;
}

export function parsePsyncReply(line: string): PsyncReply {
  if (line.startsWith('+FULLRESYNC')) {
    const [, id, digits] = /^\+FULLRESYNC ([0-9a-fA-F]{40}) (\d+)$/.exec(line) ?? [];
    const offset = digits === undefined ? undefined : parseInteger(digits);
    if (offset === undefined || offset > Number.MAX_SAFE_INTEGER) return { kind: 'badProtocol' };
    return { kind: 'full', id: id.toLowerCase(), offset };
  }
  if (line.startsWith('+CONTINUE')) {
    const id = line.slice('+CONTINUE '.length).toLowerCase();
    return { kind: 'continue', id: /^[0-9a-f]{40}$/.test(id) ? id : null };
  }
  return { kind: isTemporary(line) ? 'retryLater' : 'unknown' };
}

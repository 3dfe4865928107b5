// Errors with which a node refuses a command that another node would execute, or the same node a little later. A command
// that was refused had no effect, so it may always be sent again. But a script can return the same errors after it has run: see
// `RequestRouter.executed`.
//
// The texts are those of Redis 7.0 and Valkey. Only the first word is compared, because the rest differs between versions.

/**
 * Why a node has refused a command:
 *
 * | | error | meaning |
 * |---|---|---|
 * | `moved` | MOVED | another node owns the slot |
 * | `ask` | ASK | the slot is migrating, and its target has the key |
 * | `tryAgain` | TRYAGAIN | the slot is migrating, and the keys of the command are on both nodes |
 * | `clusterDown` | CLUSTERDOWN | the slot has no owner, or too few primaries are reachable |
 * | `loading` | LOADING | the node is loading its data |
 * | `masterDown` | MASTERDOWN | the replica has lost its primary and does not serve old data |
 * | `readonly` | READONLY | a write was sent to a replica |
 * | `unblocked` | UNBLOCKED force | the node has become a replica while the command was waiting |
 */
export type Refusal =
  | 'moved'
  | 'ask'
  | 'tryAgain'
  | 'clusterDown'
  | 'loading'
  | 'masterDown'
  | 'readonly'
  | 'unblocked';

const WORDS: readonly (readonly [string, Refusal])[] = [
  ['-MOVED ', 'moved'],
  ['-ASK ', 'ask'],
  ['-TRYAGAIN ', 'tryAgain'],
  ['-CLUSTERDOWN ', 'clusterDown'],
  ['-LOADING ', 'loading'],
  ['-MASTERDOWN ', 'masterDown'],
  ['-READONLY ', 'readonly'],
  // CLIENT UNBLOCK causes an error with the same first word.
  ['-UNBLOCKED force ', 'unblocked'],
];

/** Where a node sends a client: the content of a MOVED or ASK error. */
export interface Redirection {
  readonly kind: 'moved' | 'ask';
  readonly slot: number;
  /** Empty: the host of the node that has sent the error. Null: unknown, so refresh the slot table. */
  readonly host: string | null;
  readonly port: number;
}

const REDIRECTION = /^-(MOVED|ASK) (\d{1,5}) (\S*):(\d{1,5})\r\n$/;
const SLOT_MAX = 16383;
const decoder = new TextDecoder();

/** The meaning of the reply `bytes[start, end)`. Null for other errors, and for replies that are not errors. */
export function refusalOf(bytes: Uint8Array, start: number, end: number): Refusal | null {
  for (const [word, refusal] of WORDS) if (beginsWith(bytes, start, end, word)) return refusal;
  return null;
}

/** Reads the MOVED or ASK error `bytes[start, end)`. Null if the reply is anything else. */
export function readRedirection(bytes: Uint8Array, start: number, end: number): Redirection | null {
  const match = REDIRECTION.exec(decoder.decode(bytes.subarray(start, end)));
  if (match === null || Number(match[2]) > SLOT_MAX) return null;
  return {
    kind: match[1] === 'MOVED' ? 'moved' : 'ask',
    slot: Number(match[2]),
    // A node answers `?` if it should announce hostnames and the other node has none.
    host: match[3] === '?' ? null : match[3],
    port: Number(match[4]),
  };
}

export function beginsWith(bytes: Uint8Array, start: number, end: number, word: string): boolean {
  if (end - start < word.length) return false;
  for (let i = 0; i < word.length; i++) {
    if (bytes[start + i] !== word.charCodeAt(i)) return false;
  }
  return true;
}

// The conversation of one MIGRATE with the server that gets the keys: makes the bytes to send, and reads the replies.
//
//   1. AUTH, and SELECT where the connection needs it. No key is sent before the target has agreed, so a refusal leaves no key
//      on both servers.
//   2. One RESTORE for each key, in pieces, as fast as the connection takes them. The target answers each of them.

import { type CommandArgument, encodeCommands, ReplyDecoder, ReplyError } from '@slotmesh/resp';

/** Commands are sent together until they have this many bytes. */
const PIECE_BYTES = 64 * 1024;

/** The keys to transfer, and where they go. */
export interface TransferRequest {
  /** The arguments of AUTH; empty: the target needs none. */
  readonly credentials: readonly Uint8Array[];
  /** The number of the database at the target. */
  readonly database: number;
  readonly keyCount: number;
  /** The command that stores key `i` at the target. Null: the key has expired. Asked for again if the transfer starts over. */
  restoreCommand(i: number): readonly CommandArgument[] | null;
}

/** What a connection has done before. */
export interface TargetState {
  /** The selected database; -1 = unknown. */
  readonly database: number;
  /** The credentials that the target has accepted, joined; null: none. */
  readonly credentials: string | null;
}

/** The state of a server's end of a new connection. */
export const NEW_CONNECTION: TargetState = { database: 0, credentials: null };

/** The conversation of one MIGRATE with the server that gets the keys. It has no connection of its own. */
export class KeyTransfer {
  /** By key: the target has stored it. */
  readonly isStored: boolean[];
  /** The first error that the target has answered. */
  refusal: string | null = null;
  /** The target has answered something: the transfer must not start over on another connection. */
  hasReplies = false;
  /** For the next transfer on the same connection. */
  readonly targetState: TargetState;
  readonly #request: TransferRequest;
  readonly #decoder = new ReplyDecoder();
  /** AUTH and SELECT that are not sent yet. */
  #preamble: CommandArgument[][] = [];
  #preambleReplies: number;
  #nextKey = 0;
  /** Keys that were sent and are not answered yet, in order. */
  readonly #inFlight: number[] = [];

  constructor(request: TransferRequest, state: TargetState) {
    const { credentials, database, keyCount } = request;
    const login = credentials.length === 0 ? null : credentials.map(String).join(' ');
    this.#request = request;
    this.isStored = new Array(keyCount).fill(false);
    this.targetState = { database, credentials: login };
    // Also on a connection that has logged in before: the password may have changed.
    if (login !== null) this.#preamble.push(['AUTH', ...credentials]);
    if (database !== state.database) this.#preamble.push(['SELECT', String(database)]);
    this.#preambleReplies = this.#preamble.length;
  }

  /** Everything has been answered, or nothing more can be. */
  get isOver(): boolean {
    if (this.#preambleReplies > 0) return false;
    return this.#inFlight.length === 0 && this.#nextKey === this.#request.keyCount;
  }

  /** The next bytes to send. Null: none, or none before the target has answered. */
  next(): Uint8Array | null {
    if (this.#preamble.length > 0) {
      const commands = this.#preamble;
      this.#preamble = [];
      return encodeCommands(commands);
    }
    if (this.#preambleReplies > 0) return null;
    const commands: (readonly CommandArgument[])[] = [];
    for (let bytes = 0; bytes < PIECE_BYTES && this.#nextKey < this.#request.keyCount; ) {
      const key = this.#nextKey++;
      const command = this.#request.restoreCommand(key);
      if (command === null) continue;
      this.#inFlight.push(key);
      commands.push(command);
      for (const argument of command) bytes += argument.length;
    }
    return commands.length === 0 ? null : encodeCommands(commands);
  }

  /** Takes bytes from the target. @throws ProtocolError */
  receive(chunk: Uint8Array): void {
    this.#decoder.push(chunk);
    for (let reply = this.#decoder.next(); reply !== undefined; reply = this.#decoder.next()) {
      this.hasReplies = true;
      const isError = reply instanceof ReplyError;
      if (reply instanceof ReplyError) this.refusal ??= reply.message;
      if (this.#preambleReplies > 0) {
        this.#preambleReplies--;
        if (isError) this.#nextKey = this.#request.keyCount;
      } else {
        const key = this.#inFlight.shift();
        if (key !== undefined && !isError) this.isStored[key] = true;
      }
    }
  }
}

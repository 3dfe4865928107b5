// A connection to one node for a few commands. Replies come as text; an error reply rejects.

import { type Address, ServerConnection, type TlsClient } from '@slotmesh/connect';
import { loginCommands, ReplyError } from '@slotmesh/resp';
import { textOf } from '@slotmesh/resp/internal';

const REPLY_TIMEOUT_MS = 10_000;

export class RespClient {
  readonly #connection: ServerConnection;

  private constructor(connection: ServerConnection) {
    this.#connection = connection;
  }

  static async open(
    address: Address,
    password: string | undefined,
    tls?: TlsClient,
  ): Promise<RespClient> {
    const login = loginCommands({ password });
    return new RespClient(await ServerConnection.open(address, login, REPLY_TIMEOUT_MS, tls));
  }

  /** Wait for the reply before the next call. */
  async call(...args: readonly (string | number)[]): Promise<string> {
    const reply = await this.#connection.call(args.map(String), REPLY_TIMEOUT_MS);
    if (reply instanceof ReplyError) throw new Error(reply.message);
    return textOf(reply);
  }

  close(): void {
    this.#connection.close();
  }
}

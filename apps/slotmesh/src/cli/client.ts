// A client that sends one command at a time, and follows redirections of a cluster.

import {
  type Address,
  ConnectionError,
  formatAddress,
  ServerConnection,
  type TlsClient,
} from '@slotmesh/connect';
import {
  type CommandArgument,
  type Login,
  loginCommands,
  type Reply,
  ReplyError,
} from '@slotmesh/resp';

export type Command = readonly CommandArgument[];

const REDIRECTIONS_MAX = 5;

export class CliClient {
  #address: Address;
  /** Follows AUTH, SELECT and HELLO, so that the next connection has the same state. */
  #login: Login;
  readonly #connectTimeoutMs: number;
  readonly #tls: TlsClient | undefined;
  #connection: ServerConnection | null = null;
  #isInTransaction = false;

  constructor(address: Address, login: Login, connectTimeoutMs: number, tls?: TlsClient) {
    this.#tls = tls;
    this.#address = address;
    this.#login = login;
    this.#connectTimeoutMs = connectTimeoutMs;
  }

  get address(): string {
    return formatAddress(this.#address);
  }

  get prompt(): string {
    if (!this.#connection?.isOpen) return 'not connected> ';
    const { database } = this.#login;
    return `${this.address}${database ? `[${database}]` : ''}${this.#isInTransaction ? '(TX)' : ''}> `;
  }

  /** Opens a new connection, with the same login. Rejects with a ConnectionError. */
  async connectTo(address: Address): Promise<void> {
    this.close();
    this.#address = address;
    await this.#connect();
  }

  /** Sends a command. Resolves with its reply, from the node that serves its key. Rejects with a ConnectionError. */
  async call(command: Command): Promise<Reply> {
    let reply = await this.#exchange(command);
    // On another node the command would run outside of the transaction.
    for (let i = 0; i < REDIRECTIONS_MAX && !this.#isInTransaction; i++) {
      if (!(reply instanceof ReplyError) || wordAt(command, 0) === 'exec') break;
      const [, kind, host, port] = /^(MOVED|ASK) \d+ (.*):(\d+)$/.exec(reply.message) ?? [];
      if (kind === undefined) break;
      this.close();
      const sameHost = this.#address.port === 0 ? '127.0.0.1' : this.#address.host;
      this.#address = { host: host || sameHost, port: Number(port) };
      if (kind === 'ASK') await this.#exchange(['ASKING']);
      reply = await this.#exchange(command);
    }
    this.#remember(command, reply);
    return reply;
  }

  /** Sends commands together, and follows no redirection. */
  async callAll(commands: readonly Command[]): Promise<Reply[]> {
    (await this.#connect()).send(commands);
    const replies: Reply[] = [];
    while (replies.length < commands.length) replies.push(await this.next());
    return replies;
  }

  /** The next reply or message. */
  async next(): Promise<Reply> {
    try {
      return await (await this.#connect()).receive();
    } catch (error) {
      this.close();
      throw error;
    }
  }

  close(): void {
    this.#connection?.close();
    this.#connection = null;
    this.#isInTransaction = false;
  }

  async #exchange(command: Command): Promise<Reply> {
    return (await this.callAll([command]))[0];
  }

  async #connect(): Promise<ServerConnection> {
    try {
      const login = loginCommands(this.#login);
      this.#connection ??= await ServerConnection.open(
        this.#address,
        login,
        this.#connectTimeoutMs,
        this.#tls,
      );
      return this.#connection;
    } catch (error) {
      if (!(error instanceof ConnectionError && /without any password/.test(error.message))) {
        throw error;
      }
      // REDISCLI_AUTH is often set for another server.
      process.stderr.write(`slotmesh: ${this.address} has no password, so none is sent\n`);
      this.#login = { ...this.#login, password: undefined };
      return this.#connect();
    }
  }

  #remember(command: Command, reply: Reply): void {
    const name = wordAt(command, 0);
    if (['exec', 'discard', 'reset'].includes(name)) this.#isInTransaction = false;
    if (reply instanceof ReplyError || this.#isInTransaction) return;
    if (name === 'multi') this.#isInTransaction = true;
    else this.#login = { ...this.#login, ...loginChange(name, command) };
  }
}

/** What a command that has succeeded changes about the login. */
function loginChange(name: string, command: Command): Login {
  const text = (i: number) => textOf(command.at(i));
  if (name === 'select') return { database: Number(text(1)) };
  if (name === 'auth') return { user: command.length > 2 ? text(1) : '', password: text(-1) };
  if (name === 'reset') return { database: 0, protocol: 2 };
  if (name !== 'hello' || command.length < 2) return {};
  const login = wordAt(command, 2) === 'auth' ? { user: text(3), password: text(4) } : {};
  return { ...login, protocol: text(1) === '3' ? 3 : 2 };
}

/** Argument `i` in lower case; '' if there is none. */
export function wordAt(command: Command, i: number): string {
  return textOf(command[i]).toLowerCase();
}

function textOf(argument: CommandArgument = ''): string {
  return argument instanceof Uint8Array ? Buffer.from(argument).toString() : String(argument);
}

// Connections to the nodes of a cluster, and what runs a coordinator's tasks over them.

import { connect, type Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import {
  type ClusterAnswer,
  type ClusterReply,
  type ClusterRequest,
  type ClusterTask,
  type NodeAddress,
  type NodeCall,
  NoReply,
} from '@slotmesh/migration';
import { type CommandArgument, encodeCommands, ReplyDecoder, ReplyError } from '@slotmesh/resp';

type Command = readonly CommandArgument[];

/** Opens a connection to each node when the first command is for it, and keeps it. */
export class NodeConnections {
  /** AUTH with its arguments. Null if the nodes have no password. */
  readonly #login: Command | null;
  readonly #connections = new Map<string, NodeConnection>();

  constructor(login: Command | null) {
    this.#login = login;
  }

  /** Runs a task to its end. */
  async run<T>(task: ClusterTask<T>): Promise<T> {
    let step = task.next();
    while (!step.done) step = task.next(await this.#answer(step.value));
    return step.value;
  }

  close(): void {
    for (const connection of this.#connections.values()) connection.close();
  }

  async #answer(request: ClusterRequest): Promise<ClusterAnswer> {
    let replies: readonly ClusterReply[] = [];
    if (request.kind === 'wait') await wait(request.ms);
    else replies = await this.#call(request.calls);
    return { nowMs: Math.round(performance.now()), replies };
  }

  async #call(calls: readonly NodeCall[]): Promise<ClusterReply[]> {
    const byNode = new Map<string, number[]>();
    for (const [i, { address }] of calls.entries()) {
      const name = `${address.host}:${address.port}`;
      const indexes = byNode.get(name);
      if (indexes === undefined) byNode.set(name, [i]);
      else indexes.push(i);
    }
    const replies = new Array<ClusterReply>(calls.length);
    const exchanges = [...byNode].map(async ([name, indexes]) => {
      const { address, timeoutMs } = calls[indexes[0]];
      const commands = indexes.map((i) => calls[i].command);
      const received = await this.#exchange(name, address, commands, timeoutMs);
      for (const [k, i] of indexes.entries()) replies[i] = received[k];
    });
    await Promise.all(exchanges);
    return replies;
  }

  async #exchange(
    name: string,
    address: NodeAddress,
    commands: readonly Command[],
    timeoutMs: number,
  ): Promise<ClusterReply[]> {
    let connection = this.#connections.get(name);
    if (connection === undefined || connection.hasFailed) {
      connection = new NodeConnection(address);
      this.#connections.set(name, connection);
      if (this.#login !== null) {
        const [reply] = await connection.exchange([this.#login], timeoutMs);
        if (reply instanceof ReplyError) {
          connection.close();
          return commands.map(() => reply);
        }
      }
    }
    return connection.exchange(commands, timeoutMs);
  }
}

/** A timer of Node.js with a longer delay fires at once. */
const DELAY_MS_MAX = 2 ** 31 - 1;

async function wait(ms: number): Promise<void> {
  let leftMs = ms;
  for (; leftMs > DELAY_MS_MAX; leftMs -= DELAY_MS_MAX) await delay(DELAY_MS_MAX);
  await delay(leftMs);
}

interface Exchange {
  readonly replies: ClusterReply[];
  readonly count: number;
  readonly done: (replies: ClusterReply[]) => void;
}

/** A connection for one batch of commands at a time. */
class NodeConnection {
  readonly #socket: Socket;
  readonly #decoder = new ReplyDecoder();
  #exchange: Exchange | null = null;
  #failure: string | null = null;

  constructor({ host, port }: NodeAddress) {
    this.#socket = connect({ host, port, noDelay: true });
    this.#socket.on('data', (chunk) => this.#read(chunk));
    this.#socket.on('timeout', () => this.#fail('no reply in time'));
    // An error of several attempts to connect has a code only.
    this.#socket.on('error', (error: NodeJS.ErrnoException) =>
      this.#fail(error.message || String(error.code)),
    );
    this.#socket.on('close', () => this.#fail('the connection was closed'));
  }

  get hasFailed(): boolean {
    return this.#failure !== null;
  }

  /** Sends commands and collects their replies. If the connection fails, the rest of them are {@link NoReply}. */
  exchange(commands: readonly Command[], timeoutMs: number): Promise<ClusterReply[]> {
    return new Promise((done) => {
      this.#exchange = { replies: [], count: commands.length, done };
      if (this.#failure === null) {
        this.#socket.setTimeout(timeoutMs);
        this.#socket.write(encodeCommands(commands));
      } else {
        this.#fail(this.#failure);
      }
    });
  }

  close(): void {
    this.#fail('the connection was closed');
  }

  #read(chunk: Uint8Array): void {
    try {
      this.#decoder.push(chunk);
      for (let reply = this.#decoder.next(); reply !== undefined; reply = this.#decoder.next()) {
        this.#exchange?.replies.push(reply);
      }
    } catch (error) {
      this.#fail(`not a reply of a Redis server: ${(error as Error).message}`);
    }
    if (this.#exchange?.replies.length === this.#exchange?.count) this.#finish();
  }

  #fail(reason: string): void {
    this.#failure ??= reason;
    this.#socket.destroy();
    if (this.#exchange === null) return;
    const { replies, count } = this.#exchange;
    while (replies.length < count) replies.push(new NoReply(this.#failure));
    this.#finish();
  }

  #finish(): void {
    const exchange = this.#exchange;
    this.#exchange = null;
    // An idle connection may stay open.
    this.#socket.setTimeout(0);
    exchange?.done(exchange.replies);
  }
}

// Connections to the nodes of a cluster, and what runs a coordinator's tasks over them.

import { setTimeout as delay } from 'node:timers/promises';
import { ConnectionError, ServerConnection, type TlsClient } from '@slotmesh/connect';
import {
  type ClusterAnswer,
  type ClusterReply,
  type ClusterRequest,
  type ClusterTask,
  type NodeAddress,
  type NodeCall,
  NoReply,
} from '@slotmesh/migration';
import type { CommandArgument } from '@slotmesh/resp';

type Command = readonly CommandArgument[];

/** Opens a connection to each node when the first command is for it, and keeps it. */
export class NodeConnections {
  /** AUTH with its arguments. Null if the nodes have no password. */
  readonly #login: Command | null;
  readonly #tls: TlsClient | undefined;
  readonly #connections = new Map<string, ServerConnection>();

  /** `tls` comes from `createTlsClient` of `@slotmesh/connect`. */
  constructor(login: Command | null, tls?: TlsClient) {
    this.#tls = tls;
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
    const replies: ClusterReply[] = [];
    try {
      const connection = await this.#connectionTo(name, address, timeoutMs);
      connection.send(commands);
      while (replies.length < commands.length) replies.push(await connection.receive(timeoutMs));
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      const failure = error.reply ?? new NoReply(error.message);
      while (replies.length < commands.length) replies.push(failure);
    }
    return replies;
  }

  async #connectionTo(
    name: string,
    address: NodeAddress,
    timeoutMs: number,
  ): Promise<ServerConnection> {
    const known = this.#connections.get(name);
    if (known?.isOpen) return known;
    const login = this.#login === null ? [] : [this.#login];
    const connection = await ServerConnection.open(address, login, timeoutMs, this.#tls);
    this.#connections.set(name, connection);
    return connection;
  }
}

/** A timer of Node.js with a longer delay fires at once. */
const DELAY_MS_MAX = 2 ** 31 - 1;

async function wait(ms: number): Promise<void> {
  let leftMs = ms;
  for (; leftMs > DELAY_MS_MAX; leftMs -= DELAY_MS_MAX) await delay(DELAY_MS_MAX);
  await delay(leftMs);
}

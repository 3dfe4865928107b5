// Connections to the nodes of a cluster, and what runs a coordinator's tasks over them.

import { setTimeout as delay } from 'node:timers/promises';
import { ConnectionError, ServerConnection, type TlsClient } from '@slotmesh/connect';
import type { CommandArgument } from '@slotmesh/resp';
import {
  type ClusterAnswer,
  type ClusterReply,
  type ClusterRequest,
  type ClusterTask,
  type NodeAddress,
  type NodeCall,
  NoReply,
  PeerIdentity,
} from '@slotmesh/slot-migration';

type Command = readonly CommandArgument[];

/** Opens a connection to each node when the first command is for it, and keeps it. It sends a call only to the node that is meant. */
export class NodeConnections {
  /** AUTH with its arguments. Null if the nodes have no password. */
  readonly #login: () => Command | null;
  readonly #tls: TlsClient | undefined;
  readonly #connections = new Map<string, ServerConnection>();

  /** `tls` comes from `createTlsClient` of `@slotmesh/connect`. A function gives the login of each new connection. */
  constructor(login: Command | null | (() => Command | null), tls?: TlsClient) {
    this.#tls = tls;
    this.#login = typeof login === 'function' ? login : () => login;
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
      const own = indexes.map((i) => calls[i]);
      const received = await this.#exchange(name, address, own, timeoutMs);
      for (const [k, i] of indexes.entries()) replies[i] = received[k];
    });
    await Promise.all(exchanges);
    return replies;
  }

  async #exchange(
    name: string,
    address: NodeAddress,
    calls: readonly NodeCall[],
    timeoutMs: number,
  ): Promise<ClusterReply[]> {
    const commands = calls.map(({ command }) => command);
    const replies: ClusterReply[] = [];
    try {
      const connection = await this.#connectionTo(name, address, timeoutMs);
      const refusal = await checkPeer(connection, calls, timeoutMs);
      if (refusal !== null) return calls.map(() => refusal);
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
    const login = [this.#login()].filter((one) => one !== null);
    const connection = await ServerConnection.open(address, login, timeoutMs, this.#tls);
    this.#connections.set(name, connection);
    return connection;
  }
}

const identities = new WeakMap<ServerConnection, PeerIdentity>();

/** Null if the connection leads to the node that the calls name, or else the reply to each of them. @throws ConnectionError */
export async function checkPeer(
  connection: ServerConnection,
  calls: readonly Pick<NodeCall, 'node'>[],
  timeoutMs: number,
): Promise<ClusterReply> {
  const identity = identities.get(connection) ?? new PeerIdentity();
  identities.set(connection, identity);
  const check = identity.check(calls);
  let step = check.next();
  while (!step.done) step = check.next(await connection.call(step.value, timeoutMs));
  return step.value;
}

/** A timer of Node.js with a longer delay fires at once. */
const DELAY_MS_MAX = 2 ** 31 - 1;

async function wait(ms: number): Promise<void> {
  let leftMs = ms;
  for (; leftMs > DELAY_MS_MAX; leftMs -= DELAY_MS_MAX) await delay(DELAY_MS_MAX);
  await delay(leftMs);
}

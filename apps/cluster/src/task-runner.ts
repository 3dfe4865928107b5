// Runs the tasks of a `ClusterAdmin`: commands on the shared connections, and each download on one of its own.

import { ConnectionError, ServerConnection, type TlsClient } from '@slotmesh/connect';
import type { AdminTask, Download } from '@slotmesh/operator';
import {
  type ClusterAnswer,
  type ClusterReply,
  type ClusterRequest,
  type ClusterTask,
  NoReply,
} from '@slotmesh/slot-migration';
import { checkPeer, NodeConnections } from './connections.ts';

export class TaskRunner {
  readonly #login: () => readonly string[][];
  readonly #tls: TlsClient | undefined;
  readonly #connections: NodeConnections;
  readonly #downloads = new Set<ServerConnection>();

  /** `login`: AUTH with its arguments, or nothing. A function gives that for each new connection. */
  constructor(login: readonly string[][] | (() => readonly string[][]), tls?: TlsClient) {
    this.#tls = tls;
    this.#login = typeof login === 'function' ? login : () => login;
    this.#connections = new NodeConnections(() => this.#login()[0] ?? null, tls);
  }

  async run<T>(task: AdminTask<T>): Promise<T> {
    let step = task.next();
    while (!step.done) {
      const request = step.value;
      if (request.kind === 'download') {
        const replies = await Promise.all(request.downloads.map((one) => this.#download(one)));
        step = task.next({ nowMs: now(), replies });
      } else {
        step = task.next(await this.#connections.run(ask(request)));
      }
    }
    return step.value;
  }

  close(): void {
    this.#connections.close();
    for (const connection of this.#downloads) connection.close();
  }

  async #download(download: Download): Promise<ClusterReply> {
    const { address, greeting, command, timeoutMs } = download;
    try {
      const connection = await ServerConnection.open(address, this.#login(), timeoutMs, this.#tls);
      this.#downloads.add(connection);
      const refusal = await checkPeer(connection, [download], timeoutMs);
      if (refusal !== null) {
        connection.close();
        return refusal;
      }
      for (const one of greeting) await connection.call(one, timeoutMs);
      connection.send([command]);
      while (!download.receive(await connection.receiveBytes(timeoutMs), now()));
      connection.close();
      return null;
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      return error.reply ?? new NoReply(error.message);
    }
  }
}

function* ask(request: ClusterRequest): ClusterTask<ClusterAnswer> {
  return yield request;
}

/** The clock of {@link NodeConnections}. */
function now(): number {
  return Math.round(performance.now());
}

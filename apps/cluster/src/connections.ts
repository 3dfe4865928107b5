// The sockets and the clock of this process, for the operator's `TaskRunner`.

import type { TlsClient } from '@slotmesh/connect';
import { openExplained } from '@slotmesh/connect/internal';
import { NodeTime } from '@slotmesh/io/internal';
import type { AdminTask } from '@slotmesh/operator';
import { type Access, TaskRunner } from '@slotmesh/operator/internal';
import { type CommandArgument, DEFAULT_REPLY_LIMITS } from '@slotmesh/resp';

type Command = readonly CommandArgument[];

const TIME = new NodeTime();

/** Opens a connection to each node when the first command is for it, and keeps it. It sends a call only to the node that is meant. */
export class NodeConnections {
  readonly #runner: TaskRunner;
  /** Each ends one open socket. */
  readonly #closers = new Set<(cause: string) => void>();

  /**
   * `login` is AUTH with its arguments, or null if the nodes have no password. A function gives the login of each new connection.
   * `tls` comes from `createTlsClient` of `@slotmesh/connect`.
   */
  constructor(login: Command | null | (() => Command | null), tls?: TlsClient) {
    const connect: Access['host']['network']['connect'] = (address, { onData, onClosed }) => {
      const destroy = (): void => {
        this.#closers.delete(close);
        socket.destroy();
      };
      const close = (text: string): void => {
        destroy();
        onClosed({ text });
      };
      const onFailed = ({ message }: Error): void => close(message);
      const { socket, silence } = openExplained(address, { onData, onFailed }, tls);
      this.#closers.add(close);
      return { write: (bytes) => socket.write(bytes), destroy, silence: () => silence().message };
    };
    const time = {
      monotonicMs: () => Math.round(TIME.monotonicMs()),
      after: TIME.after.bind(TIME),
    };
    this.#runner = new TaskRunner({
      host: { time, network: { connect } },
      login: () => [typeof login === 'function' ? login() : login].filter((one) => one !== null),
      limits: DEFAULT_REPLY_LIMITS,
    });
  }

  /** Runs a task of a coordinator or of a `ClusterAdmin` to its end. */
  run<T>(task: AdminTask<T>): Promise<T> {
    return new Promise((resolve, reject) =>
      this.#runner.run(task, (end) => ('value' in end ? resolve(end.value) : reject(end.error))),
    );
  }

  /** A call that is in flight gets `NoReply`, and a later call connects again. */
  close(): void {
    for (const close of [...this.#closers]) close('the connection was closed');
  }
}

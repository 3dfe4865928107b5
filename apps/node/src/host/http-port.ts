// `slotmesh-http-port`: `/metrics` and `/ready` on the addresses of `bind`. It shows nobody more than the port for clients would.

import { listenForSockets, StatusServer } from '@slotmesh/io';
import { latin1 } from '@slotmesh/resp';
import { type Config, type Log, type Server, StartError } from '@slotmesh/server';
import { Listeners } from './listeners.ts';

const PROTECTED =
  'protected mode admits only the loopback interface: set requirepass, or protected-mode no';

export class HttpPort {
  readonly #config: Config;
  readonly #status: StatusServer;
  readonly #listeners: Listeners<{ readonly port: number }>;

  constructor(server: Server, log: Log) {
    const { config } = server;
    this.#config = config;
    this.#status = new StatusServer({
      metrics: () => server.metrics(),
      notReadyReason: () => server.notReadyReason,
      refusalOf: (address) => (server.clients.admits(address) ? null : PROTECTED),
      verify: (user, password) =>
        server.processor.mayReadStatistics(latin1(user), latin1(password)),
      failed: (error) => server.guard.caught('answering an HTTP request', error),
    });
    this.#listeners = new Listeners(config, log, (place) =>
      listenForSockets(place, (socket) => this.#status.accept(socket)),
    );
  }

  /** See {@link Listeners.resolveNames}. */
  resolveNames(): Promise<void> {
    return this.#listeners.resolveNames();
  }

  /** Opens the port if it is set, and follows CONFIG SET from now on. Throws a {@link StartError}. */
  open(): void {
    if (!this.#listen()) {
      const port = this.#config.number('slotmesh-http-port');
      throw new StartError(`Failed listening on port ${port} (slotmesh-http-port), aborting.`);
    }
    this.#config.onChange(['slotmesh-http-port', 'bind'], () =>
      this.#listen() ? null : 'Unable to listen on slotmesh-http-port. Check server logs.',
    );
  }

  close(): void {
    this.#listeners.listen([]);
    this.#status.close();
  }

  #listen(): boolean {
    const port = this.#config.number('slotmesh-http-port');
    return this.#listeners.listen(port === 0 ? [] : [{ port }]) === null;
  }
}

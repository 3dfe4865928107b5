// What one `open` returns.

import { connectorOf, type StreamConnector } from '../in-process/connector.ts';
import { keepAlive } from '../in-process/keep-alive.ts';
import type { Database, DatabaseConnection } from './api.ts';
import { closedError, DatabaseError } from './errors.ts';
import { LOOPBACK } from './relay-ports.ts';
import type { ConnectionKind, Store } from './store.ts';

export class OpenDatabase implements Database {
  readonly host: string = LOOPBACK;
  readonly call: Database['call'];
  readonly callBuffer: Database['callBuffer'];
  readonly Connector: StreamConnector = connectorOf(async () => {
    this.#checkOpen();
    return this.#store.stream('trusted');
  });
  readonly #store: Store;
  readonly #port: number | null;
  readonly #leave: () => Promise<boolean>;
  readonly #connections = new Set<DatabaseConnection>();
  #closed: Promise<void> | null = null;

  /** `leave` gives the store up, and resolves to false if its data could not be saved. */
  constructor(store: Store, port: number | null, leave: () => Promise<boolean>) {
    this.#store = store;
    this.#port = port;
    this.#leave = leave;
    const shared = this.#addConnection('shared');
    this.call = shared.call;
    this.callBuffer = shared.callBuffer;
  }

  get port(): number {
    if (this.#port !== null) return this.#port;
    // A client that is given no address would connect to port 6379.
    throw new DatabaseError('UNSUPPORTED', 'the database was opened with port: false');
  }

  get url(): string {
    const { password } = this.#store;
    const login = password === '' ? '' : `:${encodeURIComponent(password)}@`;
    return `redis://${login}${this.host}:${this.port}`;
  }

  connect(): DatabaseConnection {
    this.#checkOpen();
    return this.#addConnection('own');
  }

  #checkOpen(): void {
    const { isOver, failure } = this.#store;
    if (this.#closed !== null || isOver) throw closedError('database', failure);
  }

  #addConnection(kind: ConnectionKind): DatabaseConnection {
    const connection = this.#store.connect(kind, () => this.#connections.delete(connection));
    this.#connections.add(connection);
    return connection;
  }

  close(): Promise<void> {
    this.#closed ??= this.#close().finally(keepAlive());
    return this.#closed;
  }

  async #close(): Promise<void> {
    await Promise.all([...this.#connections].map((connection) => connection.close()));
    if (await this.#leave()) return;
    const message =
      'the database is closed, but its last writes could not be saved: the option log shows why';
    throw new DatabaseError('NOT_SAVED', message);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

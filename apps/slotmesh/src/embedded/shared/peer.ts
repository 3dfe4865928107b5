// The holder's side of one attached process. It runs that process's calls as if they were made here.

import type { Socket } from 'node:net';
import { Caller } from '../caller.ts';
import type { LocalStore } from '../local-store.ts';
import type { StoreConnection } from '../store.ts';
import { mayBlock } from './command-traits.ts';
import {
  lineOf,
  type Notice,
  type NumberedRequest,
  pack,
  readMessages,
  SERVES_UPSTASH,
  unpack,
} from './messages.ts';

type CallRequest = Extract<NumberedRequest, { type: 'call' }>;

export class Peer {
  readonly #socket: Socket;
  readonly #store: LocalStore;
  readonly #listen: (port: number) => Promise<unknown>;
  readonly #connections = new Map<number, StoreConnection>();
  /** The last request that was begun. */
  lastId = 0;
  /** Set when the holder leaves. It has the replies to calls that were blocked then. */
  #withheld: Notice[] | null = null;
  /** Connections whose later calls wait behind a blocked one. */
  readonly #blocked = new Set<number>();

  constructor(socket: Socket, store: LocalStore, listen: (port: number) => Promise<unknown>) {
    this.#socket = socket;
    this.#store = store;
    this.#listen = listen;
    readMessages<NumberedRequest>(socket, (request) => this.#take(request));
    socket.on('end', () => socket.destroy()).on('close', () => void this.#closeConnections());
  }

  send(notice: Notice): void {
    if (this.#socket.writable) this.#socket.write(lineOf(notice));
  }

  /** A request that is not answered goes to the next holder. */
  #take(request: NumberedRequest): void {
    if (this.#withheld !== null || this.#store.isOver) return;
    const { id } = request;
    this.lastId = id;
    const fail = (error: unknown): void => {
      const notice = { type: 'error', id, value: pack(error) } as const;
      if (request.type === 'call' && this.#wasBlocked(request, error)) this.#withheld?.push(notice);
      else this.send(notice);
    };
    const succeed = (value: unknown): void => {
      try {
        this.send({ type: 'reply', id, value: pack(value) });
      } catch (error) {
        fail(error);
      }
    };
    this.#run(request).then(succeed, fail);
  }

  #run(request: NumberedRequest): Promise<unknown> {
    switch (request.type) {
      case 'call':
        return this.#connection(request)[request.method](...(unpack(request.command) as string[]));
      case 'upstash':
        return this.#connection(request).callUpstash(request.commands);
      case 'close':
        return this.#connections.get(request.connection)?.close() ?? Promise.resolve();
      case 'join':
        return this.#join(request.extensionNames);
      case 'adopt':
        return this.#store.adopt(request.wishes);
      case 'listen':
        return this.#listen(request.port);
      default:
        return Promise.reject(new Error('the holder runs an earlier release of slotmesh'));
    }
  }

  /** Each process may have to load the data, and to serve the commands of the others. */
  async #join(extensionNames: readonly string[]): Promise<string> {
    const [ours, theirs] = [this.#store.extensionNames, extensionNames].map(
      (names) => [...names].sort().join(', ') || 'none',
    );
    if (ours === theirs) return SERVES_UPSTASH;
    throw new Error(
      `all processes need the same extensions: its holder has ${ours}, not ${theirs}`,
    );
  }

  #connection({
    connection: number,
    kind,
  }: Pick<CallRequest, 'connection' | 'kind'>): StoreConnection {
    let connection = this.#connections.get(number);
    if (connection === undefined) {
      // The calls of another process do not keep this one alive.
      connection = new Caller(
        this.#store.node,
        kind,
        () => this.#connections.delete(number),
        false,
      );
      this.#connections.set(number, connection);
    }
    return connection;
  }

  #wasBlocked({ connection, kind, command }: CallRequest, error: unknown): boolean {
    if (this.#withheld === null || (error as { code?: string }).code !== 'NO_REPLY') return false;
    if (this.#blocked.has(connection)) return true;
    const { table } = this.#store.node.server.config.extensions.served;
    if (!mayBlock(table, unpack(command) as string[])) return false;
    if (kind === 'own') this.#blocked.add(connection);
    return true;
  }

  async #closeConnections(): Promise<void> {
    await Promise.all([...this.#connections.values()].map((connection) => connection.close()));
  }

  /** Takes no more requests, and answers those that have run. Blocked ones stay unanswered. */
  async drain(): Promise<void> {
    const withheld: Notice[] = [];
    this.#withheld = withheld;
    const { node, closeMsMax } = this.#store;
    const untilMs = performance.now() + closeMsMax;
    await this.#closeConnections();
    // Then a command may have been served, and its reply has not passed the disk.
    const isCutOff =
      performance.now() >= untilMs || node.server.processor.availability.fileFailure !== null;
    if (isCutOff) for (const notice of withheld) this.send(notice);
  }
}

// Hot path (per chunk). A connection to the server of this thread, as a stream of Node.js.

import type { GuestNode } from '@slotmesh/node';
import type { Connection, ConnectionHandler, DirectClient } from '@slotmesh/server';
import { SocketStream } from '../in-process/socket-stream.ts';
import { LOOPBACK } from './relay-ports.ts';
import type { StreamKind } from './store.ts';

export class ServerStream extends SocketStream {
  readonly #node: GuestNode;
  /** A client that the server has refused has only the handler's methods. */
  readonly #client: ConnectionHandler & Partial<DirectClient>;
  readonly #connection: Connection & { unsentBytes: number };
  /** Delivered outside the server's code, because a reader may call the database. */
  readonly #output: Buffer[] = [];
  #isPaused = false;
  /** Takes the chunk that arrived during a pause. */
  #takeChunk: (() => void) | null = null;
  #isDraining = false;
  #isClosed = false;

  constructor(node: GuestNode, kind: StreamKind, isWatchBroken: boolean) {
    super({ allowHalfOpen: true });
    this.#node = node;
    this.#connection = {
      remoteAddress: LOOPBACK,
      remotePort: 0,
      localAddress: LOOPBACK,
      localPort: 0,
      unsentBytes: 0,
      write: (bytes) => this.#send(bytes),
      pause: () => {
        this.#isPaused = true;
      },
      resume: () => {
        this.#isPaused = false;
        queueMicrotask(() => this.#takeChunk?.());
      },
      setKeepAlive: () => undefined,
      end: () => this.#close(),
      destroy: () => this.#close(),
    };
    const { clients } = node.server;
    this.#client =
      kind === 'trusted'
        ? clients.acceptDirect(this.#connection)
        : clients.accept(this.#connection);
    if (this.#client.session) this.#client.session.watchBroken = isWatchBroken;
  }

  /** Drops further commands, and takes all replies however slowly they are read. Before the server ends. */
  drain(): void {
    this.#isDraining = true;
    this._read();
  }

  /** Whether a command will get its reply without the help of another client. */
  get isWorking(): boolean {
    const { session, isBehind } = this.#client;
    if (session === undefined || this.#isClosed) return false;
    if (session.reply.length + session.transport.outputBytes > 0) return true;
    const kind = session.waitsFor?.kind;
    return isBehind === true && kind !== 'keys' && kind !== 'replicas';
  }

  #send(bytes: Uint8Array): void {
    if (this.#isClosed) return;
    if (this.#output.push(Buffer.from(bytes)) === 1) queueMicrotask(this.#deliver);
    if (this.readableLength >= this.readableHighWaterMark && !this.#isDraining) {
      this.#connection.unsentBytes += bytes.length;
    }
  }

  readonly #deliver = (): void => {
    for (const bytes of this.#output.splice(0)) this.push(bytes);
  };

  override _read(): void {
    if (this.#connection.unsentBytes === 0) return;
    this.#connection.unsentBytes = 0;
    this.#node.time.soon(() => this.#isClosed || this.#client.onDrained?.());
  }

  override _write(chunk: Buffer, encoding: string, written: () => void): void {
    this.#takeChunk = null;
    const isWanted = !this.#isClosed && !this.#isDraining;
    if (isWanted && this.#isPaused) {
      this.#takeChunk = () => this._write(chunk, encoding, written);
      return;
    }
    if (isWanted) this.#node.run(() => this.#client.onData(chunk));
    written();
  }

  override _final(done: () => void): void {
    if (!this.#isClosed) this.#node.run(() => this.#client.onFinished?.());
    done();
  }

  /** What was sent can still be read: the stream closes after it. */
  #close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.unref();
    this.#node.time.soon(() => this.#client.onClosed());
    queueMicrotask(() => {
      this.#takeChunk?.();
      this.once('end', () => this.destroy()).push(null);
    });
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    // The server must know at once, or a blocked command could take an element that nobody receives.
    if (!this.#isClosed) this.#node.run(() => this.#client.session?.transport.close());
    this.#close();
    done(error);
  }
}

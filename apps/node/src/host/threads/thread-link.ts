// The main thread's side of one I/O thread: starts it, passes it sockets, and dispatches what it reports.

import { once } from 'node:events';
import type { Socket } from 'node:net';
import { Worker } from 'node:worker_threads';
import { SocketSender } from '@slotmesh/io';
import type { Service } from '@slotmesh/server';
import { ioThreadProgram } from '../../process/programs.ts';
import type { PortSecurity } from '../socket-acceptor.ts';
import { Channel, type ChannelReceiver, createChannelEnds } from './channel.ts';
import type { ConnectionFacts, FromThread, SocketNote, ThreadStart, ToThread } from './protocol.ts';
import { type ConnectionThread, ThreadConnection } from './thread-connection.ts';

/** A thread has few objects that live long, and none of them is large. */
const YOUNG_GENERATION_MB = 6;

export interface ThreadLinkParts extends Pick<ThreadStart, 'fences' | 'index'> {
  /** The open service for clients on this port, or on any. */
  readonly clientService: (port?: number) => Service | undefined;
  readonly fence: (link: ThreadLink) => void;
  /** The thread has ended, or could not be started. Its connections are closed after this call. */
  readonly ended: (link: ThreadLink, error: unknown) => void;
}

export class ThreadLink implements ChannelReceiver<FromThread>, ConnectionThread {
  readonly index: number;
  readonly channel: Channel<ToThread, FromThread>;
  /** Resolves when the thread takes sockets, or has ended. */
  readonly started: Promise<void>;
  readonly #parts: ThreadLinkParts;
  readonly #connections = new Map<number, ThreadConnection>();
  /** What the thread knows of each port. */
  readonly #ports = new Map<number, PortSecurity>();
  #worker: Worker | null = null;
  #sender: SocketSender | null = null;
  #hasEnded = false;

  constructor(parts: ThreadLinkParts) {
    const { fences, index } = parts;
    const [own, channel] = createChannelEnds();
    this.index = index;
    this.#parts = parts;
    // Output is written at the end of a turn, so the batch ends with the current callback.
    this.channel = new Channel(own, this, process.nextTick);
    this.started = SocketSender.open((path) =>
      this.#startWorker({ channel, path, fences, index }),
    ).then(
      (sender) => {
        this.#sender = sender;
      },
      (error) => this.#end(error),
    );
  }

  get hasStarted(): boolean {
    return this.#sender !== null;
  }

  /** Sockets that the thread has not taken yet. */
  get backlog(): number {
    return this.#sender?.backlog ?? 0;
  }

  async #startWorker(start: ThreadStart): Promise<void> {
    const worker = new Worker(ioThreadProgram(), {
      workerData: start,
      transferList: [start.channel.wakeUps, start.channel.messages],
      execArgv: [],
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MB },
    });
    this.#worker = worker;
    worker.on('error', (error) => this.#end(error));
    worker.on('exit', () => this.#end(new Error('it has exited')));
    await once(worker, 'message');
  }

  pass(socket: Socket, security: PortSecurity, note: SocketNote): void {
    const [port] = note;
    if (this.#ports.get(port) !== security) {
      this.#ports.set(port, security);
      this.channel.sendMessage({ kind: 'secure', port, security });
      this.channel.flush();
    }
    this.#sender?.send(socket, JSON.stringify(note));
  }

  fence(): void {
    this.#parts.fence(this);
  }

  onBytes(id: number, bytes: Uint8Array): void {
    this.#connections.get(id)?.received(bytes);
  }

  onMessage(message: FromThread): void {
    const connection = 'id' in message ? this.#connections.get(message.id) : undefined;
    switch (message.kind) {
      case 'accepted':
        this.#accept(message.id, message.facts);
        return;
      case 'refused':
        this.#parts.clientService()?.onRefused?.(message.code, message.remoteAddress);
        return;
      case 'confirm':
        connection?.confirmed(message.bytes);
        return;
      case 'finished':
        connection?.received(null);
        return;
      case 'closed':
        this.#connections.delete(message.id);
        connection?.closed(message.reason);
        return;
      default:
        message satisfies never;
    }
  }

  #accept(id: number, facts: ConnectionFacts): void {
    const connection = new ThreadConnection(this, id, facts);
    const service = this.#parts.clientService(facts.localPort);
    if (service === undefined) {
      connection.destroy();
      return;
    }
    this.#connections.set(id, connection);
    connection.handler = service.accept(connection);
  }

  #end(error: unknown): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.channel.close();
    void this.#worker?.terminate();
    this.#parts.ended(this, error);
    const connections = [...this.#connections.values()];
    this.#connections.clear();
    for (const connection of connections)
      connection.closed({ kind: 'failed', code: 'ECONNABORTED' });
  }
}

// The way from an attached process to one holder. It ends with that holder.

import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { CommandError } from '../../in-process/command-error.ts';
import type { Backend, ConnectionKind, StoreConnection, StreamKind } from '../store.ts';
import type { MeetingPoint } from './meeting-point.ts';
import {
  FIRST_BYTES,
  lineOf,
  type Notice,
  pack,
  type Request,
  readMessages,
  type Settings,
  unpack,
} from './messages.ts';

/** The holder has ended before it answered. This never reaches the program. */
export class Interrupted {
  readonly mayHaveRun: boolean;

  constructor(mayHaveRun: boolean) {
    this.mayHaveRun = mayHaveRun;
  }
}

interface Waiting {
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: unknown) => void;
}

export class Attachment implements Backend {
  /** The holder may have another 127.0.0.1. */
  readonly isRemote: boolean;
  /** Resolves when the holder is gone, after the rejections of all requests. */
  readonly ended: Promise<void>;
  /** The holder has handed over, and no unanswered command of a stream has run. */
  areStreamsAnswered = false;
  /** The holder knows the request `upstash`. */
  servesUpstash = false;
  readonly #point: MeetingPoint;
  readonly #socket: Socket;
  readonly #waiting = new Map<number, Waiting>();
  readonly #streams = new Set<Socket>();
  #lastId = 0;
  #lastConnection = 0;
  /** Later requests have not run. */
  #uncertainUpTo = Number.POSITIVE_INFINITY;
  #hasEnded = false;

  private constructor(
    point: MeetingPoint,
    { socket, isRemote }: { socket: Socket; isRemote: boolean },
    onSettings: (settings: Settings) => void,
  ) {
    this.#point = point;
    this.#socket = socket.unref();
    this.isRemote = isRemote;
    socket.write(FIRST_BYTES.calls);
    readMessages<Notice>(socket, (notice) => {
      if (notice.type === 'settings') onSettings(notice.settings);
      else if (notice.type === 'left') {
        this.#noteNotRunAfter(notice.uncertainUpTo);
        this.areStreamsAnswered = notice.areStreamsAnswered === true;
      } else this.#settle(notice.id, notice.type, unpack(notice.value));
    });
    socket.on('undelivered', (line: string) => {
      const id = /^\{"id":(\d+)/.exec(line)?.[1];
      if (id !== undefined) this.#noteNotRunAfter(Number(id) - 1);
    });
    this.ended = new Promise((resolve) => {
      socket.on('close', () => {
        this.#hasEnded = true;
        for (const id of [...this.#waiting.keys()]) {
          this.#settle(id, 'error', new Interrupted(id <= this.#uncertainUpTo));
        }
        setImmediate(resolve);
      });
    });
  }

  /** Null if nobody listens there. */
  static async open(
    point: MeetingPoint,
    onSettings: (settings: Settings) => void,
  ): Promise<Attachment | null> {
    const connected = await point.connect();
    return connected && new Attachment(point, connected, onSettings);
  }

  #noteNotRunAfter(id: number): void {
    this.#uncertainUpTo = Math.min(this.#uncertainUpTo, id);
  }

  #settle(id: number, outcome: 'reply' | 'error', value: unknown): void {
    const waiting = this.#waiting.get(id);
    this.#waiting.delete(id);
    if (outcome === 'reply') waiting?.resolve(value);
    else waiting?.reject(value);
  }

  /** Rejects with the holder's error, or with {@link Interrupted}. It does not keep the process alive. */
  request(request: Request): Promise<unknown> {
    return new Promise((resolve, reject) => {
      if (this.#hasEnded) throw new Interrupted(false);
      const id = ++this.#lastId;
      if (this.#socket.writable) this.#socket.write(lineOf({ id, ...request }));
      else this.#noteNotRunAfter(id - 1);
      this.#waiting.set(id, { resolve, reject });
    });
  }

  /** Tells the end of the holder from that of one stream, as by CLIENT KILL. No connection has the number 0. */
  isHolderGone(): Promise<boolean> {
    return this.request({ type: 'close', connection: 0 }).then(
      () => false,
      () => true,
    );
  }

  connect(kind: ConnectionKind): StoreConnection {
    const connection = ++this.#lastConnection;
    const caller =
      (method: 'call' | 'callBuffer') =>
      (...command: readonly unknown[]) =>
        this.request({ type: 'call', connection, kind, method, command: pack(command) }) as never;
    const close = (): Promise<void> =>
      this.request({ type: 'close', connection }).then(
        () => undefined,
        () => undefined,
      );
    return {
      call: caller('call'),
      callBuffer: caller('callBuffer'),
      callUpstash: (commands) =>
        this.servesUpstash
          ? (this.request({ type: 'upstash', connection, kind, commands }) as never)
          : this.#callEarlierHolder(commands),
      close,
      [Symbol.asyncDispose]: close,
    };
  }

  /** A holder up to 0.6.0 has the variants and transactions only on a separate connection. */
  async #callEarlierHolder(commands: readonly (readonly string[])[]): Promise<never> {
    const own = this.connect('own');
    const replies = [['HELLO', '2', 'SETNAME', 'slotmesh-upstash'], ...commands].map((command) =>
      own.call(...command).catch((error: unknown) => {
        if (error instanceof CommandError) return error;
        throw error;
      }),
    );
    void own.close();
    return (await Promise.all(replies)).slice(1) as never;
  }

  async stream(kind: StreamKind, isWatchBroken = false): Promise<Duplex> {
    const socket = (await this.#point.connect())?.socket;
    if (socket === undefined) throw new Interrupted(false);
    socket.write(isWatchBroken ? FIRST_BYTES[kind].toLowerCase() : FIRST_BYTES[kind]);
    this.#streams.add(socket);
    // A holder that is killed resets the connection. Clients reconnect after its end too, and print no error then.
    const { _destroy: destroy } = socket;
    socket._destroy = (_error, done) => destroy.call(socket, null, done);
    return socket.on('close', () => this.#streams.delete(socket));
  }

  /** Streams still get the replies to what they have sent. */
  close(): void {
    this.#socket.destroy();
    for (const stream of this.#streams) stream.unref().end();
  }
}

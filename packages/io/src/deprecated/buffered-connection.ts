// A connection that collects its output until the end of the turn, and limits how much of it may wait.

import type { Socket } from 'node:net';
import {
  Connection,
  type ConnectionHandler,
  type CloseReason as SocketCloseReason,
  type Target,
} from '../connection.ts';
import { NO_OUTPUT_LIMITS, type OutputLimits, OutputMeter } from './output-meter.ts';
import type { Flushable, TurnEnd } from './turn.ts';

/** Why a connection is closed. Only a connection with a `TurnEnd` reports `outputLimit` and `timeout`. */
export type CloseReason =
  | SocketCloseReason
  | {
      readonly kind: 'outputLimit';
      readonly limit: 'hard' | 'soft';
      readonly waitingBytes: number;
    }
  | { readonly kind: 'timeout'; readonly phase: 'connect' | 'idle' };

/** @deprecated Pass the bytes to `Connection.write`. */
export type OutputSource = () => Uint8Array | null;

export interface BufferedHandler {
  onData(chunk: Uint8Array): void;
  onDrained?(): void;
  onClosed(reason: CloseReason): void;
}

export type BufferedAccept = (connection: BufferedConnection) => BufferedHandler;

/** @deprecated Use `Connection`, which writes at once. Functions that are given a `TurnEnd` return this class. */
export class BufferedConnection implements Flushable {
  readonly #turnEnd: TurnEnd;
  readonly #meter = new OutputMeter(NO_OUTPUT_LIMITS);
  #inner!: Connection;
  #pending: Uint8Array[] = [];
  #pendingBytes = 0;
  #isScheduled = false;
  #reason: CloseReason | null = null;
  #source: OutputSource | null = null;
  #accepted: (() => void) | null = null;
  #receivedMs = performance.now();
  receivedBytes = 0;
  sentBytes = 0;

  private constructor(turnEnd: TurnEnd) {
    this.#turnEnd = turnEnd;
  }

  /** Turns a function that accepts buffered connections into one that accepts plain ones. */
  static acceptor(
    turnEnd: TurnEnd,
    accept: BufferedAccept,
  ): (inner: Connection) => ConnectionHandler {
    return (inner) => {
      const connection = new BufferedConnection(turnEnd);
      connection.#inner = inner;
      return connection.#reportTo(accept(connection));
    };
  }

  static accepted(raw: Socket, turnEnd: TurnEnd, accept: BufferedAccept): BufferedConnection {
    const connection = new BufferedConnection(turnEnd);
    Connection.accepted(raw, (inner) => {
      connection.#inner = inner;
      return connection.#reportTo(accept(connection));
    });
    return connection;
  }

  static open(
    target: Target,
    turnEnd: TurnEnd,
    handler: BufferedHandler & { onConnected(): void },
  ): BufferedConnection {
    const connection = new BufferedConnection(turnEnd);
    connection.#inner = Connection.open(target, {
      ...connection.#reportTo(handler),
      onOpened: () => {
        connection.#receivedMs = performance.now();
        handler.onConnected();
      },
    });
    return connection;
  }

  #reportTo(handler: BufferedHandler): ConnectionHandler {
    return {
      onData: (chunk) => {
        this.#receivedMs = performance.now();
        this.receivedBytes += chunk.length;
        handler.onData(chunk);
      },
      onFinished: () => this.end({ kind: 'ended' }),
      onDrained: () => handler.onDrained?.(),
      onClosed: (reason) => handler.onClosed(this.#reason ?? reason),
    };
  }

  get limits(): OutputLimits {
    return this.#meter.limits;
  }
  set limits(limits: OutputLimits) {
    this.#meter.limits = limits;
  }
  get ending(): boolean {
    return !this.#inner.isWritable;
  }
  get remoteAddress(): string {
    return this.#inner.remoteAddress;
  }
  get remotePort(): number {
    return this.#inner.remotePort;
  }
  get localAddress(): string {
    return this.#inner.localAddress;
  }
  get localPort(): number {
    return this.#inner.localPort;
  }
  /** Output that the kernel has not taken yet, without what an output source still holds. */
  get waitingBytes(): number {
    return this.#pendingBytes + this.#inner.unsentBytes;
  }

  /** Milliseconds since the last input; `nowMs` is of `performance.now()`. */
  quietMs(nowMs: number): number {
    return nowMs - this.#receivedMs;
  }
  setKeepAlive(idleMs: number): void {
    this.#inner.setKeepAlive(idleMs);
  }
  pause(): void {
    this.#inner.pause();
  }
  resume(): void {
    this.#inner.resume();
  }

  /** `source` is asked at each flush. `accepted` is called if the kernel has taken all of its bytes at once. */
  setOutputSource(source: OutputSource, accepted: (() => void) | null = null): void {
    this.#source = source;
    this.#accepted = accepted;
  }

  /** Sends `bytes` at the end of the turn. They must not change afterwards. */
  write(bytes: Uint8Array): void {
    if (this.ending) return;
    this.#pending.push(bytes);
    this.#pendingBytes += bytes.length;
    this.schedule();
  }

  /** Requests a flush at the end of the turn. */
  schedule(): void {
    if (this.#isScheduled || this.ending) return;
    this.#isScheduled = true;
    this.#turnEnd.add(this);
  }

  flush(): void {
    this.#isScheduled = false;
    if (this.ending) return;
    const own = this.#source?.() ?? null;
    const parts = own === null ? this.#pending : [...this.#pending, own];
    const bytes = parts.length === 1 ? parts[0] : Buffer.concat(parts);
    this.#pending = [];
    this.#pendingBytes = 0;
    this.sentBytes += bytes.length;
    if (bytes.length > 0) this.#inner.write(bytes);
    if (this.waitingBytes > 0) this.checkOutput();
    else if (own !== null) this.#accepted?.();
  }

  /** Closes the connection and returns true if the waiting output, with `extraBytes`, exceeds a limit. */
  checkOutput(extraBytes = 0): boolean {
    if (this.ending) return false;
    const waitingBytes = this.waitingBytes + extraBytes;
    const limit = this.#meter.check(waitingBytes, performance.now());
    if (limit !== null) this.destroy({ kind: 'outputLimit', limit, waitingBytes });
    return limit !== null;
  }

  end(reason: CloseReason = { kind: 'closed' }): void {
    this.flush();
    if (this.ending) return;
    this.#reason = reason;
    this.#inner.end();
  }

  destroy(reason: CloseReason = { kind: 'closed' }): void {
    if (!this.ending) this.#reason = reason;
    this.#pending = [];
    this.#pendingBytes = 0;
    this.#inner.destroy();
  }
}

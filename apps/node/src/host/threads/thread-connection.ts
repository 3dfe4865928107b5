// Hot path (per chunk). The main thread's side of a connection whose socket is in an I/O thread. To the server it is like a socket
// with larger buffers in the kernel.

import type { CloseReason, Connection, ConnectionHandler, TlsPeer } from '@slotmesh/server';
import type { Channel } from './channel.ts';
import {
  CHUNK_COST_BYTES,
  CONFIRMED_BYTES_MIN,
  type ConnectionFacts,
  type FromThread,
  type ToThread,
  WINDOW_BYTES,
} from './protocol.ts';
import { RECORD_BYTES_MAX } from './ring.ts';

/** What a connection needs of its thread. */
export interface ConnectionThread {
  readonly channel: Channel<ToThread, FromThread>;
  fence(): void;
}

export class ThreadConnection implements Connection {
  readonly remoteAddress: string;
  readonly remotePort: number;
  readonly localAddress: string;
  readonly localPort: number;
  readonly tls: TlsPeer | undefined;
  readonly isThreaded = true;
  unsentBytes = 0;
  handler!: ConnectionHandler;

  readonly #thread: ConnectionThread;
  readonly #id: number;
  /** Output that the window has no room for. */
  readonly #unsent: Uint8Array[] = [];
  #windowBytes: number = WINDOW_BYTES;
  /** Input that has arrived during a pause. Null is the end of the input. */
  readonly #unread: (Uint8Array | null)[] = [];
  #unconfirmedBytes = 0;
  #isPaused = false;
  /** Nothing more is read or written. */
  #isEnding = false;

  constructor(thread: ConnectionThread, id: number, facts: ConnectionFacts) {
    this.#thread = thread;
    this.#id = id;
    this.remoteAddress = facts.remoteAddress;
    this.remotePort = facts.remotePort;
    this.localAddress = facts.localAddress;
    this.localPort = facts.localPort;
    this.tls = facts.tls;
  }

  write(bytes: Uint8Array): void {
    if (this.#isEnding) return;
    if (this.unsentBytes === 0 && this.#windowBytes > 0 && bytes.length <= RECORD_BYTES_MAX) {
      this.#send(bytes);
      return;
    }
    this.#unsent.push(bytes);
    this.unsentBytes += bytes.length;
    this.#fillWindow();
  }

  fence(): void {
    this.#thread.fence();
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    if (this.#unread.length > 0) setImmediate(() => this.#catchUp());
  }

  setKeepAlive(idleMs: number): void {
    this.#thread.channel.sendMessage({ kind: 'keepAlive', id: this.#id, idleMs });
  }

  end(): void {
    if (this.#isEnding) return;
    // The socket limits how long the rest may take, so it gets all of it.
    this.#windowBytes = Number.POSITIVE_INFINITY;
    this.#fillWindow();
    this.#isEnding = true;
    this.#thread.channel.sendMessage({ kind: 'end', id: this.#id });
  }

  destroy(): void {
    this.#isEnding = true;
    this.#thread.channel.sendMessage({ kind: 'destroy', id: this.#id });
  }

  #send(bytes: Uint8Array): void {
    this.#windowBytes -= bytes.length + CHUNK_COST_BYTES;
    this.#thread.channel.sendBytes(this.#id, bytes);
  }

  #fillWindow(): void {
    const unsent = this.#unsent;
    while (unsent.length > 0 && this.#windowBytes > 0) {
      const piece = unsent[0].subarray(0, RECORD_BYTES_MAX);
      if (piece.length === unsent[0].length) unsent.shift();
      else unsent[0] = unsent[0].subarray(piece.length);
      this.unsentBytes -= piece.length;
      this.#send(piece);
    }
  }

  // ---- what the thread reports -------------------------------------------------------------------------------------

  confirmed(bytes: number): void {
    this.#windowBytes += bytes;
    if (this.unsentBytes === 0 || this.#isEnding) return;
    this.#fillWindow();
    if (this.unsentBytes === 0) this.handler.onDrained?.();
  }

  /** Null: the other side has finished sending. */
  received(chunk: Uint8Array | null): void {
    if (this.#isEnding) return;
    if (this.#isPaused || this.#unread.length > 0) this.#unread.push(chunk?.slice() ?? null);
    else this.#deliver(chunk);
  }

  closed(reason: CloseReason): void {
    this.#isEnding = true;
    this.handler.onClosed(reason);
  }

  #catchUp(): void {
    while (this.#unread.length > 0 && !this.#isPaused && !this.#isEnding) {
      this.#deliver(this.#unread.shift() ?? null);
    }
  }

  #deliver(chunk: Uint8Array | null): void {
    if (chunk === null) {
      if (this.handler.onFinished === undefined) this.end();
      else this.handler.onFinished();
      return;
    }
    this.#unconfirmedBytes += chunk.length + CHUNK_COST_BYTES;
    if (this.#unconfirmedBytes >= CONFIRMED_BYTES_MIN) {
      const bytes = this.#unconfirmedBytes;
      this.#unconfirmedBytes = 0;
      this.#thread.channel.sendMessage({ kind: 'confirm', id: this.#id, bytes });
    }
    this.handler.onData(chunk);
  }
}

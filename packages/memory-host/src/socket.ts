// Hot path (per write). One end of a connection in memory. What it writes is copied, so the writer's memory is free at once. Messages of the
// bus are not copied: one message goes to many nodes, and never changes.

import type { Connection, ConnectionHandler, Service, TlsPeer } from '@slotmesh/server';
import type { VirtualProcess } from './virtual-process.ts';

/** What the systems of both sides hold of bytes that the reader has not taken. The writer has to keep the rest. */
const SOCKET_BYTES = 64 * 1024;
const REFUSED = { kind: 'failed', code: 'ECONNREFUSED' };

/** What arrives at one end of a connection in memory. */
export type SocketItem =
  | { readonly kind: 'opened' }
  | { readonly kind: 'data'; readonly bytes: Uint8Array }
  /** The other side has finished sending. */
  | { readonly kind: 'finished' }
  /** `isRefused`: it answers an attempt to connect. */
  | { readonly kind: 'closed'; readonly isRefused?: true };

/** What a socket needs of its network. */
export interface SocketNetwork {
  sendBytes(to: VirtualSocket, bytes: Uint8Array): void;
  /** Sends an item to one end of a connection. */
  send(to: VirtualSocket, item: SocketItem): void;
  /** The socket is closed. */
  forget(socket: VirtualSocket): void;
  /** Closes a socket that has finished sending if the other side does not do the same. */
  closeAfterLinger(socket: VirtualSocket): void;
}

/** One end of a connection in memory. */
export class VirtualSocket implements Connection {
  readonly process: VirtualProcess;
  /** This end has opened the connection. */
  isOpener = false;
  /** The service that the connection leads to, `host:port`, also where it was reached through the loopback address. */
  servedAt = '';
  /** What the connection is for: the service that was connected to. */
  readonly kind: Service['kind'];
  readonly localAddress: string;
  readonly localPort: number;
  readonly remoteAddress: string;
  readonly remotePort: number;
  /** At the end that accepts a TLS connection: what the other end presents. */
  tls: TlsPeer | undefined = undefined;
  handler: ConnectionHandler | null = null;
  /** The other end. */
  peer!: VirtualSocket;
  isOpen = true;
  /** This side has finished sending. */
  hasEnded = false;
  /** It still reads. */
  #isHalfClosed = false;
  /** The other side has. */
  hasPeerEnded = false;
  /** Nothing that is sent to this end arrives before this time, so that the order is kept. */
  busyUntilMs = 0;
  /** What the network holds on its way to this end; null = nothing is held. */
  held: SocketItem[] | null = null;
  /** Something that this end has written was lost: its system would go on sending it until the other side answers. */
  hasLost = false;
  /**
   * The connection is broken in the middle, and carries nothing any more. `silent`: nobody answers what is written; `refused`: the
   * writer is told.
   */
  breakage: 'silent' | 'refused' | null = null;
  readonly #network: SocketNetwork;
  /** Bytes written that the other side has not read. */
  #unreadBytes = 0;
  #isReading = true;
  /** The process is busy with what it reads next. */
  #isBusy = false;
  /** What has arrived while this end does not read. */
  #arrived: SocketItem[] = [];

  constructor(
    network: SocketNetwork,
    owner: VirtualProcess,
    kind: Service['kind'],
    local: { readonly host: string; readonly port: number },
    remote: { readonly host: string; readonly port: number },
  ) {
    this.#network = network;
    this.process = owner;
    this.kind = kind;
    this.localAddress = local.host;
    this.localPort = local.port;
    this.remoteAddress = remote.host;
    this.remotePort = remote.port;
  }

  // ---- what the process does ---------------------------------------------------------------------------------------

  get unsentBytes(): number {
    return Math.max(0, this.#unreadBytes - SOCKET_BYTES);
  }

  get isWritable(): boolean {
    return this.isOpen && !this.hasEnded;
  }

  write(bytes: Uint8Array): void {
    if (!this.isWritable || bytes.length === 0) return;
    this.#unreadBytes += bytes.length;
    this.#network.sendBytes(this.peer, this.kind === 'bus' ? bytes : bytes.slice());
  }

  pause(): void {
    this.#isReading = false;
  }

  resume(): void {
    if (this.#isReading) return;
    this.#isReading = true;
    this.process.soon(() => this.#readArrived());
  }

  setKeepAlive(): void {}

  end(): void {
    if (!this.isOpen || this.hasEnded) return;
    this.hasEnded = true;
    this.#network.send(this.peer, { kind: 'finished' });
    if (this.hasPeerEnded) this.#closeSoon();
    else this.#network.closeAfterLinger(this);
  }

  /** Sends nothing more and goes on reading, as `nc -N` does. */
  halfClose(): void {
    if (!this.isOpen || this.hasEnded) return;
    this.hasEnded = true;
    this.#isHalfClosed = true;
    this.#network.send(this.peer, { kind: 'finished' });
  }

  destroy(): void {
    if (!this.isOpen) return;
    this.#network.send(this.peer, { kind: 'closed' });
    this.#closeSoon();
  }

  #closeSoon(): void {
    this.shut();
    this.process.soon(() => this.handler?.onClosed());
  }

  // ---- what the network does ---------------------------------------------------------------------------------------

  /** Ends this side without telling anybody. */
  shut(): void {
    this.isOpen = false;
    this.#arrived = [];
    this.#network.forget(this);
  }

  /** Something has arrived. The process takes it when it runs and reads. */
  arrive(item: SocketItem): void {
    if (!this.process.isPaused) this.#takeOrKeep(item);
    else this.process.run(() => this.#takeOrKeep(item));
  }

  /** Items that have arrived before come first, also when this end has just begun to read again. */
  #takeOrKeep(item: SocketItem): void {
    const canTake = this.#isReading && this.#arrived.length === 0 && this.#readMs(item) === 0;
    if (canTake || item.kind === 'closed') {
      this.#take(item);
      return;
    }
    this.#arrived.push(item);
    if (!this.#isBusy) this.#readSlowly();
  }

  #readMs(item: SocketItem): number {
    if (item.kind !== 'data') return 0;
    const { messageReadMs, kibReadMs } = this.process;
    return this.kind === 'bus' ? messageReadMs : (kibReadMs * item.bytes.length) / 1024;
  }

  /** A slow process takes the next item after the time that it needs for it. */
  #readSlowly(): void {
    const [next] = this.#arrived;
    const readMs = next === undefined || !this.#isReading ? 0 : this.#readMs(next);
    this.#isBusy = readMs > 0;
    if (readMs === 0) return;
    this.process.after(readMs, () => {
      if (this.#isBusy && this.#isReading) this.#takeNext();
      // The end of the stream takes no time to read.
      if (this.#isReading && this.#arrived[0]?.kind === 'finished') this.#takeNext();
      this.#readSlowly();
    });
  }

  #takeNext(): void {
    const item = this.#arrived.shift();
    if (item !== undefined) this.#take(item);
  }

  /** The process reads fast again, and first what has arrived meanwhile. */
  catchUp(): void {
    this.#isBusy = false;
    this.process.soon(() => this.#readArrived());
  }

  #readArrived(): void {
    if (this.#arrived.length > 0 && this.#readMs(this.#arrived[0]) > 0) {
      if (!this.#isBusy) this.#readSlowly();
      return;
    }
    while (this.#isReading && this.isOpen) {
      const item = this.#arrived.shift();
      if (item === undefined) return;
      this.#take(item);
    }
  }

  #take(item: SocketItem): void {
    if (!this.isOpen || this.process.isOver) return;
    const handler = this.handler as ConnectionHandler;
    switch (item.kind) {
      case 'data':
        this.peer.#wasRead(item.bytes.length);
        if (!this.hasEnded || this.#isHalfClosed) handler.onData(item.bytes);
        break;
      case 'opened':
        handler.onOpened?.();
        break;
      case 'finished':
        this.hasPeerEnded = true;
        if (this.hasEnded) this.#close(handler);
        else if (handler.onFinished === undefined) this.end();
        else handler.onFinished();
        break;
      default:
        this.#close(handler, item.isRefused && REFUSED);
    }
  }

  /** No process may have accepted the connection yet. */
  #close(handler: ConnectionHandler | null, reason?: typeof REFUSED): void {
    this.shut();
    handler?.onClosed(reason);
  }

  /** The other side has read so many bytes. */
  #wasRead(bytes: number): void {
    const wasFull = this.unsentBytes > 0;
    this.#unreadBytes -= bytes;
    if (!wasFull || this.unsentBytes > 0 || !this.isOpen) return;
    this.process.soon(() => {
      if (this.isOpen && this.unsentBytes === 0) this.handler?.onDrained?.();
    });
  }
}

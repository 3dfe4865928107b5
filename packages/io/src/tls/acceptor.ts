// Takes accepted sockets through their TLS handshakes. A handshake costs as much CPU as a hundred commands, on the thread that also
// answers everything else. So a socket waits until its first record has arrived, and then until its turn has come.

import type { Socket } from 'node:net';
import { type OptionRules, option, readOptions } from '@slotmesh/machine/internal';
import { Connection, type TlsPeer } from '../connection.ts';
import type { Accept } from '../listener.ts';
import type { TlsServer } from './server.ts';

/** The limits of a {@link TlsAcceptor}. Functions are asked each time, so that their values can change. */
export interface TlsAcceptorOptions {
  /** How long a handshake may take from its first byte. A socket may be silent for twelve times as long. Default: 10,000. */
  readonly handshakeMsMax?: number;
  /** How many sockets may be unfinished. One more ends the oldest. Default: 1024. */
  readonly handshakesMax?: () => number;
  /** How many handshakes begin in one turn of the event loop. Default: 1. */
  readonly handshakesPerTurn?: () => number;
  /**
   * A socket was closed: `code` is OpenSSL's, or `NOT_TLS`, `TIMEOUT`, `TOO_MANY_HANDSHAKES`, or `NO_CERTIFICATE`.
   * It is `CLOSED` if the client has left, and also if a required certificate is not valid.
   */
  readonly onFailure?: (code: string, remoteAddress: string) => void;
}

const RULES: OptionRules<TlsAcceptorOptions> = {
  handshakeMsMax: option.amount,
  handshakesMax: option.callback,
  handshakesPerTurn: option.callback,
  onFailure: option.callback,
};

/** What a port accepts. */
export interface TlsPort {
  readonly server: TlsServer;
  /** A client that does not begin with a TLS record gets a plain connection. So does one that is silent until a limit is reached. */
  readonly allowsPlain?: boolean;
}

/** The first byte of a handshake record, and the size of its header. */
const HANDSHAKE_RECORD = 0x16;
const HEADER_BYTES = 5;

/** Some clients connect, and begin their handshake only with their first command. */
const SILENCE_FACTOR = 12;

/** A socket that has no handler yet. */
interface Pending {
  readonly socket: Socket;
  readonly remoteAddress: string;
  readonly port: TlsPort;
  readonly accept: Accept;
  timer?: NodeJS.Timeout;
  readonly onReadable: () => void;
  received: Buffer;
}

/** Limits handshakes in time and number. Give each port its own, so that a flood on one does not delay the handshakes of another. */
export class TlsAcceptor {
  readonly #options: TlsAcceptorOptions;
  /** Oldest first. */
  readonly #pending = new Set<Pending>();
  /** Those whose handshake can begin. */
  readonly #ready = new Set<Pending>();
  #isScheduled = false;

  constructor(options: TlsAcceptorOptions = {}) {
    // Only checked: a copy would freeze getters.
    readOptions(RULES, options);
    this.#options = options;
  }

  /** Sockets that are neither closed nor given to their `accept`. */
  get size(): number {
    return this.#pending.size;
  }

  /** Takes a TCP socket from which nothing was read. `accept` is called after the handshake, and not at all if that fails. */
  accept(socket: Socket, port: TlsPort, accept: Accept): void {
    const { handshakesMax } = this.#options;
    const [oldest] = this.#pending;
    if (oldest !== undefined && this.size >= (handshakesMax?.() ?? 1024)) {
      this.#giveUp(oldest, 'TOO_MANY_HANDSHAKES');
    }
    const pending: Pending = {
      ...{ socket, port, accept, received: Buffer.alloc(0) },
      remoteAddress: socket.remoteAddress ?? '',
      onReadable: () => this.#read(pending),
    };
    this.#pending.add(pending);
    this.#limit(pending, port.allowsPlain ? 1 : SILENCE_FACTOR);
    socket.on('error', () => undefined);
    socket.on('close', () => this.#fail(pending, 'CLOSED'));
    socket.on('readable', pending.onReadable);
  }

  /** Closes the unfinished sockets. */
  close(): void {
    for (const pending of this.#pending) {
      this.#forget(pending);
      pending.socket.destroy();
    }
  }

  #limit(pending: Pending, factor: number): void {
    const { handshakeMsMax = 10_000 } = this.#options;
    clearTimeout(pending.timer);
    pending.timer = setTimeout(() => this.#giveUp(pending, 'TIMEOUT'), handshakeMsMax * factor);
  }

  #read(pending: Pending): void {
    const { socket } = pending;
    const chunk: Buffer | null = socket.read();
    if (chunk === null) return;
    if (pending.received.length === 0) this.#limit(pending, 1);
    const received = Buffer.concat([pending.received, chunk]);
    pending.received = received;
    if (received[0] !== HANDSHAKE_RECORD) {
      if (pending.port.allowsPlain) this.#acceptPlain(pending);
      else this.#fail(pending, 'NOT_TLS');
      return;
    }
    if (received.length < HEADER_BYTES) return;
    if (received.length < HEADER_BYTES + received.readUInt16BE(3)) return;
    socket.off('readable', pending.onReadable).pause().unshift(received);
    this.#ready.add(pending);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled || this.#ready.size === 0) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      let left = this.#options.handshakesPerTurn?.() ?? 1;
      for (const pending of this.#ready) {
        if (left-- === 0) break;
        this.#ready.delete(pending);
        this.#begin(pending);
      }
      this.#schedule();
    });
  }

  #begin(pending: Pending): void {
    if (pending.socket.destroyed) return;
    pending.socket.allowHalfOpen = true;
    pending.port.server.handshake(pending.socket, {
      // This is a callback of OpenSSL. A reply that is written in it would be lost if the connection were then destroyed.
      secured: (socket, peer) => setImmediate(() => this.#acceptSecured(pending, socket, peer)),
      // Node.js crashes if the inner socket is destroyed in a callback of the TLS socket. The server closes that one.
      failed: (code) => {
        if (this.#forget(pending)) this.#options.onFailure?.(code, pending.remoteAddress);
      },
    });
  }

  #acceptSecured(pending: Pending, socket: Socket, peer: TlsPeer): void {
    if (socket.destroyed || socket.readableEnded) this.#fail(pending, 'CLOSED');
    else if (this.#forget(pending)) Connection.resumed(socket, { peer }, pending.accept);
  }

  #acceptPlain(pending: Pending): void {
    this.#forget(pending);
    Connection.resumed(pending.socket, { received: pending.received }, pending.accept);
  }

  #giveUp(pending: Pending, code: string): void {
    const isSilent = pending.received.length === 0 && !pending.socket.destroyed;
    if (isSilent && pending.port.allowsPlain) this.#acceptPlain(pending);
    else this.#fail(pending, code);
  }

  #fail(pending: Pending, code: string): void {
    if (!this.#forget(pending)) return;
    pending.socket.destroy();
    this.#options.onFailure?.(code, pending.remoteAddress);
  }

  /** False if the socket was forgotten before. */
  #forget(pending: Pending): boolean {
    if (!this.#pending.delete(pending)) return false;
    this.#ready.delete(pending);
    clearTimeout(pending.timer);
    pending.socket.off('readable', pending.onReadable);
    return true;
  }
}

// `io-threads`: threads that read and write for the clients, and do their TLS. The main thread counts as one, accepts all connections,
// and passes them on in turn. Commands still run on the main thread alone.
//
// A thread writes in the order in which the server has written. A fence extends that order to all threads: the server sets one after
// it has written to a replica, so that no reply overtakes the write that it acknowledges.

import type { Socket } from 'node:net';
import type { Connection } from '@slotmesh/io/internal';
import { type Config, errorText, type Log, type Service } from '@slotmesh/server';
import type { PortSecurity } from '../socket-acceptor.ts';
import { awaitFence, FENCE_ID, reachFence } from './protocol.ts';
import { ThreadLink, type ThreadLinkParts } from './thread-link.ts';

/** The maximum of `io-threads`. */
const THREADS_MAX = 256;
/** Threads that died are replaced this often in all. Each costs a descriptor for ever, and the fault may come back. */
const REPLACEMENTS_MAX = 8;
/** A thread gets no more sockets while this many wait for it. */
const BACKLOG_MAX = 64;
/** How long the main thread waits for a fence. A thread that takes longer has died, which the main thread learns only in its next turn. */
const FENCE_MS_MAX = 1000;
const FENCE_POLL_MS = 1;

export interface IoThreadsParts {
  readonly config: Config;
  readonly log: Log;
  readonly clientService: ThreadLinkParts['clientService'];
}

export class IoThreads {
  readonly #parts: IoThreadsParts;
  readonly #fences = new Int32Array(new SharedArrayBuffer(THREADS_MAX * 4));
  readonly #fenceRecord = new Int32Array(2);
  readonly #fenceBytes = new Uint8Array(this.#fenceRecord.buffer);
  /** Threads beyond `io-threads` stay, for the clients that they have. */
  #links: ThreadLink[] = [];
  #lastFence = 0;
  #passed = 0;
  #replacements = 0;
  #isStopped = false;
  /** Clients that the main thread writes to itself. While there are any, it has to wait at each fence. */
  #ownClients = 0;

  constructor(parts: IoThreadsParts) {
    this.#parts = parts;
  }

  /** Threads that take new clients. */
  get #active(): ThreadLink[] {
    const wanted = this.#parts.config.number('io-threads') - 1;
    return this.#links.filter((link) => link.hasStarted).slice(0, wanted);
  }

  get isActive(): boolean {
    return this.#active.length > 0;
  }

  /** Starts the threads that are missing. If one cannot be started, that is logged, and the others do its work. */
  async start(): Promise<void> {
    const { config, clientService } = this.#parts;
    if (this.#isStopped) return;
    for (let index = 0; this.#links.length < config.number('io-threads') - 1; index++) {
      if (this.#links.some((link) => link.index === index)) continue;
      this.#links.push(
        new ThreadLink({
          ...{ fences: this.#fences, index, clientService },
          fence: (link) => this.#fence(link),
          ended: (link, error) => this.#ended(link, error),
        }),
      );
    }
    await Promise.all(this.#links.map(({ started }) => started));
  }

  /** Passes a client to the next thread. Returns false if there is none: the caller has to serve it. */
  pass(socket: Socket, service: Service, security: PortSecurity): boolean {
    const links = this.#active.filter(({ backlog }) => backlog < BACKLOG_MAX);
    if (links.length === 0) return false;
    const handshakesMax = Math.ceil((service.handshakesMax?.() ?? 1) / links.length);
    const perTurn = this.#parts.config.number('max-new-tls-connections-per-cycle');
    links[this.#passed++ % links.length].pass(socket, security, [
      service.port,
      handshakesMax,
      perTurn,
    ]);
    return true;
  }

  /** To be called when the main thread serves a client itself. Counts it until its connection is closed. */
  countOwnClient(connection: Connection): void {
    this.#ownClients++;
    connection.whenClosed(() => this.#ownClients--);
  }

  /** Returns when the threads have written all output, so that the process may exit. They end when their connections have. */
  stop(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    for (const link of this.#links) {
      if (link.hasStarted) this.#awaitFence(link, this.#sendFence(link, [link]));
    }
    for (const link of this.#links) link.channel.sendMessage({ kind: 'stop' });
  }

  #fence(owner: ThreadLink): void {
    if (!this.#links.includes(owner)) return;
    if (this.#ownClients > 0) this.#awaitFence(owner, this.#sendFence(owner, [owner]));
    else if (this.#links.length > 1) this.#sendFence(owner, this.#links);
    // The main thread may stall in a write to the disk before its turn ends.
    owner.channel.flush();
  }

  #sendFence(owner: ThreadLink, links: readonly ThreadLink[]): number {
    this.#lastFence = (this.#lastFence + 1) | 0;
    this.#fenceRecord[0] = owner.index;
    this.#fenceRecord[1] = this.#lastFence;
    for (const { channel } of links) channel.sendBytes(FENCE_ID, this.#fenceBytes);
    return this.#lastFence;
  }

  /** All channels are flushed again and again: the owner may wait for an earlier fence that did not fit into another thread's ring. */
  #awaitFence(owner: ThreadLink, fence: number): void {
    for (let waitedMs = 0; waitedMs < FENCE_MS_MAX; waitedMs += FENCE_POLL_MS) {
      for (const { channel } of this.#links) channel.flush();
      if (awaitFence(this.#fences, owner.index, fence, FENCE_POLL_MS)) return;
    }
  }

  #ended(link: ThreadLink, error: unknown): void {
    const { log } = this.#parts;
    this.#links = this.#links.filter((one) => one !== link);
    reachFence(this.#fences, link.index, this.#lastFence);
    if (this.#isStopped) return;
    if (!link.hasStarted) {
      log.warning(`Cannot start an I/O thread: ${errorText(error)}`);
      return;
    }
    log.warning(`An I/O thread has ended, and its clients are closed: ${errorText(error)}`);
    if (this.#replacements++ < REPLACEMENTS_MAX) void this.start();
  }
}

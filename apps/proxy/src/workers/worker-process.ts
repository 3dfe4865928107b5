// A worker in a process of its own, as the first process sees it.

import type { ChildProcess } from 'node:child_process';
import type { Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { errorCode } from '@slotmesh/io';
import type { ProxyReport } from '@slotmesh/proxy-core';
import { Channel, type ChannelHandler, type News, type Order, type Question } from './channel.ts';
import { forkWorker } from './fork-worker.ts';
import type { Arrival } from './worker-group.ts';

/** A worker that does not answer in this time is left out. */
const ANSWER_TIMEOUT_MS = 1_000;

export class WorkerProcess {
  /** Resolves when it can serve clients, with null. Or when it has ended, with the reason. */
  readonly started: Promise<string | null>;
  /** Resolves with the reason when it has ended. */
  readonly ended: Promise<string>;
  isStarted = false;
  /** The metrics that it has told last. */
  metrics = '';
  /** Clients that have not reached it yet. */
  readonly unsent: Map<Socket, Arrival> = new Map();
  readonly #child: ChildProcess;
  readonly #channel: Channel<Order, News>;
  #accepted = 0;
  /** What it has told last about its clients. */
  #told: { readonly present: number; readonly total: number } = { present: 0, total: 0 };

  constructor(start: Order, answer: ChannelHandler<News>['answer']) {
    this.#child = forkWorker();
    this.ended = new Promise((resolve) => {
      this.#child.once('exit', (code, signal) => {
        const reason = signal ?? `exit code ${code}`;
        // Its last messages may come later.
        if (this.#child.connected) this.#child.once('disconnect', () => resolve(reason));
        else resolve(reason);
      });
      this.#child.once('error', (error) => resolve(errorCode(error)));
    });
    let onStarted: (problem: null) => void = () => undefined;
    this.started = Promise.race([
      this.ended,
      new Promise<null>((resolve) => {
        onStarted = resolve;
      }),
    ]);
    this.#channel = new Channel(this.#child, {
      onMessage: (news) => {
        if (news.kind === 'clients') this.#told = news;
        else {
          this.isStarted = true;
          onStarted(null);
        }
      },
      answer,
    });
    this.#channel.send(start);
  }

  get processId(): number | undefined {
    return this.#child.pid;
  }

  /** Includes those that are on their way to the worker. */
  get clientCount(): number {
    return this.#told.present + this.#accepted - this.#told.total;
  }

  accept(arrival: Arrival, socket: Socket): void {
    this.unsent.set(socket, arrival);
    const total = ++this.#accepted;
    // Node.js reads from a socket as soon as it arrives. Bytes that come while the worker loads its program would be lost.
    if (this.isStarted) this.#sendClient(arrival, socket, total);
    else void this.started.then(() => this.isStarted && this.#sendClient(arrival, socket, total));
  }

  #sendClient(arrival: Arrival, socket: Socket, total: number): void {
    this.#channel.send({ kind: 'accept', arrival }, socket);
    this.#channel.send({ kind: 'accepted', total }, undefined, () => {
      this.unsent.delete(socket);
      socket.destroy();
    });
  }

  send(order: Order): void {
    this.#channel.send(order);
  }

  /** Resolves with the reply of the worker, or null if it does not answer. */
  async run(command: Uint8Array): Promise<Uint8Array | null> {
    return (await this.#ask({ kind: 'run', command })) as Uint8Array | null;
  }

  /** Asks for {@link metrics}. Resolves with whether the worker answers and can execute commands. */
  async update(): Promise<boolean> {
    const report = (await this.#ask({ kind: 'report' })) as ProxyReport | null;
    if (report !== null) this.metrics = report.metrics;
    return report?.isReady === true;
  }

  #ask(question: Question): Promise<unknown> {
    const noAnswer = delay(ANSWER_TIMEOUT_MS, null, { ref: false });
    return Promise.race([this.#channel.ask(question), noAnswer]);
  }
}

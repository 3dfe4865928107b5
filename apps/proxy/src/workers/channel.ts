// Messages and questions between the first process of a proxy and one of its workers. Both sides have the same version.

import type { ChildProcess } from 'node:child_process';
import type { Socket } from 'node:net';
import type { Arrival, Setup } from './worker-group.ts';

/** What the first process tells a worker. */
export type Order =
  | {
      readonly kind: 'start';
      readonly setup: Setup;
      readonly nodeId: string;
      readonly port: number;
    }
  /** Comes with the socket of a client. */
  | { readonly kind: 'accept'; readonly arrival: Arrival }
  /** Follows it, because a message is lost with its socket if the worker has no file descriptor left. */
  | { readonly kind: 'accepted'; readonly total: number }
  | { readonly kind: 'changeSetup'; readonly setup: Setup }
  | { readonly kind: 'stop' };

/** What a worker tells the first process. */
export type News =
  | { readonly kind: 'started' }
  /** Of the clients that were sent, `total` have arrived or were lost, and `present` are still there. */
  | { readonly kind: 'clients'; readonly present: number; readonly total: number };

/** What one side asks the other. */
export type Question =
  /** A worker: the replies of all others. The first process: the reply of this worker. */
  | { readonly kind: 'run'; readonly command: Uint8Array }
  | { readonly kind: 'report' }
  | { readonly kind: 'countClients' };

type Packet<Message> =
  | { readonly kind: 'message'; readonly message: Message }
  | { readonly kind: 'question'; readonly number: number; readonly question: Question }
  | { readonly kind: 'answer'; readonly number: number; readonly answer: unknown };

/** What a side does with the messages of the other. */
export interface ChannelHandler<Received> {
  /** The socket is missing if its client has left already. */
  readonly onMessage: (message: Received, socket: Socket | undefined) => void;
  readonly answer: (question: Question) => unknown;
}

export class Channel<Sent, Received> {
  readonly #target: ChildProcess | NodeJS.Process;
  readonly #handler: ChannelHandler<Received>;
  readonly #waiting: Map<number, (answer: unknown) => void> = new Map();
  #lastNumber = 0;

  constructor(target: ChildProcess | NodeJS.Process, handler: ChannelHandler<Received>) {
    this.#target = target;
    this.#handler = handler;
    // Both classes have the event, but TypeScript finds no common signature.
    (target as ChildProcess).on('message', (packet, socket) => {
      this.#receive(packet as Packet<Received>, socket as Socket | undefined);
    });
  }

  /**
   * A socket also stays open on this side. Messages behind it wait until it has arrived. `onSent` is called when the message has left this
   * process, or cannot.
   */
  send(message: Sent, socket?: Socket, onSent?: () => void): void {
    this.#post({ kind: 'message', message }, socket, onSent);
  }

  /** Resolves with the answer. Never, if the other side ends before. */
  ask(question: Question): Promise<unknown> {
    return new Promise((resolve) => {
      const number = ++this.#lastNumber;
      this.#waiting.set(number, resolve);
      this.#post({ kind: 'question', number, question });
    });
  }

  #post(packet: Packet<Sent>, socket?: Socket, onSent: () => void = () => undefined): void {
    const target = this.#target as ChildProcess;
    // The callback also takes the error when the other side has ended.
    if (target.connected) target.send(packet, socket, { keepOpen: true }, () => onSent());
  }

  #receive(packet: Packet<Received>, socket: Socket | undefined): void {
    if (packet.kind === 'message') this.#handler.onMessage(packet.message, socket);
    else if (packet.kind === 'question') void this.#answer(packet.number, packet.question);
    else {
      this.#waiting.get(packet.number)?.(packet.answer);
      this.#waiting.delete(packet.number);
    }
  }

  async #answer(number: number, question: Question): Promise<void> {
    this.#post({ kind: 'answer', number, answer: await this.#handler.answer(question) });
  }
}

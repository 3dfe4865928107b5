// A client's connection. Commands and replies are text with one character per byte.

import {
  encodeCommands,
  latin1,
  Push,
  type Reply,
  ReplyDecoder,
  ReplyError,
  writeLatin1,
} from '@slotmesh/resp';
import type { Connection, ConnectionHandler } from '@slotmesh/server';
import type { Place } from '../world/contract.ts';

export type Commands = readonly (readonly string[])[];

/** Gets the replies to some commands; null if the connection has closed before the last one. */
export type Answered = (replies: readonly Reply[] | null) => void;

export interface LineEvents {
  pushed?(push: Push): void;
  /** A reply has come although no command was waiting for one. */
  unasked?(reply: Reply): void;
  closed?(): void;
}

interface Request {
  readonly count: number;
  readonly replies: Reply[];
  readonly answered: Answered;
}

const NOT_ASCII = /[^\0-\x7f]/;

export class Line {
  isOpen = true;
  readonly #connection: Connection;
  readonly #events: LineEvents;
  readonly #decoder = new ReplyDecoder({ strings: true, decodeText: latin1 });
  readonly #requests: Request[] = [];

  constructor(open: (handler: ConnectionHandler) => Connection, events: LineEvents = {}) {
    this.#events = events;
    this.#connection = open({
      onData: (chunk) => this.#read(chunk),
      onClosed: () => this.#closed(),
    });
  }

  /** As the server sees it. */
  get address(): string {
    const { localAddress, localPort } = this.#connection;
    return `${localAddress}:${localPort}`;
  }

  send(commands: Commands, answered: Answered = () => undefined): void {
    if (!this.isOpen) {
      answered(null);
      return;
    }
    this.#requests.push({ count: commands.length, replies: [], answered });
    this.write(commands);
  }

  /** For commands that are answered by pushes. */
  write(commands: Commands): void {
    this.#connection.write(encodeCommands(commands.map((words) => words.map(onWire))));
  }

  /** `gently`: what was written still arrives, followed by the end of the stream. Otherwise the connection is reset. */
  leave(gently = false): void {
    if (!this.isOpen) return;
    if (gently) this.#connection.end();
    else this.#connection.destroy();
    this.#closed();
  }

  #read(chunk: Uint8Array): void {
    this.#decoder.push(chunk);
    for (let reply = this.#decoder.next(); reply !== undefined; reply = this.#decoder.next()) {
      if (this.isOpen) this.#take(reply);
    }
  }

  #take(reply: Reply): void {
    const [request] = this.#requests;
    if (reply instanceof Push) this.#events.pushed?.(reply);
    else if (request === undefined) this.#events.unasked?.(reply);
    else if (request.replies.push(reply) === request.count) {
      this.#requests.shift();
      request.answered(request.replies);
    }
  }

  #closed(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    for (const { answered } of this.#requests.splice(0)) answered(null);
    this.#events.closed?.();
  }
}

/** The encoder writes strings as UTF-8. */
function onWire(word: string): string | Uint8Array {
  return NOT_ASCII.test(word) ? bytesOf(word) : word;
}

export function bytesOf(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  writeLatin1(bytes, 0, text);
  return bytes;
}

export interface Redirection {
  readonly isAsk: boolean;
  readonly place: Place;
}

const REDIRECTION = /^(MOVED|ASK) \d+ (.*):(\d+)$/;

/** The first redirection among some replies. */
export function redirectionIn(replies: readonly Reply[]): Redirection | null {
  for (const reply of replies) {
    const match = reply instanceof ReplyError ? REDIRECTION.exec(reply.message) : null;
    if (match === null) continue;
    const [, kind, host, port] = match;
    return { isAsk: kind === 'ASK', place: { host, port: Number(port) } };
  }
  return null;
}

// A client that sees the bytes of replies.

import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { RawReplies } from '@slotmesh/router';

const decoder = new TextDecoder('latin1');

/** The bulk strings in a reply. */
export function stringsIn(reply: string): string[] {
  return [...reply.matchAll(/\$\d+\r\n([^\r]*)/g)].map(([, text]) => text);
}

export class RawClient {
  readonly socket: Socket;
  /** Replies that were not taken yet, as text with one character per byte. */
  readonly #replies: string[] = [];
  readonly #reader: RawReplies = new RawReplies();
  #wake: () => void = () => undefined;
  #isClosed = false;

  private constructor(socket: Socket) {
    this.socket = socket;
    socket.on('data', (chunk) => {
      const reader = this.#reader;
      reader.push(chunk);
      while (reader.next()) {
        this.#replies.push(decoder.decode(reader.bytes.subarray(reader.start, reader.end)));
      }
      this.#wake();
    });
    socket.on('error', () => undefined);
    socket.on('close', () => {
      this.#isClosed = true;
      this.#wake();
    });
  }

  static async connect(port: number): Promise<RawClient> {
    const socket = connect({ port, host: '127.0.0.1', noDelay: true });
    await once(socket, 'connect');
    return new RawClient(socket);
  }

  /** Sends an inline command and returns the bytes of its reply. */
  call(line: string): Promise<string> {
    this.socket.write(`${line}\r\n`);
    return this.next();
  }

  /** The next reply. Rejects if the connection ends before it. */
  async next(): Promise<string> {
    for (;;) {
      const reply = this.#replies.shift();
      if (reply !== undefined) return reply;
      if (this.#isClosed) throw new Error('the connection was closed');
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  async take(count: number): Promise<string[]> {
    const replies: string[] = [];
    while (replies.length < count) replies.push(await this.next());
    return replies;
  }

  /** All keys that match a pattern. With few keys per step, so that there are many steps. */
  async scan(pattern: string): Promise<string[]> {
    const keys: string[] = [];
    let cursor = '0';
    do {
      const [next, ...some] = stringsIn(await this.call(`SCAN ${cursor} MATCH ${pattern}`));
      keys.push(...some);
      cursor = next;
    } while (cursor !== '0');
    return keys;
  }

  /** Resolves when the other side has closed the connection. */
  async closed(): Promise<void> {
    this.socket.resume();
    if (!this.#isClosed) await once(this.socket, 'close');
  }

  close(): void {
    this.socket.destroy();
  }
}

// A client for millions of replies: it counts them, and decodes only those that are asked for.

import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { encodeCommand, ReplyDecoder } from '@slotmesh/resp';
import { RawReplies } from '@slotmesh/router';
import type { Requests } from './template.ts';

const MINUS = 0x2d;

/** The server has answered with an error, and the connection can still be used. */
export class RefusedError extends Error {
  override readonly name = 'RefusedError';
}

interface Exchange {
  left: number;
  /** An error is the only reply of a command that would have had many. */
  readonly endsAtError: boolean;
  error: string | null;
  resolve(last: Uint8Array): void;
  reject(error: Error): void;
}

export class Client {
  readonly #socket: Socket;
  readonly #replies = new RawReplies();
  #exchange: Exchange | null = null;

  private constructor(socket: Socket) {
    this.#socket = socket.setNoDelay();
    socket.on('data', (chunk: Buffer) => this.#read(chunk));
    socket.on('error', () => undefined); // 'close' follows
    socket.on('close', () => this.#exchange?.reject(new Error('the connection was closed')));
  }

  /** With `ca`, it uses TLS. */
  static async open(port: number, ca?: string): Promise<Client> {
    const address = { port, host: '127.0.0.1' };
    const socket = ca === undefined ? connect(address) : connectTls({ ...address, ca });
    await once(socket, ca === undefined ? 'connect' : 'secureConnect');
    return new Client(socket);
  }

  /** Sends commands, and waits for this many replies and pushes. Returns the last one. Rejects if one is an error. */
  send({ pieces, count }: Requests, replies = count): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      if (this.#socket.destroyed) reject(new Error('the connection was closed'));
      this.#exchange = {
        left: replies,
        endsAtError: replies !== count,
        error: null,
        resolve,
        reject,
      };
      for (const piece of pieces) this.#socket.write(piece);
    });
  }

  /** The reply as text. The elements of an array are joined by commas. */
  async call(...args: readonly (string | number)[]): Promise<string> {
    const decoder = new ReplyDecoder({ strings: true });
    decoder.push(
      await this.send({ pieces: [Buffer.from(encodeCommand(args.map(String)))], count: 1 }),
    );
    return String(decoder.next());
  }

  async info(field: string): Promise<string> {
    return new RegExp(`^${field}:(.*)\r`, 'm').exec(await this.call('INFO'))?.[1] ?? '';
  }

  close(): void {
    this.#socket.destroy();
  }

  #read(chunk: Buffer): void {
    const replies = this.#replies;
    replies.push(chunk);
    while (replies.next()) {
      const exchange = this.#exchange;
      if (exchange === null) continue;
      const { bytes, start, end } = replies;
      if (bytes[start] === MINUS) {
        exchange.error ??= Buffer.from(bytes.subarray(start + 1, end - 2)).toString('latin1');
        if (exchange.endsAtError) exchange.left = 0;
      }
      if (--exchange.left > 0) continue;
      this.#exchange = null;
      if (exchange.error === null) exchange.resolve(bytes.subarray(start, end));
      else exchange.reject(new RefusedError(exchange.error));
    }
  }
}

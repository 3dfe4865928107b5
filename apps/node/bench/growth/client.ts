// A client for millions of replies: it counts them, and decodes only those that are asked for.

import { encodeCommand, ReplyDecoder } from '@slotmesh/resp';
import { RawReplies } from '@slotmesh/router';
import { RespClient } from '../../../../scripts/testing/clients/resp-client.ts';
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
}

export class Client extends RespClient<Uint8Array | RefusedError> {
  readonly #replies = new RawReplies();
  #exchange: Exchange | null = null;

  /** Sends commands, and waits for this many replies and pushes. Returns the last one. Rejects if one is an error. */
  async send({ pieces, count }: Requests, replies = count): Promise<Uint8Array> {
    this.#exchange = { left: replies, endsAtError: replies !== count, error: null };
    for (const piece of pieces) this.write(piece);
    const last = await this.next();
    if (last instanceof RefusedError) throw last;
    return last;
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

  protected decode(chunk: Buffer): void {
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
      if (exchange.error === null) this.deliver(bytes.subarray(start, end));
      else this.deliver(new RefusedError(exchange.error));
    }
  }
}

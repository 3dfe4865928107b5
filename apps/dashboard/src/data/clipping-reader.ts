// Reads replies of RESP2 in bounded memory. `ReplyDecoder` keeps a reply whole or fails, but a page wants the beginning of a value of 100 MB.

import { ConnectionError } from '@slotmesh/connect';
import { DEFAULT_REPLY_LIMITS, ReplyError } from '@slotmesh/resp';
import type { Excerpt } from './messages.ts';

/** A string is a status. An array that was cut ends with one, which says how much is missing. */
export type Clipped = Excerpt | string | bigint | null | ReplyError | Clipped[];

export interface ClipLimits {
  /** The rest of a longer string is read and dropped. */
  readonly stringBytesMax: number;
  /** For one reply. Reading ends here. */
  readonly replyBytesMax: number;
}

/** What an element costs beside its bytes. */
const ELEMENT_BYTES = 200;
const { lineBytesMax, depthMax } = DEFAULT_REPLY_LIMITS;

export function isExcerpt(reply: Clipped): reply is Excerpt {
  return typeof reply === 'object' && reply !== null && 'bytes' in reply;
}

export class ClippingReader {
  /** A reply was not read to its end, so no other can follow. */
  isCut = false;
  readonly #receive: () => Promise<Uint8Array>;
  readonly #limits: ClipLimits;
  #unread: Buffer = Buffer.alloc(0);
  #roomBytes = 0;

  constructor(receive: () => Promise<Uint8Array>, limits: ClipLimits) {
    this.#receive = receive;
    this.#limits = limits;
  }

  next(): Promise<Clipped> {
    this.#roomBytes = this.#limits.replyBytesMax;
    return this.#reply(0);
  }

  async #reply(depth: number): Promise<Clipped> {
    const line = await this.#line();
    const [mark, rest] = [line[0], line.slice(1)];
    this.#roomBytes -= ELEMENT_BYTES + line.length;
    if (mark === '+') return rest;
    if (mark === '-') return new ReplyError(rest);
    if (!/^[:$*]-?\d{1,20}$/.test(line) || depth > depthMax) throw unreadable();
    if (mark === ':') return BigInt(rest);
    const length = Number(rest);
    if (length < 0) return null;
    return mark === '$' ? this.#string(length) : this.#array(length, depth);
  }

  async #array(length: number, depth: number): Promise<Clipped[]> {
    const elements: Clipped[] = [];
    while (elements.length < length && this.#roomBytes > 0)
      elements.push(await this.#reply(depth + 1));
    if (elements.length === length) return elements;
    this.isCut = true;
    return [...elements, `… (${length - elements.length} more elements)`];
  }

  async #string(length: number): Promise<Excerpt> {
    const kept = Math.min(length, this.#limits.stringBytesMax);
    while (this.#unread.length < kept) await this.#fill();
    const bytes = this.#unread.toString('latin1', 0, kept);
    this.#roomBytes -= kept;
    let left = length + 2;
    while (left > this.#unread.length) {
      left -= this.#unread.length;
      this.#unread = Buffer.alloc(0);
      await this.#fill();
    }
    this.#unread = this.#unread.subarray(left);
    return { bytes, length };
  }

  async #line(): Promise<string> {
    let end = this.#unread.indexOf('\r\n');
    for (; end < 0; end = this.#unread.indexOf('\r\n')) {
      if (this.#unread.length > lineBytesMax) throw unreadable();
      await this.#fill();
    }
    const line = this.#unread.toString('utf8', 0, end);
    this.#unread = this.#unread.subarray(end + 2);
    return line;
  }

  async #fill(): Promise<void> {
    this.#unread = Buffer.concat([this.#unread, await this.#receive()]);
  }
}

function unreadable(): ConnectionError {
  return new ConnectionError('PROTOCOL', 'the reply is not RESP2, or is nested too deeply');
}

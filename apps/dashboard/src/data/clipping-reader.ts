// Reads replies of RESP2 in bounded memory. `ReplyDecoder` keeps a reply whole or fails, but a page wants the beginning of a value of 100 MB.

import { ConnectionError } from '@slotmesh/connect';
import { DEFAULT_REPLY_LIMITS, ReplyError, ReplyScanner } from '@slotmesh/resp';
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
const DOLLAR = 0x24;
const { lineBytesMax, depthMax } = DEFAULT_REPLY_LIMITS;

export function isExcerpt(reply: Clipped): reply is Excerpt {
  return typeof reply === 'object' && reply !== null && 'bytes' in reply;
}

export class ClippingReader {
  /** A reply was not read to its end, so no other can follow. */
  isCut = false;
  readonly #receive: () => Promise<Uint8Array>;
  readonly #limits: ClipLimits;
  readonly #scanner = new ReplyScanner();
  #unread: Uint8Array = new Uint8Array(0);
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
    const element = await this.#element();
    const lineEnd = element.indexOf('\r\n');
    if (lineEnd < 0) throw unreadable();
    const line = element.toString('utf8', 0, lineEnd);
    const [mark, rest] = [line[0], line.slice(1)];
    this.#roomBytes -= ELEMENT_BYTES + line.length;
    if (mark === '+') return rest;
    if (mark === '-') return new ReplyError(rest);
    if (!/^[:$*]-?\d{1,20}$/.test(line) || depth > depthMax) throw unreadable();
    if (mark === ':') return BigInt(rest);
    const length = Number(rest);
    if (length < 0) return null;
    if (mark === '*') return this.#array(length, depth);
    const kept = Math.min(length, this.#limits.stringBytesMax);
    this.#roomBytes -= kept;
    return { bytes: element.toString('latin1', lineEnd + 2, lineEnd + 2 + kept), length };
  }

  async #array(length: number, depth: number): Promise<Clipped[]> {
    const elements: Clipped[] = [];
    while (elements.length < length && this.#roomBytes > 0)
      elements.push(await this.#reply(depth + 1));
    if (elements.length === length) return elements;
    this.isCut = true;
    return [...elements, `… (${length - elements.length} more elements)`];
  }

  /** The next line, with the start of its string if it has one. */
  async #element(): Promise<Buffer> {
    const parts: Uint8Array[] = [];
    for (let room = lineBytesMax + this.#limits.stringBytesMax; ; ) {
      if (this.#unread.length === 0) this.#unread = await this.#receive();
      const chunk = this.#unread;
      let end: number;
      try {
        end = this.#scanner.findElement(chunk, 0, chunk.length);
      } catch {
        throw unreadable();
      }
      const length = end < 0 ? chunk.length : end;
      if (room > 0) parts.push(chunk.subarray(0, length));
      room -= length;
      this.#unread = chunk.subarray(length);
      if (end >= 0) return Buffer.concat(parts);
      if (room <= 0 && parts[0][0] !== DOLLAR) throw unreadable();
    }
  }
}

function unreadable(): ConnectionError {
  return new ConnectionError('PROTOCOL', 'the reply is not RESP2, or is nested too deeply');
}

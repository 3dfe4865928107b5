// A client that sees the bytes of replies.

import { RawReplies } from '@slotmesh/router';
import { RespClient } from './resp-client.ts';

/** The bulk strings in a reply. */
export function stringsIn(reply: string): string[] {
  return [...reply.matchAll(/\$\d+\r\n([^\r]*)/g)].map(([, text]) => text);
}

/** A reply is text with one character per byte. */
export class RawClient extends RespClient<string> {
  readonly #reader: RawReplies = new RawReplies();

  /** Sends an inline command and returns the bytes of its reply. */
  call(line: string): Promise<string> {
    return this.write(`${line}\r\n`).next();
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

  protected decode(chunk: Buffer): void {
    const reader = this.#reader;
    reader.push(chunk);
    while (reader.next()) {
      this.deliver(Buffer.from(reader.bytes.subarray(reader.start, reader.end)).toString('latin1'));
    }
  }
}

/** Sends encoded commands on a new connection, and returns their replies. */
export function askRaw(port: number, ...commands: readonly Uint8Array[]): Promise<string[]> {
  return RawClient.with(port, (client) =>
    client.write(Buffer.concat(commands)).take(commands.length),
  );
}

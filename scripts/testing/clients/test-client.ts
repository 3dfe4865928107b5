// The client for RESP3 and binary data: replies as our decoder gives them.

import {
  encodeCommand,
  encodeCommands,
  type Reply,
  ReplyDecoder,
  ReplyError,
} from '@slotmesh/resp';
import { RespClient } from './resp-client.ts';

export class DecodingClient extends RespClient<Reply> {
  readonly #decoder = new ReplyDecoder();

  /** The reply to a command; an error reply is a ReplyError among the values. */
  call(...args: (string | number | Uint8Array)[]): Promise<Reply> {
    return this.write(encodeCommand(args)).next();
  }

  protected decode(chunk: Buffer): void {
    this.#decoder.push(chunk);
    for (let reply = this.#decoder.next(); reply !== undefined; reply = this.#decoder.next()) {
      this.deliver(reply);
    }
  }
}

export class TestClient extends DecodingClient {
  /** The reply as text: bytes decoded, errors as their message. */
  async text(...args: (string | Uint8Array)[]): Promise<string> {
    return asText(await this.call(...args));
  }
}

/** The replies in RESP3 to commands on a new connection. */
export function askInResp3(
  port: number,
  commands: readonly (readonly (string | Uint8Array)[])[],
): Promise<Reply[]> {
  return TestClient.with(port, async (client) => {
    await client.call('HELLO', '3');
    return client.write(encodeCommands(commands)).take(commands.length);
  });
}

export function asText(reply: Reply): string {
  if (reply instanceof ReplyError) return reply.message;
  if (reply instanceof Uint8Array) return new TextDecoder().decode(reply);
  if (Array.isArray(reply)) return reply.map(asText).join('\n');
  return String(reply);
}

/** A flat array, or a map, of name and value pairs. */
export function asPairs(reply: Reply): Map<string, string> {
  if (reply instanceof Map) {
    return new Map([...reply].map(([name, value]) => [asText(name), asText(value)]));
  }
  const flat = (reply as Reply[]).map(asText);
  return new Map(flat.flatMap((name, i) => (i % 2 === 0 ? [[name, flat[i + 1]] as const] : [])));
}

// A client for redis-server. Commands are texts or bytes, replies are bytes.

import { type Reply, ReplyError } from '@slotmesh/resp';
import { DecodingClient } from '../../../../scripts/testing/clients/test-client.ts';
import { textOf } from './bytes.ts';

export class RedisClient extends DecodingClient {
  /** Returns the reply. @throws if it is an error */
  override async call(...command: readonly (string | number | Uint8Array)[]): Promise<Reply> {
    const reply = await super.call(...command);
    if (reply instanceof ReplyError) throw new Error(`${command[0]}: ${reply.message}`);
    return reply;
  }

  /** Returns the reply with bytes as text. */
  async text(...command: readonly (string | number | Uint8Array)[]): Promise<unknown> {
    return texts(await this.call(...command));
  }
}

function texts(reply: Reply): unknown {
  if (reply instanceof Uint8Array) return textOf(reply);
  return Array.isArray(reply) ? reply.map((one) => texts(one as Reply)) : reply;
}

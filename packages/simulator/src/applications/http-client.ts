// A client of the HTTP gateway, with the gateway itself. HTTP is Node's job, so a request is a call. The gateway reaches the proxy over the network.

import { latin1, type Reply, ReplyError } from '@slotmesh/resp';
import { RestGateway, type RestSession } from '@slotmesh/rest';
import type { Connection, ConnectionHandler } from '@slotmesh/server';
import { bytesOf, type Commands } from './line.ts';

export interface HttpResult {
  readonly result?: unknown;
  readonly error?: string;
}

export function replyOf({ result, error }: HttpResult): Reply {
  return error === undefined ? (result as Reply) : new ReplyError(error);
}

const TOKEN = 'token';

export class HttpClient {
  isWaiting = false;
  /** The gateway has reported that it repeats commands of the last request. */
  hasRepeated = false;
  readonly #session: RestSession;

  constructor(
    open: (handler: ConnectionHandler) => Connection,
    repeatsWrites: boolean,
    password?: string,
  ) {
    const onRepeat = (): void => {
      this.hasRepeated = true;
    };
    const gateway = new RestGateway({ token: TOKEN, ...(repeatsWrites && { onRepeat }) });
    this.#session = gateway.openSession({
      ...(password !== undefined && { login: () => [password] }),
      connect(replies) {
        const connection = open({ onData: replies.write, onClosed: replies.close });
        return {
          write: (bytes) => connection.write(bytes.slice()),
          close: () => connection.destroy(),
        };
      },
    });
  }

  /** `answered` gets a result for each command. If the request fails as a whole, they all have its error. */
  send(url: string, commands: Commands, answered: (results: readonly HttpResult[]) => void): void {
    this.isWaiting = true;
    this.hasRepeated = false;
    const body = this.#session.request(
      { url, headers: { authorization: `Bearer ${TOKEN}` } },
      {
        respond: (_status, _headers, bytes) => {
          const answer = JSON.parse(latin1(bytes, 0, bytes.length));
          this.isWaiting = false;
          answered(Array.isArray(answer) ? answer : commands.map(() => answer));
        },
        stream: () => {
          throw new Error(`${url} has no events`);
        },
      },
    );
    body?.write(bytesOf(JSON.stringify(commands)));
    body?.close();
  }
}

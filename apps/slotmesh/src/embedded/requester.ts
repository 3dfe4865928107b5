// `db.rest`: the requests of `@upstash/redis` pass the same gateway as over HTTP, without a socket.

import type { Duplex } from 'node:stream';
import type { RestSession } from '@slotmesh/rest';
import { connectByStream, RestGateway } from '@slotmesh/rest/internal';
import { CommandError } from '../in-process/command-error.ts';
import type { Database, RestCall } from './api.ts';
import { DatabaseError } from './errors.ts';
import type { Store } from './store.ts';
import { waitAtMost } from './wait-at-most.ts';

/** No request comes from outside, so it protects nothing. */
const TOKEN = 'embedded';
const HEADERS = { authorization: `Bearer ${TOKEN}` };

type Subscriber = Pick<Database, 'subscribe' | 'psubscribe'>;

export class Requester {
  /** Resolves when the requests so far have their answers. They run in their order. */
  #answered: Promise<unknown> = Promise.resolve();
  readonly #store: Store;
  readonly #subscriber: Subscriber;
  #gateway: RestGateway | null = null;
  #open: { readonly session: RestSession; readonly stream: Duplex } | null = null;
  #waitingCount = 0;

  constructor(store: Store, subscriber: Subscriber) {
    this.#store = store;
    this.#subscriber = subscriber;
  }

  request(call: RestCall): Promise<unknown> {
    const [route = '', name = ''] = call.path ?? [];
    const body = JSON.stringify(call.body ?? []);
    const isSubscription = route === 'subscribe' || route === 'psubscribe';
    if (!isSubscription && !['', 'pipeline', 'multi-exec'].includes(route))
      throw new DatabaseError('UNSUPPORTED', `db.rest does not serve /${route}`);
    this.#waitingCount++;
    const answer = this.#answered.then(() =>
      isSubscription ? this.#subscribe(route, name, call) : this.#send(route, body),
    );
    this.#answered = answer.then(this.#noteAnswer, this.#noteAnswer);
    return answer;
  }

  /** An open stream would keep the process alive. */
  readonly #noteAnswer = (): void => {
    if (--this.#waitingCount === 0)
      setImmediate(() => this.#waitingCount > 0 || this.#disconnect());
  };

  /** Waits for earlier requests, but not for ever. */
  async close(): Promise<void> {
    await waitAtMost(this.#store.closeMsMax, this.#answered);
    this.#disconnect();
  }

  #disconnect(): void {
    const open = this.#open;
    this.#open = null;
    open?.session.close();
    open?.stream.destroy();
  }

  async #connect(): Promise<RestSession> {
    this.#disconnect();
    const stream = await this.#store.stream('trusted');
    this.#gateway ??= new RestGateway({ token: TOKEN });
    const session = this.#gateway.openSession({
      connect: (replies) => connectByStream(stream, replies),
    });
    this.#open = { session, stream };
    return session;
  }

  async #send(route: string, body: string): Promise<unknown> {
    const session = this.#open?.stream.readable ? this.#open.session : await this.#connect();
    const [status, text] = await new Promise<[number, string]>((resolve) => {
      const pipe = session.request(
        { url: `/${route}`, headers: HEADERS },
        {
          respond: (code, _headers, bytes) => resolve([code, Buffer.from(bytes).toString()]),
          stream: () => {
            throw new Error(`/${route} has no events`);
          },
        },
      );
      pipe?.write(Buffer.from(body));
      pipe?.close();
    });
    const answer = JSON.parse(text);
    if (status === 503) throw new DatabaseError('NO_REPLY', answer.error, this.#store.failure);
    // The client takes the answer to a batch for an array, and makes its own error of any other.
    if (status === 200 || route === '') return answer;
    throw new CommandError(answer.error.split(' ', 1)[0], answer.error);
  }

  /** Not through the gateway, whose stream would end at a takeover. */
  async #subscribe(
    command: keyof Subscriber,
    name: string,
    { onMessage, signal }: RestCall,
  ): Promise<unknown> {
    const head = command === 'subscribe' ? 'message' : `pmessage,${name}`;
    const subscription = await this.#subscriber[command](
      name,
      (message, channel) => signal?.aborted || onMessage?.(`${head},${channel},${message}`),
    );
    signal?.addEventListener('abort', () => subscription.close());
    if (signal?.aborted) await subscription.close();
    else onMessage?.(`${command},${name},1`);
    return { result: 1 };
  }
}

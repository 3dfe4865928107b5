// `db.rest`: the requests of `@upstash/redis` follow the rules of the HTTP gateway, and run in the queue of `db.call`.

import {
  abortReason,
  EMPTY_COMMAND,
  NESTED_ARGUMENT,
  NULL_ARGUMENT,
  refusalOf,
  typeOptionAt,
  upstashError,
} from '@slotmesh/rest/internal';
import { CommandError } from '../in-process/command-error.ts';
import type { Database, RestCall } from './api.ts';
import type { CallOrder } from './call-order.ts';
import { DatabaseError } from './errors.ts';
import type { StoreConnection } from './store.ts';

/** The rules read no more words of a command, and no more characters of a word. */
const WORDS_MAX = 16;
const WORD_LENGTH_MAX = 64;

type Subscriber = Pick<Database, 'subscribe' | 'psubscribe'>;
type Answer = { readonly result: unknown } | { readonly error: string };

export class Requester {
  readonly #connection: StoreConnection;
  readonly #order: CallOrder;
  readonly #subscriber: Subscriber;

  constructor(connection: StoreConnection, order: CallOrder, subscriber: Subscriber) {
    this.#connection = connection;
    this.#order = order;
    this.#subscriber = subscriber;
  }

  request(call: RestCall): Promise<unknown> {
    const [route = '', name = ''] = call.path ?? [];
    const { body = [] } = call;
    if (route === 'subscribe' || route === 'psubscribe')
      return this.#order.runAlone(() => this.#subscribe(route, name, call));
    if (route === '') return this.#inOrder([commandOf(body)]).then(([answer]) => answer);
    if (route !== 'pipeline' && route !== 'multi-exec')
      throw new DatabaseError('UNSUPPORTED', `db.rest does not serve /${route}`);
    // The client takes the answer to a batch for an array, and makes its own error of any other.
    if (!Array.isArray(body) || body.length === 0)
      throw errorOf('ERR expected an array of commands');
    const commands = body.map(commandOf);
    return route === 'pipeline' ? this.#inOrder(commands) : this.#asTransaction(commands);
  }

  #run(commands: readonly (readonly string[])[]): Promise<unknown[]> {
    if (commands.length === 0) return Promise.resolve([]);
    return this.#order.run(() => this.#connection.callUpstash(commands));
  }

  async #inOrder(commands: readonly (string[] | Answer)[]): Promise<Answer[]> {
    const sent: string[][] = [];
    /** The indexes of SCAN with WITHTYPE among them. */
    const typed: number[] = [];
    const steps = commands.map((command) => {
      if (!Array.isArray(command)) return command;
      const name = wordOf(command[0]);
      // Upstash accepts UNLINK without a key.
      if (name === 'unlink' && command.length === 1) return { result: 0 };
      const typeAt = name === 'scan' ? typeOptionAt(wordsOf(command)) : -1;
      if (typeAt >= 0) typed.push(sent.length);
      return sent.push(typeAt < 0 ? command : command.toSpliced(typeAt, 1)) - 1;
    });
    const replies = await this.#run(sent);
    for (const at of typed) replies[at] = await this.#withTypes(replies[at]);
    return steps.map((step) => (typeof step === 'number' ? answerOf(replies[step]) : step));
  }

  async #withTypes(scan: unknown): Promise<unknown> {
    if (scan instanceof Error) return scan;
    const [cursor, keys] = scan as [string, string[]];
    const types = await this.#run(keys.map((key) => ['TYPE', key]));
    const error = types.find((type) => type instanceof Error);
    return error ?? [cursor, keys.flatMap((key, i) => [key, types[i]])];
  }

  async #asTransaction(commands: readonly (string[] | Answer)[]): Promise<Answer[]> {
    for (const command of commands) if ('error' in command) throw errorOf(command.error);
    const replies = await this.#run([['MULTI'], ...(commands as string[][]), ['EXEC']]);
    const results = replies.at(-1);
    if (Array.isArray(results)) return results.map(answerOf);
    if (replies[0] instanceof Error) throw replies[0];
    throw errorOf(abortReason(replies.flatMap((one) => (one instanceof Error ? one.message : []))));
  }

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

/** The arguments, or the error for a command that no request may send. */
function commandOf(given: unknown): string[] | Answer {
  if (!Array.isArray(given)) return { error: 'ERR expected a command as an array' };
  if (given.length === 0) return { error: EMPTY_COMMAND };
  const command: string[] = [];
  for (const one of given) {
    // As over HTTP: NaN and undefined are null, and a Date is text.
    const isPlain = typeof one === 'string' || Number.isFinite(one);
    const value = isPlain ? one : JSON.parse(JSON.stringify([one]))[0];
    if (typeof value === 'object')
      return { error: value === null ? NULL_ARGUMENT : NESTED_ARGUMENT };
    command.push(String(value));
  }
  const name = wordOf(command[0]);
  const error =
    name === 'acl' && /^(rest|gen)token$/i.test(command[1])
      ? `ERR ACL ${command[1].toUpperCase()} needs a port for HTTP`
      : refusalOf(name, () => wordsOf(command));
  return error === null ? command : { error };
}

/** Like the server, it stops at a zero byte. */
function wordOf(text: string): string {
  const end = text.indexOf('\0');
  return text.slice(0, end < 0 ? WORD_LENGTH_MAX : end).toLowerCase();
}

function wordsOf(command: readonly string[]): string[] {
  return command.slice(0, WORDS_MAX).map(wordOf);
}

function answerOf(reply: unknown): Answer {
  return reply instanceof Error
    ? { error: upstashError(reply.message) }
    : { result: jsonOf(reply) };
}

/** What a client would parse from the JSON of the reply. */
function jsonOf(reply: unknown): unknown {
  if (Array.isArray(reply)) return reply.map(jsonOf);
  if (typeof reply === 'bigint') return Number(reply);
  return reply instanceof Error ? reply.message : reply;
}

function errorOf(text: string): CommandError {
  return new CommandError(text.split(' ', 1)[0], text);
}

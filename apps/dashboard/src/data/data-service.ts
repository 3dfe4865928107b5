// Answers the requests of the key browser and the console.

import type { TlsClient } from '@slotmesh/connect';
import type { Observer, ObserverOptions } from '@slotmesh/observer';
import { currentView } from '../current-view.ts';
import { DataError } from './data-error.ts';
import { listKeys } from './list-keys.ts';
import type { DataAnswers, Refused } from './messages.ts';
import { NodeAccess } from './node-access.ts';
import { readValue } from './read-value.ts';
import { runCommand } from './run-command.ts';

const REQUESTS_MAX = 16;

type Answer = DataAnswers[keyof DataAnswers];
type Options = Pick<ObserverOptions, 'credentials' | 'allowsActions'>;

export class DataService {
  readonly #observer: Observer;
  readonly #options: Options;
  readonly #tls: TlsClient | undefined;
  #running = 0;

  constructor(observer: Observer, options: Options, tls: TlsClient | undefined) {
    this.#observer = observer;
    this.#options = options;
    this.#tls = tls;
  }

  /** `body` is any JSON. `closed` resolves when the response has ended or the page has left; the connections to the nodes end then. */
  async answer(
    body: unknown,
    closed: Promise<unknown>,
  ): Promise<[status: number, Answer | Refused]> {
    try {
      if (++this.#running > REQUESTS_MAX)
        throw new DataError(`${REQUESTS_MAX} requests are running already`, 503);
      const fields = new Map(Object.entries(body ?? {}));
      const work = this.#workOf(fields);
      const database = fields.get('database') ?? 0;
      if (typeof database !== 'number' || !Number.isSafeInteger(database) || database < 0) {
        throw new DataError('the database must be a whole number', 400);
      }
      const view = await currentView(this.#observer);
      if (view.health.problem !== null) throw new DataError(view.health.problem, 502);
      const access = new NodeAccess(view, { ...this.#options.credentials, database }, this.#tls);
      void closed.then(() => access.close());
      return [200, await work(access)];
    } catch (error) {
      if (!(error instanceof DataError)) throw error;
      return [error.status, { isAccepted: false, reason: error.message }];
    } finally {
      this.#running--;
    }
  }

  #workOf(fields: ReadonlyMap<string, unknown>): (access: NodeAccess) => Promise<Answer> {
    const names = ['kind', 'pattern', 'type', 'key', 'cursor', 'line', 'node'];
    const [kind, pattern, type, key, cursor, line, node] = names.map((name) => {
      const value = fields.get(name) ?? '';
      if (typeof value === 'string') return value;
      throw new DataError(`${name} must be a string`, 400);
    });
    if (/[\u0100-\uffff]/.test(pattern + key)) {
      throw new DataError('a key or a pattern has one character for each byte', 400);
    }
    const { allowsActions = false } = this.#options;
    if (kind === 'keys') return (access) => listKeys(access, { pattern, type, cursor });
    if (kind === 'value') return (access) => readValue(access, { key, cursor });
    if (kind === 'command') return (access) => runCommand(access, { line, node }, allowsActions);
    throw new DataError('kind must be keys, value or command', 400);
  }
}

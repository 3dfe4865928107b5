// A client that sends pipelines without end, and knows which reply each command must have.

import { type Random, seededRandom } from '@slotmesh/machine';
import { SEED } from '../../../../scripts/lib/seed.mjs';
import { RawClient } from '../../../../scripts/testing/clients/raw-client.ts';

const KEY_COUNT = 20;
const PIPELINE_MAX = 60;

/** Errors that tell the client honestly that a command was not executed, or may not have been. */
const HONEST = /^-(TRYAGAIN|CLUSTERDOWN|ERR connection to the node lost)/;

/** Writes growing numbers to its own keys, and reads them back. */
export class CheckedClient {
  /** Replies that cannot be right. */
  readonly mistakes: string[] = [];
  replyCount = 0;
  errorCount = 0;
  readonly #client: RawClient;
  readonly #id: number;
  readonly #random: Random;
  /** The greatest number that each key can have. */
  readonly #written: Map<string, number> = new Map();
  #number = 0;
  #isStopped = false;
  readonly #done: Promise<void>;

  private constructor(client: RawClient, id: number) {
    this.#client = client;
    this.#id = id;
    this.#random = seededRandom(SEED + id);
    this.#done = this.#run();
    // `stop` throws what has gone wrong.
    this.#done.catch(() => undefined);
  }

  static async start(port: number, id: number): Promise<CheckedClient> {
    return new CheckedClient(await RawClient.open(port), id);
  }

  /** Waits for the last replies. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#done;
    this.#client.close();
  }

  async #run(): Promise<void> {
    while (!this.#isStopped) {
      const commands = Array.from({ length: 1 + this.#random.below(PIPELINE_MAX) }, () =>
        this.#nextCommand(),
      );
      this.#client.socket.write(commands.map(({ line }) => `${line}\r\n`).join(''));
      const replies = await this.#client.take(commands.length);
      replies.forEach((reply, i) => {
        this.replyCount++;
        const { line, isRight } = commands[i];
        if (reply.startsWith('-')) this.errorCount++;
        if (!isRight(reply)) this.mistakes.push(`${line} -> ${reply}`);
      });
    }
  }

  #nextCommand(): { readonly line: string; readonly isRight: (reply: string) => boolean } {
    const number = ++this.#number;
    const key = `client:${this.#id}:${number % KEY_COUNT}`;
    const kind = this.#random.uint32() / 2 ** 32;
    if (kind < 0.3) {
      const text = `${this.#id}:${number}`;
      return {
        line: `ECHO ${text}`,
        isRight: (reply) => reply === `$${text.length}\r\n${text}\r\n`,
      };
    }
    if (kind < 0.6) {
      this.#written.set(key, number);
      return {
        line: `SET ${key} ${number}`,
        isRight: (reply) => /^\+OK/.test(reply) || HONEST.test(reply),
      };
    }
    // A failover may lose the last writes, but the value can never be one of another key, or of a later SET.
    const most = this.#written.get(key) ?? 0;
    return {
      line: `GET ${key}`,
      isRight: (reply) => {
        const value = Number(/^\$\d+\r\n(\d+)/.exec(reply)?.[1] ?? 0);
        const isOwn = value <= most && (value === 0 || value % KEY_COUNT === number % KEY_COUNT);
        return reply.startsWith('$') ? isOwn : HONEST.test(reply);
      },
    };
  }
}

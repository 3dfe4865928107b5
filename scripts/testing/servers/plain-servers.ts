// Servers without a cluster, ours and redis-server's, each a process of its own; and what tests of replication and of
// data files ask them.

import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { RespConnection } from '../clients/resp-connection.ts';
import { eventually, type WaitOptions } from '../eventually.ts';
import type { Askable } from './cluster-view.ts';
import { Fleet } from './fleet.ts';
import { replicationState } from './replication-state.ts';
import type { ServerKind, ServerProcess } from './server-process.ts';

/** Pause of a load between two batches: writes come all the time, and leave the processor to the servers. */
const LOAD_PAUSE_MS = 1;

const DIRECTIVES = [
  ...['--cluster-enabled', 'no', '--enable-debug-command', 'yes'],
  ...['--repl-diskless-sync-delay', '0'],
];

/** Tests get them from `usePlainServers`. */
export class PlainServers {
  readonly #fleet = new Fleet();

  /** Starts one; directives as on the command line. */
  async start(kind: ServerKind, ...args: string[]): Promise<ServerProcess> {
    const [server] = await this.#fleet.start([kind], [...DIRECTIVES, ...args]);
    return server;
  }

  /** Starts a replica of a server that runs. */
  startReplica(kind: ServerKind, of: ServerProcess, ...args: string[]): Promise<ServerProcess> {
    return this.start(kind, '--replicaof', '127.0.0.1', String(of.port), ...args);
  }

  dispose(): Promise<void> {
    return this.#fleet.dispose();
  }
}

/** The data file of a server. */
export function dumpPath(server: ServerProcess): string {
  return join(server.directory.path, 'dump.rdb');
}

/** Waits until all have the primary's stream to its end, and the same data; gives the digest. */
export function untilEqual(
  primary: ServerProcess,
  replicas: readonly ServerProcess[],
  options: WaitOptions = {},
): Promise<string> {
  return eventually(
    'the replicas are equal to their primary',
    async () => {
      // A digest reads all data, so the cheap questions come first.
      const state = await replicationState(primary);
      for (const replica of replicas) {
        const { stream, offset, linkUp } = await replicationState(replica);
        if (!linkUp || stream !== state.stream || offset !== state.offset) {
          throw new Error(
            `${replica.address} is at ${stream}:${offset}, link up: ${linkUp}; the primary at ${state.stream}:${state.offset}`,
          );
        }
      }
      const digest = await primary.text('DEBUG', 'DIGEST');
      for (const replica of replicas) {
        const other = await replica.text('DEBUG', 'DIGEST');
        if (other !== digest) throw new Error(`${replica.address} has ${other}, not ${digest}`);
      }
      return digest;
    },
    { intervalMs: 50, ...options },
  );
}

/** A number of INFO. */
export async function infoNumber(server: Askable, name: string): Promise<number> {
  const text = await server.text('INFO', 'everything');
  const found = new RegExp(`^${name}:(-?\\d+)`, 'm').exec(text);
  if (found === null) throw new Error(`INFO has no ${name}`);
  return Number(found[1]);
}

/** The error of a command; fails if there is none. */
export function errorOf(server: ServerProcess, ...args: (string | number)[]): Promise<string> {
  return server.call(...args).then(
    (reply) => {
      throw new Error(`${args.join(' ')} was answered by ${reply}`);
    },
    (error: Error) => error.message,
  );
}

/** Sends batch after batch of commands until it is stopped. */
export class BatchLoad {
  /** Answered so far. */
  writes = 0;
  #stopping = false;
  readonly #running: Promise<void>;

  /** `send` gets the number of writes so far, and returns the replies to one batch. */
  constructor(send: (writes: number) => Promise<unknown[]>, finish: () => unknown) {
    const run = async (): Promise<void> => {
      while (!this.#stopping) {
        this.writes += (await send(this.writes)).length;
        await delay(LOAD_PAUSE_MS);
      }
      await finish();
    };
    this.#running = run();
    this.#running.catch(() => undefined); // `stop` throws it
  }

  /** Resolves when the last write has been answered. */
  stop(): Promise<void> {
    this.#stopping = true;
    return this.#running;
  }
}

/** Commands that change keys of all kinds of sizes, some of which expire. */
export class WriteLoad extends BatchLoad {
  static async start(server: ServerProcess): Promise<WriteLoad> {
    const connection = await RespConnection.open(server.port);
    const send = (n: number): Promise<unknown[]> =>
      connection.pipeline([
        ['SET', `load:${n % 5000}`, `${n}`.repeat(1 + (n % 50))],
        ['APPEND', `load:appended:${n % 7}`, `${n},`],
        ['INCR', 'load:count'],
        ['SET', `load:expiring:${n % 100}`, n, 'PX', 20 + (n % 400)],
        ['SETRANGE', `load:range:${n % 10}`, n % 1000, 'abc'],
        ['DEL', `load:${(n * 7) % 5000}`],
      ]);
    return new WriteLoad(send, () => connection.close());
  }
}

export async function untilLinkUp(replica: ServerProcess, options?: WaitOptions): Promise<void> {
  const isUp = async (): Promise<void> => {
    if (!(await replicationState(replica)).linkUp) throw new Error('it is down');
  };
  await eventually('the link is up', isUp, options);
}

/** Fills a server with strings; the keys are the caller's by their prefix. */
export async function fill(
  server: ServerProcess,
  count: number,
  valueBytes: number,
  prefix = 'filled',
): Promise<void> {
  const connection = await RespConnection.open(server.port);
  for (let i = 0; i < count; i += 500) {
    const pairs = Array.from({ length: Math.min(500, count - i) }, (_, j) => [
      `${prefix}:${i + j}`,
      `${i + j}`.padEnd(valueBytes, 'abcdefgh'),
    ]);
    await connection.call('MSET', ...pairs.flat());
  }
  connection.close();
}

// The client libraries of docs/clients.md, each with the settings in `settings`, behind one interface.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { Cluster } from 'ioredis';
import { RespConnection } from '../../../../scripts/testing/clients/resp-connection.ts';
import { REDIS_PY } from '../../../../scripts/testing/redis-py.ts';
import type { ServerProcess } from '../../../../scripts/testing/servers/server-process.ts';

export type Way = 'direct' | 'proxy' | 'sentinel';

/** Where a client connects, and what it writes to. */
export interface Target {
  readonly way: Way;
  /** All nodes, the proxy, or all Sentinels. */
  readonly addresses: readonly { readonly host: string; readonly port: number }[];
  /** Unique to the client. */
  readonly name: string;
  /** The hash tag of its keys. */
  readonly tag: string;
  /** The work of a value is done: it was acknowledged, or its job has run. */
  readonly onServed: (value: string) => void;
}

/** A connected client. */
export interface Session {
  /** Adds the value to a list, or as a job to a queue. */
  write(value: string): Promise<unknown>;
  /** All values that a node has of this client. */
  stored(node: ServerProcess): Promise<string[]>;
  close(): unknown;
}

export interface Library {
  readonly name: string;
  /** Whether it has one command in flight at a time. */
  readonly isSequential?: boolean;
  open(target: Target): Promise<Session>;
}

const ignore = (): void => undefined;
const settingsOf = (file: string) => import(new URL(`settings/${file}.mjs`, import.meta.url).href);
const keyOf = ({ tag, name }: Target): string => `{${tag}}${name}`;

async function connect(file: string, { way, addresses }: Target) {
  const { direct, throughProxy } = await settingsOf(file);
  return (way === 'direct' ? direct(addresses) : throughProxy(addresses[0])).on('error', ignore);
}

/** Reads from a primary or a replica. */
async function read(node: ServerProcess, script: string, key: string): Promise<string[]> {
  const client = await RespConnection.open(node.port);
  try {
    await client.call('READONLY');
    return ((await client.call('EVAL_RO', script, 1, key)) as unknown[]).map(String);
  } finally {
    client.close();
  }
}

export function listSession(
  target: Target,
  push: (key: string, value: string) => Promise<unknown>,
  close: () => unknown,
): Session {
  return {
    write: (value) => push(keyOf(target), value).then(() => target.onServed(value)),
    stored: (node) => read(node, "return redis.call('LRANGE', KEYS[1], 0, -1)", keyOf(target)),
    close,
  };
}

const IOREDIS: Library = {
  name: 'ioredis',
  async open(target) {
    const client = await connect('ioredis', target);
    return listSession(
      target,
      (key, value) => client.rpush(key, value),
      () => client.disconnect(),
    );
  },
};

/** Without the advice. It keeps trying for longer than by default, so that a slow failover changes nothing. */
export const PLAIN_IOREDIS: Library = {
  name: 'ioredis without the settings',
  async open(target) {
    const client = new Cluster([...target.addresses], { maxRedirections: 1000 }).on(
      'error',
      ignore,
    );
    return listSession(
      target,
      (key, value) => client.rpush(key, value),
      () => client.disconnect(),
    );
  },
};

const NODE_REDIS: Library = {
  name: 'node-redis',
  async open(target) {
    const client = await connect('node-redis', target);
    await client.connect();
    return listSession(
      target,
      (key, value) => client.rPush(key, value),
      () => client.destroy(),
    );
  },
};

/** `program` is like push_lines.py. `way` is its first argument, by default that of the target. */
export const redisPy = (name: string, program: URL, way?: string): Library => ({
  name,
  isSequential: true,
  async open(target) {
    const script = fileURLToPath(program);
    const ports = target.addresses.map(({ port }) => String(port));
    const child = spawn(
      REDIS_PY.command,
      ['-B', script, way ?? target.way, keyOf(target), ...ports],
      {
        stdio: ['pipe', 'pipe', 'inherit'],
      },
    );
    await once(child, 'spawn');
    child.stdin.on('error', ignore);
    const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
    const push = async (_key: string, value: string): Promise<void> => {
      child.stdin.write(`${value}\n`);
      const { value: outcome = 'Python has ended' } = await lines.next();
      if (outcome !== 'OK') throw new Error(outcome);
    };
    return listSession(target, push, () => child.kill('SIGKILL'));
  },
});

const REDIS_PY_LIBRARY = redisPy('redis-py', new URL('push_lines.py', import.meta.url));

/** Jobs are numbered from 1, and the completed ones are kept. */
const JOB_NAMES = `
  local names = {}
  for id = 1, tonumber(redis.call('GET', KEYS[1] .. 'id') or 0) do
    names[id] = redis.call('HGET', KEYS[1] .. id, 'name')
  end
  return names`;

const BULLMQ: Library = {
  name: 'BullMQ',
  async open(target) {
    const connection = await connect('ioredis', target);
    const { openQueue } = await settingsOf('bullmq');
    // The settings make a hash tag of the name, and only the first one counts.
    const name = `${target.tag}}${target.name}`;
    const work = async (job: { name: string }): Promise<void> => target.onServed(job.name);
    const { queue, worker } = openQueue(name, connection, work);
    for (const part of [queue, worker]) part.on('error', ignore);
    return {
      // The newest job runs first, so that a backlog does not count as an outage.
      write: (value) => queue.add(value, {}, { lifo: true }),
      stored: (node) => read(node, JOB_NAMES, queue.toKey('')),
      async close() {
        await Promise.allSettled([worker.close(true), queue.close()]);
        connection.disconnect();
      },
    };
  },
};

export const LIBRARIES: readonly Library[] = [IOREDIS, NODE_REDIS, REDIS_PY_LIBRARY, BULLMQ];

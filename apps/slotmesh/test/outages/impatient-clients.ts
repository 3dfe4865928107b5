// Client libraries with a timeout of one second, and otherwise with their default settings.

import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { REDIS_PY } from '../../../../scripts/testing/redis-py.ts';

const TIMEOUT_MS = 1000;
const ignore = (): void => undefined;

/** Has one command in flight at a time. */
export interface ImpatientClient {
  /** Appends to a list at the proxy with this URL. Rejects if that was not acknowledged. */
  push(url: string, key: string, value: string): Promise<unknown>;
  close(): void;
}

function ioredis(options: object): ImpatientClient {
  const clients = new Map<string, Redis>();
  return {
    push(url, key, value) {
      const client = clients.get(url) ?? new Redis(url, options).on('error', ignore);
      clients.set(url, client);
      return client.rpush(key, value);
    },
    close() {
      for (const client of clients.values()) client.disconnect();
    },
  };
}

/** A client that has timed out stays closed, until the program connects it again. */
function nodeRedis(): ImpatientClient {
  const open = (url: string) =>
    createClient({ url, socket: { socketTimeout: TIMEOUT_MS } }).on('error', ignore);
  const clients = new Map<string, ReturnType<typeof open>>();
  return {
    async push(url, key, value) {
      const client = clients.get(url) ?? open(url);
      clients.set(url, client);
      if (!client.isOpen) await client.connect();
      return client.rPush(key, value);
    },
    close() {
      for (const client of clients.values()) if (client.isOpen) client.destroy();
    },
  };
}

function program(interpreter: string, file: string): ImpatientClient {
  const path = fileURLToPath(new URL(`programs/${file}`, import.meta.url));
  const child = spawn(interpreter, [path], { stdio: ['pipe', 'pipe', 'inherit'] });
  child.stdin.on('error', ignore);
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  return {
    async push(...words) {
      child.stdin.write(`${words.join(' ')}\n`);
      const { value: outcome = 'the program has ended' } = await lines.next();
      if (outcome !== 'OK') throw new Error(outcome);
    },
    close: () => void child.kill('SIGKILL'),
  };
}

export interface ImpatientLibrary {
  readonly name: string;
  /** It keeps its connection after a timeout, so its write is still wanted. Only that connection orders the later writes behind it. */
  readonly keepsConnection?: boolean;
  open(): ImpatientClient;
}

export const IMPATIENT_LIBRARIES: readonly ImpatientLibrary[] = [
  { name: 'ioredis', open: () => ioredis({ socketTimeout: TIMEOUT_MS }) },
  {
    name: 'ioredis-commandTimeout',
    keepsConnection: true,
    open: () => ioredis({ commandTimeout: TIMEOUT_MS }),
  },
  { name: 'node-redis', open: nodeRedis },
  { name: 'redis-py', open: () => program(REDIS_PY.command, 'push_lines.py') },
  { name: 'redis-rb', open: () => program('ruby', 'push_lines.rb') },
];

// The clients of Node.js that most applications use, with their defaults and with the other protocol.

import { Redis } from 'ioredis';
import { Redis as Redis5 } from 'ioredis-5';
import { Redis as Valkey } from 'iovalkey';
import { createClient, type RedisClientType } from 'redis';
import { createClient as createClient5 } from 'redis-5';
import { fromIoredis } from './ioredis-client.ts';
import type { LibraryClient } from './library-client.ts';
import { fromNodeRedis } from './node-redis-client.ts';

/** A library as the tests run it. */
export interface ClientLibrary {
  readonly name: string;
  connect(port: number): Promise<LibraryClient>;
  /** The name of a feature that the library refuses to use. */
  readonly lacks?: string;
}

const url = (port: number): string => `redis://127.0.0.1:${port}`;
/** What the tests use has the same types in both versions. */
const asIoredis = (client: unknown): Promise<LibraryClient> => fromIoredis(client as Redis);
const asNodeRedis = (client: unknown): Promise<LibraryClient> =>
  fromNodeRedis(client as RedisClientType);

const HOST = '127.0.0.1';

export const clientLibraries: readonly ClientLibrary[] = [
  { name: 'ioredis 6 (RESP3)', connect: (port) => asIoredis(new Redis(port, HOST)) },
  {
    name: 'ioredis 6 with RESP2',
    connect: (port) => asIoredis(new Redis({ host: HOST, port, protocol: 2 })),
  },
  { name: 'ioredis 5 (RESP2)', connect: (port) => asIoredis(new Redis5(port, HOST)) },
  { name: 'iovalkey (RESP2)', connect: (port) => asIoredis(new Valkey(port, HOST)) },
  {
    name: 'node-redis 6 (RESP3)',
    connect: (port) => asNodeRedis(createClient({ url: url(port) })),
  },
  {
    name: 'node-redis 6 with RESP2',
    connect: (port) => asNodeRedis(createClient({ url: url(port), RESP: 2 })),
  },
  {
    name: 'node-redis 5 (RESP2)',
    connect: (port) => asNodeRedis(createClient5({ url: url(port) })),
  },
  {
    name: 'node-redis 5 with RESP3',
    connect: (port) => asNodeRedis(createClient5({ url: url(port), RESP: 3 })),
    lacks: 'streams',
  },
];

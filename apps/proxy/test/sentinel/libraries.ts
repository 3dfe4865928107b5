// The client libraries in Sentinel mode. They get the addresses and the name, and keep their default settings.

import { Redis } from 'ioredis';
import { createSentinel } from 'redis';
import { type Library, listSession, redisPy } from '../advice/libraries.ts';

export const NAME = 'mymaster';
const PROGRAM = new URL('push_lines.py', import.meta.url);
const ignore = (): void => undefined;

export const IOREDIS: Library = {
  name: 'ioredis',
  async open(target) {
    const client = new Redis({ sentinels: [...target.addresses], name: NAME }).on('error', ignore);
    return listSession(
      target,
      (key, value) => client.rpush(key, value),
      () => client.disconnect(),
    );
  },
};

export const NODE_REDIS: Library = {
  name: 'node-redis',
  async open(target) {
    const client = createSentinel({ sentinelRootNodes: [...target.addresses], name: NAME });
    await client.on('error', ignore).connect();
    return listSession(
      target,
      (key, value) => client.rPush(key, value),
      () => client.destroy(),
    );
  },
};

export const PLAIN_REDIS_PY: Library = redisPy('redis-py', PROGRAM, 'defaults');
/** It asks the next Sentinel at once if one refuses the connection. */
export const ADVISED_REDIS_PY: Library = redisPy('redis-py without retries', PROGRAM, 'no-retry');

// Real servers for tests. The reference is Valkey 9.1: it judges replies and behaviour. The redis-server on PATH is Redis 7.0, the oldest
// peer: it judges files, replication and mixed clusters.

import { existsSync } from 'node:fs';
import { afterAll, beforeAll } from 'vitest';
import { describeIfInstalled } from './installed.ts';
import { VALKEY_9 } from './newer-servers.ts';
import {
  type RedisOptions,
  type RedisServer,
  redisServerVersion,
  startRedis,
} from './redis-server.ts';
import { stoppingServers } from './stopping-servers.ts';

export {
  BUS_PORT_OFFSET,
  freeClusterPort,
  freePort,
  type TemporaryDirectory,
  temporaryDirectory,
} from './ports.ts';
export {
  type RedisOptions,
  type RedisServer,
  redisServerVersion,
  runRedisCli,
  runTool,
  startRedis,
  type ToolOptions,
  type ToolResult,
} from './redis-server.ts';

/** Starts the reference server, like {@link startRedis}. */
export function startReference(
  options: RedisOptions | readonly string[] = {},
): Promise<RedisServer> {
  const wanted: RedisOptions = 'length' in options ? { args: options } : options;
  return startRedis({ ...wanted, command: VALKEY_9.command });
}

/** One server for the tests of a `describe`. The result gets its fields when the tests begin. */
export function useServer(start: () => Promise<RedisServer>): RedisServer {
  const server: Partial<RedisServer> = {};
  beforeAll(async () => void Object.assign(server, await start()));
  afterAll(() => server.stop?.());
  return server as RedisServer;
}

/** A `describe` whose tests need the reference server. */
export function describeWithReference(name: string, fn: () => void): void {
  const isInstalled = existsSync(VALKEY_9.command);
  const where = 'where micromamba or conda is';
  describeIfInstalled(VALKEY_9.name, isInstalled, name, () => stoppingServers(fn), where);
}

/** A `describe` whose tests need redis-server. */
export function describeWithRedis(name: string, fn: () => void): void {
  const isInstalled = redisServerVersion() !== null;
  describeIfInstalled('redis-server', isInstalled, name, () => stoppingServers(fn));
}

/** A `describe` whose tests share one reference server. */
export function describeOnReference(name: string, fn: (server: RedisServer) => void): void {
  describeWithReference(name, () => fn(useServer(startReference)));
}

/** A `describe` whose tests share one redis-server. */
export function describeOnRedis(name: string, fn: (server: RedisServer) => void): void {
  describeWithRedis(name, () => fn(useServer(startRedis)));
}

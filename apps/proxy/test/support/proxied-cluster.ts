// A cluster of processes with a proxy in front of it, for one test file.

import { devNull } from 'node:os';
import { afterAll, beforeAll } from 'vitest';
import { RawClient } from '../../../../scripts/testing/clients/raw-client.ts';
import { Fleet, formCluster } from '../../../../scripts/testing/servers/fleet.ts';
import {
  PATIENT,
  type ServerKind,
  type ServerProcess,
} from '../../../../scripts/testing/servers/server-process.ts';
import { type ProxySettings, RedisProxy } from '../../src/index.ts';

/** The proxy and the cluster, once the tests run. */
export interface ProxiedCluster {
  readonly servers: readonly ServerProcess[];
  readonly proxy: RedisProxy;
  /** A client that is closed after the tests. */
  connect(): Promise<RawClient>;
}

/** Starts three primaries of a kind before the tests, and ends everything after them. */
export function useProxiedCluster(
  kind: ServerKind,
  settings: Partial<ProxySettings> = {},
): ProxiedCluster {
  const fleet = new Fleet();
  const clients: RawClient[] = [];
  let proxy: RedisProxy;
  beforeAll(async () => {
    const servers = await fleet.start([kind, kind, kind], PATIENT);
    await formCluster(servers);
    proxy = await startProxy(servers, settings);
  });
  afterAll(async () => {
    for (const client of clients) client.close();
    await proxy?.stop();
    await fleet.dispose();
  });
  return {
    servers: fleet.servers,
    get proxy() {
      return proxy;
    },
    async connect() {
      const client = await RawClient.open(proxy.port);
      clients.push(client);
      return client;
    },
  };
}

/** A proxy on a free port that logs nothing. */
export function startProxy(
  servers: readonly { readonly port: number }[],
  settings: Partial<ProxySettings> = {},
): Promise<RedisProxy> {
  const cluster = servers.map(({ port }) => ({ host: '127.0.0.1', port }));
  return RedisProxy.start({ cluster, port: 0, logFile: devNull, ...settings });
}

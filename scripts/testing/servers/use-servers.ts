// Server processes that end with their `describe`, or with each test if `after` is `afterEach`.

import { afterAll, beforeAll } from 'vitest';
import { Fleet, formCluster } from './fleet.ts';
import { PlainServers } from './plain-servers.ts';
import type { ServerKind, ServerProcess } from './server-process.ts';

type After = (hook: () => Promise<void>) => void;

export function useFleet(after: After = afterAll): Fleet {
  const fleet = new Fleet();
  after(() => fleet.dispose());
  return fleet;
}

export function usePlainServers(after: After = afterAll): PlainServers {
  const servers = new PlainServers();
  after(() => servers.dispose());
  return servers;
}

/** A cluster of primaries. The array is filled when the tests begin. */
export function useCluster(kinds: readonly ServerKind[]): ServerProcess[] {
  const fleet = useFleet();
  beforeAll(async () => formCluster(await fleet.start(kinds)));
  return fleet.servers;
}

// Which rows run against which peer, and on what data.

import { REDIS_8, VALKEY_9 } from '../../../../scripts/testing/newer-servers.ts';
import type { ServerKind } from '../../../../scripts/testing/servers/server-process.ts';
import {
  DATA,
  HASHES,
  KEYS,
  LISTS,
  OF_REDIS,
  SETS,
  SORTED_SETS,
  STREAMS,
  STRINGS,
} from './data-rows.ts';
import { BLOOM_DATA, BLOOM_ROWS, JSON_DATA, JSON_ROWS } from './module-rows.ts';
import { CLUSTER, CONNECTIONS, OF_EMPTY_SERVER, SCRIPTS, SERVER } from './server-rows.ts';
import { WORKLOADS } from './workloads.ts';

/** Rows that share one process of each server. */
export interface Stage {
  /** Null: the rows have no ratio. */
  readonly peer: ServerKind | null;
  readonly isCluster?: boolean;
  readonly data: typeof DATA;
  /** The rows by a name that chooses all of them. */
  readonly groups: Readonly<Record<string, readonly string[]>>;
}

/** The peers have JSON and Bloom filters only with a module, whose path is in an environment variable. */
function withModule(peer: ServerKind, path: string | undefined): ServerKind | null {
  return path ? { ...peer, directives: ['--loadmodule', path] } : null;
}

export const STAGES: readonly Stage[] = [
  {
    peer: VALKEY_9,
    data: [...DATA, ['FUNCTION LOAD $library; ACL SETUSER app on >secret ~* &* +@all', 1]],
    groups: {
      strings: STRINGS,
      lists: LISTS,
      hashes: HASHES,
      sets: SETS,
      'sorted-sets': SORTED_SETS,
      streams: STREAMS,
      generic: KEYS,
      scripts: SCRIPTS,
      connections: CONNECTIONS,
      server: SERVER,
    },
  },
  { peer: REDIS_8, data: DATA, groups: { redis: OF_REDIS } },
  {
    peer: withModule(VALKEY_9, process.env.SLOTMESH_BENCH_JSON_MODULE),
    data: JSON_DATA,
    groups: { json: JSON_ROWS },
  },
  {
    peer: withModule(REDIS_8, process.env.REDISBLOOM),
    data: BLOOM_DATA,
    groups: { bloom: BLOOM_ROWS },
  },
  { peer: VALKEY_9, isCluster: true, data: [['SET {g}$r v', 5000]], groups: { cluster: CLUSTER } },
  {
    peer: VALKEY_9,
    data: [['CONFIG SET maxmemory-policy allkeys-lfu', 1]],
    groups: { generic: OF_EMPTY_SERVER, workloads: [...WORKLOADS.keys()] },
  },
];

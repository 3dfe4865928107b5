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
import { CLUSTER, CONNECTIONS, OF_EMPTY_SERVER, SCRIPTS, SERVER } from './server-rows.ts';
import { WORKLOADS } from './workloads.ts';

/** Rows that share one process of each server. */
export interface Stage {
  readonly peer: ServerKind;
  readonly isCluster?: boolean;
  readonly data: typeof DATA;
  /** The rows by a name that chooses all of them. */
  readonly groups: Readonly<Record<string, readonly string[]>>;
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
  { peer: VALKEY_9, isCluster: true, data: [['SET {g}$r v', 5000]], groups: { cluster: CLUSTER } },
  {
    peer: VALKEY_9,
    data: [['CONFIG SET maxmemory-policy allkeys-lfu', 1]],
    groups: { generic: OF_EMPTY_SERVER, workloads: [...WORKLOADS.keys()] },
  },
];

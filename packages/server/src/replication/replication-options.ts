// The directives that replication follows, in its terms.

import { announcedNames, KEY_LOCKING } from '@slotmesh/commands/internal';
import type { ReplicationOptions } from '@slotmesh/replication';
import { IMPORT_EXTENSION } from '@slotmesh/slot-migration/internal';
import type { Config } from '../config/config.ts';
import { backlogBytes } from '../config/memory-sizes.ts';
import { nodePassword } from '../security/node-login.ts';
import { replicaPort } from '../security/node-ports.ts';

/** Between two attempts to reach the primary. */
const RECONNECT_MS = 1000;
/** The second class of client-output-buffer-limit: `replica hard soft seconds`. */
const REPLICA_LIMIT_AT = 4;

/** What is asked of the node when it matters. */
export interface ReplicationSurroundings {
  /** There are no keys now. */
  readonly isEmpty: () => boolean;
  /** This node's id in the cluster, which CLUSTER RESET changes; null outside of one. */
  readonly nodeId: () => string | null;
}

export function replicationOptions(
  config: Config,
  { isEmpty, nodeId }: ReplicationSurroundings,
  logBuffers: NonNullable<ReplicationOptions['logBuffers']>,
): ReplicationOptions {
  const [, hardBytes, softBytes, softSeconds] = config
    .words('client-output-buffer-limit')
    .slice(REPLICA_LIMIT_AT)
    .map(Number);
  return {
    logBuffers,
    extensions: [
      ...(config.extensions.served.extensions?.flatMap(announcedNames) ?? []),
      ...(config.isOn('cluster-enabled') ? [IMPORT_EXTENSION] : []),
      KEY_LOCKING,
    ],
    replicaModules: config.words('slotmesh-replica-modules'),
    backlogBytes: backlogBytes(config),
    backlogTtlMs: config.number('repl-backlog-ttl') * 1000,
    timeoutMs: config.number('repl-timeout') * 1000,
    pingPeriodMs: config.number('repl-ping-replica-period') * 1000,
    disklessSync: config.isOn('repl-diskless-sync'),
    // The delay lets replicas share a snapshot. An empty one costs nothing, and a founding waits for it.
    get disklessSyncDelayMs() {
      const isFree = config.text('slotmesh-join') !== '' && isEmpty();
      return isFree ? 0 : config.number('repl-diskless-sync-delay') * 1000;
    },
    disklessSyncReplicasMax: config.number('repl-diskless-sync-max-replicas'),
    // Asked when a snapshot begins. With `swapdb` the old data are to stay until the new are there, which is what a
    // file does.
    get disklessLoad() {
      return config.text('repl-diskless-load') === 'on-empty-db' && isEmpty();
    },
    outputHardBytesMax: hardBytes,
    outputSoftBytesMax: softBytes,
    outputSoftMs: softSeconds * 1000,
    goodReplicaLagMs: config.number('min-replicas-max-lag') * 1000,
    reconnectMs: RECONNECT_MS,
    user: config.text('masteruser') || null,
    get password() {
      return nodePassword(config) || null;
    },
    announcePort: replicaPort(config),
    announceHost: config.text('replica-announce-ip') || null,
    get announceNodeId() {
      return nodeId();
    },
  };
}

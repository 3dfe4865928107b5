// The settings that decide how a proxy serves its clients. Ports, processes and files are the host's matter.

import type { NodeAddress, ReadPolicy } from '@slotmesh/router';

/** How a proxy serves its clients. */
export interface ProxyCoreSettings {
  /** Nodes of the cluster. One that answers is enough. */
  readonly cluster: readonly NodeAddress[];
  /** What clients have to send with AUTH or HELLO. Empty: nothing. */
  readonly password: string;
  /** Whether clients log in as users of the nodes, and have their rights. Then `password` is not used. */
  readonly passLogin: boolean;
  /** How the proxy logs in to the nodes. Empty: the default user, and no password. */
  readonly nodeUser: string;
  readonly nodePassword: string;
  /** Connections to each node that clients share, for each version of the protocol. */
  readonly connections: number;
  /** Where reads are sent. */
  readonly reads: ReadPolicy;
  /** The `availability-zone` of the nodes that are preferred for reads. Empty: none. It has no effect while `reads` is `primary`. */
  readonly availabilityZone?: string;
  /** Whether MSET, DEL and UNLINK may have keys in several slots. */
  readonly splitWrites: boolean;
  /**
   * Whether transactions, WATCH, BLPOP and BRPOP may have keys in several slots. Such a
   * transaction is not atomic. It must not change while the proxy runs.
   */
  readonly crossSlot?: boolean;
  /** With `crossSlot`: whether SELECT emulates databases 1 to 15, in place of those of the nodes. It must not change while the proxy runs. */
  readonly prefixDatabases?: boolean;
  /** Whether they are emulated also in a cluster that is or was a single shard. It must not change while the proxy runs. */
  readonly keepPrefixes?: boolean;
  /** How long a command may wait while the cluster recovers. */
  readonly retrySeconds: number;
  /** Whether any command that an outage fails closes its connection in place of the error. Blocking commands and logins always do. */
  readonly disconnectOnOutage?: boolean;
  /** How long a node may take for a reply. */
  readonly nodeTimeoutSeconds: number;
  readonly maxClients: number;
  /** A subscriber that leaves more MiB of messages unread is disconnected. 0: no limit. Default 32. */
  readonly subscriberBufferMb?: number;
  /** Commands that take longer are in SLOWLOG. */
  readonly slowLogMs: number;
  readonly slowLogEntries: number;
  /** How long clients may stay when the proxy stops. */
  readonly drainSeconds: number;
}

/** As in Redis. */
export const SUBSCRIBER_BUFFER_MB = 32;

/** The defaults. `cluster` is empty, and has to be replaced. */
export const DEFAULT_PROXY_SETTINGS: ProxyCoreSettings = {
  cluster: [],
  password: '',
  passLogin: false,
  nodeUser: '',
  nodePassword: '',
  connections: 1,
  reads: 'primary',
  availabilityZone: '',
  splitWrites: true,
  crossSlot: false,
  prefixDatabases: true,
  keepPrefixes: false,
  retrySeconds: 20,
  disconnectOnOutage: false,
  nodeTimeoutSeconds: 15,
  maxClients: 10_000,
  subscriberBufferMb: SUBSCRIBER_BUFFER_MB,
  slowLogMs: 100,
  slowLogEntries: 128,
  drainSeconds: 0,
};

/** Whether clients have to log in first. */
export function needsLogin({ password, passLogin }: ProxyCoreSettings): boolean {
  return passLogin || password !== '';
}

/** Whether databases may be prefixes of keys in database 0 of the nodes. */
export function allowsPrefixes({ crossSlot, prefixDatabases }: ProxyCoreSettings): boolean {
  return crossSlot === true && prefixDatabases !== false;
}

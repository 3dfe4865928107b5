// The cluster and replication.

import { SETTING_DEFAULTS as DEFAULTS } from '@slotmesh/commands/internal';
import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { REPLICAS_MAX } from '@slotmesh/operator/internal';
import { parseJoinList } from '../join-list.ts';
import { directive } from './directive.ts';
import {
  bool,
  choice,
  clamped,
  INT_MAX,
  integer,
  LONG_MAX,
  memory,
  text,
  textOrEmpty,
  ULONG_MAX,
} from './kinds.ts';
import { replicaOf } from './special-kinds.ts';

const fixed = true;
const used = true;
const PORT_MAX = 65_535;

/** The most characters that a host name takes. */
const HOSTNAME_MAX = 255;

function hostname(value: string): string | null {
  if (value.length > HOSTNAME_MAX) return 'Hostnames must be less than 256 characters';
  if (/^[A-Za-z0-9.-]*$/.test(value)) return null;
  return 'Hostnames may only contain alphanumeric characters, hyphens or dots';
}

/** Text that nodes.conf holds between commas and blanks. */
function nodename(value: string): string | null {
  if (/^[^!#$%&()*+:;<>?@[\]^{|}~`\s"',=/\\]*$/.test(value)) return null;
  return 'Announced human node name contained invalid character';
}

function machineName(value: string): string | null {
  if (value.length <= HOSTNAME_MAX && /^[\w.:-]*$/.test(value)) return null;
  return `The name of a machine must have at most ${HOSTNAME_MAX} letters, digits, dots, colons, hyphens or underscores`;
}

/** Events have it between blanks, and INFO between commas. */
function sentinelName(value: string): string | null {
  if (value.length <= HOSTNAME_MAX && /^[\w.:-]+$/.test(value)) return null;
  return `The name must have 1 to ${HOSTNAME_MAX} letters, digits, dots, colons, hyphens or underscores`;
}

function joinList(value: string): string | null {
  const entries = parseJoinList(value);
  return typeof entries === 'string' ? entries : null;
}

export const CLUSTER_DIRECTIVES = [
  directive('cluster-enabled', bool('no'), { fixed, used }),
  directive(
    'cluster-config-file',
    textOrEmpty('nodes.conf', (value) =>
      value === '' ? "cluster-config-file can't be empty" : null,
    ),
    { fixed, used },
  ),
  directive('cluster-port', integer(0, 0, PORT_MAX), { fixed, used }),
  directive('cluster-node-timeout', integer(15_000, 0, LONG_MAX), { used }),
  directive('cluster-announce-ip', text(), { used }),
  directive('cluster-announce-port', integer(0, 0, PORT_MAX), { used }),
  directive('cluster-announce-tls-port', integer(0, 0, PORT_MAX), { used }),
  directive('cluster-announce-bus-port', integer(0, 0, PORT_MAX), { used }),
  directive('cluster-announce-hostname', text('', hostname), { used }),
  directive('cluster-announce-human-nodename', text('', nodename), { used }),
  directive(
    'cluster-preferred-endpoint-type',
    choice('ip', ['ip', 'hostname', 'unknown-endpoint'], ['auto']),
    { used },
  ),
  directive('cluster-sync-users', bool('no'), { used }),
  directive('cluster-sync-functions', bool('no'), { used }),
  directive('cluster-require-full-coverage', bool('yes'), { used }),
  directive('cluster-allow-reads-when-down', bool('no'), { used }),
  directive('cluster-allow-pubsubshard-when-down', bool('yes'), { used }),
  directive('cluster-allow-replica-migration', bool('yes'), { used }),
  directive('cluster-replica-no-failover', bool('no'), {
    used,
    alias: 'cluster-slave-no-failover',
  }),
  directive('cluster-replica-validity-factor', integer(10, 0, INT_MAX), {
    used,
    alias: 'cluster-slave-validity-factor',
  }),
  directive('cluster-migration-barrier', integer(1, 0, INT_MAX), { used }),
  directive('cluster-link-sendbuf-limit', memory(0, 0, ULONG_MAX), { used }),
  directive('cluster-blacklist-ttl', integer(60, 0, LONG_MAX), { used }),
  // Ours alone, from here on: a primary takes writes only while a majority has answered it within the node timeout.
  directive('cluster-write-lease', bool('yes'), { used }),
  directive('cluster-announce-machine', text('', machineName), { used }),
  // With durable writes: a member that is this many milliseconds late is dropped.
  directive('cluster-durable-timeout', integer(1000, 100, INT_MAX), { used }),
  directive('slotmesh-stall-guard', bool('yes'), { used }),
  directive('slotmesh-short-messages', bool('yes'), { used }),
  directive('slotmesh-election-strategy', choice('redis', ['redis', 'valkey9']), { used }),
  directive('slotmesh-writable-delay-ms', integer(2000, 0, INT_MAX), { used }),
  directive('slotmesh-rejoin-delay-min-ms', integer(500, 0, INT_MAX), { used }),
  directive('slotmesh-rejoin-delay-max-ms', integer(5000, 0, INT_MAX), { used }),
  directive('slotmesh-recovery-silence', bool('yes'), { used }),
  // Bytes per second of each atomic slot migration; 0 = no limit.
  directive('slotmesh-slot-migration-rate', memory(0, 0, ULONG_MAX), { used }),
  directive('slotmesh-preset', choice('none', ['store', 'cache', 'none']), { fixed, used }),
  directive('slotmesh-memory-limit', memory(0, 0, LONG_MAX), { fixed, used }),
  directive('slotmesh-disposable', bool('no'), { fixed, used }),
  directive('slotmesh-join', text('', joinList), { fixed, used }),
  directive('slotmesh-shards', integer(0, 0, SLOT_COUNT), { fixed, used }),
  directive('slotmesh-replicas', integer(0, 0, REPLICAS_MAX), { fixed, used }),
  directive('slotmesh-durable', bool('no'), { fixed, used }),
  directive('slotmesh-durable-eviction', bool('no'), { fixed, used }),
  directive('slotmesh-read-lease', bool('no'), { used }),
  directive('slotmesh-single-shard', bool('no'), { fixed, used }),
  directive('slotmesh-sentinel-port', integer(0, 0, PORT_MAX), { fixed, used }),
  directive('slotmesh-sentinel-announce-port', integer(0, 0, PORT_MAX), { used }),
  directive('slotmesh-sentinel-name', textOrEmpty('mymaster', sentinelName), { fixed, used }),
  directive('slotmesh-sentinel-tls', bool('no'), { fixed, used }),
  directive('slotmesh-join-patience', integer(300, 1, INT_MAX), { used }),
];

export const REPLICATION_DIRECTIVES = [
  directive('replicaof', replicaOf(), { used, fixed, alias: 'slaveof' }),
  directive('masteruser', text(), { used, alias: 'primaryuser' }),
  directive('masterauth', text(), { used, alias: 'primaryauth' }),
  directive('replica-serve-stale-data', bool(DEFAULTS['replica-serve-stale-data']), {
    used,
    alias: 'slave-serve-stale-data',
  }),
  directive('replica-read-only', bool(DEFAULTS['replica-read-only']), {
    used,
    alias: 'slave-read-only',
  }),
  directive('replica-ignore-maxmemory', bool(DEFAULTS['replica-ignore-maxmemory']), {
    used,
    alias: 'slave-ignore-maxmemory',
  }),
  directive(
    'replica-ignore-disk-write-errors',
    bool(DEFAULTS['replica-ignore-disk-write-errors']),
    { used },
  ),
  directive('replica-lazy-flush', bool('yes'), { alias: 'slave-lazy-flush' }),
  directive('replica-priority', integer(DEFAULTS['replica-priority'], 0, INT_MAX), {
    used,
    alias: 'slave-priority',
  }),
  directive('replica-announced', bool(DEFAULTS['replica-announced']), { used }),
  directive('replica-announce-ip', text(), { used, alias: 'slave-announce-ip' }),
  directive('replica-announce-port', integer(0, 0, PORT_MAX), {
    used,
    alias: 'slave-announce-port',
  }),
  directive('min-replicas-to-write', integer(DEFAULTS['min-replicas-to-write'], 0, INT_MAX), {
    used,
    alias: 'min-slaves-to-write',
  }),
  directive('min-replicas-max-lag', integer(DEFAULTS['min-replicas-max-lag'], 0, INT_MAX), {
    used,
    alias: 'min-slaves-max-lag',
  }),
  directive('repl-backlog-size', clamped(memory(1 << 20, 1, LONG_MAX), 16_384, LONG_MAX), { used }),
  directive('repl-backlog-ttl', integer(3600, 0, LONG_MAX), { used }),
  directive('repl-timeout', integer(DEFAULTS['repl-timeout'], 1, INT_MAX), { used }),
  directive('repl-ping-replica-period', integer(10, 1, INT_MAX), {
    used,
    alias: 'repl-ping-slave-period',
  }),
  directive('repl-disable-tcp-nodelay', bool('no')),
  directive('repl-diskless-sync', bool('yes'), { used }),
  directive('repl-diskless-sync-delay', integer(5, 0, INT_MAX), { used }),
  directive('repl-diskless-sync-max-replicas', integer(0, 0, INT_MAX), { used }),
  directive('repl-diskless-load', choice('disabled', ['disabled', 'on-empty-db', 'swapdb']), {
    used,
  }),
  directive(
    'propagation-error-behavior',
    choice('ignore', ['ignore', 'panic', 'panic-on-replicas']),
    { used },
  ),
];

// The directives that a cluster can store for all its nodes: those that decide how it behaves for clients. The others belong to one
// node, because they describe its machine, its addresses, its files or its part in a failover.

import type { Directive } from './directive.ts';
import type { DirectiveName } from './names.ts';

const NAMES: readonly DirectiveName[] = [
  ...(['timeout', 'tcp-keepalive', 'maxclients', 'client-output-buffer-limit'] as const),
  ...(['client-query-buffer-limit', 'proto-max-bulk-len', 'busy-reply-threshold'] as const),
  ...(['notify-keyspace-events', 'tracking-table-max-keys'] as const),
  ...(['acllog-max-len', 'acl-pubsub-default'] as const),

  ...(['slowlog-log-slower-than', 'slowlog-max-len'] as const),
  ...(['slowlog-entry-max-argc', 'slowlog-entry-max-string-len'] as const),
  ...(['commandlog-request-larger-than', 'commandlog-large-request-max-len'] as const),
  ...(['commandlog-reply-larger-than', 'commandlog-large-reply-max-len'] as const),
  ...(['latency-monitor-threshold', 'latency-tracking'] as const),
  ...(['latency-tracking-info-percentiles', 'cluster-slot-stats-enabled'] as const),

  ...(['maxmemory-policy', 'maxmemory-samples', 'lfu-log-factor', 'lfu-decay-time'] as const),
  ...(['lazyfree-lazy-eviction', 'lazyfree-lazy-expire', 'lazyfree-lazy-server-del'] as const),
  ...(['hash-max-listpack-entries', 'hash-max-listpack-value', 'list-max-listpack-size'] as const),
  ...(['set-max-intset-entries', 'set-max-listpack-entries', 'set-max-listpack-value'] as const),
  ...(['zset-max-listpack-entries', 'zset-max-listpack-value', 'hll-sparse-max-bytes'] as const),
  ...(['stream-node-max-bytes', 'stream-node-max-entries'] as const),

  ...(['appendfsync', 'no-appendfsync-on-rewrite', 'stop-writes-on-bgsave-error'] as const),
  ...(['auto-aof-rewrite-percentage', 'auto-aof-rewrite-min-size', 'rdbcompression'] as const),
  ...(['slotmesh-aof-history-seconds', 'slotmesh-aof-history-disk-percent'] as const),

  ...(['cluster-node-timeout', 'cluster-durable-timeout', 'slotmesh-read-lease'] as const),
  ...(['cluster-require-full-coverage', 'cluster-allow-reads-when-down'] as const),
  ...(['cluster-allow-pubsubshard-when-down', 'cluster-replica-validity-factor'] as const),
  ...(['cluster-manual-failover-timeout', 'slotmesh-join-patience'] as const),
  ...(['min-replicas-to-write', 'min-replicas-max-lag', 'replica-serve-stale-data'] as const),
  ...(['repl-timeout', 'repl-ping-replica-period', 'slotmesh-slot-migration-rate'] as const),
];

const SHARED: ReadonlySet<string> = new Set(NAMES);

export function isShared({ name }: Pick<Directive, 'name'>): boolean {
  return SHARED.has(name);
}

// Directives that are accepted and have no effect, each with the reason why that is harmless. One whose absence could lose data, expose
// it or make it unreachable does not belong here: its row takes `only` the default. A test holds every directive to one of the three.

interface Group {
  readonly reason: string;
  readonly names: readonly string[];
}

const group = (reason: string, names: string): Group => ({ reason, names: names.split(/\s+/) });

export const WITHOUT_EFFECT: readonly Group[] = [
  group(
    'They tune the allocator of Redis. The keyspace manages its own memory.',
    `activedefrag active-defrag-ignore-bytes active-defrag-threshold-lower active-defrag-threshold-upper active-defrag-cycle-min
    active-defrag-cycle-max active-defrag-cycle-us active-defrag-max-scan-fields activerehashing jemalloc-bg-thread disable-thp`,
  ),
  group('Lists are not compressed.', 'list-compress-depth'),
  group(
    'Large collections are always freed in slices.',
    'lazyfree-lazy-user-del lazyfree-lazy-user-flush replica-lazy-flush',
  ),
  group(
    'They pace work that the node paces itself.',
    `hz dynamic-hz active-expire-effort maxmemory-eviction-tenacity lookahead prefetch-batch-max-size max-new-connections-per-cycle
    loading-process-events-interval-bytes rdb-save-incremental-fsync aof-rewrite-incremental-fsync repl-disable-tcp-nodelay`,
  ),
  group(
    'I/O threads always read and write, and nothing forks. The supervisor can set CPU affinity and the OOM score.',
    `io-threads-do-reads events-per-io-thread server_cpulist bio_cpulist aof_rewrite_cpulist bgsave_cpulist oom-score-adj
    oom-score-adj-values io-threads-always-active min-io-threads-avoid-copy-reply min-string-size-avoid-copy-reply
    min-string-size-avoid-copy-reply-threaded`,
  ),
  group(
    'The log has the classic format, and goes to `logfile` or standard output.',
    'syslog-enabled syslog-ident syslog-facility log-format log-timestamp-format ignore-warnings hide-user-data-from-log',
  ),
  group(
    'They only change how the process and its name are shown.',
    'set-proc-title proc-title-template extended-redis-compatibility',
  ),
  group(
    'They serve the debugging and the tests of Redis and Valkey.',
    `crash-log-enabled crash-memcheck-enabled use-exit-on-panic watchdog-period enable-debug-assert debug-context req-res-logfile`,
  ),
  group(
    'They size statistics that the node does not keep.',
    'cluster-compatibility-sample-ratio key-memory-histograms',
  ),
  group(
    'They belong to features whose commands or functions fail with an error.',
    `enable-module-command lua-enable-insecure-api array-slice-size array-sparse-kmax array-sparse-kmin
    stream-idmp-duration stream-idmp-maxsize vset-force-single-threaded-execution`,
  ),
  group(
    'They configure RDMA, which cannot be turned on.',
    'rdma-bind rdma-rx-size rdma-completion-vector',
  ),
  group('TLS sessions are resumed by tickets, which need no cache.', 'tls-session-cache-size'),
  group(
    'Connections use plain TCP, and a full synchronization uses one of them. Peers fall back to that.',
    'mptcp repl-mptcp dual-channel-replication-enabled replica-full-sync-buffer-limit',
  ),
  group(
    'Payloads are always checked, an unknown RDB version is always refused, and the file of a synchronization is always deleted.',
    'sanitize-dump-payload rdb-version-check rdb-del-sync-files',
  ),
  group(
    'A node that cannot save nodes.conf always [continues safely](persistence.md#nodesconf).',
    'cluster-config-save-behavior',
  ),
  group(
    'An [atomic migration](resharding.md#atomically) has limits of its own.',
    `cluster-slot-migration-handoff-max-lag-bytes cluster-slot-migration-write-pause-timeout
    slot-migration-max-failover-repl-bytes`,
  ),
];

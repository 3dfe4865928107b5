// What each section of INFO says: every field of Redis 7.0, in its order and number format, and between them those of
// Valkey that mean something here and a few of our own. A field about something that this server does not do (forks, append-only files, threads for I/O) has the value
// that a Redis which does not use it shows. The metrics are made of the same fields, so a number stays a number here.

import type { InfoField } from '@slotmesh/metrics';
import type { ServerState } from '../../engine/server-state.ts';
import type { ServerFacts } from '../../ports/ports.ts';
import { scriptsOf } from '../../scripting/scripts.ts';
import type { PausePurpose } from '../../services/blocking/pause.ts';
import { allocatorFigures, ratioOf } from '../../services/statistics/allocator-figures.ts';
import type { MemoryReport } from '../../services/statistics/memory-meter.ts';

export class InfoSource {
  readonly server: ServerState;
  /** Unix time. The server's `nowMs` is frozen while a script is paused. */
  readonly nowMs: number;
  #facts: ServerFacts | null = null;
  #memory: MemoryReport | null = null;

  constructor(server: ServerState, nowMs: number) {
    this.server = server;
    this.nowMs = nowMs;
  }

  /** Takes system calls, so it is read once, and only if a section needs it. */
  get facts(): ServerFacts {
    this.#facts ??= this.server.ports.server.facts();
    return this.#facts;
  }

  /** Looks at every client, but only once for all sections. */
  measureMemory(): MemoryReport {
    this.#memory ??= this.server.memory.measureQuickly();
    return this.#memory;
  }
}

export type InfoFields = readonly InfoField[];

const SECONDS_PER_DAY = 86_400;
/** Redis's clock for the age of keys wraps at 24 bits. */
const LRU_CLOCK_MAX = 0xff_ffff;
/** Expired keys of a database that INFO counts; more of them are a share of 100 % or close to it. */
const EXPIRED_COUNTED_MAX = 10_000;

export function serverSection({ server, facts, nowMs }: InfoSource): InfoFields {
  const { clock, cluster } = server.ports;
  const nowS = Math.floor(nowMs / 1000);
  const uptimeS = Math.max(0, Math.floor((nowMs - facts.startedAtMs) / 1000));
  return [
    ['redis_version', server.settings.announcedVersion],
    ['server_name', 'slotmesh'],
    ['slotmesh_version', facts.version],
    ['redis_git_sha1', '00000000'],
    ['redis_git_dirty', 0],
    ['redis_build_id', '0000000000000000'],
    ['redis_mode', cluster === null ? 'standalone' : 'cluster'],
    ['server_mode', cluster === null ? 'standalone' : 'cluster'],
    ...(cluster?.sentinel ? [['slotmesh_sentinel_port', cluster.sentinel.port] as const] : []),
    ['os', facts.operatingSystem],
    ['arch_bits', facts.architectureBits],
    ['monotonic_clock', facts.monotonicClock],
    ['multiplexing_api', 'libuv'],
    ['atomicvar_api', 'ecmascript'],
    // As a Redis that another compiler has made says it.
    ['gcc_version', '0.0.0'],
    ['runtime', facts.runtime],
    ['process_id', facts.processId],
    ['process_supervised', 'no'],
    ['run_id', facts.runId],
    ['tcp_port', facts.tcpPort],
    ['server_time_usec', clock.wallUs()],
    ['uptime_in_seconds', uptimeS],
    ['uptime_in_days', Math.floor(uptimeS / SECONDS_PER_DAY)],
    ['hz', facts.hz],
    ['configured_hz', facts.hz],
    ['lru_clock', nowS & LRU_CLOCK_MAX],
    ['executable', facts.executable],
    ['config_file', facts.configFile],
    ['io_threads_active', facts.hasIoThreads ? 1 : 0],
    ['availability_zone', (facts.availabilityZone ?? '').replace(/[\r\n]/g, ' ')],
    ...(facts.shutdownInMs === undefined
      ? []
      : [['shutdown_in_milliseconds', facts.shutdownInMs] as const]),
  ];
}

export function clientsSection(source: InfoSource): InfoFields {
  const { server, facts, nowMs } = source;
  const { memory } = server;
  source.measureMemory();
  return [
    ['connected_clients', server.clients.size - server.clients.replicaCount],
    ['cluster_connections', facts.clusterConnections],
    ['maxclients', facts.clientsMax],
    ['client_recent_max_input_buffer', memory.inputRecentMax],
    ['client_recent_max_output_buffer', memory.outputRecentMax],
    ['blocked_clients', server.waiting.size],
    ['tracking_clients', server.tracking.clientCount],
    ['pubsub_clients', server.pubsub.clientCount],
    ['watching_clients', server.watchedKeys.size],
    ['clients_in_timeout_table', server.waiting.timedCount],
    ['total_watched_keys', server.watchedKeys.keyCount],
    ['total_blocking_keys', server.waiting.keyCount],
    ['total_blocking_keys_on_nokey', server.waiting.removalKeyCount],
    ...pauseFields(server, nowMs),
  ];
}

const PAUSE_REASONS: Readonly<Record<PausePurpose, string>> = {
  client: 'client_pause',
  failover: 'failover_in_progress',
  shutdown: 'shutdown_in_progress',
  disk: 'slow_disk',
};

function pauseFields({ pause, moves }: ServerState, nowMs: number): InfoFields {
  const { decisive } = pause;
  // Only writes to the slots that move wait.
  const otherReason = moves.keysInTransit.holdsSlots ? 'slot_migration_in_progress' : 'none';
  const mode = pause.mode ?? (moves.keysInTransit.holdsSlots ? 'write' : null);
  const leftMs = Math.min((decisive?.endMs ?? nowMs) - nowMs, Number.MAX_SAFE_INTEGER);
  return [
    ['paused_reason', decisive === null ? otherReason : PAUSE_REASONS[decisive.purpose]],
    ['paused_actions', mode === null ? 'none' : mode === 'all' ? 'all' : 'write'],
    ['paused_timeout_milliseconds', Math.max(0, Math.floor(leftMs))],
  ];
}

/** Scripts run in JavaScript's heap, which is no part of the used memory. Their code is. */
function scriptFields(server: ServerState): InfoFields {
  const { cache, libraries } = scriptsOf(server);
  const scriptBytes = cache.codeBytes;
  const functionBytes = libraries.codes.reduce((sum, code) => sum + code.length, 0);
  return [
    ['used_memory_lua', 0],
    ['used_memory_vm_eval', 0],
    ['used_memory_lua_human', humanBytes(0)],
    ['used_memory_scripts_eval', scriptBytes],
    ['number_of_cached_scripts', cache.size],
    ['number_of_functions', libraries.functionCount],
    ['number_of_libraries', libraries.size],
    ['used_memory_vm_functions', 0],
    ['used_memory_vm_total', 0],
    ['used_memory_vm_total_human', humanBytes(0)],
    ['used_memory_functions', functionBytes],
    ['used_memory_scripts', scriptBytes + functionBytes],
    ['used_memory_scripts_human', humanBytes(scriptBytes + functionBytes)],
  ];
}

export function memorySection(source: InfoSource): InfoFields {
  const { server, facts } = source;
  const { memoryLimit } = server.ports.keyspace;
  const { memoryResident, systemMemory, upkeep } = facts;
  const memory = source.measureMemory();
  const allocator = allocatorFigures(server.keyspace, facts, memory);
  const { used } = memory;
  return [
    ['used_memory', used],
    ['used_memory_human', humanBytes(used)],
    ['used_memory_rss', memoryResident],
    ['used_memory_rss_human', humanBytes(memoryResident)],
    ['used_memory_peak', memory.peak],
    ['used_memory_peak_human', humanBytes(memory.peak)],
    ['used_memory_peak_perc', percent(used, memory.peak)],
    ['used_memory_overhead', memory.overhead],
    ['used_memory_startup', memory.startup],
    ['used_memory_dataset', memory.dataset],
    ['used_memory_dataset_perc', percent(memory.dataset, used - memory.startup)],
    ['allocator_allocated', allocator.allocated],
    ['allocator_active', allocator.active],
    ['allocator_resident', allocator.resident],
    ['total_system_memory', systemMemory],
    ['total_system_memory_human', humanBytes(systemMemory)],
    ...scriptFields(server),
    ['maxmemory', memoryLimit.maxMemoryBytes],
    ['maxmemory_human', humanBytes(memoryLimit.maxMemoryBytes)],
    ['maxmemory_policy', memoryLimit.policy],
    ['allocator_frag_ratio', allocator.fragmentationRatio, 2],
    ['allocator_frag_bytes', allocator.fragmentationBytes],
    ['allocator_rss_ratio', allocator.residentRatio, 2],
    ['allocator_rss_bytes', allocator.residentBytes],
    ['rss_overhead_ratio', allocator.processRatio, 2],
    ['rss_overhead_bytes', allocator.processBytes],
    ['mem_fragmentation_ratio', ratioOf(memoryResident, used), 2],
    ['mem_fragmentation_bytes', memoryResident - used],
    ['mem_not_counted_for_evict', memory.notCounted],
    ['mem_replication_backlog', memory.backlog],
    ['mem_total_replication_buffers', memory.replicationBuffers],
    ['mem_clients_slaves', memory.replicas],
    ['mem_clients_normal', memory.clients],
    ['mem_cluster_links', memory.clusterLinks],
    ['mem_aof_buffer', memory.fileBuffers],
    ['mem_snapshots', memory.snapshots?.bytes ?? 0],
    ['mem_snapshots_limit', memory.snapshots?.limitBytes ?? 0],
    ['mem_allocator', 'v8'],
    ['active_defrag_running', upkeep.isCompacting ? 1 : 0],
    ['lazyfree_pending_objects', 0],
    ['lazyfreed_objects', 0],
  ];
}

export function statsSection({ server, facts, nowMs }: InfoSource): InfoFields {
  const { stats, pubsub, ports } = server;
  const { upkeep } = facts;
  const replication = server.outsideCounters.sinceReset();
  const exceeded = server.memory.exceeded(nowMs);
  return [
    ['total_connections_received', facts.connectionsReceived],
    ['total_commands_processed', stats.commandsProcessed],
    ['instantaneous_ops_per_sec', Math.round(facts.commandsPerSecond)],
    ['total_net_input_bytes', facts.inputBytes],
    ['total_net_output_bytes', facts.outputBytes],
    ['total_net_repl_input_bytes', replication.inputBytes],
    ['total_net_repl_output_bytes', replication.outputBytes],
    ['instantaneous_input_kbps', facts.inputBytesPerSecond / 1024, 2],
    ['instantaneous_output_kbps', facts.outputBytesPerSecond / 1024, 2],
    ['instantaneous_input_repl_kbps', facts.replicationInputBytesPerSecond / 1024, 2],
    ['instantaneous_output_repl_kbps', facts.replicationOutputBytesPerSecond / 1024, 2],
    ['rejected_connections', facts.connectionsRejected],
    ['sync_full', replication.fullSyncs],
    ['sync_partial_ok', replication.partialSyncs],
    ['sync_partial_err', replication.refusedPartialSyncs],
    ['expired_keys', ports.keyspace.expiredCount + stats.outdatedKeys],
    ['expired_fields', stats.expiredFields],
    ['expired_stale_perc', expiredShare(server, nowMs), 2],
    ['expired_time_cap_reached_count', upkeep.expirySlicesCut],
    ['expire_cycle_cpu_milliseconds', Math.round(upkeep.expiryMs)],
    ['evicted_keys', ports.keyspace.evictedCount],
    ['evicted_clients', stats.clientsEvicted],
    ['evicted_scripts', stats.scriptsEvicted],
    ['total_eviction_exceeded_time', exceeded.totalMs],
    ['current_eviction_exceeded_time', exceeded.currentMs],
    ['keyspace_hits', stats.keyspaceHits],
    ['keyspace_misses', stats.keyspaceMisses],
    ['pubsub_channels', pubsub.channelCount(false)],
    ['pubsub_patterns', pubsub.patternCount],
    ['pubsubshard_channels', pubsub.channelCount(true)],
    ['latest_fork_usec', 0],
    ['total_forks', 0],
    ['migrate_cached_sockets', server.ports.transfers?.idleCount ?? 0],
    ['slave_expires_tracked_keys', server.dataset.localExpiries.size],
    // Each entry that compaction moves is a key with its value.
    ['active_defrag_hits', upkeep.compactedEntries],
    ['active_defrag_misses', 0],
    ['active_defrag_key_hits', upkeep.compactedEntries],
    ['active_defrag_key_misses', 0],
    ['total_active_defrag_time', Math.round(upkeep.compactionMs)],
    ['current_active_defrag_time', 0],
    ['tracking_total_keys', server.tracking.keyCount],
    ['tracking_total_items', server.tracking.itemCount],
    ['tracking_total_prefixes', server.tracking.prefixCount],
    ['unexpected_error_replies', replication.streamErrors],
    ['total_error_replies', stats.errorReplies],
    ['dump_payload_sanitizations', 0],
    ['acl_access_denied_auth', stats.denials.get('auth') ?? 0],
    ['acl_access_denied_cmd', stats.denials.get('command') ?? 0],
    ['acl_access_denied_key', stats.denials.get('key') ?? 0],
    ['acl_access_denied_channel', stats.denials.get('channel') ?? 0],
    ['acl_access_denied_tls_cert', stats.denials.get('tls-cert') ?? 0],
    ['acl_access_denied_db', stats.denials.get('database') ?? 0],
    ['total_reads_processed', facts.reads],
    ['total_writes_processed', facts.writes],
    ['io_threaded_reads_processed', facts.threadedReads ?? 0],
    ['io_threaded_writes_processed', facts.threadedWrites ?? 0],
    ['client_query_buffer_limit_disconnections', facts.inputLimitCloses ?? 0],
    ['client_output_buffer_limit_disconnections', facts.outputLimitCloses ?? 0],
    ['reply_buffer_shrinks', facts.replyBufferShrinks],
    ['reply_buffer_expands', facts.replyBufferExpands],
  ];
}

/** Percentage of the keys with an expiry that have expired and are still there. */
function expiredShare({ databases }: ServerState, nowMs: number): number {
  let expiring = 0;
  let expired = 0;
  for (const database of databases) {
    expiring += database.expiringCount;
    expired += database.countExpired(nowMs, EXPIRED_COUNTED_MAX);
  }
  return ratioOf(100 * expired, expiring);
}

export function cpuSection({ facts }: InfoSource): InfoFields {
  return [
    ['used_cpu_sys', facts.cpuSystemSeconds, 6],
    ['used_cpu_user', facts.cpuUserSeconds, 6],
    ['used_cpu_sys_children', 0, 6],
    ['used_cpu_user_children', 0, 6],
    ['used_cpu_sys_main_thread', facts.cpuSystemSecondsMainThread, 6],
    ['used_cpu_user_main_thread', facts.cpuUserSecondsMainThread, 6],
    ['used_active_time_main_thread', facts.activeSeconds ?? 0, 6],
  ];
}

/** Times of fast commands are estimated from a sample (processor.ts). */
export function commandStatsSection({ server }: InfoSource): InfoFields {
  const { stats, table } = server;
  const fields: InfoField[] = [];
  for (const { id, fullName } of table.all) {
    const calls = stats.calls[id];
    const rejected = stats.rejected[id];
    if (calls === 0 && rejected === 0) continue;
    const usec = Math.round(stats.microsecondsIn(id));
    fields.push([
      `cmdstat_${fullName}`,
      [
        ['calls', calls],
        ['usec', usec],
        ['usec_per_call', calls === 0 ? 0 : usec / calls, 2],
        ['rejected_calls', rejected],
        ['failed_calls', stats.failed[id]],
      ],
    ]);
  }
  return fields;
}

/** From the times that were taken; those of fast commands are a sample. */
export function latencyStatsSection({ server }: InfoSource): InfoFields {
  const { stats, table, settings } = server;
  const fields: InfoField[] = [];
  for (const { id, fullName } of table.all) {
    const histogram = stats.histograms[id];
    if (histogram === null) continue;
    const values = settings.latencyPercentiles.map(
      (percentile): InfoField => [`p${percentile}`, histogram.percentileUs(percentile), 3],
    );
    fields.push([`latency_percentiles_usec_${fullName}`, values]);
  }
  return fields;
}

export function errorStatsSection({ server }: InfoSource): InfoFields {
  const errors = [...server.stats.errors].sort(([a], [b]) => (a < b ? -1 : 1));
  return errors.map(([kind, count]) => [`errorstat_${kind}`, [['count', count]]]);
}

export function clusterSection({ server }: InfoSource): InfoFields {
  return [['cluster_enabled', server.ports.cluster === null ? 0 : 1]];
}

/** Databases without keys are not shown. */
export function keyspaceSection({ server, nowMs }: InfoSource): InfoFields {
  const fields: InfoField[] = [];
  server.databases.forEach((database, index) => {
    if (database.size === 0) return;
    fields.push([
      `db${index}`,
      [
        ['keys', database.size],
        ['expires', database.expiringCount],
        ['avg_ttl', database.averageTtlMs(nowMs)],
        ['keys_with_volatile_items', database.expiringHashCount ?? 0],
      ],
    ]);
  });
  return fields;
}

const UNITS = ['B', 'K', 'M', 'G', 'T', 'P'] as const;

function humanBytes(bytes: number): string {
  let value = bytes;
  let unit = 0;
  for (; value >= 1024 && unit < UNITS.length - 1; unit++) value /= 1024;
  return unit === 0 ? `${value}B` : `${value.toFixed(2)}${UNITS[unit]}`;
}

function percent(part: number, whole: number): string {
  return `${(100 * ratioOf(part, whole)).toFixed(2)}%`;
}

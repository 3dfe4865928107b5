// Which field of INFO becomes which metric. The names and labels that begin with `redis_` are those of redis_exporter, so boards and
// alerts that were written for it work. Two rules keep `promtool check metrics` content:
//
// - It refuses abbreviated units. Where redis_exporter has `_sec` or `_ms`, the name has `_seconds`, and the value is in seconds.
// - It refuses a counter whose name does not end in `_total`. Such a metric keeps its name, and has no type.

import type { Labels, MetricFamily } from './page.ts';

/** The metric of one field. */
export interface Row extends MetricFamily {
  readonly field: string;
  /** Converts the unit of the field to that of the metric. */
  readonly divisor: number;
}

/** Fields of one kind, such as `db0` and `db1`. Each part of their values is a metric. */
interface Group {
  /** Matches the names of the fields, and captures their key. */
  readonly field: RegExp;
  readonly labels: (key: string, part: (name: string) => string) => Labels;
  readonly rows: readonly Row[];
}

function row(field: string, name: string, help: string, divisor = 1): Row {
  return { field, name, help, divisor, type: name.endsWith('_total') ? 'counter' : 'gauge' };
}

/** A counter whose name does not end in `_total`. */
function tally(field: string, name: string, help: string): Row {
  return { ...row(field, name, help), type: 'untyped' };
}

function gauge(name: string, help: string): MetricFamily {
  return { name, help, type: 'gauge' };
}

export const UP: MetricFamily = gauge('redis_up', '1 if the server has answered');
export const START_TIME: MetricFamily = gauge('redis_start_time_seconds', 'Unix time of the start');
export const SLAVE_INFO: MetricFamily = gauge('redis_slave_info', 'The primary of this replica');
export const INSTANCE_INFO: MetricFamily = gauge('redis_instance_info', 'Role, version and ids');
export const DURABLE_INFO: MetricFamily = gauge(
  'slotmesh_durable_info',
  'Mode, role and cause of a stall, with durable writes',
);
/** The fields that are the labels of {@link INSTANCE_INFO}. */
export const INSTANCE_LABELS: readonly string[] = [
  ...['role', 'redis_version', 'redis_build_id', 'redis_mode', 'os', 'maxmemory_policy'],
  ...['tcp_port', 'run_id', 'process_id', 'master_replid', 'valkey_version', 'slotmesh_version'],
];
export const BY_COMMAND: RegExp = /^cmdstat_(.+)$/;
/** Its label `quantile` is a percentage, as in redis_exporter. */
export const LATENCY: MetricFamily = {
  name: 'redis_latency_percentiles_usec',
  type: 'summary',
  help: 'Microseconds that a command takes',
};

// biome-ignore format: one row a line
export const ABOUT_SERVER: readonly Row[] = [
  // INFO: server and clients
  row('uptime_in_seconds', 'redis_uptime_in_seconds', 'Time since the start'),
  row('process_id', 'redis_process_id', 'Process id'),
  row('connected_clients', 'redis_connected_clients', 'Connections of clients'),
  row('blocked_clients', 'redis_blocked_clients', 'Clients that wait in a blocking command'),
  row('tracking_clients', 'redis_tracking_clients', 'Clients with CLIENT TRACKING'),
  row('pubsub_clients', 'redis_pubsub_clients', 'Clients with a subscription'),
  row('maxclients', 'redis_max_clients', 'The directive maxclients'),
  row('maxclients', 'redis_config_maxclients', 'The directive maxclients'),
  row('cluster_enabled', 'redis_cluster_enabled', '1 in cluster mode'),
  row('cluster_connections', 'redis_cluster_connections', 'Connections of the cluster bus'),
  row('client_recent_max_input_buffer', 'redis_client_recent_max_input_buffer_bytes', 'Largest recent input buffer'),
  row('client_recent_max_output_buffer', 'redis_client_recent_max_output_buffer_bytes', 'Largest recent output buffer'),
  // INFO: memory
  row('used_memory', 'redis_memory_used_bytes', 'Memory that counts for maxmemory'),
  row('used_memory_rss', 'redis_memory_used_rss_bytes', 'Resident memory of the process'),
  row('used_memory_peak', 'redis_memory_used_peak_bytes', 'Peak of the used memory'),
  row('used_memory_overhead', 'redis_memory_used_overhead_bytes', 'Used memory that is not data'),
  row('used_memory_startup', 'redis_memory_used_startup_bytes', 'Used memory at the start'),
  row('used_memory_dataset', 'redis_memory_used_dataset_bytes', 'Memory of keys and values'),
  row('used_memory_lua', 'redis_memory_used_lua_bytes', 'Memory of the Lua engine'),
  row('used_memory_scripts', 'redis_memory_used_scripts_bytes', 'Memory of scripts and functions'),
  row('number_of_cached_scripts', 'redis_number_of_cached_scripts', 'Cached scripts'),
  row('number_of_functions', 'redis_number_of_functions', 'Functions'),
  row('maxmemory', 'redis_memory_max_bytes', 'The directive maxmemory'),
  row('maxmemory', 'redis_config_maxmemory', 'The directive maxmemory'),
  row('total_system_memory', 'redis_total_system_memory_bytes', 'Memory of the machine'),
  row('allocator_allocated', 'redis_allocator_allocated_bytes', 'Memory that the allocator has given out'),
  row('allocator_active', 'redis_allocator_active_bytes', 'Memory in the active pages of the allocator'),
  row('allocator_resident', 'redis_allocator_resident_bytes', 'Resident memory of the allocator'),
  row('allocator_frag_ratio', 'redis_allocator_frag_ratio', 'Active by allocated memory'),
  row('allocator_frag_bytes', 'redis_allocator_frag_bytes', 'Active minus allocated memory'),
  row('mem_fragmentation_ratio', 'redis_mem_fragmentation_ratio', 'Resident by used memory'),
  row('mem_fragmentation_bytes', 'redis_mem_fragmentation_bytes', 'Resident minus used memory'),
  row('mem_clients_normal', 'redis_mem_clients_normal', 'Bytes in buffers of clients'),
  row('mem_clients_slaves', 'redis_mem_clients_slaves', 'Bytes in buffers of replicas'),
  row('mem_cluster_links', 'redis_mem_cluster_links_bytes', 'Buffers of the cluster bus'),
  row('mem_aof_buffer', 'redis_mem_aof_buffer_bytes', 'Buffers of the append-only file'),
  row('mem_replication_backlog', 'redis_mem_replication_backlog_bytes', 'Memory of the replication backlog'),
  row('mem_total_replication_buffers', 'redis_mem_total_replication_buffers_bytes', 'All buffers of replication'),
  row('mem_snapshots', 'slotmesh_mem_snapshots_bytes', 'Memory that only snapshots hold'),
  row('mem_snapshots_limit', 'slotmesh_mem_snapshots_limit_bytes', 'Its bound, 0 if there is none'),
  row('mem_not_counted_for_evict', 'redis_mem_not_counted_for_eviction_bytes', 'Memory that causes no eviction'),
  row('active_defrag_running', 'redis_active_defrag_running', 'Not 0 while memory is compacted'),
  row('lazyfree_pending_objects', 'redis_lazyfree_pending_objects', 'Values that wait to be freed'),
  // INFO: persistence
  row('loading', 'redis_loading_dump_file', '1 while data is loaded'),
  row('rdb_changes_since_last_save', 'redis_rdb_changes_since_last_save', 'Changes that are not in the RDB file'),
  row('rdb_bgsave_in_progress', 'redis_rdb_bgsave_in_progress', '1 while an RDB file is written'),
  row('rdb_last_save_time', 'redis_rdb_last_save_timestamp_seconds', 'Unix time of the last save'),
  row('rdb_last_bgsave_status', 'redis_rdb_last_bgsave_status', '1 if the last save has succeeded'),
  row('rdb_last_bgsave_time_sec', 'redis_rdb_last_bgsave_duration_seconds', 'Duration of the last save, or -1'),
  row('rdb_current_bgsave_time_sec', 'redis_rdb_current_bgsave_duration_seconds', 'Age of the running save, or -1'),
  row('rdb_saves', 'redis_rdb_saves_total', 'Saves of the RDB file'),
  row('aof_enabled', 'redis_aof_enabled', '1 with an append-only file'),
  row('aof_rewrite_in_progress', 'redis_aof_rewrite_in_progress', '1 during a rewrite'),
  row('aof_rewrite_scheduled', 'redis_aof_rewrite_scheduled', '1 while a rewrite waits'),
  row('aof_last_rewrite_time_sec', 'redis_aof_last_rewrite_duration_seconds', 'Duration of the last rewrite, or -1'),
  row('aof_current_rewrite_time_sec', 'redis_aof_current_rewrite_duration_seconds', 'Age of the running rewrite, or -1'),
  row('aof_last_bgrewrite_status', 'redis_aof_last_bgrewrite_status', '1 if the last rewrite has succeeded'),
  row('aof_last_write_status', 'redis_aof_last_write_status', '1 if the append-only file can be written'),
  row('aof_current_size', 'redis_aof_current_size_bytes', 'Size of the append-only file'),
  row('aof_base_size', 'redis_aof_base_size_bytes', 'Its size after the last rewrite'),
  row('aof_buffer_length', 'redis_aof_buffer_length', 'Bytes that wait to be written'),
  row('aof_pending_bio_fsync', 'redis_aof_pending_bio_fsync', 'Pending calls of fsync'),
  tally('aof_delayed_fsync', 'redis_aof_delayed_fsync', 'Writes that were delayed by fsync'),
  // INFO: stats and CPU
  row('total_connections_received', 'redis_connections_received_total', 'Accepted connections'),
  row('rejected_connections', 'redis_rejected_connections_total', 'Connections refused because of maxclients'),
  row('total_commands_processed', 'redis_commands_processed_total', 'Executed commands'),
  row('total_net_input_bytes', 'redis_net_input_bytes_total', 'Bytes received'),
  row('total_net_output_bytes', 'redis_net_output_bytes_total', 'Bytes sent'),
  row('total_net_repl_input_bytes', 'redis_net_repl_input_bytes_total', 'Bytes received from the primary'),
  row('total_net_repl_output_bytes', 'redis_net_repl_output_bytes_total', 'Bytes sent to replicas'),
  tally('total_reads_processed', 'redis_total_reads_processed', 'Reads from sockets'),
  tally('total_writes_processed', 'redis_total_writes_processed', 'Writes to sockets'),
  tally('total_error_replies', 'redis_total_error_replies', 'Error replies'),
  tally('unexpected_error_replies', 'redis_unexpected_error_replies', 'Errors in replicated or loaded commands'),
  row('acl_access_denied_auth', 'redis_acl_access_denied_auth_total', 'Failed logins'),
  row('acl_access_denied_cmd', 'redis_acl_access_denied_cmd_total', 'Commands denied by their name'),
  row('acl_access_denied_key', 'redis_acl_access_denied_key_total', 'Commands denied for a key'),
  row('acl_access_denied_channel', 'redis_acl_access_denied_channel_total', 'Commands denied for a channel'),
  row('acl_access_denied_tls_cert', 'redis_acl_access_denied_tls_cert_total', 'Certificates that name no enabled user'),
  row('acl_access_denied_db', 'redis_acl_access_denied_db_total', 'Commands denied for a database'),
  row('expired_keys', 'redis_expired_keys_total', 'Keys deleted after their expiry'),
  row('expired_stale_perc', 'redis_expired_stale_percentage', 'Expired keys that are not deleted yet'),
  row('expired_time_cap_reached_count', 'redis_expired_time_cap_reached_total', 'Expiry cycles that were cut short'),
  row('expire_cycle_cpu_milliseconds', 'redis_expire_cycle_cpu_time_seconds_total', 'Time in expiry cycles', 1e3),
  row('evicted_keys', 'redis_evicted_keys_total', 'Keys evicted because of maxmemory'),
  row('evicted_clients', 'redis_evicted_clients_total', 'Clients closed because of maxmemory-clients'),
  row('total_eviction_exceeded_time', 'redis_eviction_exceeded_time_seconds_total', 'Time over maxmemory', 1e3),
  row('current_eviction_exceeded_time', 'redis_current_eviction_exceeded_time_seconds', 'Time since maxmemory was exceeded, or 0', 1e3),
  row('keyspace_hits', 'redis_keyspace_hits_total', 'Lookups that found their key'),
  row('keyspace_misses', 'redis_keyspace_misses_total', 'Lookups that found no key'),
  row('pubsub_channels', 'redis_pubsub_channels', 'Channels with subscribers'),
  row('pubsub_patterns', 'redis_pubsub_patterns', 'Patterns with subscribers'),
  row('pubsubshard_channels', 'redis_pubsubshard_channels', 'Shard channels with subscribers'),
  row('tracking_total_keys', 'redis_tracking_total_keys', 'Keys tracked for client-side caches'),
  row('latest_fork_usec', 'redis_latest_fork_seconds', 'Duration of the last fork', 1e6),
  row('used_cpu_sys', 'redis_cpu_sys_seconds_total', 'CPU time in the kernel'),
  row('used_cpu_user', 'redis_cpu_user_seconds_total', 'CPU time in user mode'),
  row('used_cpu_sys_children', 'redis_cpu_sys_children_seconds_total', 'Kernel time of child processes'),
  row('used_cpu_user_children', 'redis_cpu_user_children_seconds_total', 'User time of child processes'),
  row('used_cpu_sys_main_thread', 'redis_cpu_sys_main_thread_seconds_total', 'Kernel time of the main thread'),
  row('used_cpu_user_main_thread', 'redis_cpu_user_main_thread_seconds_total', 'User time of the main thread'),
  // INFO: replication
  row('connected_slaves', 'redis_connected_slaves', 'Connected replicas'),
  row('slave_priority', 'redis_slave_priority', 'The directive replica-priority'),
  row('master_repl_offset', 'redis_master_repl_offset', 'Replication offset'),
  row('second_repl_offset', 'redis_second_repl_offset', 'End of the previous replication history, or -1'),
  row('repl_backlog_active', 'redis_repl_backlog_is_active', '1 if there is a backlog'),
  row('repl_backlog_size', 'redis_replication_backlog_bytes', 'Capacity of the backlog'),
  row('repl_backlog_first_byte_offset', 'redis_repl_backlog_first_byte_offset', 'Offset at which the backlog begins'),
  row('repl_backlog_histlen', 'redis_repl_backlog_history_bytes', 'Bytes in the backlog'),
  tally('sync_full', 'redis_replica_resyncs_full', 'Full synchronizations of replicas'),
  tally('sync_partial_ok', 'redis_replica_partial_resync_accepted', 'Accepted partial synchronizations'),
  tally('sync_partial_err', 'redis_replica_partial_resync_denied', 'Refused partial synchronizations'),
  // CLUSTER INFO
  row('cluster_state', 'redis_cluster_state', '1 if the cluster is up for this node'),
  row('cluster_slots_assigned', 'redis_cluster_slots_assigned', 'Slots with an owner'),
  row('cluster_slots_ok', 'redis_cluster_slots_ok', 'Slots whose owner is reachable'),
  row('cluster_slots_pfail', 'redis_cluster_slots_pfail', 'Slots whose owner may have failed'),
  row('cluster_slots_fail', 'redis_cluster_slots_fail', 'Slots whose owner has failed'),
  row('cluster_known_nodes', 'redis_cluster_known_nodes', 'Nodes that this node knows'),
  row('cluster_size', 'redis_cluster_size', 'Primaries with slots'),
  row('cluster_current_epoch', 'redis_cluster_current_epoch', 'Current epoch'),
  row('cluster_my_epoch', 'redis_cluster_my_epoch', 'Config epoch of this shard'),
  row('cluster_stats_messages_sent', 'redis_cluster_messages_sent_total', 'Messages sent on the bus'),
  row('cluster_stats_messages_received', 'redis_cluster_messages_received_total', 'Messages received on the bus'),
  // INFO SLOTMESH
  row('slowlog_length', 'redis_slowlog_length', 'Entries in the slow log'),
  row('slowlog_last_id', 'redis_slowlog_last_id', 'Id of the newest entry of the slow log'),
  row('ready', 'slotmesh_ready', '1 if the node can serve clients'),
  row('memory_budget', 'slotmesh_memory_budget_bytes', 'Limit of the working memory'),
  row('memory_budget_used', 'slotmesh_memory_budget_used_bytes', 'Working memory that is held'),
  row('memory_budget_refusals', 'slotmesh_memory_budget_refusals_total', 'Work that did not fit'),
  row('aof_history_seconds', 'slotmesh_aof_history_seconds', 'How far back the append-only files of this node reach'),
  row('aof_history_bytes', 'slotmesh_aof_history_bytes', 'The size of the files that rewrites have replaced'),
  row('aof_history_limit_seconds', 'slotmesh_aof_history_limit_seconds', 'How long those files are meant to stay'),
  row('lost_writes_files', 'slotmesh_lost_writes_files', 'Files of writes that this node has given up'),
  row('lost_writes_bytes', 'slotmesh_lost_writes_bytes', 'Their size'),
  row('lost_writes_commands', 'slotmesh_lost_writes_commands_total', 'Commands that this node has given up'),
  row('lost_writes_copies', 'slotmesh_lost_writes_copies_total', 'Whole copies that this node has given up'),
  row('lost_writes_unsaved', 'slotmesh_lost_writes_unsaved_total', 'Losses that got no file'),
  row('lost_writes_removed_files', 'slotmesh_lost_writes_removed_files_total', 'Files of lost writes that their bound has removed'),
  row('slots_owned', 'slotmesh_slots_owned', 'Slots that this node owns'),
  row('slots_migrating', 'slotmesh_slots_migrating', 'Slots that move from this node'),
  row('slots_importing', 'slotmesh_slots_importing', 'Slots that move to this node'),
  row('write_lease_held', 'slotmesh_write_lease_held', '1 if this primary has its write lease'),
  row('import_active', 'slotmesh_import_active', '1 until the cut-over of an import'),
  row('config_save_failing', 'slotmesh_config_save_failing', '1 while nodes.conf cannot be saved'),
  row('durable_member_count', 'slotmesh_durable_members', 'Nodes of this shard that have every acknowledged write'),
  row('durable_waiting_replies', 'slotmesh_durable_waiting_replies', 'Replies that wait for the members'),
  row('receipt_links', 'slotmesh_receipt_links', 'Links of proxies for which this node keeps receipts'),
  row('receipt_bytes', 'slotmesh_receipt_bytes', 'Memory of the replies that proxies have not acknowledged'),
  row('durable_down', 'slotmesh_durable_down', '1 while this primary refuses commands to keep its durable writes'),
  row('durable_term', 'slotmesh_durable_term', 'Grows with each new leader of the shard'),
  row('durable_survives_crash', 'slotmesh_durable_survives_crash', '1 if this node stays a member over a crash'),
  row('durable_members_dropped', 'slotmesh_durable_members_dropped_total', 'Members that this primary has dropped'),
  row('durable_closed_connections', 'slotmesh_durable_closed_connections_total', 'Connections closed because their replies could not become safe'),
];

/** A replica has these, with the address of its primary as labels. */
export const ABOUT_PRIMARY: readonly Row[] = [
  row('master_link_status', 'redis_master_link_up', '1 if the replica follows its primary'),
  row('master_last_io_seconds_ago', 'redis_master_last_io_seconds_ago', 'Silence of the primary'),
  row(
    'master_sync_in_progress',
    'redis_master_sync_in_progress',
    '1 during a full synchronization',
  ),
  row('slave_repl_offset', 'redis_slave_repl_offset', 'Offset that the replica has applied'),
  row('master_link_stall_count', 'slotmesh_replication_stalls', 'Failed attempts to follow'),
];

export const GROUPS: readonly Group[] = [
  {
    field: /^(db\d+)$/,
    labels: (db) => ({ db }),
    rows: [
      row('keys', 'redis_db_keys', 'Keys'),
      row('expires', 'redis_db_keys_expiring', 'Keys with an expiry'),
      row('avg_ttl', 'redis_db_avg_ttl_seconds', 'Average time until they expire', 1e3),
    ],
  },
  {
    field: BY_COMMAND,
    labels: (cmd) => ({ cmd }),
    rows: [
      row('calls', 'redis_commands_total', 'Calls of a command'),
      row('usec', 'redis_commands_duration_seconds_total', 'Time spent in a command', 1e6),
      row('rejected_calls', 'redis_commands_rejected_calls_total', 'Calls that were refused'),
      row('failed_calls', 'redis_commands_failed_calls_total', 'Calls that ran and failed'),
    ],
  },
  {
    field: /^errorstat_(.+)$/,
    labels: (err) => ({ err }),
    rows: [row('count', 'redis_errors_total', 'Error replies by their first word')],
  },
  {
    field: /^slave(\d+)$/,
    labels: (_, part) => ({
      slave_ip: part('ip'),
      slave_port: part('port'),
      slave_state: part('state'),
    }),
    rows: [
      row('offset', 'redis_connected_slave_offset_bytes', 'Offset that a replica has confirmed'),
      row('lag', 'redis_connected_slave_lag_seconds', 'Time since a replica confirmed it'),
    ],
  },
  {
    field: /^migrations_(export|import)$/,
    labels: (direction) => ({ direction }),
    rows: [
      row('running', 'slotmesh_migrations', 'Running atomic migrations'),
      row('keys_done', 'slotmesh_migration_keys_done', 'Keys that they have moved'),
      row('keys_left', 'slotmesh_migration_keys_left', 'Keys that they still have to send'),
      row('bytes_done', 'slotmesh_migration_done_bytes', 'Bytes that they have moved'),
    ],
  },
  {
    field: /^eventstat_(.+)$/,
    labels: (kind) => ({ kind }),
    rows: [row('count', 'slotmesh_cluster_events_total', 'Events as in CLUSTER EVENTS')],
  },
];

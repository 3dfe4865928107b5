/** What Grafana's board 763 and the alerts of redis_exporter's mixin read of a primary in a cluster. */
export const BOARD_METRICS: readonly string[] =
  `up uptime_in_seconds connected_clients blocked_clients
  memory_used_bytes memory_max_bytes total_system_memory_bytes commands_total commands_duration_seconds_total
  keyspace_hits_total keyspace_misses_total net_input_bytes_total net_output_bytes_total db_keys db_keys_expiring
  expired_keys_total evicted_keys_total cluster_state cluster_slots_fail cluster_slots_pfail`
    .split(/\s+/)
    .map((name) => `redis_${name}`);

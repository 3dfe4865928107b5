// INFO's sections on replication and persistence: names, order and number formats of Redis 7.0.

import type { InfoField } from '@slotmesh/metrics';
import { type AppendOnlyFacts, NO_APPEND_ONLY_FACTS } from '../../ports/append-only-port.ts';
import type { LoadingFacts } from '../../ports/persistence-port.ts';
import type { PrimaryLinkFacts } from '../../ports/replication-port.ts';
import type { InfoFields, InfoSource } from './info-sections.ts';

type Fields = InfoField[];

export function replicationSection({ server }: InfoSource): InfoFields {
  const facts = server.availability.replicationFacts;
  const { settings, replication } = server;
  const { primaryLink, replicas, backlog } = facts;
  const fields: Fields = [['role', server.availability.seemsReplica ? 'slave' : 'master']];
  if (primaryLink !== null) {
    fields.push(...primaryFields(primaryLink));
    fields.push(['slave_priority', settings.replicaPriority]);
    fields.push(['slave_read_only', settings.replicaReadOnly ? 1 : 0]);
    fields.push(['replica_announced', settings.replicaAnnounced ? 1 : 0]);
  }
  fields.push(['connected_slaves', replicas.length]);
  if (settings.replicasToWrite > 0) {
    fields.push(['min_slaves_good_slaves', replication?.goodReplicaCount ?? 0]);
  }
  replicas.forEach(({ address, port, state, offset, lagS }, i) => {
    fields.push([`slave${i}`, Object.entries({ ip: address, port, state, offset, lag: lagS })]);
  });
  fields.push(
    // These wait in Valkey's synchronization over two connections.
    ['replicas_waiting_psync', 0],
    ['master_failover_state', replication?.failover?.state ?? 'no-failover'],
    ['master_replid', facts.id],
    ['master_replid2', facts.secondId],
    [
      'master_repl_offset',
      replication === null ? (server.ports.cluster?.replicationOffset ?? 0) : facts.offset,
    ],
    ['second_repl_offset', facts.secondOffset],
    ['repl_backlog_active', backlog.isActive ? 1 : 0],
    ['repl_backlog_size', backlog.sizeBytes],
    ['repl_backlog_first_byte_offset', backlog.firstByteOffset],
    ['repl_backlog_histlen', backlog.lengthBytes],
  );
  return fields;
}

function primaryFields(link: PrimaryLinkFacts): Fields {
  const { sync } = link;
  const isUp = link.state === 'connected';
  const fields: Fields = [
    ['master_host', link.host],
    ['master_port', link.port],
    ['master_link_status', isUp ? 'up' : 'down'],
    ['master_last_io_seconds_ago', link.lastIoSecondsAgo],
    ['master_sync_in_progress', sync === null ? 0 : 1],
    ['slave_read_repl_offset', link.readOffset],
    ['slave_repl_offset', link.offset],
  ];
  if (sync !== null) {
    const { totalBytes, readBytes } = sync;
    const percent = totalBytes === 0 ? 0 : (readBytes / totalBytes) * 100;
    fields.push(
      ['master_sync_total_bytes', totalBytes],
      ['master_sync_read_bytes', readBytes],
      ['master_sync_left_bytes', totalBytes - readBytes],
      ['master_sync_perc', percent, 2],
      ['master_sync_last_io_seconds_ago', sync.lastIoSecondsAgo],
    );
  }
  if (!isUp) fields.push(['master_link_down_since_seconds', link.downSinceS]);
  if (link.stall) {
    fields.push(
      ['master_link_stall_reason', link.stall.reason],
      ['master_link_stall_count', link.stall.count],
      ['master_link_retry_in_seconds', link.stall.retryInS],
    );
  }
  return fields;
}

/** Without a port this server keeps nothing on the disk but its cluster table. */
export function persistenceSection({ server, facts, nowMs }: InfoSource): InfoFields {
  const { persistence, keyspace } = server.ports;
  const saved = persistence?.facts() ?? {
    loading: null,
    changesSinceSave: keyspace.changeCount,
    isSaving: false,
    lastSaveAtS: Math.floor(facts.startedAtMs / 1000),
    lastSaveOk: true,
    lastSaveTookS: -1,
    currentSaveS: -1,
    saves: 0,
    savedKeys: 0,
    keysToSave: 0,
    keysLoaded: 0,
    keysExpiredInLoad: 0,
  };
  const file = server.appendOnly?.facts() ?? NO_APPEND_ONLY_FACTS;
  const isAppending = server.appendOnly?.isOn === true;
  const counts = server.outsideCounters.sinceReset();
  const { primaryLink, isMakingSnapshot } = server.availability.replicationFacts;
  // The old data are served while a snapshot arrives.
  const isSwapping =
    server.settings.swapsData && primaryLink?.state === 'sync' && saved.loading === null;
  const savedShare = saved.keysToSave === 0 ? 0 : saved.savedKeys / saved.keysToSave;
  return [
    ['loading', saved.loading === null ? 0 : 1],
    ['async_loading', isSwapping ? 1 : 0],
    ['current_cow_peak', 0],
    ['current_cow_size', 0],
    ['current_cow_size_age', 0],
    ['current_fork_perc', 100 * savedShare, 2],
    ['current_save_keys_processed', saved.savedKeys],
    ['current_save_keys_total', saved.keysToSave],
    ['rdb_changes_since_last_save', saved.changesSinceSave],
    ['rdb_bgsave_in_progress', saved.isSaving || isMakingSnapshot ? 1 : 0],
    ['rdb_last_save_time', saved.lastSaveAtS],
    ['rdb_last_bgsave_status', saved.lastSaveOk ? 'ok' : 'err'],
    ['rdb_last_bgsave_time_sec', saved.lastSaveTookS],
    ['rdb_current_bgsave_time_sec', saved.currentSaveS],
    ['rdb_saves', counts.saves],
    ['rdb_last_cow_size', 0],
    ['rdb_last_load_keys_expired', saved.keysExpiredInLoad],
    ['rdb_last_load_keys_loaded', saved.keysLoaded],
    ['aof_enabled', isAppending ? 1 : 0],
    ['aof_rewrite_in_progress', file.isRewriting ? 1 : 0],
    ['aof_rewrite_scheduled', file.isRewriteScheduled ? 1 : 0],
    ['aof_last_rewrite_time_sec', file.lastRewriteTookS],
    ['aof_current_rewrite_time_sec', file.currentRewriteS],
    ['aof_last_bgrewrite_status', file.lastRewriteOk ? 'ok' : 'err'],
    ['aof_rewrites', counts.rewrites],
    ['aof_rewrites_consecutive_failures', file.consecutiveRewriteFailures],
    ['aof_last_write_status', server.availability.fileFailure === null ? 'ok' : 'err'],
    ['aof_last_cow_size', 0],
    ['module_fork_in_progress', 0],
    ['module_fork_last_cow_size', 0],
    ...(isAppending ? appendingFields(file, counts.delayedFsyncs) : []),
    ...(saved.loading === null ? [] : loadingFields(saved.loading, nowMs)),
  ];
}

function appendingFields(file: AppendOnlyFacts, delayedFsyncs: number): Fields {
  const progress: Fields = file.rewrittenBytes
    ? [['aof_rewrite_written_bytes', file.rewrittenBytes]]
    : [];
  return [
    ['aof_current_size', file.sizeBytes],
    ['aof_base_size', file.baseSizeBytes],
    ['aof_pending_rewrite', file.isRewriteScheduled ? 1 : 0],
    ['aof_buffer_length', file.waitingBytes],
    ['aof_pending_bio_fsync', file.pendingFsyncs],
    ['aof_delayed_fsync', delayedFsyncs],
    ['aof_last_load_commands_failed', file.failedInLoad],
    ...progress,
  ];
}

function loadingFields(
  { startedAtS, totalBytes, loadedBytes }: LoadingFacts,
  nowMs: number,
): Fields {
  const elapsedS = Math.max(0, Math.floor(nowMs / 1000) - startedAtS);
  const percent = totalBytes === 0 ? 0 : (loadedBytes / totalBytes) * 100;
  const leftBytes = Math.max(0, totalBytes - loadedBytes);
  const etaS = loadedBytes === 0 ? 1 : Math.floor((elapsedS * leftBytes) / loadedBytes);
  return [
    ['loading_start_time', startedAtS],
    ['loading_total_bytes', totalBytes],
    ['loading_loaded_bytes', loadedBytes],
    ['loading_loaded_perc', percent, 2],
    ['loading_eta_seconds', etaS],
  ];
}

// INFO SLOTMESH: what the metrics need beyond the sections of Redis. docs/monitoring.md explains the fields.

import type { InfoField } from '@slotmesh/metrics';
import type { ServerState } from '../../engine/server-state.ts';
import type { ClusterPort } from '../../ports/cluster-port.ts';
import type { SlotMigrationFacts } from '../../ports/slot-export-port.ts';
import type { InfoFields, InfoSource } from './info-sections.ts';

/** The states in which a migration has ended. */
const ENDED: ReadonlySet<string> = new Set(['success', 'failed', 'cancelled']);

export function slotmeshSection({ server }: InfoSource): InfoFields {
  const { cluster } = server.ports;
  const isReady = server.ports.server.isReady?.();
  const slowLog = server.observer.logs.slow;
  const fields: InfoField[] = [
    ['slowlog_length', slowLog.length],
    ['slowlog_last_id', slowLog.lastId],
    ['memory_budget', server.budget.limitBytes],
    ['memory_budget_used', server.budget.usedBytes],
    ['memory_budget_refusals', server.budget.refusals],
    ...(server.ports.lostWrites?.fields() ?? []),
  ];
  if (isReady !== undefined) fields.push(['ready', isReady ? 1 : 0]);
  return cluster === null ? fields : [...fields, ...clusterFields(server, cluster)];
}

function clusterFields(
  { ports, moves, importState, receipts }: ServerState,
  cluster: ClusterPort,
): InfoFields {
  const { topology, saveError = null, holdsLease = null } = cluster;
  const { self, migratingSlots, importingSlots } = topology;
  const fields: InfoField[] = [
    ['slots_owned', topology.slotsOf(self).count],
    ['slots_migrating', migratingSlots.size + (ports.exports?.slots.count ?? 0)],
    ['slots_importing', importingSlots.size + moves.slotImports.slots.count],
    ['migrations_export', migrationFields(ports.exports?.list() ?? [])],
    ['migrations_import', migrationFields(moves.slotImports.list())],
    ['config_save_failing', saveError === null ? 0 : 1],
    ['single_shard', cluster.singleShard?.isOn ? 1 : 0],
    ['import_active', importState.isActive ? 1 : 0],
  ];
  if (cluster.singleShard?.hasDatabases) fields.push(['single_shard_databases', 1]);
  fields.push(['cluster_settings_storable', Number(cluster.definitions?.isStorable ?? false)]);
  fields.push(...(ports.appendOnly?.history?.fields() ?? []));
  const position = ports.replication?.positionText;
  if (position !== undefined) fields.push(['copy_position', position]);
  if (importState.text !== '') fields.push(['import_record', importState.text]);
  const { machine } = topology.labelsOf(self);
  if (machine) fields.push(['machine_name', machine]);
  if (holdsLease !== null) fields.push(['write_lease_held', holdsLease ? 1 : 0]);
  if (cluster.duplicate) {
    const { address, standsAside } = cluster.duplicate;
    fields.push(['duplicate_address', `${address.host}:${address.port}`]);
    fields.push(['duplicate_stands_aside', Number(standsAside)]);
  }
  const durable = cluster.durable?.fields() ?? [];
  if (durable.length > 1) fields.push(...durable, ...receipts.fields());
  fields.push(...(cluster.automation?.fields() ?? []));
  for (const [kind, count] of cluster.events?.counts ?? []) {
    fields.push([`eventstat_${kind}`, [['count', count]]]);
  }
  return fields;
}

/** The commands that a cluster with several shards would have refused. */
export function crossSlotSection({ server: { table, stats } }: InfoSource): InfoFields {
  return table.all
    .filter(({ id }) => stats.crossings[id] > 0)
    .map(({ id, fullName }) => [`crossslotstat_${fullName}`, [['calls', stats.crossings[id]]]]);
}

function migrationFields(all: readonly SlotMigrationFacts[]): InfoFields {
  const running = all.filter(({ state }) => !ENDED.has(state));
  const sum = (name: 'keysDone' | 'keysLeft' | 'bytesDone'): number =>
    running.reduce((total, one) => total + one[name], 0);
  return [
    ['running', running.length],
    ['keys_done', sum('keysDone')],
    ['keys_left', sum('keysLeft')],
    ['bytes_done', sum('bytesDone')],
  ];
}

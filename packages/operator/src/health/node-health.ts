// What INFO says is wrong with one node.

import { holdsOtherData, isInSync, isSyncing } from '../admin/agreement.ts';
import { recordOf } from '../admin/durable-state.ts';
import { isLive, isLoading, type LiveNode, type SurveyedNode } from '../admin/survey.ts';
import { ADVICE } from './advice.ts';
import type { Finding } from './finding.ts';

const MIB = 1024 * 1024;
/** The offsets of two nodes are read a moment apart, so a small difference means nothing. */
const LAG_BYTES_MAX = 8 * MIB;
/** A replica acknowledges every second. */
const LAG_SECONDS_MAX = 10;
const MEMORY_PERCENT_MAX = 90;

export function nodeFindings(node: LiveNode, nodes: readonly SurveyedNode[]): Finding[] {
  const primary = nodes.find(({ id }) => id === node.primary);
  const findings = [
    ...(primary === undefined ? [] : replication(node, primary, nodes)),
    ...duplicate(node),
    ...silentKeys(node),
    ...saves(node),
    ...memory(node),
  ];
  return findings.map((finding) => ({ ...finding, nodes: [node.id] }));
}

type NodeFinding = Omit<Finding, 'nodes'>;

function replication(
  replica: LiveNode,
  primary: SurveyedNode,
  nodes: readonly SurveyedNode[],
): NodeFinding[] {
  const subject = `The replica ${replica.name} of ${primary.name}`;
  if (holdsOtherData(replica, nodes)) {
    const message = `${subject} has the data of a node outside of its shard.`;
    const advice = ADVICE.replicaForeign;
    return [{ code: 'REPLICA_OF_OTHER_DATA', severity: 'failure', message, advice }];
  }
  if (isLoading(replica) && replica.report.info.get('master_sync_in_progress') !== '1') {
    const message = `${subject} is loading its files.`;
    return [{ code: 'REPLICA_NOT_IN_SYNC', severity: 'warning', message, advice: 'Wait.' }];
  }
  // A primary that does not answer, or does not lead, has a finding of its own.
  if (!isLive(primary) || !mayHaveReplicas(primary)) return [];
  if (!isInSync(replica)) {
    const stall = replica.report.info.get('master_link_stall_reason');
    const [state, advice] = isSyncing(replica)
      ? ['is in a full synchronization', ADVICE.replicaSyncing]
      : stall === undefined
        ? ['has no link to it', ADVICE.replicaUnlinked]
        : [`has stalled: ${stall}`, ADVICE.replicaStalled];
    const message = `${subject} ${state}.`;
    return [{ code: 'REPLICA_NOT_IN_SYNC', severity: 'warning', message, advice }];
  }
  const lag = lagOf(replica, primary);
  if (lag === null) return [];
  const advice = ADVICE.replicaLagging;
  return [{ code: 'REPLICA_LAGGING', severity: 'warning', message: `${subject} ${lag}.`, advice }];
}

function lagOf(replica: LiveNode, { report: { info } }: LiveNode): string | null {
  const applied = Number(replica.report.info.get('slave_repl_offset'));
  const bytes = Number(info.get('master_repl_offset')) - applied;
  if (bytes > LAG_BYTES_MAX) return `is ${Math.round(bytes / MIB)} MiB behind`;
  const link = [...info.values()].find((value) =>
    value.startsWith(`ip=${replica.host},port=${replica.port},state=online`),
  );
  const seconds = Number(/\blag=(\d+)/.exec(link ?? '')?.[1]);
  return seconds >= LAG_SECONDS_MAX ? `has acknowledged nothing for ${seconds} s` : null;
}

/** With durable writes, replicas only follow a leader. */
export function mayHaveReplicas(primary: LiveNode): boolean {
  return (recordOf(primary)?.role ?? 'leader') === 'leader';
}

function duplicate({ name, report: { info } }: LiveNode): NodeFinding[] {
  const other = info.get('duplicate_address');
  if (other === undefined) return [];
  const isAside = info.get('duplicate_stands_aside') === '1';
  const message = isAside
    ? `${name} serves nothing, because it has found its node id in use at ${other}.`
    : `Another process with the node id of ${name} runs at ${other}, and has to stand aside.`;
  const severity = isAside ? 'failure' : 'warning';
  return [{ code: 'DUPLICATE_NODE_ID', severity, message, advice: ADVICE.duplicateId }];
}

function silentKeys({ name, report }: LiveNode): NodeFinding[] {
  if (report.stall === undefined) return [];
  const message = `${name} answers, but not about its keys: ${report.stall}.`;
  return [{ code: 'NODE_STALLED', severity: 'failure', message, advice: ADVICE.nodeStalled }];
}

const SAVE_STATES = [
  ['rdb_last_bgsave_status', 'save its RDB file'],
  ['aof_last_write_status', 'write its append-only file'],
  ['aof_last_bgrewrite_status', 'rewrite its append-only file'],
] as const;

function saves({ name, report: { info } }: LiveNode): NodeFinding[] {
  const failing: string[] = SAVE_STATES.flatMap(([field, action]) =>
    (info.get(field) ?? 'ok') === 'ok' ? [] : [action],
  );
  const configError = info.get('cluster_config_save_error');
  if (configError) failing.push(`save nodes.conf: ${configError}`);
  for (const kind of ['users', 'functions', 'settings']) {
    const error = info.get(`cluster_${kind}_save_error`);
    if (error) failing.push(`save the cluster's ${kind}: ${error}`);
  }
  return failing.map((action) => ({
    code: 'SAVE_FAILING',
    severity: 'failure',
    message: `${name} cannot ${action}.`,
    advice: ADVICE.saveFailing,
  }));
}

function memory({ name, primary, report: { info } }: LiveNode): NodeFinding[] {
  const number = (field: string) => Number(info.get(field) ?? 0);
  const hasLimit = number('maxmemory') > 0;
  const policy = info.get('maxmemory_policy') ?? '';
  // A cache is meant to be full.
  if (hasLimit && policy.startsWith('allkeys')) return [];
  const limit = hasLimit ? number('maxmemory') : number('total_system_memory');
  const percent = (100 * (number('used_memory') - number('mem_not_counted_for_evict'))) / limit;
  if (limit === 0 || percent < MEMORY_PERCENT_MAX) return [];
  const isRefusing = hasLimit && percent >= 100 && policy === 'noeviction' && primary === null;
  const share = `${Math.floor(percent)} % of ${hasLimit ? 'maxmemory' : 'the memory of its machine'}`;
  return [
    {
      code: 'MEMORY_NEAR_LIMIT',
      severity: isRefusing ? 'failure' : 'warning',
      message: `${name} uses ${share}${isRefusing ? ', and refuses writes' : ''}.`,
      advice: ADVICE.memoryShort,
    },
  ];
}

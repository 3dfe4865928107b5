// A rule gives the advice for a cluster that an operator runs by hand. This file replaces it where the setup or the moment needs another.

import { isSyncing } from '../admin/agreement.ts';
import { hasSteward } from '../admin/cluster-record.ts';
import { knowNoCluster, lostTableAdvice } from '../admin/no-cluster.ts';
import { listOf } from '../admin/node-names.ts';
import {
  hasJoinList,
  isLive,
  isLoading,
  isSingleShard,
  ownersOf,
  type SurveyedNode,
} from '../admin/survey.ts';
import { ADVICE } from './advice.ts';
import type { Finding, FindingCode } from './finding.ts';
import { secretAdvice } from './link-health.ts';

const SLOTLESS: ReadonlySet<FindingCode> = new Set(['CLUSTER_DOWN', 'SLOTS_NEED_REPAIR']);

/** A node that is only slow, or that refuses only the tool, causes these as a dead one does. */
const OUTAGES: ReadonlySet<FindingCode> = new Set([
  ...(['NODE_UNREACHABLE', 'NODE_STALLED', 'NODE_CUT_OFF', 'CLUSTER_DOWN'] as const),
  ...([
    'DURABLE_STALL',
    'DURABLE_REPLICA_OUTSIDE',
    'TOO_FEW_REPLICAS',
    'AUTOMATION_WAITS',
  ] as const),
]);

/** Why a running node does not answer the tool, and the remedy. */
const REFUSALS: readonly (readonly [RegExp, string])[] = [
  [
    /^(NOAUTH|WRONGPASS|NOPERM|DENIED|ERR AUTH|ERR invalid password)/,
    'refuses the login. Give the right password, and the same users to all nodes',
  ],
  [
    /certificate|ALTNAME/i,
    'a certificate is refused. Check its names, its authority and its dates, and see --sni and --cacert',
  ],
  [/^it does not answer INFO/, 'is slow, as during a load. Wait, and check again'],
  [/^BUSY/, 'is busy with a script. Wait, or send it SCRIPT KILL'],
];

/** The clauses in which the nodes' own reasons suggest a recovery. */
const RECOVERY_HINT = /, or (for|after) '(slotmesh )?recover'|\. If no such node returns[^.]*/g;

const BLANK_NODE = 'a node with --join and an empty folder';

export function withFittingAdvice(
  findings: readonly Finding[],
  nodes: readonly SurveyedNode[],
): Finding[] {
  return findings.map((finding) => {
    const advice =
      adviceForSecret(finding, nodes) ??
      adviceForStart(finding, nodes) ??
      adviceForRunning(finding, nodes);
    if (advice === null) return { ...finding, advice: adviceForSetup(finding, nodes) };
    return { ...finding, message: finding.message.replace(RECOVERY_HINT, ''), advice };
  });
}

/** Nodes with different secrets look as if the network had cut them apart. */
function adviceForSecret(finding: Finding, nodes: readonly SurveyedNode[]): string | null {
  const { code } = finding;
  const isOfLinks =
    OUTAGES.has(code) ||
    SLOTLESS.has(code) ||
    code === 'REPLICA_NOT_IN_SYNC' ||
    code === 'VIEWS_DIFFER';
  return isOfLinks ? secretAdvice(finding, nodes.filter(isLive)) : null;
}

/** Any repair would found a second cluster. */
function adviceForStart({ code }: Finding, nodes: readonly SurveyedNode[]): string | null {
  const live = nodes.filter(isLive);
  const states = live.filter(hasJoinList).map(({ report }) => report.info.get('join_state'));
  const isAlone = knowNoCluster(live.map(({ report }) => report.view));
  const isNew =
    ownersOf(nodes).length === 0 && states.every((one) => one === 'blank' || one === 'joining');
  if (states.length > 0 && (isAlone || isNew || states.includes('founding'))) {
    const isOfStart = SLOTLESS.has(code) || OUTAGES.has(code) || code === 'VIEWS_DIFFER';
    return isOfStart
      ? `${lostTableAdvice(nodes) ?? 'Start all nodes of --join, and wait: they form the cluster by themselves'}.`
      : null;
  }
  return isAlone && SLOTLESS.has(code) ? ADVICE.noCluster : null;
}

/** For an outage in a shard with a node that runs, but cannot show its data. */
function adviceForRunning(finding: Finding, nodes: readonly SurveyedNode[]): string | null {
  if (!OUTAGES.has(finding.code) && finding.advice !== ADVICE.slotsAtSilentNode) return null;
  const named = nodes.filter(({ id }) => finding.nodes.includes(id));
  const heads = new Set(named.map(({ id, primary }) => primary ?? id));
  const shards = nodes.filter(({ id, primary }) => heads.has(primary ?? id));
  const isSilent = finding.code === 'NODE_UNREACHABLE';
  for (const { name, silence } of isSilent ? named : shards) {
    const refusal = REFUSALS.find(([pattern]) => pattern.test(silence));
    if (refusal !== undefined) return `${name} runs, but ${refusal[1]}.`;
  }
  const busy = shards.filter((node) => isLoading(node) || (isLive(node) && isSyncing(node)));
  if (busy.length === 0 || finding.advice === ADVICE.shardDisk) return null;
  const first = isSilent && !named.some(isLoading) ? 'Start it again, and wait' : 'Wait';
  return `${first} for ${listOf(busy)} to load the data, which can take minutes.`;
}

function adviceForSetup(
  { code, advice, message }: Finding,
  nodes: readonly SurveyedNode[],
): string {
  if (code === 'MEMORY_NEAR_LIMIT' && nodes.some(isSingleShard)) {
    return 'Delete keys, or give all nodes more memory: raise --memory-limit or maxmemory.';
  }
  if (!hasSteward(nodes)) return advice;
  if (code === 'MEMORY_NEAR_LIMIT')
    return "Give it more memory, delete keys, or add a shard with 'scale'.";
  if (advice === ADVICE.nodeSilent && message.includes('another node has its address'))
    return "A blank node there takes its place by itself. Otherwise run 'check' with that address.";
  if (advice === ADVICE.nodeSilent) return `Start it again, or replace it by ${BLANK_NODE}.`;
  const lacksReplica =
    code === 'TOO_FEW_REPLICAS' || (code === 'DURABLE_STALL' && advice.includes('add-node'));
  return lacksReplica ? `Start the missing replica, or ${BLANK_NODE}.` : advice;
}

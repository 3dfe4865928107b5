// The hosts, machines and zones whose loss would take a shard down.

import { sharesMachine } from '@slotmesh/topology/internal';
import { isInSync, PRIMARIES_FOR_FAILOVER } from '../admin/agreement.ts';
import { isDurable, type KnownRecord, recordOf } from '../admin/durable-state.ts';
import { placeOf } from '../admin/places.ts';
import {
  isLive,
  type LiveNode,
  ownersOf,
  replicasMinOf,
  replicasOf,
  type SurveyedNode,
} from '../admin/survey.ts';
import { ADVICE, about } from './advice.ts';
import type { Finding } from './finding.ts';

/** Fewer zones cannot outlast the loss of each, however the nodes are placed. */
const ZONES_MIN = 3;

/** Why a shard would be down, as a clause. */
interface Risk {
  readonly reason: string;
  readonly advice: string;
}

/** A primary with slots, and the nodes that have its data. */
interface Shard {
  readonly primary: LiveNode;
  readonly record: KnownRecord | null;
  readonly copies: readonly LiveNode[];
}

/** Nothing for a cluster on one host, which is meant for tests, and for one whose primaries have findings already. */
export function placeFindings(nodes: readonly SurveyedNode[], withMachines: boolean): Finding[] {
  if (!ownersOf(nodes).every(isLive)) return [];
  const live = nodes.filter(isLive);
  const places = (kind: string, nameOf: (node: LiveNode) => string, countMin: number) => {
    const names = [...new Set(live.map(nameOf))].filter((name) => name !== '');
    if (names.length < countMin) return [];
    return names.map((name) => ({
      title: `${kind} ${name}`,
      lost: live.filter((one) => nameOf(one) === name),
    }));
  };
  const hosts = places('host', ({ host }) => host, 2);
  const isSame = (a: readonly LiveNode[], b: readonly LiveNode[]): boolean =>
    a.length === b.length && a.every((node, i) => node === b[i]);
  // A machine counts also if it has all nodes, because their addresses do not show that.
  const machines = places('machine', (node) => placeOf(node).machine ?? '', 1).filter(
    ({ lost }) => withMachines && !hosts.some((host) => isSame(host.lost, lost)),
  );
  const zones = places('zone', (node) => placeOf(node).zone, ZONES_MIN).filter(({ lost }) =>
    lost.some(({ host }) => host !== lost[0].host),
  );
  const shards = ownersOf(live).map((primary) => shardOf(primary, live));
  return [...hosts, ...machines, ...zones].flatMap(({ title, lost }): Finding[] => {
    const risk = riskOf(lost, live, shards);
    if (risk === null) return [];
    const message = `The loss of ${title} would take ${risk.reason}.`;
    const ids = lost.map(({ id }) => id);
    return [
      {
        code: 'SINGLE_POINT_OF_FAILURE',
        severity: 'warning',
        nodes: ids,
        message,
        advice: risk.advice,
      },
    ];
  });
}

function shardOf(primary: LiveNode, live: readonly LiveNode[]): Shard {
  const record = recordOf(primary);
  const copies = [primary, ...replicasOf(live, primary).filter(isInSync)].filter(
    ({ id }) => record === null || record.members.includes(id),
  );
  return { primary, record, copies };
}

function riskOf(
  lost: readonly LiveNode[],
  live: readonly LiveNode[],
  shards: readonly Shard[],
): Risk | null {
  const owners = ownersOf(live);
  const lostNodes = new Set(lost);
  const left = live.filter((node) => !lostNodes.has(node));
  for (const shard of shards) {
    const risk = shardRisk(shard, lostNodes, left);
    if (risk !== null) return risk;
  }
  const gone = ownersOf(lost);
  if (gone.length * 2 < owners.length) return null;
  if (owners.length >= PRIMARIES_FOR_FAILOVER) {
    const reason = `all shards down: it has ${gone.length} of ${owners.length} primaries`;
    // A failover to a host that has a primary already would only move the risk.
    const isVacant = (node: LiveNode): boolean =>
      !owners.some((one) => sharesMachine(placeOf(one), placeOf(node)));
    const movable = gone.find((primary) => replicasOf(left, primary).some(isVacant)) ?? gone[0];
    return { reason, advice: about(ADVICE.spreadPrimaries, movable.name) };
  }
  if (owners.every(isDurable)) return null;
  return {
    reason: 'all shards down: too few primaries are left for an election',
    advice: ADVICE.tooFewPrimaries,
  };
}

function shardRisk(
  { primary, record, copies }: Shard,
  lost: ReadonlySet<LiveNode>,
  left: readonly LiveNode[],
): Risk | null {
  const survivors = copies.filter((node) => !lost.has(node));
  if (survivors.length === copies.length && survivors.includes(primary)) return null;
  const down = `the shard of ${primary.name} down`;
  const advice = about(ADVICE.spreadReplicas, primary.name);
  const mayLead = (node: LiveNode): boolean =>
    node === primary || node.report.settings?.get('cluster-replica-no-failover') !== 'yes';
  const successor = survivors.find(mayLead);
  if (successor === undefined)
    return { reason: `${down}: no replica elsewhere can take over`, advice };
  if (survivors.length < copies.length && survivors.length - 1 < replicasMinOf(successor)) {
    return { reason: `${down}: fewer replicas than min-replicas-to-write would be left`, advice };
  }
  // A leader needs its keepers only to change the members.
  if (record === null || survivors.length === copies.length) return null;
  const keepers = left.filter(({ id }) => record.keepers.includes(id));
  if (keepers.length * 2 > record.keepers.length) return null;
  return { reason: `${down}: too few of its keepers would be left`, advice: ADVICE.spreadKeepers };
}

// The shards of a surveyed cluster, which of them are down, and why.

import { SlotSet } from '@slotmesh/crc16-slots';
import { entryIn } from '@slotmesh/slot-migration/internal';
import { isDurable, recordOf } from './durable-state.ts';
import { listOf } from './node-names.ts';
import { groupBy, isLive, ownersOf, type SurveyedNode } from './survey.ts';

export interface SurveyedShard {
  readonly primary: SurveyedNode;
  /** With the primary, and with those that do not answer. */
  readonly nodes: readonly SurveyedNode[];
  /** Those of its primary and those of its record, which differ around a move. */
  readonly slots: SlotSet;
}

/** A shard with durable writes counts also while gossip gives it no slots, because its record may. */
export function shardsOf(nodes: readonly SurveyedNode[]): SurveyedShard[] {
  const replicas = groupBy(nodes, ({ primary }) => primary);
  const familyOf = (primary: SurveyedNode) => [primary, ...(replicas.get(primary.id) ?? [])];
  const families = ownersOf(nodes).map(familyOf);
  for (const primary of nodes.filter((node) => node.primary === null && node.slots.count === 0)) {
    const family = familyOf(primary);
    if (!family.some(isDurable)) continue;
    // A former primary may not follow its successor yet.
    const members = family.flatMap((node) => recordOf(node)?.members ?? []);
    const own = families.find((others) => others.some(({ id }) => members.includes(id)));
    if (own === undefined) families.push(family);
    else own.push(...family);
  }
  return families.map((family) => ({
    primary: family[0],
    nodes: family,
    slots: family.reduce((all, node) => all.union(recordOf(node)?.slots ?? all), family[0].slots),
  }));
}

/** No node of the shard answers. */
export function isLost({ nodes }: SurveyedShard): boolean {
  return !nodes.some(isLive);
}

/** Why the shard needs an operator to give it a primary, as a clause; null if it does not. */
export function outageOf({ primary }: SurveyedShard, all: readonly SurveyedNode[]): string | null {
  if (!isLive(primary)) return `its primary ${primary.name} does not answer (${primary.silence})`;
  const record = recordOf(primary);
  if (record?.role === 'outsider')
    return `its primary ${primary.name} may lack acknowledged writes`;
  if (record?.isDown && record.cause === 'disk') {
    return `its primary ${primary.name} cannot write to its disk`;
  }
  if (!hasKeepers(primary, all)) {
    return `most of its keepers do not answer (${listOf(silentKeepers(primary, all)) || 'they are forgotten'})`;
  }
  const isFailed = record?.role !== 'leader' && isCountedAsFailed(primary, all, ['fail']);
  return isFailed ? `its primary ${primary.name} has stepped down, or is cut off` : null;
}

/** Whether the node would refuse writes as a primary, or hold back their replies. */
export function hasFailingDisk(node: SurveyedNode): boolean {
  return (
    recordOf(node)?.cause === 'disk' || node.report?.info.get('aof_last_write_status') === 'err'
  );
}

/** Whether a majority of the keepers that this node knows answers. True without durable writes. */
export function hasKeepers(node: SurveyedNode, all: readonly SurveyedNode[]): boolean {
  const keepers = recordOf(node)?.keepers;
  if (keepers === undefined) return true;
  return all.filter((one) => isLive(one) && keepers.includes(one.id)).length * 2 > keepers.length;
}

export function silentKeepers(node: SurveyedNode, all: readonly SurveyedNode[]): SurveyedNode[] {
  const keepers = recordOf(node)?.keepers ?? [];
  return all.filter((one) => !isLive(one) && keepers.includes(one.id));
}

/** Whether all other nodes that answer and know it have given it one of the flags, and there is such a node. */
export function isCountedAsFailed(
  node: SurveyedNode,
  all: readonly SurveyedNode[],
  flags: readonly string[] = ['fail', 'fail?', 'noaddr'],
): boolean {
  const observers = all.filter(isLive).filter((one) => one !== node);
  const entries = observers.flatMap(({ report }) => entryIn(report.view, node.id) ?? []);
  return entries.length > 0 && entries.every((one) => one.flags.some((f) => flags.includes(f)));
}

/** The slots of no shard that has a running node. */
export function lostSlotsOf(shards: readonly SurveyedShard[]): SlotSet {
  return shards.reduce(
    (rest, one) => (isLost(one) ? rest : rest.difference(one.slots)),
    SlotSet.ALL,
  );
}

/**
 * The members of each record that `observer` keeps for a shard without slots in gossip, and without a running node. Such a record
 * bars its slots to all others, and holds up the other shard of its move.
 */
export function strandedRecords(observer: SurveyedNode, all: readonly SurveyedNode[]): string[][] {
  const running = all
    .filter(isLive)
    .flatMap((node) => [node.id, ...(recordOf(node)?.members ?? [])]);
  const shards = observer.report?.info.get('durable_ownerless_shards')?.split(';') ?? [];
  return shards
    .map((text) => text.split(','))
    .filter((ids) => !ids.some((id) => running.includes(id)));
}

// A node that has lost its folder, or was removed, knows no cluster. That cluster may run on without it. Giving it slots would found
// a second one, in which every key is missing.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import type { ClusterView } from '@slotmesh/slot-migration';
import { ownEntryOf } from '@slotmesh/slot-migration/internal';
import { refuse } from './errors.ts';
import { listOf } from './node-names.ts';
import { isLive, ownersOf, type SurveyedNode } from './survey.ts';

/** The views of all nodes that answer show neither slots nor a second node. */
export function knowNoCluster(views: readonly ClusterView[]): boolean {
  return views.every((view) => isAlone(view) && ownEntryOf(view).slots.count === 0);
}

/** A node that has lost only its nodes.conf claims the slots of its keys, under config epoch 0. */
export function haveLostTable(views: readonly ClusterView[]): boolean {
  return views.every((view) => {
    const { configEpoch, slots } = ownEntryOf(view);
    return isAlone(view) && configEpoch === 0 && slots.count < SLOT_COUNT;
  });
}

function isAlone({ self, nodes }: ClusterView): boolean {
  return nodes.every(({ id, flags }) => id === self || flags.includes('handshake'));
}

export function refuseNoCluster(name: string): never {
  return refuse(
    `${name} is in no cluster, and would found a second one. Give the address of a node that still knows the cluster. For a new cluster, run 'create'`,
  );
}

/** What to do for nodes with `--join` that have keys and know no cluster. Null unless all nodes that answer are alone, and one is such a node. */
export function lostTableAdvice(nodes: readonly SurveyedNode[]): string | null {
  const live = nodes.filter(isLive);
  const lost = live.filter(({ report }) => report.info.get('join_state') === 'adopting');
  if (lost.length === 0 || !knowNoCluster(live.map(({ report }) => report.view))) return null;
  return `A node with keys and without its nodes.conf joins no cluster. Stop ${listOf(lost)}, move the data away, and start with an empty folder. If the cluster then lacks those keys, 'slotmesh import' reads them`;
}

/** A node that has not joined yet would report that there is nothing to do. @throws AdminError */
export function requireJoined(nodes: readonly SurveyedNode[]): void {
  if (ownersOf(nodes).length > 0) return;
  const advice = lostTableAdvice(nodes);
  if (advice !== null) refuse(advice);
  const blank = nodes.filter(({ report }) => report?.info.get('join_state') === 'blank');
  if (blank.length === 0) return;
  refuse(`${blank[0].name} has not joined a cluster yet. Wait, or give the addresses of all nodes`);
}

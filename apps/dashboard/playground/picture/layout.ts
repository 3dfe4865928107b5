// Where the nodes stand in the picture, and what the picture says about each.

import type { SceneNode } from '@slotmesh/playground';
import { SLOT_COUNT, type Tone } from '../../page/model/cluster.ts';

/** Percent of the picture's width and height. */
export interface Point {
  readonly x: number;
  readonly y: number;
}

/** A ring, on which each primary is followed by its replicas. */
export function placeNodes(nodes: readonly SceneNode[]): ReadonlyMap<string, Point> {
  const shardOf = (node: SceneNode): number =>
    nodes.findIndex(({ name }) => name === (node.primary ?? node.name));
  const ring = nodes.toSorted(
    (a, b) => shardOf(a) - shardOf(b) || Number(a.isReplica) - Number(b.isReplica),
  );
  return new Map(
    ring.map(({ name }, i) => {
      const angle = (2 * Math.PI * (i - 0.5)) / ring.length;
      return [name, { x: 50 + 37 * Math.sin(angle), y: 50 - 33 * Math.cos(angle) }];
    }),
  );
}

export function rangesOf({ slots }: SceneNode): [first: number, last: number][] {
  return [...slots.matchAll(/(\d+)(?:-(\d+))?/g)].map(([, first, last = first]) => [
    Math.min(Number(first), SLOT_COUNT - 1),
    Math.min(Number(last), SLOT_COUNT - 1),
  ]);
}

/** The shards in the order of their slots. Of two primaries that claim the same slots, the newer one comes first. */
export function shardsOf(nodes: readonly SceneNode[]) {
  const firstSlot = (node: SceneNode): number => rangesOf(node)[0]?.[0] ?? SLOT_COUNT;
  return nodes
    .filter(({ isReplica }) => !isReplica)
    .sort((a, b) => firstSlot(a) - firstSlot(b) || b.configEpoch - a.configEpoch)
    .map(({ name }) => ({
      primary: name,
      replicas: nodes.filter(({ primary }) => primary === name).map((replica) => replica.name),
      ...{ slots: [], slotCount: 0 },
    }));
}

/** The state of a node's process, and the worst that the others think of it. */
export function troublesOf(
  node: SceneNode,
  nodes: readonly SceneNode[],
): { tone: Tone; text: string }[] {
  const count = (flag: 'failed' | 'suspected'): number =>
    nodes.filter((other) => other.process === 'up' && other[flag].includes(node.name)).length;
  const troubles: [isSo: boolean, tone: Tone, text: string][] = [
    [node.process !== 'up', 'muted', node.process],
    [count('suspected') > 0 && count('failed') === 0, 'warning', `PFAIL ×${count('suspected')}`],
    [count('failed') > 0, 'failure', `FAIL ×${count('failed')}`],
  ];
  return troubles.filter(([isSo]) => isSo).map(([, tone, text]) => ({ tone, text }));
}

/** Whether the node answers commands with CLUSTERDOWN. */
export function isRefusing(node: SceneNode): boolean {
  return node.process === 'up' && !node.isClusterOk;
}

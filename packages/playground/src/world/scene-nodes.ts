// Reads the picture of the nodes from their own tables.

import type { NodeIndex } from '@slotmesh/topology';
import type { SceneNode } from '../scene.ts';
import type { World } from './world.ts';

/** A node that is down has no table, so it keeps the role and the slots that it had in `before`. */
export function sceneNodes({ nodes, wires }: World, before: readonly SceneNode[]): SceneNode[] {
  return nodes.map((node, i) => {
    const base: SceneNode = {
      ...{ isReplica: false, primary: null, slots: '', configEpoch: 0 },
      ...(before[i] as SceneNode | undefined),
      name: node.name,
      address: `${node.address}:${node.port}`,
      process: node.isAnswering ? 'up' : node.isRunning ? 'paused' : 'down',
      isClusterOk: false,
      suspected: [],
      failed: [],
      keys: node.keyCount,
      cutFrom: nodes.map(({ name }) => name).filter((name) => wires.cutOf(node.name, name)),
    };
    const topology = node.cluster?.topology;
    if (topology === undefined) return base;
    const { self } = topology;
    const namesOf = (test: (row: NodeIndex) => boolean): string[] =>
      [...topology.nodes()]
        .filter(test)
        .flatMap((row) => nodes.find(({ id }) => id === topology.idOf(row))?.name ?? []);
    return {
      ...base,
      isReplica: topology.isReplica(self),
      primary: namesOf((row) => row === topology.primaryOf(self))[0] ?? null,
      slots: topology.slotsOf(self).toString(),
      configEpoch: topology.configEpochOf(self),
      isClusterOk: topology.clusterState === 'ok',
      suspected: namesOf((row) => topology.isPfail(row)),
      failed: namesOf((row) => topology.isFail(row)),
    };
  });
}

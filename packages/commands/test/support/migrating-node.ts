// The two nodes of an atomic migration of the slot of `key`.

import { keySlot, SlotSet } from '@slotmesh/crc16-slots';
import type { ServedCommands } from '../../src/engine/processor.ts';
import { testCluster } from './cluster-node.ts';
import type { TestNode } from './test-node.ts';
import type { TestReplication } from './test-replication.ts';

export const SOURCE_ID: string = 'f'.repeat(40);
const SLOT = keySlot('key');

/** A node that has all other slots. It has that of `key` if `owner` is `self`. */
export function serving(
  owner: 'self' | 'source',
  replication?: TestReplication,
  commands?: ServedCommands,
): TestNode {
  const cluster = testCluster({
    debug: 'yes',
    ...(replication && { replication }),
    ...(commands && { commands }),
  });
  const { topology } = cluster;
  const source = topology.addNode({
    id: SOURCE_ID,
    address: { host: '10.0.0.2', port: 7001, altPort: 0, busPort: 17_001 },
    createdMs: 0,
    labels: topology.labelsOf(topology.self),
  });
  topology.assignSlots(SlotSet.ALL, topology.self);
  if (owner === 'source') topology.assignSlots(SlotSet.of(SLOT), source);
  cluster.settle(3000);
  cluster.settle(3000);
  topology.clusterState = 'ok';
  return cluster.node;
}

// What must hold in a run with `--join`, judged from outside the nodes.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import { replicasOf } from '../durable-writes/shards.ts';
import { firstFault, InvariantError, type Verdict } from '../invariants/invariant.ts';
import { isVoter, knows, ownSlots } from '../tables.ts';
import type { ClusterWorld } from '../world/cluster-world.ts';
import { fieldOf, passesProbe, podsOf } from './pods.ts';

export const JOIN_RULES: Readonly<Record<string, string>> = {
  F1: 'The pods of one list found one cluster, once',
  F2: 'No node knows a node of another cluster',
  F3: 'A pod that has started blank passes its probe only with the data, or as a spare or retired node',
  F4: 'No last copy is dropped: keys that all nodes of their shard have had are there in the end',
  F5: 'With `--durable` every shard has the mode, and all that clients receive is linearizable',
  F6: 'After the faults the cluster reaches its wanted shape by itself, and lists no dead node',
};

export function demand(rule: string, verdict: Verdict | false): void {
  if (verdict) throw new InvariantError(rule, -1, verdict);
}

/** F2. */
export function merger(world: ClusterWorld): Verdict {
  return firstFault(world.strangers, (stranger) => {
    const node = podsOf(world).all.find((one) => knows(one, stranger) || knows(stranger, one));
    return node !== undefined && `${node.index} and ${stranger.index} have met`;
  });
}

/** F6. */
export function gapToShape(world: ClusterWorld): Verdict {
  const { active, record } = podsOf(world);
  const waits = active
    .filter((node) => fieldOf(node, 'join_waits_for') !== '')
    .map((node) => `${node.index} waits for ${fieldOf(node, 'join_waits_for')}`);
  if (waits.length > 0) return waits.join('; ');
  if (record === null || record.needsBalance || record.leaving.length > 0) return 'work is left';
  const primaries = active.filter(isVoter);
  const slotCount = primaries.reduce((sum, node) => sum + ownSlots(node).count, 0);
  if (primaries.length !== record.shards || slotCount !== SLOT_COUNT) {
    return `${primaries.length} of ${record.shards} shards have ${slotCount} slots`;
  }
  return firstFault(active, (node) => {
    const { index, topology, server } = node;
    if (!passesProbe(node)) return `${index} is not ready: ${server.notReadyReason}`;
    if (topology.size !== active.length) return `${index} lists ${topology.size} nodes`;
    if (!isVoter(node)) return null;
    const { length } = replicasOf({ nodes: active }, node);
    return length !== record.replicas && `${index} has ${length} replicas`;
  });
}

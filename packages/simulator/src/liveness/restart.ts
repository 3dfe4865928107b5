// Q8. A cluster at rest whose processes are all killed at once, or whose machines lose their power, returns to the same state.

import { toTopology } from '@slotmesh/nodes-conf';
import { NO_NODE, type NodeIndex, StatusBit, type Topology } from '@slotmesh/topology';
import type { Verdict } from '../invariants/invariant.ts';
import { firstFault } from '../invariants/invariant.ts';
import type { SimNode } from '../world/contract.ts';

/** `cluster`: the members, their roles, slots and config epochs, which are saved at once. `all`: everything that a restart keeps. `agreed`: all but the config epochs of other nodes without slots. */
type Scope = 'cluster' | 'all' | 'agreed';

/** The facts of a table that a restart must not change, one a line, sorted. */
export function stateOf(topology: Topology, scope: Scope = 'all'): string {
  const { currentEpoch, lastVoteEpoch, self } = topology;
  const rows = [...topology.nodes()]
    // Handshakes are not saved.
    .filter((node) => !topology.hasStatus(node, StatusBit.handshake))
    .map((node) => rowOf(topology, node, scope))
    .sort();
  if (scope === 'cluster') return rows.join('\n');
  const own = `${topology.idOf(self)} in epoch ${currentEpoch}, voted in ${lastVoteEpoch}`;
  return [own, ...rows].join('\n');
}

function rowOf(topology: Topology, node: NodeIndex, scope: Scope): string {
  const { host, port, busPort } = topology.addressOf(node);
  const primary = topology.primaryOf(node);
  const name = topology.idOf(node) + (scope !== 'cluster' ? ` at ${host}:${port}@${busPort}` : '');
  if (!topology.isReplica(node)) {
    if (scope === 'agreed' && node !== topology.self && !topology.isVoter(node)) return name;
    return `${name} config epoch ${topology.configEpochOf(node)}, slots ${topology.slotsOf(node)}`;
  }
  if (scope === 'cluster') return `${name} is a replica`;
  return `${name} follows ${primary === NO_NODE ? 'nobody' : topology.idOf(primary)}`;
}

/** The first table that is not on its disk. */
export function unsavedTable(nodes: readonly SimNode[], scope: Scope): Verdict {
  return firstFault(nodes, ({ index, saved, saveError, topology }) => {
    if (saved === null) return `node ${index} has saved nothing`;
    const onDisk = stateOf(toTopology(saved, { nowMs: 0 }), scope);
    const fault = saveError ?? changed(stateOf(topology, scope), onDisk);
    return fault && `node ${index} has not saved its table: ${fault}`;
  });
}

/** The first fact that has changed. */
export function changed(before: string, after: string): Verdict {
  if (before === after) return null;
  const lines = after.split('\n');
  const other = before.split('\n').find((line) => !lines.includes(line));
  return other === undefined ? 'there is more than there was' : `gone is '${other}'`;
}

/** A primary with replicas and without data steps down after a restart, so its state does change. */
export function hasNothing({ topology, data, replication }: SimNode): boolean {
  const { self } = topology;
  if (!topology.isVoter(self) || topology.replicasOf(self).length === 0) return false;
  return data.size === 0 && replication.offset === 0;
}

/** Whether the node has keys of orphaned slots. A node that starts takes over such slots, so its state changes. */
export function hasOrphanedKeys({ topology, data }: SimNode): boolean {
  return [...data.slots()].some((slot) => topology.ownerOf(slot) === NO_NODE);
}

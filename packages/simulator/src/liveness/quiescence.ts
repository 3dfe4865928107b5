// Q1 to Q4 and Q7. In a cluster that is left alone, all tables agree. Each verdict starts with the id of the rule.
//
// Q4 demands one link in each direction between every two nodes. It is fully checked for voters with a lease, which ping each
// other all the time. Other links may be unused for long, because gossip updates the PONG times (as in redis-server). A node only
// notices by the next message whose inbound link it has, or that a link is dead. So there may be fewer of these links than the
// tables say, but never two from one node to another.

import { NO_LINK, NO_NODE, type NodeIndex, StatusBit, type Topology } from '@slotmesh/topology';
import type { Verdict } from '../invariants/invariant.ts';
import { firstFault } from '../invariants/invariant.ts';
import { idAt, isPrimary, isSamePlace, openLinks, ownSlots } from '../tables.ts';
import type { Connection, SimNode, World } from '../world/contract.ts';

type Parts = Pick<World, 'nodes' | 'network'>;

/** Why these nodes do not agree yet. They must be all nodes of the cluster. Open slots (Q7) come last: an operator has to close them. */
export function disagreement({ nodes, network }: Parts): Verdict {
  const [first] = nodes;
  const inQ4 = (node: SimNode): Verdict => {
    const verdict = suspicion(node, nodes);
    return verdict && `Q4: node ${node.index}: ${verdict}`;
  };
  const inQ1 = ({ index, topology }: SimNode): Verdict =>
    difference(first.topology, topology)?.replace(' ', ` nodes ${first.index} and ${index} `) ??
    null;
  const empty = nodes.find(({ core }) => core.hasSteppedDown);
  if (empty) return `Q4: node ${empty.index} has no data, and no replica has replaced it`;
  return (
    firstFault(nodes, inQ4) ??
    firstFault(nodes, inQ1) ??
    epochCollision(nodes) ??
    votesInUse(nodes) ??
    linkFault(nodes, openLinks({ network })) ??
    openSlot(nodes)
  );
}

/** Q4: the table lists exactly the nodes of the cluster, at the right addresses, linked, and none of them as failing. */
function suspicion({ topology, index: self }: SimNode, nodes: readonly SimNode[]): Verdict {
  for (const other of nodes) {
    if (other.index === self) continue;
    const node = topology.find(other.id);
    if (node === NO_NODE) return `does not know node ${other.index}`;
    const fault = faultOf(topology, node);
    if (fault !== null) return `node ${other.index} ${fault}`;
    const address = topology.addressOf(node);
    if (!isSamePlace(address, other.place)) {
      return `believes node ${other.index} at ${address.host}:${address.port}`;
    }
  }
  const known = topology.size - vainHandshakes(topology, nodes);
  return known === nodes.length ? null : `knows ${known} nodes, and there are ${nodes.length}`;
}

/**
 * Handshakes with addresses that no node has: a node that has moved looks for a second process with its id at its former
 * address. They end (A16), and change nothing until then.
 */
function vainHandshakes(topology: Topology, nodes: readonly SimNode[]): number {
  return [...topology.nodes()].filter((row) => {
    if (!topology.hasStatus(row, StatusBit.handshake)) return false;
    const address = topology.addressOf(row);
    return !nodes.some(
      ({ place, topology: own }) =>
        isSamePlace(place, address) && own.addressOf(own.self).busPort === address.busPort,
    );
  }).length;
}

function faultOf(topology: Topology, node: NodeIndex): Verdict {
  if (topology.isPfail(node)) return 'is pfail';
  if (topology.isFail(node)) return 'is fail';
  if (topology.hasStatus(node, StatusBit.handshake)) return 'is in handshake';
  if (topology.hasStatus(node, StatusBit.noAddress)) return 'has no address';
  if (topology.outboundLink(node) === NO_LINK) return 'is not linked';
  return null;
}

/**
 * Q1 and Q3: roles, slots, config epochs and the current epoch. Handshakes are skipped: their rows have random ids, and
 * {@link suspicion} has checked them.
 */
function difference(a: Topology, b: Topology): Verdict {
  if (a === b) return null;
  if (a.currentEpoch !== b.currentEpoch) {
    return `Q3: are in the epochs ${a.currentEpoch} and ${b.currentEpoch}`;
  }
  for (const here of a.nodes()) {
    if (a.hasStatus(here, StatusBit.handshake)) continue;
    const name = a.idOf(here);
    const there = b.find(name);
    if (there === NO_NODE) return `Q1: know different nodes, one of them ${name}`;
    if (a.isReplica(here) !== b.isReplica(there)) return `Q1: differ in the role of ${name}`;
    if (!a.slotsOf(here).equals(b.slotsOf(there))) return `Q1: differ in the slots of ${name}`;
    if (idAt(a, a.primaryOf(here)) !== idAt(b, b.primaryOf(there)))
      return `Q1: differ in the primary of ${name}`;
    const epochs = [a.configEpochOf(here), b.configEpochOf(there)];
    // For a former replica without slots, some nodes may still have the epoch of its former primary.
    if (a.isVoter(here) && epochs[0] !== epochs[1]) {
      return `Q1: have the config epochs ${epochs.join(' and ')} for ${name}`;
    }
  }
  if (a.clusterState === b.clusterState) return null;
  return `Q1: call the cluster ${a.clusterState} and ${b.clusterState}`;
}

/** Q2. */
function epochCollision(nodes: readonly SimNode[]): Verdict {
  const owners = new Map<number, number>();
  for (const node of nodes) {
    const epoch = node.topology.configEpochOf(node.topology.self);
    // Primaries without slots may all have epoch 0, which means none.
    if (!isPrimary(node) || (epoch === 0 && ownSlots(node).count === 0)) continue;
    const other = owners.get(epoch);
    if (other !== undefined) {
      return `Q2: nodes ${other} and ${node.index} both have config epoch ${epoch}`;
    }
    owners.set(epoch, node.index);
  }
  return null;
}

/** Q3: a primary that was voted against, and not replaced, has to take a new config epoch. */
function votesInUse(nodes: readonly SimNode[]): Verdict {
  const voters = nodes.filter(hasLease);
  return firstFault(voters, (node) => {
    const voter = voters.find(({ topology }) => {
      const row = topology.find(node.id);
      return row !== topology.self && topology.configEpochOf(row) < topology.votedEpoch(row);
    });
    if (voter === undefined) return null;
    return `Q3: node ${voter.index} has voted against node ${node.index}, which has not got over it`;
  });
}

/** Q7. A replica learns from its stream that a slot is closed, so it is checked when it has one. Q5 demands that. */
function openSlot(nodes: readonly SimNode[]): Verdict {
  return firstFault(nodes, ({ topology, index, replication }) => {
    if (!replication.isPrimary && !replication.isLinkUp) return null;
    const [slot] = [...topology.migratingSlots.keys(), ...topology.importingSlots.keys()];
    return slot !== undefined && `Q7: slot ${slot} is still open at node ${index}`;
  });
}

/** Q4: at most one link from one node to another, and exactly one between voters with a lease. */
function linkFault(nodes: readonly SimNode[], connections: readonly Connection[]): Verdict {
  const opened = new Map<SimNode, Set<SimNode>>(nodes.map((node) => [node, new Set()]));
  for (const { from, to } of connections) {
    // A candidate for a member's address can be the node's own. That probe has to end first.
    if (from === to) return `Q4: node ${from.index} has a link to itself`;
    const those = opened.get(from);
    if (those?.has(to)) return `Q4: node ${from.index} has two links to node ${to.index}`;
    those?.add(to);
  }
  const voters = nodes.filter(hasLease);
  for (const from of voters) {
    for (const to of voters.filter((node) => node !== from)) {
      if (!opened.get(from)?.has(to)) {
        return `Q4: node ${from.index} has no open link to node ${to.index}`;
      }
      if (to.topology.inboundLink(to.topology.find(from.id)) === NO_LINK) {
        return `Q4: node ${to.index} does not know which link comes from node ${from.index}`;
      }
    }
  }
  return null;
}

function hasLease({ core, topology }: SimNode): boolean {
  return core.options.lease && topology.isVoter(topology.self);
}

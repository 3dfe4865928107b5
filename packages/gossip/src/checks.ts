// Checks and descriptions of the tables, for tests, logs and the simulator.

import { assert } from '@slotmesh/machine';
import { NO_LINK, NO_NODE, StatusBit } from '@slotmesh/topology';
import { candidateOn } from './addresses/candidates.ts';
import type { GossipContext } from './state/context.ts';
import { isInbound } from './state/link-table.ts';

/** Throws an AssertionError if the table, the links and the handshakes contradict each other. */
export function checkTables(context: GossipContext): void {
  const { topology, links, handshakes } = context;
  let inHandshake = 0;
  for (const node of topology.nodes()) {
    const name = topology.idOf(node);
    const outbound = topology.outboundLink(node);
    const inbound = topology.inboundLink(node);
    assert(
      outbound === NO_LINK || (links.nodeOf(outbound) === node && !isInbound(outbound)),
      `${name}: its outbound link leads elsewhere`,
    );
    assert(
      inbound === NO_LINK || (links.nodeOf(inbound) === node && isInbound(inbound)),
      `${name}: its inbound link comes from elsewhere`,
    );
    assert(
      topology.configEpochOf(node) <= topology.currentEpoch,
      `${name}: a config epoch above the current epoch`,
    );
    if (topology.hasStatus(node, StatusBit.handshake)) {
      inHandshake++;
      assert(topology.slotsOf(node).count === 0, `${name}: slots before it is known`);
    }
  }
  assert(inHandshake === handshakes, `${inHandshake} rows in handshake, ${handshakes} counted`);
  assert(topology.lastVoteEpoch <= topology.currentEpoch, 'a vote above the current epoch');
  for (const link of links.ids()) {
    const node = links.nodeOf(link);
    if (node === NO_NODE) {
      assert(
        isInbound(link) || candidateOn(context, link) !== undefined,
        `link ${link} has no node`,
      );
      continue;
    }
    const known = isInbound(link) ? topology.inboundLink(node) : topology.outboundLink(node);
    assert(known === link, `link ${link} is not the link of its node`);
  }
}

/** One line about this node's view of the cluster. */
export function describeView({ topology, handshakes }: GossipContext): string {
  const { self } = topology;
  let pfail = 0;
  let fail = 0;
  let linked = 0;
  for (const node of topology.nodes()) {
    if (topology.isPfail(node)) pfail++;
    if (topology.isFail(node)) fail++;
    if (topology.isLinked(node)) linked++;
  }
  return [
    topology.idOf(self).slice(0, 8),
    topology.isReplica(self) ? 'replica' : 'primary',
    `epoch=${topology.configEpochOf(self)}/${topology.currentEpoch}`,
    `slots=${topology.slotsOf(self).count}/${topology.assignedSlotCount}`,
    `nodes=${topology.size}`,
    `handshakes=${handshakes}`,
    `links=${linked}`,
    `pfail=${pfail}`,
    `fail=${fail}`,
    `state=${topology.clusterState}`,
  ].join(' ');
}

// The address and the names that this node announces: from the configuration, or else learned from
// links.

import { NO_LABELS, type NodeAddress, StatusBit } from '@slotmesh/topology';
import { sameLabels } from '../messages/extensions.ts';
import type { GossipContext } from '../state/context.ts';
import type { GossipOptions } from '../state/contract.ts';
import { sameAddress } from './address.ts';

/**
 * Keeps this node's row in the table in line with the configuration, which may change at any time.
 */
export class Announcer {
  /** Where the node listens. The default for what the configuration does not set. */
  readonly #listening: NodeAddress;
  #applied: GossipOptions | null = null;

  constructor(listening: NodeAddress) {
    this.#listening = listening;
  }

  apply(context: GossipContext): void {
    const { options, topology, dirty } = context;
    const former = this.#applied?.announce.host ?? '';
    this.#applied = options;
    const { announce } = options;
    const { self } = topology;
    topology.setStatus(self, StatusBit.noFailover, options.replicaNoFailover);
    const own = topology.addressOf(self);
    const listening = this.#listening;
    // `cluster-announce-ip` was removed. The host is learned again from the next link that a member
    // opens.
    const isGivenUp = announce.host === '' && former !== '';
    if (isGivenUp) context.isOwnHostConfirmed = false;
    const address: NodeAddress = {
      host: announce.host !== '' ? announce.host : isGivenUp ? '' : own.host,
      port: announce.port === 0 ? listening.port : announce.port,
      altPort: announce.altPort === 0 ? listening.altPort : announce.altPort,
      busPort: announce.busPort === 0 ? listening.busPort : announce.busPort,
    };
    const { hostname, nodename, forClients } = announce;
    const labels = { ...NO_LABELS, ...forClients, hostname, nodename };
    const isSame = sameLabels(labels, topology.labelsOf(self));
    const isMoved = !sameAddress(own, address);
    if (isSame && !isMoved) return;
    dirty.needsAnswers ||= isMoved;
    topology.setAddress(self, address);
    topology.setLabels(self, labels);
    dirty.save = true;
    dirty.broadcast = true;
  }
}

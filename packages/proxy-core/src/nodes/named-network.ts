// Gives each connection the hostname that its node announces, which TLS sends (SNI).
//
// The slot table has the hostnames of its nodes. A redirection has none, and ASK can name a node that has no slot yet. Such a
// hostname comes from the list of all members.

import type { NodeAddress } from '@slotmesh/router';
import type { Connection, ConnectionHandler, HostNetwork } from '../runtime/host.ts';
import { addressOf, type Member } from './members.ts';

export class NamedNetwork implements HostNetwork {
  readonly isTls: boolean;
  readonly #network: HostNetwork;
  #hostnames: ReadonlyMap<string, string> = new Map();

  constructor(network: HostNetwork) {
    this.isTls = network.isTls ?? false;
    this.#network = network;
  }

  learn(members: readonly Member[]): void {
    this.#hostnames = new Map(members.map((member) => [addressOf(member), member.hostname]));
  }

  connect(node: NodeAddress, handler: ConnectionHandler): Connection {
    const { host, port } = node;
    const hostname = node.hostname || this.#hostnames.get(addressOf(node));
    return this.#network.connect({ host, port, ...(hostname && { hostname }) }, handler);
  }
}

// Which of its two client ports a node uses for what. In the cluster's table the first port of an address is the TLS port with
// `tls-cluster`, and the plain one without it.

import { clientPort, type NodeAddress } from '@slotmesh/topology';
import type { Config } from '../config/config.ts';
import type { Service } from '../runtime/host.ts';

/** The first port of this node, on which it listens. */
export function firstPort(config: Config): number {
  return config.number(config.isOn('tls-cluster') ? 'tls-port' : 'port');
}

/** Both ports, as other nodes and clients reach them. */
export function announcedPorts(config: Config): Pick<NodeAddress, 'port' | 'altPort'> {
  const plain = config.number('cluster-announce-port') || config.number('port');
  const tls = config.number('cluster-announce-tls-port') || config.number('tls-port');
  return config.isOn('tls-cluster') ? { port: tls, altPort: plain } : { port: plain, altPort: tls };
}

/** Where replication and atomic migration reach a member. */
export function replicationPort(config: Config, address: NodeAddress): number {
  const tlsClient = config.isOn('tls-replication');
  return clientPort(address, { tlsClient, tlsCluster: config.isOn('tls-cluster') });
}

/** The port that a replica reports to its primary. */
export function replicaPort(config: Config): number {
  const tls = config.isOn('tls-replication') ? config.number('tls-port') : 0;
  return config.number('replica-announce-port') || tls || config.number('port');
}

/** A service whose port an earlier one has. It would take that one's place, and may lack its protection. */
export function repeatedPort(services: readonly Service[]): Service | undefined {
  return services.find(({ port }, i) => services.findIndex((one) => one.port === port) < i);
}

/** Why the nodes of a cluster could not reach each other with these directives; null if they can. */
export function clusterPortsProblem(config: Config): string | null {
  const switches = ['tls-cluster', 'tls-replication'] as const;
  if (config.number('tls-port') === 0) {
    const name = switches.find((one) => config.isOn(one));
    return name === undefined ? null : `${name} yes needs tls-port in a cluster`;
  }
  const name = config.number('port') === 0 ? switches.find((one) => !config.isOn(one)) : undefined;
  return name === undefined ? null : `port 0 needs ${name} yes in a cluster`;
}

// The address and the port under which a client should reach a node. CLUSTER SLOTS, CLUSTER SHARDS,
// CLUSTER NODES and redirections have to agree. The rules are those of
// `cluster-preferred-endpoint-type` in Redis 7.0.

import { type OptionRules, option, readOptions } from '@slotmesh/machine/internal';
import type { NodeAddress, NodeIndex } from '../node.ts';
import type { Topology } from '../topology.ts';

/** cluster-preferred-endpoint-type. Redis and Valkey lack `auto`, which chooses for each node. */
export type EndpointType = 'ip' | 'hostname' | 'unknown-endpoint' | 'auto';

/**
 * Settings of the node and properties of the client that a view depends on. The defaults are those
 * of a plain server.
 */
export interface ViewOptions {
  /** Default: `ip`. */
  readonly endpointType?: EndpointType;
  /** The client is connected by TLS, so it needs TLS ports. */
  readonly tlsClient?: boolean;
  /** The client is connected by IPv6, so it gets the IPv6 addresses that nodes announce for clients. */
  readonly ipv6Client?: boolean;
  /** The client is another node, so it gets the addresses that nodes use among themselves. */
  readonly nodeClient?: boolean;
  /** tls-cluster: {@link NodeAddress.port} is the TLS port. */
  readonly tlsCluster?: boolean;
  /** This node's replication offset in bytes. Default: the one in the table. */
  readonly selfOffset?: number;
  /** Primaries that may have an unknown successor, each with the node that CLUSTER SLOTS names first. It names their failed replicas too. */
  readonly doubted?: ReadonlyMap<NodeIndex, NodeIndex>;
}

const ENDPOINT_TYPES: readonly EndpointType[] = ['ip', 'hostname', 'unknown-endpoint', 'auto'];
const RULES: OptionRules<ViewOptions> = {
  endpointType: option.oneOf(ENDPOINT_TYPES),
  tlsClient: option.flag,
  ipv6Client: option.flag,
  nodeClient: option.flag,
  tlsCluster: option.flag,
  selfOffset: option.number,
  doubted: option.object,
};

/** Each whole view calls this once. The functions for one node do not, because they run per redirection. @throws TypeError */
export function readViewOptions(options: ViewOptions): ViewOptions {
  return readOptions(RULES, options);
}

/**
 * The address of a node as this client should see it. The host and the ports that the node announces
 * for clients replace those that other nodes use.
 */
export function clientAddress(
  topology: Topology,
  node: NodeIndex,
  options: ViewOptions = {},
): NodeAddress {
  if (options.nodeClient) return topology.addressOf(node);
  const { host, port, altPort, busPort } = topology.addressOf(node);
  const { clientIpv4, clientIpv6, clientPort, clientTlsPort } = topology.labelsOf(node);
  const { ipv6Client, tlsCluster } = options;
  return {
    host: (ipv6Client ? clientIpv6 : clientIpv4) || host,
    // 0: the node has no such port.
    port: port && ((tlsCluster ? clientTlsPort : clientPort) || port),
    altPort: altPort && ((tlsCluster ? clientPort : clientTlsPort) || altPort),
    busPort,
  };
}

/** How this client is told of a node. `auto` takes the host name, unless the node has none or announces an address for clients. */
export function endpointTypeOf(
  topology: Topology,
  node: NodeIndex,
  { endpointType = 'ip', ipv6Client }: ViewOptions,
): Exclude<EndpointType, 'auto'> {
  if (endpointType !== 'auto') return endpointType;
  const { hostname, clientIpv4, clientIpv6 } = topology.labelsOf(node);
  return hostname === '' || (ipv6Client ? clientIpv6 : clientIpv4) ? 'ip' : 'hostname';
}

/**
 * The node's IP address or hostname. `?` if hostnames are preferred and the node announces none. ''
 * for `unknown-endpoint`: the client uses the host that it is connected to.
 */
export function preferredEndpoint(
  topology: Topology,
  node: NodeIndex,
  options: ViewOptions = {},
): string {
  switch (endpointTypeOf(topology, node, options)) {
    case 'ip':
      return clientAddress(topology, node, options).host;
    case 'hostname':
      return topology.labelsOf(node).hostname || '?';
    case 'unknown-endpoint':
      return '';
    default:
      throw new TypeError(`endpointType must be one of ${ENDPOINT_TYPES.join(', ')}`);
  }
}

/**
 * The port for this client's kind of connection, or the other one if the node announces only that.
 */
export function clientPort(address: NodeAddress, options: ViewOptions = {}): number {
  const { tlsClient = false, tlsCluster = false } = options;
  return tlsClient === tlsCluster ? address.port : address.altPort || address.port;
}

/** Both client ports; 0 = none or unknown. */
export function clientPorts(
  address: NodeAddress,
  options: ViewOptions = {},
): { readonly tcp: number; readonly tls: number } {
  return options.tlsCluster
    ? { tcp: address.altPort, tls: address.port }
    : { tcp: address.port, tls: address.altPort };
}

/**
 * The table has the offsets that other nodes last announced. This node's own one is known to the
 * caller.
 */
export function shownOffset(topology: Topology, node: NodeIndex, options: ViewOptions): number {
  const own = node === topology.self ? options.selfOffset : undefined;
  return own ?? topology.offsetOf(node);
}

// How the table refers to nodes.

/**
 * A node inside one {@link Topology}: a small number that is reused after the node was removed. The
 * 40-character node ids are only used at the edges.
 */
export type NodeIndex = number & { readonly brand: 'NodeIndex' };

/** No such node. */
export const NO_NODE = -1 as NodeIndex;

/** A connection of the cluster bus, numbered by the owner of the sockets. */
export type LinkId = number & { readonly brand: 'LinkId' };

/** No link. */
export const NO_LINK = -1 as LinkId;

/** Where a node listens. Immutable: a thousand tables that agree share one object. */
export interface NodeAddress {
  /** An IPv4 or IPv6 address as text; '' = unknown. */
  readonly host: string;
  /** The client port: the TLS port with tls-cluster, otherwise the TCP port. */
  readonly port: number;
  /** The other client port, 0 = none. */
  readonly altPort: number;
  readonly busPort: number;
}

/** What a node announces besides its address; '' and 0 = nothing. Immutable and shared. */
export interface NodeLabels {
  readonly hostname: string;
  readonly nodename: string;
  readonly clientIpv4: string;
  readonly clientIpv6: string;
  readonly clientPort: number;
  readonly clientTlsPort: number;
  readonly availabilityZone: string;
  /** `cluster-announce-machine`. Missing if the node announces none. */
  readonly machine?: string;
}

/** The labels of a node that announces none. */
export const NO_LABELS: NodeLabels = {
  hostname: '',
  nodename: '',
  clientIpv4: '',
  clientIpv6: '',
  clientPort: 0,
  clientTlsPort: 0,
  availabilityZone: '',
};

/** A node to be added to the table. Times are Unix milliseconds. */
export interface NewNode {
  /** 40 characters of a-z and 0-9. */
  readonly id: string;
  readonly address: NodeAddress;
  readonly createdMs: number;
  readonly labels?: NodeLabels;
  /** 40 characters; '' = unknown. */
  readonly shardId?: string;
  readonly configEpoch?: number;
  readonly handshake?: boolean;
}

/** Plain JavaScript may pass anything. @throws TypeError */
export function checkNewNode(entry: NewNode): void {
  if (typeof entry?.id === 'string' && typeof entry.address?.host === 'string') return;
  throw new TypeError('a node must be a NewNode, with a string as its id and an address');
}

/** The election of a node that has just replaced its primary. */
export interface Succession {
  readonly predecessor: NodeIndex;
  /** When the election was won. */
  readonly sinceMs: number;
}

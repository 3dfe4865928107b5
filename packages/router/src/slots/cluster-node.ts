// Hot path: per command. A node to which commands are sent.

import type { NodeAddress } from './cluster-view.ts';

/** How much a new measurement counts, as in the round-trip time of TCP (RFC 6298). */
const NEW_SHARE = 1 / 8;

/**
 * A node of a {@link SlotTable}. There is one object per address for as long as the table knows the node, so connections can
 * be found by it.
 */
export class ClusterNode implements NodeAddress {
  readonly host: string;
  readonly port: number;
  /** The announced hostname, which a TLS certificate may contain. Empty if there is none. */
  hostname = '';
  /** Its `availability-zone`. Empty if it announces none. */
  zone = '';
  /** Set this to false while the node cannot be reached. Reads are then sent to other nodes of the shard. */
  isReachable = true;
  /** Smoothed round-trip time in milliseconds. 0 before the first measurement. */
  latencyMs = 0;
  #id = '';

  constructor(host: string, port: number) {
    this.host = host;
    this.port = port;
  }

  /** Notes the id that a view gives for this address. @internal */
  identify(id: string): void {
    this.#id = id;
  }

  /** A node can get another address in the table, for example when it has learned its own. @internal */
  isSameAs(other: ClusterNode): boolean {
    return other === this || (this.#id !== '' && this.#id === other.#id);
  }

  /** Adds a measurement, for example the time of a PING. Needed for reads from the nearest node. */
  measured(latencyMs: number): void {
    if (this.latencyMs === 0) this.latencyMs = latencyMs;
    else this.latencyMs += (latencyMs - this.latencyMs) * NEW_SHARE;
  }
}

// Hot path: per command. The connections to the nodes that clients of one protocol share.

import type { ClusterNode } from '@slotmesh/router';
import type { GreetingSource } from './greeting.ts';
import { type LinkHost, NodeLink } from './node-link.ts';

/** A few connections per node, opened when they are needed. */
export class SharedLinks {
  readonly #host: LinkHost;
  readonly #source: GreetingSource;
  readonly #linksPerNode: number;
  readonly #byNode: Map<ClusterNode, NodeLink[]> = new Map();

  constructor(host: LinkHost, source: GreetingSource, linksPerNode: number) {
    this.#host = host;
    this.#source = source;
    this.#linksPerNode = linksPerNode;
  }

  linkTo(node: ClusterNode, seat: number): NodeLink {
    let links = this.#byNode.get(node);
    if (links === undefined) {
      links = [];
      this.#byNode.set(node, links);
    }
    const index = seat % this.#linksPerNode;
    let link = links[index];
    if (link === undefined || !link.isOpen) {
      const observer = this.#host.metrics.observerFor(node);
      link = new NodeLink(this.#host, node, this.#source.greeting, observer);
      links[index] = link;
    }
    return link;
  }

  /** All open connections. */
  *[Symbol.iterator](): Generator<NodeLink> {
    for (const links of this.#byNode.values()) {
      for (const link of links) if (link?.isOpen) yield link;
    }
  }

  /** Closes all connections. */
  close(): void {
    // When a command is lost, the router may send the next one, on a new connection.
    for (let open = [...this]; open.length > 0; open = [...this]) {
      for (const link of open) link.close();
    }
  }

  /** Forgets the nodes without an open connection that are not in `present`. */
  forget(present: ReadonlySet<ClusterNode>): void {
    for (const [node, links] of this.#byNode) {
      if (!present.has(node) && !links.some((link) => link?.isOpen)) this.#byNode.delete(node);
    }
  }
}

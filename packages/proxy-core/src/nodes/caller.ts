// Hot path: per command. Which connections the commands of a client take.

import {
  type ClusterNode,
  RoutedClient,
  type RoutedRequest,
  type WriteReply,
} from '@slotmesh/router';
import type { RequestLink } from './request-link.ts';
import type { SharedLinks } from './shared-links.ts';

/** Something that sends commands to the nodes. All its commands for one node take the same connection, unless they go alone. */
export abstract class Caller extends RoutedClient {
  abstract linkTo(node: ClusterNode, request: RoutedRequest): RequestLink;
}

/** Uses connections that it shares with others. */
export class SharedCaller extends Caller {
  /** Change it only while no command is unanswered. */
  links: SharedLinks;
  /** Its commands take the links for reads. Change it only while no command is unanswered. */
  isReading = false;
  readonly #seat: number;
  /** Callers that wait for a reply on behalf of this one. */
  #delegates: Set<SharedCaller> | null = null;

  /** Callers with the same `seat` share a connection. */
  constructor(links: SharedLinks, seat: number, write: WriteReply) {
    super(write);
    this.links = links;
    this.#seat = seat;
  }

  linkTo(node: ClusterNode, request: RoutedRequest): RequestLink {
    if (request.isAlone) return this.links.sideLinkTo(node, request);
    return this.links.linkTo(node, this.#seat, this.isReading);
  }

  /** A caller for one command that the proxy sends on behalf of this one. Its reply goes to `write`. */
  delegate(write: WriteReply): SharedCaller {
    this.#delegates ??= new Set();
    const delegates = this.#delegates;
    const delegate = new SharedCaller(this.links, this.#seat, (bytes, start, end) => {
      delegates.delete(delegate);
      write(bytes, start, end);
    });
    delegate.hasLeft = this.hasLeft;
    delegates.add(delegate);
    return delegate;
  }

  /** An owner for {@link delegate}s that outlives the client: their commands are retried also after it has left. */
  detached(): SharedCaller {
    return new SharedCaller(this.links, this.#seat, () => undefined);
  }

  /** The client has disconnected: see `RoutedClient.hasLeft`. */
  leave(): void {
    this.hasLeft = true;
    for (const delegate of this.#delegates ?? []) delegate.leave();
  }
}

// Hot path: per command. Which connections the commands of a client take.

import { type ClusterNode, RoutedClient, type WriteReply } from '@slotmesh/router';
import type { RequestLink } from './request-link.ts';
import type { SharedLinks } from './shared-links.ts';

/** Something that sends commands to the nodes. All its commands for one node take the same connection. */
export abstract class Caller extends RoutedClient {
  abstract linkTo(node: ClusterNode): RequestLink;
}

/** Uses connections that it shares with others. */
export class SharedCaller extends Caller {
  /** Change it only while no command is unanswered. */
  links: SharedLinks;
  readonly #seat: number;

  /** Callers with the same `seat` share a connection. */
  constructor(links: SharedLinks, seat: number, write: WriteReply) {
    super(write);
    this.links = links;
    this.#seat = seat;
  }

  linkTo(node: ClusterNode): RequestLink {
    return this.links.linkTo(node, this.#seat);
  }
}

// The connections to the nodes for one protocol, one login and one database.

import type { Greeting } from './greeting.ts';
import type { LinkHost } from './link-host.ts';
import { LinkPool } from './link-pool.ts';
import { ListSignals } from './list-signals.ts';
import { SharedLinks } from './shared-links.ts';

export class NodeAccess {
  readonly protocol: 2 | 3;
  /** What has to be sent first on each connection. */
  greeting: Greeting;
  /** The clients that use it. */
  clientCount = 0;
  /** Connections that clients share. */
  readonly links: SharedLinks;
  /** Connections that a client can have for itself. */
  readonly pool: LinkPool;
  readonly listSignals: ListSignals;
  /** Whether the user is known to have the rights for INFO in a transaction. */
  mayCountCommands = false;
  /** The same for MULTI, DISCARD and EXEC. */
  mayRehearse = false;

  constructor(host: LinkHost, protocol: 2 | 3, greeting: Greeting, linksPerNode: number) {
    this.protocol = protocol;
    this.greeting = greeting;
    this.links = new SharedLinks(host, this, linksPerNode);
    this.pool = new LinkPool(host, this);
    this.listSignals = new ListSignals(host, this.pool);
  }

  /** Closes all connections. Commands without a reply fail. */
  close(): void {
    this.listSignals.close();
    this.links.close();
    this.pool.close();
  }
}

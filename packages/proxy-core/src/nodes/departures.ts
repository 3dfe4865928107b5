// Logs the nodes that have left the cluster. The slot table cannot tell: it also lacks failed nodes, new replicas and empty primaries.

import type { Reply } from '@slotmesh/resp';
import { readMemberList } from '@slotmesh/router/internal';
import type { Log } from '../runtime/host.ts';

/** Two refreshes. A node that is still joining lists only some members. */
const MISSES_MAX = 6;

export class Departures {
  readonly #log: Log;
  /** By id. `misses` counts the latest lists that lack the node. */
  readonly #members: Map<string, { readonly address: string; misses: number }> = new Map();

  constructor(log: Log) {
    this.#log = log;
  }

  /** Takes a member's reply to CLUSTER NODES. */
  compare(nodes: Reply): void {
    const listed = readMemberList(nodes);
    if (listed === null) return;
    const present = new Set<string>();
    for (const { id, ip, port } of listed.values()) {
      const address = ip === '' ? (this.#members.get(id)?.address ?? id) : `${ip}:${port}`;
      this.#members.set(id, { address, misses: 0 });
      present.add(address);
    }
    for (const [id, member] of this.#members) {
      if (listed.has(id) || ++member.misses < MISSES_MAX) continue;
      this.#members.delete(id);
      // A node that has lost its folder returns with another id.
      if (!present.has(member.address))
        this.#log.notice(`Node ${member.address} has left the cluster`);
    }
  }
}

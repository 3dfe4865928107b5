// What gossip has reported about another process with this node's id.

import type { ClusterNotice } from '@slotmesh/cluster-core';
import type { Topology } from '@slotmesh/topology';

/** Each further process, and each change of the roles, is a new object. */
export type Duplicate = Extract<ClusterNotice, { readonly kind: 'twinFound' }>;

export class DuplicateWatch {
  readonly #topology: Topology;
  #last: Duplicate | null = null;
  /** A hard reset gives the node another id, which has no duplicate. */
  #id = '';

  constructor(topology: Topology) {
    this.#topology = topology;
  }

  get duplicate(): Duplicate | null {
    return this.#last !== null && this.#id === this.#ownId ? this.#last : null;
  }

  noticed(notice: ClusterNotice): void {
    if (notice.kind === 'twinGone' && !this.#last?.isCopy) this.#last = null;
    if (notice.kind !== 'twinFound') return;
    this.#last = notice;
    this.#id = this.#ownId;
  }

  get #ownId(): string {
    return this.#topology.idOf(this.#topology.self);
  }
}

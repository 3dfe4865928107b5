// The table, with its older members. They were hints for the CPU's cache, which the table does not need.

import type { SlotSet } from '@slotmesh/crc16-slots';
import { Topology } from '../topology.ts';

/** The table of a cluster as one node knows it: nodes, roles, slots and epochs. */
export class PublicTopology extends Topology {
  /** @deprecated Has no effect: remove the call. */
  touch(_rows: Int32Array, _count: number): void {}

  /** @deprecated Use `find` for each node. */
  guess(nodes: readonly { readonly node: string }[], rows: Int32Array): void {
    for (const [i, { node }] of nodes.entries()) rows[i] = this.find(node);
  }

  /** @deprecated Has no effect: remove the call. */
  keepSlots(_node: number, _same: SlotSet): void {}
}

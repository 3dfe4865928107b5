// Notifies the clients that depend on a slot when this node stops seeing its changes. The slots are derived from the cluster's table, so
// the cause does not matter: a migration, DELSLOTS, a claim of another node, CLUSTER REPLICATE or a reset.
//
// A node sees the changes of its own slots, of its primary's, and of those that it imports. Of a slot that migrates it sees only a
// part: a key that does not exist here may be created at the target.

import { SlotSet } from '@slotmesh/crc16-slots';
import { NO_NODE, type Topology } from '@slotmesh/topology';
import type { KeyWaits } from './key-waits.ts';
import type { ServerState } from './server-state.ts';

export class ServedSlots {
  readonly #server: ServerState;
  readonly #keyWaits: KeyWaits;
  /** Of the table at the last look. */
  #revision = -1;
  #served = SlotSet.EMPTY;
  #migrating: ReadonlySet<number> = new Set();

  constructor(server: ServerState, keyWaits: KeyWaits) {
    this.#server = server;
    this.#keyWaits = keyWaits;
  }

  /** To be called whenever the table may have changed. */
  check(): void {
    const server = this.#server;
    const topology = server.ports.cluster?.topology;
    if (topology === undefined || topology.revision === this.#revision) return;
    this.#revision = topology.revision;
    const served = servedSlotsOf(topology);
    const lost = served === this.#served ? SlotSet.EMPTY : this.#served.difference(served);
    const migrating = [...topology.migratingSlots.keys()];
    const opened = migrating.filter((slot) => !this.#migrating.has(slot));
    this.#served = served;
    this.#migrating = new Set(migrating);
    if (lost.count === 0 && opened.length === 0) return;
    // The reply of a paused script has to precede the invalidation of what it has read.
    server.availability.whenIdle(() => this.#notify(lost, SlotSet.from(opened)));
  }

  #notify(lost: SlotSet, opened: SlotSet): void {
    const { pubsub, messages, tracking, watchedKeys, waiting, databases, nowMs } = this.#server;
    watchedKeys.touchSlots(lost, 'all');
    watchedKeys.touchSlots(opened, 'missing');
    // Tracking does not know in which database a client has read the key.
    for (const slot of opened) {
      tracking.invalidateIn(slot, (bytes, start, end) =>
        databases.some((database) => !database.find(slot, bytes, start, end, nowMs)),
      );
    }
    if (lost.count === 0) return;
    messages.slotsLost(lost);
    pubsub.dropSlots(lost);
    tracking.invalidateSlots(lost);
    tracking.flush();
    if (waiting.keyCount > 0) this.#keyWaits.redirect();
  }
}

function servedSlotsOf(topology: Topology): SlotSet {
  const { self, importingSlots } = topology;
  const primary = topology.primaryOf(self);
  const own = topology.slotsOf(primary === NO_NODE ? self : primary);
  return importingSlots.size === 0 ? own : own.union(SlotSet.from(importingSlots.keys()));
}

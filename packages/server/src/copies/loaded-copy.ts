// Data that a node has loaded from its files. No file can prove that it is complete: a backup looks like a crash. So these data are in
// doubt until the node has synchronized with a primary, and meanwhile any replica's copy may turn out to be better.

import type { SavedHistory } from '@slotmesh/replication';
import { epochOf, isLater, isOfShard } from './history-stamp.ts';
import type { Offer } from './offers.ts';

export class LoadedCopy {
  /** Null if the files name none. */
  readonly history: SavedHistory | null;
  /** A client has changed the data, so a copy with the missing writes lacks others. */
  isChanged = false;
  /** A replica has got these data, so its offset has moved on with this node's. */
  isShared = false;
  /** This node has replaced a primary that stepped down. The later history of that primary has less data. */
  distrustsLater = false;
  /** The histories that this node has begun with these data. */
  readonly ownIds: Set<string> = new Set();
  readonly #ownEpoch: number | null;

  /** `ownEpoch`: the config epoch of a node that has loaded the data as a primary. */
  constructor(history: SavedHistory | null, ownEpoch: number | null = null) {
    this.history = history;
    this.#ownEpoch = ownEpoch;
  }

  get offset(): number {
    return this.history?.offset ?? 0;
  }

  /** Whether a copy has writes that these data lack. One of an earlier history has none that count: the shard has moved on without them. */
  isBehind(offer: Offer, shardId: string): boolean {
    return offer.offset !== this.offset && this.mayBeBehind(offer, shardId);
  }

  /** Also true for a later history with the same offset. A restart without writes leads there, but so can other writes. */
  mayBeBehind({ historyId, offset }: Offer, shardId: string): boolean {
    const { history } = this;
    if (offset <= 0 || this.ownIds.has(historyId)) return false;
    if (historyId === history?.id) return offset > this.offset;
    if (this.distrustsLater || !isOfShard(historyId, shardId)) return false;
    // A primary names a history in its files from its first replica on.
    if (history === null) return true;
    // A later history can have a lower offset, if the shard has lost writes in between.
    if (isOfShard(history.id, shardId)) return isLater(historyId, history.id, shardId);
    // Files of Redis, or of a standalone server, have no stamp. In its own epoch only this node can have continued them.
    return this.#ownEpoch !== null && epochOf(historyId) >= this.#ownEpoch;
  }
}

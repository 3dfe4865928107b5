// When nodes.conf is saved after a change that no message waits for. A reply that shows the table starts the save at once. To other
// nodes and after a crash, a deferred save is the same as a slow disk. Two kinds of changes come too often to save each:
//
// - A reshard changes a replica's table hundreds of times a second. The replica saves at the next beat.
// - In a large cluster, news of other nodes comes in waves, and each save formats all nodes. The pause grows with the table.

import type { SlotSet } from '@slotmesh/crc16-slots';
import type { NodeIndex, Topology } from '@slotmesh/topology';

/** A table up to this size takes less than a millisecond to format. */
const SMALL_TABLE_MAX = 32;
const PAUSE_MS_PER_NODE = 20;
const PAUSE_MS_MAX = 4000;

/** Other nodes hear of a change of these only after it is saved. */
interface Claim {
  readonly primary: NodeIndex;
  readonly configEpoch: number;
  readonly slots: SlotSet;
}

export class SavePace {
  isDeferred = false;
  /** The primary's stream has had a SETSLOT since the last beat. */
  followsReshard = false;
  readonly #topology: Topology;
  #savedMs = Number.NEGATIVE_INFINITY;
  #claim: Claim;

  constructor(topology: Topology) {
    this.#topology = topology;
    this.#claim = claimOf(topology);
  }

  noteSave(nowMs: number): void {
    this.isDeferred = false;
    this.#savedMs = nowMs;
    this.#claim = claimOf(this.#topology);
  }

  /** Whether the save of the present table has to wait. */
  defers(nowMs: number): boolean {
    const topology = this.#topology;
    if (this.followsReshard && topology.isReplica(topology.self)) return true;
    const { size } = topology;
    const pauseMs = Math.min(size * PAUSE_MS_PER_NODE, PAUSE_MS_MAX);
    if (size <= SMALL_TABLE_MAX || nowMs - this.#savedMs >= pauseMs) return false;
    const { primary, configEpoch, slots } = claimOf(topology);
    const saved = this.#claim;
    return primary === saved.primary && configEpoch === saved.configEpoch && slots === saved.slots;
  }
}

function claimOf(topology: Topology): Claim {
  const { self } = topology;
  const [primary, slots] = [topology.primaryOf(self), topology.slotsOf(self)];
  return { primary, configEpoch: topology.configEpochOf(self), slots };
}

// Which slots a primary must not serve, whatever gossip says: those that are moving, and those that the records give to other shards.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { Context } from './context.ts';
import type { Leader } from './leader.ts';
import type { Move, ShardRecord } from './record.ts';
import { SlotUnion } from './slot-union.ts';

/** One for as long as a node is a primary of one shard. */
export class SlotGuard {
  /** Commands on these slots have to wait, and so have commands that would delete their keys. */
  withheld: SlotSet = SlotSet.EMPTY;
  readonly #context: Context;
  /** The slots that replies which still wait may depend on. */
  #served: SlotSet = SlotSet.EMPTY;
  /** What the last update has seen. */
  #owned: SlotSet = SlotSet.EMPTY;
  #live: readonly ShardRecord[] = [];
  #note: Move | null = null;
  #leader: Leader | null = null;

  constructor(context: Context) {
    this.#context = context;
  }

  /** Hot path in the mode, up to the first return. `leader` is null unless a record of its term is chosen. */
  update(record: ShardRecord, leader: Leader | null): void {
    const context = this.#context;
    const [owned, { live }] = [context.facts.slots(), context.registers];
    const note = leader === null ? record.move : leader.moves.note;
    const isSame = owned === this.#owned && live === this.#live && note === this.#note;
    if (isSame && leader === this.#leader) return;
    const foreign = this.#foreignSlots(record);
    const closed = foreign.union(record.move?.slots ?? SlotSet.EMPTY);
    if (leader !== null) {
      // A candidate executes commands before it knows the newest record. Its predecessor may have given their slots away.
      if (leader !== this.#leader && this.#served.intersects(closed)) {
        context.push({ kind: 'abandon' });
      }
      this.#served = this.#served.difference(closed);
      const slots = owned.intersection(foreign);
      if (slots.count > 0) context.push({ kind: 'yield', slots });
    }
    const barred = foreign.union(this.#slotsInDoubt(record));
    this.withheld = owned.intersection(barred).union(note?.slots ?? SlotSet.EMPTY);
    this.#served = this.#served.union(owned.difference(this.withheld));
    this.#owned = owned;
    this.#live = live;
    this.#note = note;
    this.#leader = leader;
  }

  /** A node that has accepted a loss may not know that its shard had given these slots. Their target may still take them. */
  #slotsInDoubt({ lineage, generation }: ShardRecord): SlotSet {
    return this.#context.registers.live.reduce((all, { move }) => {
      const isEarlier = move?.source.lineage === lineage && move.source.generation < generation;
      return isEarlier ? all.union(move.slots) : all;
    }, SlotSet.EMPTY);
  }

  /** Once slots have moved, this node may know that its shard has given some away before it knows their new record. */
  #foreignSlots(record: ShardRecord): SlotSet {
    const { registers } = this.#context;
    if (record.slotEpoch > 0) return SlotSet.ALL.difference(registers.slotsOf(record));
    const recorded = new SlotUnion();
    for (const { slots } of registers.live) recorded.add(slots);
    return recorded.toSet().difference(registers.slotsOf(record));
  }
}

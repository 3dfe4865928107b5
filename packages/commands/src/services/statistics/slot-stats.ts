// Hot path while `cluster-slot-stats-enabled` is on: what the commands on the keys of each slot cost; bench in
// bench/execute.bench.ts. What counts for which slot is in docs/internals/data.md.

import { type Command, CommandFlag, FoundKeys, findKeys } from '@slotmesh/command-table';
import { keySlot, SLOT_COUNT, SlotSet } from '@slotmesh/crc16-slots';
import { type Arguments, encodeCommand, encodedLength } from '@slotmesh/resp';
import { NO_NODE, type Topology, topPrimaryOf } from '@slotmesh/topology';
import type { ReplicationPort } from '../../ports/replication-port.ts';
import type { Session } from '../../sessions/session.ts';
import type { ServerStats } from './stats.ts';

const NO_SLOT = -1;
/** A script has used keys of several slots, and counts for none. */
const SEVERAL_SLOTS = -2;
/** Counters of one slot, side by side, so that a command touches one line of the processor's cache. */
const CPU_US = 0;
const BYTES_IN = 1;
const BYTES_OUT = 2;
const COMMANDS = 3;
const SLOT_BITS = 2;
/** MULTI, which has arrived before the slot of its transaction was known. */
const MULTI_BYTES = '*1\r\n$5\r\nMULTI\r\n'.length;

/** The call of one command, as a `CommandContext` describes it. */
export interface CountedCall {
  readonly session: Session;
  readonly command: Command;
  /** The slot of the command's keys, if it has any. */
  readonly slot: number;
  readonly isInner: boolean;
  readonly isRepeated: boolean;
}

export interface SlotStatsSources {
  readonly topology: Topology;
  readonly replication: ReplicationPort | null;
  readonly stats: ServerStats;
}

/** Counters by slot. All are 0 at the start, and when a slot gets another owner. */
export class SlotStats {
  readonly #counters = new Float64Array(SLOT_COUNT << SLOT_BITS);
  readonly #sources: SlotStatsSources;
  readonly #keys = new FoundKeys();
  /** How long a call takes that is not timed, by the `id` of its command. */
  readonly #usualUs: Float64Array;
  /** Where the reply and the replication stream stood when the outermost command began. */
  #replyStart = 0;
  #streamStart = 0;
  /** The slot of the commands that have run inside the outermost one. */
  #innerSlot = NO_SLOT;
  /** The shard's primary and its slots, when the table had this revision. */
  #revision = -1;
  #owner = NO_NODE;
  #slots: SlotSet = SlotSet.EMPTY;

  constructor(sources: SlotStatsSources) {
    this.#sources = sources;
    this.#usualUs = sources.stats.calls.map((_, id) => sources.stats.meanUs(id));
  }

  cpuUs(slot: number): number {
    return this.#counters[(slot << SLOT_BITS) + CPU_US];
  }

  bytesIn(slot: number): number {
    return this.#counters[(slot << SLOT_BITS) + BYTES_IN];
  }

  bytesOut(slot: number): number {
    return this.#counters[(slot << SLOT_BITS) + BYTES_OUT];
  }

  commandCount(slot: number): number {
    return this.#counters[(slot << SLOT_BITS) + COMMANDS];
  }

  reset(): void {
    this.#clear(SlotSet.ALL);
  }

  /** To be called before a command runs that is not inside another one. */
  begin(session: Session): void {
    const { topology, replication } = this.#sources;
    if (topology.revision !== this.#revision) this.#followOwner(topology);
    this.#replyStart = session.reply.length;
    this.#streamStart = replication === null ? 0 : commandBytes(replication);
    this.#innerSlot = NO_SLOT;
  }

  /** To be called after each command. `tookUs` is negative if its time was not measured. */
  end(call: CountedCall, args: Arguments, tookUs: number): void {
    const { session, command } = call;
    const hasKeys = this.#hasKeys(command, args);
    if (call.isInner) {
      if (hasKeys) this.#endInner(session, args, call.slot);
      return;
    }
    // EXEC has no keys, but the commands inside it have.
    const slot = hasKeys ? call.slot : this.#innerSlot;
    if (slot < 0) return;
    const counters = this.#counters;
    const at = slot << SLOT_BITS;
    // Of a command that has blocked only the first run is timed, as in INFO COMMANDSTATS.
    if (session.blockedCall === null) counters[at + CPU_US] += this.#timeOf(command.id, tookUs);
    if (!call.isRepeated) {
      counters[at + COMMANDS]++;
      counters[at + BYTES_IN] += encodedLength(args);
    }
    if ((command.flags & CommandFlag.exec) !== 0) counters[at + BYTES_IN] += MULTI_BYTES;
    // The primary gets no replies, and a replica in a cluster has no replicas of its own.
    if (session.isPrimaryLink) return;
    counters[at + BYTES_OUT] += this.#replyBytes(session) + this.#streamBytes();
  }

  /** In place of {@link end} for a command that blocks its client. The returned function counts it, when the wait is over. */
  postpone(
    { command, slot }: CountedCall,
    args: Arguments,
    tookUs: number,
  ): (() => void) | undefined {
    if (slot < 0 || !this.#hasKeys(command, args)) return undefined;
    const at = slot << SLOT_BITS;
    const [cpuUs, bytes] = [this.#timeOf(command.id, tookUs), encodedLength(args)];
    return () => {
      this.#counters[at + CPU_US] += cpuUs;
      this.#counters[at + COMMANDS]++;
      this.#counters[at + BYTES_IN] += bytes;
    };
  }

  #endInner(session: Session, args: Arguments, slot: number): void {
    const isSame = slot >= 0 && (this.#innerSlot === NO_SLOT || this.#innerSlot === slot);
    this.#innerSlot = isSame ? slot : SEVERAL_SLOTS;
    // The client has sent the commands of a transaction, but not those of a script.
    if (session.transaction === null || slot < 0) return;
    this.#counters[(slot << SLOT_BITS) + BYTES_IN] += encodedLength(args);
  }

  /** A message on a shard channel has been sent to its subscribers. */
  delivered(channel: Uint8Array, message: Uint8Array, receivers: number): void {
    if (receivers === 0) return;
    // A message has the same form as a command.
    const bytes = encodeCommand(['smessage', channel, message]).length;
    this.#counters[(keySlot(channel) << SLOT_BITS) + BYTES_OUT] += bytes * receivers;
  }

  // ---- parts -----------------------------------------------------------------------------------------------------

  #hasKeys(command: Command, args: Arguments): boolean {
    if (command.onlyKey > 0) return true;
    if (command.keys.length === 0) return false;
    findKeys(command, args, this.#keys);
    return this.#keys.count > 0;
  }

  #timeOf(id: number, tookUs: number): number {
    const usualUs = this.#usualUs[id];
    if (tookUs < 0) return usualUs;
    // One slow call says little about the next ones: it may be the first, or the system has interrupted it.
    this.#usualUs[id] = usualUs === 0 ? tookUs : Math.min(tookUs, 2 * usualUs);
    return tookUs;
  }

  #replyBytes(session: Session): number {
    // CLIENT REPLY takes the reply back.
    return session.replyMode === 'on' ? session.reply.length - this.#replyStart : 0;
  }

  #streamBytes(): number {
    const { replication } = this.#sources;
    if (replication === null) return 0;
    return (commandBytes(replication) - this.#streamStart) * replication.goodReplicaCount;
  }

  /** The table has changed: slots with another owner than before start again. */
  #followOwner(topology: Topology): void {
    this.#revision = topology.revision;
    const owner = topPrimaryOf(topology, topology.self);
    const slots = topology.slotsOf(owner);
    if (owner === this.#owner && slots === this.#slots) return;
    const kept = owner === this.#owner ? slots.intersection(this.#slots) : SlotSet.EMPTY;
    this.#clear(SlotSet.ALL.difference(kept));
    this.#owner = owner;
    this.#slots = slots;
  }

  #clear(slots: SlotSet): void {
    for (const { start, end } of slots.ranges()) {
      this.#counters.fill(0, start << SLOT_BITS, (end + 1) << SLOT_BITS);
    }
  }
}

/** A SELECT in the stream serves all later commands, so it counts for no slot. */
function commandBytes(replication: ReplicationPort): number {
  return replication.offset - (replication.selectBytes ?? 0);
}

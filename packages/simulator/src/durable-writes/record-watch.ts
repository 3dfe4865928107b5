// Watches the records of a run: logs their changes, notes when the promise begins, springs ambushes, and checks N6.

import type { OperatorCommand } from '@slotmesh/cluster-core';
import { SlotSet } from '@slotmesh/crc16-slots';
import type { Member, Move, ShardRecord } from '@slotmesh/durability';
import type { Arguments } from '@slotmesh/resp';
import { countUp, PerNode } from '../collections.ts';
import type { RecordedWorld } from '../history/history.ts';
import type { Verdict } from '../invariants/invariant.ts';
import { wordsOf } from '../judge/node-calls.ts';
import { owns } from '../tables.ts';
import type { Observer, SimNode, WatchedCall } from '../world/contract.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import { needlessWipe, startsEmpty } from './cache.ts';
import { waive } from './operators.ts';
import {
  chosenRecord,
  chosenRecords,
  compareRecords,
  dataIdsOf,
  describeRecord,
  machineOf,
  nodesWithIds,
} from './shards.ts';

/** The parts of a machine that are replaced at each step of a record's change. */
interface Seen {
  readonly record: ShardRecord | null;
  readonly proposal: ShardRecord | null;
  readonly register: object | undefined;
  readonly saved: object | undefined;
}

export class RecordWatch implements Observer {
  /** Terms in which a node has led, and records that were chosen. */
  terms = 0;
  records = 0;
  /** How often a replica has replaced its primary. */
  promotions = 0;
  /** How many moves that a target had noted have ended in each way. */
  readonly moves: Map<string, number> = new Map();
  /** By lineage: the move that a target has noted. */
  readonly #notes = new Map<string, Move | null>();
  /** How often a cache has started empty. */
  emptyStarts = 0;
  /** N15, for the last of those starts. */
  needlessWipe: Verdict = null;
  /** By shard: the newest record that a leader of a cache has had chosen. */
  readonly #newest = new Map<string, ShardRecord>();
  readonly #world: RecordedWorld;
  readonly #seen = new PerNode<Seen>();
  /** Data ids that have to survive a restart, with the number of times that their node had lost its files by then. */
  readonly #lasting = new Map<string, number>();
  /** The nodes whose `appendonly` or `appendfsync` was changed since their start. */
  readonly #reconfigured = new Set<SimNode>();

  constructor(world: RecordedWorld) {
    this.#world = world;
  }

  /** In a recommended setup no operator gives the promise up, so nothing excuses a loss. */
  get #mayWaive(): boolean {
    return !this.#world.options.recommended;
  }

  settled(node: SimNode): void {
    this.#look(node);
    this.#renewPromises(node);
  }

  sending(node: SimNode, _link: unknown, { kind }: { readonly kind: string }): void {
    if (kind === 'module') this.#look(node);
  }

  noticed(_node: SimNode, { kind }: { readonly kind: string }): void {
    if (kind === 'configEpochTaken') this.promotions++;
  }

  commandBeginning(node: SimNode, { command }: WatchedCall, args: Arguments): void {
    if (command.fullName !== 'config|set') return;
    const { config } = (node as SimulatedNode).server;
    const [, , name, value] = wordsOf(args);
    const isChanged =
      (name === 'appendfsync' && config.text(name) !== value) ||
      (name === 'appendonly' && config.isOn(name) !== (value === 'yes'));
    if (isChanged) this.#reconfigured.add(node);
  }

  stopped(node: SimNode): void {
    const { hasStoppedCleanly, fileLossCount, saveError, appendDisk } = node as SimulatedNode;
    const { appendfsync, cache } = this.#world.options;
    const hasOtherSettings = this.#reconfigured.delete(node);
    for (const id of dataIdsOf(node)) this.#lasting.delete(id);
    if (cache || !this.#mayWaive || (!hasStoppedCleanly && appendfsync !== 'always')) return;
    // On a full disk the append-only file may lack its last offset.
    const isFull = saveError !== null || Number.isFinite(appendDisk.capacityBytes);
    // Data without a replication history cannot be recognized at the next start.
    if (isFull || hasOtherSettings || !node.replication.savedHistory()) {
      this.#world.history.tally.excuse('N6', 'unsaved-data-id');
    } else for (const id of dataIdsOf(node)) this.#lasting.set(id, fileLossCount);
  }

  /** An operator can add slots to a node that knows no record of them. It serves them without their keys. */
  executed(_node: SimNode, command: OperatorCommand, { ok }: { readonly ok: boolean }): void {
    const { busySlots, guarantees } = this.#world.history;
    if (!ok || command.kind !== 'addSlots' || !this.#mayWaive) return;
    const generations = chosenRecords(this.#world).map(({ generation }) => generation);
    for (const slot of busySlots.filter((one) => command.slots.includes(one))) {
      guarantees.waive(slot, Math.max(guarantees.periodOf(slot) ?? -1, ...generations));
    }
  }

  /** N6, for a record whose members have all lost their data ids. */
  needlessLoss({ members }: ShardRecord): Verdict {
    for (const member of members) {
      const node = this.restartingHolderOf(member);
      if (node === undefined) continue;
      return `the shard is down, because node ${node.index} has lost its data id ${member.dataId} in a restart`;
    }
    return null;
  }

  /** The node that has stopped with this member's data, and has to find them again at its start. */
  restartingHolderOf({ node: id, dataId }: Member): SimNode | undefined {
    const [node] = nodesWithIds(this.#world, [id]) as SimulatedNode[];
    return node !== undefined && this.#lasting.get(dataId) === node.fileLossCount
      ? node
      : undefined;
  }

  #checkStart(record: ShardRecord): void {
    const previous = this.#newest.get(record.shard) ?? record;
    if (compareRecords(record, previous) >= 0) this.#newest.set(record.shard, record);
    if (!startsEmpty(record, previous)) return;
    this.emptyStarts++;
    this.needlessWipe = needlessWipe(this.#world, previous);
  }

  #countMove({ lineage, move, slots }: ShardRecord): void {
    const noted = this.#notes.get(lineage);
    this.#notes.set(lineage, move?.target.lineage === lineage ? move : null);
    if (!noted || move !== null) return;
    countUp(this.moves, slots.includes(noted.slots) ? 'moves finished' : 'moves aborted');
  }

  /** Begins the postponed promises of the slots that this node leads, and that no other node claims any more. */
  #renewPromises(node: SimNode): void {
    const { nodes, history } = this.#world;
    const { guarantees } = history;
    for (const [slot, generation] of guarantees.postponed) {
      const { record, proposal, isLeading } = machineOf(node);
      if (!isLeading || record?.phase !== 'on' || proposal !== null) return;
      const isSole = nodes.every((one) => owns(one, slot) === (one === node));
      if (!isSole || chosenRecord(this.#world, slot)?.lineage !== record.lineage) continue;
      guarantees.postponed.delete(slot);
      for (const one of [generation, record.generation]) guarantees.begin(slot, one);
      this.#world.note('promised', `slot ${slot} again`, node);
    }
  }

  #look(node: SimNode): void {
    const { record, proposal, registers, savedRegisters, isLeading } = machineOf(node);
    if (this.#lasting.size > 0) for (const id of dataIdsOf(node)) this.#lasting.delete(id);
    const register = registers.get(record?.shard ?? '');
    const saved = savedRegisters.get(record?.shard ?? '');
    const last = this.#seen.get(node);
    const isSame =
      last?.record === record && last.proposal === proposal && last.register === register;
    if (isSame && last.saved === saved) return;
    this.#seen.set(node, { record, proposal, register, saved });
    const world = this.#world;
    const { busySlots, guarantees } = world.history;
    if (proposal !== null && proposal !== last?.proposal) {
      world.note('proposes', describeRecord(world, proposal), node);
      // The shard may have got slots since the order was sent.
      if (proposal.phase === 'off' && this.#mayWaive) waive(world, proposal);
    }
    if (isLeading && record !== null && record !== last?.record) {
      if (world.options.cache) this.#checkStart(record);
      world.note('chosen', describeRecord(world, record), node);
      this.records++;
      if (record.term !== last?.record?.term) this.terms++;
      this.#countMove(record);
      const served = machineOf(node)
        .slotsOf(record)
        .difference(record.move?.slots ?? SlotSet.EMPTY);
      const slots = busySlots.filter((slot) => record.phase === 'on' && served.has(slot));
      // A node that has accepted a loss may list slots that its shard has given away. Their promise waits until it has learned that.
      const isOutdated = (slot: number): boolean =>
        guarantees.periodOf(slot) === null &&
        (chosenRecord(world, slot)?.slotEpoch ?? 0) > record.slotEpoch;
      for (const slot of slots) {
        if (isOutdated(slot)) guarantees.postponed.set(slot, record.generation);
        else guarantees.begin(slot, record.generation);
      }
    }
    for (const ambush of [...guarantees.ambushes]) ambush(node);
  }
}

// The owner of the slots that arrive at this node or leave it. Their keys are hidden from clients, or commands on them wait.

import { SlotSet } from '@slotmesh/crc16-slots';
import { NO_NODE } from '@slotmesh/topology';
import type { Services } from '../services/services.ts';
import type { LoadingServer } from './batch-loader.ts';
import { ImportLog } from './import-log.ts';
import type { KeyFacts } from './key-fate.ts';
import { KeysInTransit } from './keys-in-transit.ts';
import { LeavingSlots } from './leaving-slots.ts';
import { OpenSlots } from './open-slots.ts';
import { ShardImports } from './shard-imports.ts';
import { SlotImports } from './slot-imports.ts';

export class SlotMoves {
  /** Keys and slots that are in flight to another node. */
  readonly keysInTransit: KeysInTransit = new KeysInTransit();
  /** Slots that move key by key, as the replicas know them. */
  readonly openSlots: OpenSlots;
  /** Slots of other nodes whose keys are still being deleted here. */
  readonly leavingSlots: LeavingSlots;
  /** Atomic migrations: to this node, to its shard, and those that are over. */
  readonly slotImports: SlotImports;
  readonly shardImports: ShardImports;
  readonly importLog: ImportLog;
  /** Returns true if keys of these foreign slots have to be saved before an import may replace them, and sees to that. @internal */
  givesUpLeftovers: (slots: SlotSet) => boolean = () => false;
  readonly #server: Services;

  constructor(server: LoadingServer) {
    this.#server = server;
    this.openSlots = new OpenSlots(server);
    this.leavingSlots = new LeavingSlots(server, () => this.hideSlots());
    this.slotImports = new SlotImports(server, this);
    this.shardImports = new ShardImports(server, this);
    this.importLog = new ImportLog(server.settings);
  }

  /** The facts for `decideKeys`. Only the server knows another origin, or the copy that an export has made. @internal */
  factsOf(slot: number): KeyFacts {
    const { availability, ports } = this.#server;
    const { topology, durable } = ports.cluster ?? {};
    const owner = topology?.ownerOf(slot) ?? NO_NODE;
    const move = this.#moveOf(slot);
    const isCopied = move !== 'none' && move !== 'keyByKey' && !this.leavingSlots.held.has(slot);
    return {
      role: availability.isReplica ? 'replica' : 'primary',
      owner: owner === NO_NODE ? 'none' : owner === topology?.self ? 'self' : 'other',
      record: durable?.moves.keepsSlot(slot) ? 'keeps' : durable?.era ? 'lacks' : 'off',
      move,
      origin: 'operator',
      copy: isCopied ? 'confirmed' : 'none',
    };
  }

  #moveOf(slot: number): KeyFacts['move'] {
    if (this.leavingSlots.slots.has(slot)) return 'leaving';
    if (this.slotImports.slots.has(slot)) return 'arriving';
    if (this.#server.ports.cluster?.topology.importingSlots.has(slot)) return 'keyByKey';
    return this.shardImports.slots.has(slot) ? 'inherited' : 'none';
  }

  /** Hides the keys of slots that arrive or leave from clients. To be called when these slots have changed. */
  hideSlots(): void {
    const { keyEvents, availability, databases } = this.#server;
    const arriving = this.shardImports.slots;
    keyEvents.setArrivingSlots(availability.isReplica ? arriving : SlotSet.EMPTY);
    const slots = this.slotImports.slots.union(arriving).union(this.leavingSlots.slots);
    for (const database of databases) database.hiddenSlots = slots;
  }

  roleChanged(): void {
    this.hideSlots();
    // The primary deletes the keys of these slots from now on.
    if (this.#server.availability.isReplica) this.leavingSlots.clear();
  }

  /** Deletes all keys of slots that another node serves now: at once, or in slices if replicas or the file need a DEL for each key. */
  leave(slots: readonly number[]): void {
    const { availability, feed, ports } = this.#server;
    availability.whenIdle(() => {
      this.#server.nowMs = ports.clock.wallMs();
      if (feed.isActive || availability.replaySession !== null) this.leavingSlots.add(slots);
      else for (const slot of slots) this.leavingSlots.deleteSlot(slot);
    });
  }

  /** With durable writes: commands on these slots wait from now on, and so do writes that name no key. The others that wait try again. */
  withhold(slots: SlotSet): void {
    this.keysInTransit.withhold(slots);
    this.#server.waiting.release('transit');
  }

  /** With durable writes: this node has claimed slots of its shard's record. The keys of those that were migrating to it become visible. */
  taken(slots: SlotSet): void {
    this.#server.availability.whenIdle(() => this.slotImports.taken(slots));
  }
}

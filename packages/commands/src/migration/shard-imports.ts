// Atomic migrations to this node's shard, as its replicas know them. A replica gets the arriving keys in the stream like all others, and
// has to hide them as its primary does: otherwise a scan of replicas would find them in two shards.
//
// The primary announces the beginning and the end of a migration in its stream, with the commands of Valkey 9, and names the migrations
// that are under way in its RDB files and its append-only file. So a replica knows them at every offset: after a full synchronization and after a restart too.

import { SlotSet } from '@slotmesh/crc16-slots';
import type { Topology } from '@slotmesh/topology';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import type { NamedSlots } from '../dataset/import-fields.ts';
import { importNote } from '../dataset/import-notes.ts';
import type { Ports } from '../ports/ports.ts';
import type { SlotMigrationFacts } from '../ports/slot-export-port.ts';
import { type ChangeFeed, Sink } from '../services/propagation/change-feed.ts';
import type { Propagation } from '../services/propagation/propagation.ts';
import { type ImportLog, newImportFacts } from './import-log.ts';

const INHERITED = 'A failover occurred during slot import, or the target has restarted';
const LEFT = 'This node has left the shard of the target';

/** What {@link ShardImports} need of the server. */
export interface AnnouncingServer {
  readonly ports: Ports;
  readonly feed: ChangeFeed;
  readonly propagation: Propagation;
  readonly leavingSlots: { readonly slots: SlotSet };
  readonly isReplica: boolean;
  readonly isLoading: boolean;
  readonly callDepth: number;
  readonly importLog: ImportLog;
  /** Hides the keys of {@link ShardImports.slots} from clients. */
  hideSlots(): void;
}

export class ShardImports {
  /** The slots of all these migrations. */
  slots: SlotSet = SlotSet.EMPTY;
  readonly #server: AnnouncingServer;
  readonly #byName = new Map<string, SlotMigrationFacts>();

  constructor(server: AnnouncingServer) {
    this.#server = server;
  }

  /** For an RDB file. */
  list(): readonly NamedSlots[] {
    return this.facts().map(({ name, slots }) => ({ name, slots }));
  }

  /** For CLUSTER GETSLOTMIGRATIONS. */
  facts(): readonly SlotMigrationFacts[] {
    return [...this.#byName.values()];
  }

  /** The data were replaced by those of a file that names these migrations. */
  replace(imports: readonly NamedSlots[]): void {
    this.#byName.clear();
    for (const one of imports) this.#note(one);
    this.#changed();
  }

  /** As {@link replace}, but the data stay, so the append-only file has to learn of it. */
  set(imports: readonly NamedSlots[]): void {
    if (imports.length === 0 && this.#byName.size === 0) return;
    this.replace(imports);
    this.#noteInFile();
  }

  /** This node has left its shard, and its data are discarded. */
  abandon(): void {
    for (const name of this.#byName.keys()) this.finish(name, false, LEFT);
  }

  /** The primary has announced a migration. */
  add(announced: NamedSlots): void {
    this.#note(announced);
    this.#changed();
    this.#noteInFile();
  }

  #note({ name, slots }: NamedSlots): void {
    const { importLog, ports, isReplica } = this.#server;
    // This node is back in the shard.
    if (isReplica && importLog.find(name)?.message === LEFT) importLog.remove(name);
    const nowMs = ports.clock.wallMs();
    this.#byName.set(name, newImportFacts(name, slots, 'occurring-on-primary', nowMs));
  }

  /** A migration to this primary begins. Replicas that do not know the command would log an error, so none is told if there is one. */
  announce({ name, slots }: NamedSlots, sourceId: string): void {
    if (this.#server.ports.replication?.hasOlderReplica === true) return;
    this.add({ name, slots });
    const command = syncSlots('ESTABLISH', 'SOURCE', sourceId, 'NAME', name, 'SLOTSRANGE');
    for (const { start, end } of slots.ranges()) command.integer(start).integer(end);
    this.#send(command);
  }

  /** A migration is over. A primary tells its replicas, after it has deleted the keys that do not stay. */
  finish(name: string, isSuccess: boolean, message: string): void {
    const facts = this.#byName.get(name);
    if (facts === undefined) return;
    const { importLog, ports } = this.#server;
    const state = isSuccess ? 'success' : 'failed';
    importLog.add({ ...facts, state, message, updatedAtMs: ports.clock.wallMs() });
    this.#byName.delete(name);
    this.#changed();
    this.#noteInFile();
    const reason = message === '' ? [] : ['MESSAGE', message];
    this.#send(syncSlots('FINISH', 'STATE', state.toUpperCase(), 'NAME', name, ...reason));
  }

  /**
   * Ends the migrations that a primary has inherited by a promotion or a restart. `isReceived` says whether it receives one itself. If it
   * does not own the slots, the cluster's rules delete the keys, like all keys of foreign slots.
   *
   * A replica waits for the end in its stream. Its table may be behind, and say that the shard still owns slots that are coming back.
   */
  settle(topology: Topology, isReceived: (name: string) => boolean): void {
    const { isReplica, isLoading, leavingSlots, importLog } = this.#server;
    if (isLoading || isReplica) return;
    for (const { name, slots } of this.#byName.values()) {
      if (isReceived(name)) continue;
      if (topology.slotsOf(topology.self).includes(slots)) this.finish(name, true, '');
      else if (!leavingSlots.slots.intersects(slots) && !this.isUndecided(slots)) {
        this.finish(name, false, importLog.find(name)?.message || INHERITED);
      }
    }
  }

  /** With durable writes: whether the shard may still get the slots of a migration that has ended here. Their keys stay, hidden. */
  isUndecided(slots: SlotSet): boolean {
    return this.#server.ports.cluster?.durable?.moves.keepsSlot(slots.first) === true;
  }

  #changed(): void {
    this.slots = SlotSet.EMPTY;
    for (const { slots } of this.#byName.values()) this.slots = this.slots.union(slots);
    this.#server.hideSlots();
  }

  #noteInFile(): void {
    const { feed, propagation, callDepth } = this.#server;
    if (feed.isActive) propagation.afterUnit(Sink.file, importNote(this.list()), callDepth === 0);
  }

  #send(command: CommandBuffer): void {
    const { isReplica, feed, propagation, callDepth } = this.#server;
    if (!isReplica && feed.isActive) propagation.afterUnit(Sink.replicas, command, callDepth === 0);
  }
}

function syncSlots(...words: readonly string[]): CommandBuffer {
  const command = new CommandBuffer().begin('CLUSTER').word('SYNCSLOTS');
  for (const word of words) command.word(word);
  return command;
}

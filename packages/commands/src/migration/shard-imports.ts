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
import type { SlotMigrationFacts } from '../ports/slot-export-port.ts';
import { Sink } from '../services/propagation/change-feed.ts';
import type { Services } from '../services/services.ts';
import { type ImportLog, newImportFacts } from './import-log.ts';
import { decideKeys, type KeyFacts } from './key-fate.ts';
import type { LeavingSlots } from './leaving-slots.ts';

const INHERITED = 'A failover occurred during slot import, or the target has restarted';
const LEFT = 'This node has left the shard of the target';

/** The parts of slot-moves.ts that {@link ShardImports} use. */
export interface ImportParts {
  readonly leavingSlots: LeavingSlots;
  readonly importLog: ImportLog;
  hideSlots(): void;
  /** @internal */
  factsOf(slot: number): KeyFacts;
}

export class ShardImports {
  /** The slots of all these migrations. */
  slots: SlotSet = SlotSet.EMPTY;
  readonly #server: Services;
  readonly #moves: ImportParts;
  readonly #byName = new Map<string, SlotMigrationFacts>();

  constructor(server: Services, moves: ImportParts) {
    this.#server = server;
    this.#moves = moves;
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
    const { ports, availability } = this.#server;
    const { importLog } = this.#moves;
    // This node is back in the shard.
    if (availability.isReplica && importLog.find(name)?.message === LEFT) importLog.remove(name);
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
    const updatedAtMs = this.#server.ports.clock.wallMs();
    const state = isSuccess ? 'success' : 'failed';
    this.#moves.importLog.add({ ...facts, state, message, updatedAtMs });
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
    const { isReplica, isLoading } = this.#server.availability;
    const { leavingSlots, importLog } = this.#moves;
    if (isLoading || isReplica) return;
    const isHidden = (slot: number): boolean => decideKeys(this.#moves.factsOf(slot)) === 'hide';
    for (const { name, slots } of this.#byName.values()) {
      if (isReceived(name)) continue;
      if (topology.slotsOf(topology.self).includes(slots)) this.finish(name, true, '');
      else if (!leavingSlots.slots.intersects(slots) && ![...slots].some(isHidden)) {
        this.finish(name, false, importLog.find(name)?.message || INHERITED);
      }
    }
  }

  #changed(): void {
    this.slots = SlotSet.EMPTY;
    for (const { slots } of this.#byName.values()) this.slots = this.slots.union(slots);
    this.#moves.hideSlots();
  }

  #noteInFile(): void {
    const { feed, propagation, callDepth } = this.#server;
    if (feed.isActive) propagation.afterUnit(Sink.file, importNote(this.list()), callDepth === 0);
  }

  #send(command: CommandBuffer): void {
    const { availability, feed, propagation, callDepth } = this.#server;
    if (availability.isReplica || !feed.isActive) return;
    propagation.afterUnit(Sink.replicas, command, callDepth === 0);
  }
}

function syncSlots(...words: readonly string[]): CommandBuffer {
  const command = new CommandBuffer().begin('CLUSTER').word('SYNCSLOTS');
  for (const word of words) command.word(word);
  return command;
}

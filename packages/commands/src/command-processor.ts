// Puts a processor together from the engine, the commands and the scripts, which the engine does not import.
// The methods below forward to the owners of the dataset, of moving slots and of availability. The server uses the owners directly.

import type { SlotSet } from '@slotmesh/crc16-slots';
import type { Database } from '@slotmesh/keyspace';
import type { InfoField } from '@slotmesh/metrics';
import type { CodeLoad } from './dataset/code-load.ts';
import type { NamedSlots } from './dataset/import-fields.ts';
import { type CommandWatcher, watched } from './engine/command-watcher.ts';
import { Processor, type ServedCommands } from './engine/processor.ts';
import { ServerState } from './engine/server-state.ts';
import { allStatistics } from './operators/server/info.ts';
import type { DefinitionStore } from './ports/definitions-port.ts';
import type { Ports } from './ports/ports.ts';
import { LibraryStore } from './scripting/functions/library-store.ts';
import { Scripts } from './scripting/scripts.ts';
import { SERVED_COMMANDS } from './served-commands.ts';

const DELETED_PER_STEP = 1000;

/** Executes the commands of all sessions of a server. */
export class CommandProcessor extends Processor {
  readonly #server: ServerState;

  constructor(ports: Ports, watcher?: CommandWatcher);
  /** @internal */
  constructor(ports: Ports, watcher: CommandWatcher | undefined, commands?: ServedCommands);
  constructor(
    ports: Ports,
    watcher?: CommandWatcher,
    { types, table, handlers, extensions = [] }: ServedCommands = SERVED_COMMANDS,
  ) {
    const server = new ServerState(ports, table, types, (state) => new Scripts(state));
    server.extensions = extensions;
    super(server, watcher ? handlers.map((one) => one && watched(one, watcher)) : handlers);
    this.#server = server;
  }

  /** All that INFO and CLUSTER INFO show. May be called between any two commands, also while data are loaded or a script is paused. */
  statistics(): InfoField[] {
    return allStatistics(this.#server);
  }

  /** The libraries, for a cluster that keeps them equal on all nodes. */
  libraryStore(): DefinitionStore {
    return new LibraryStore(this.#server);
  }

  // ---- the dataset -----------------------------------------------------------------------------------------------

  /** By their numbers: SWAPDB swaps those. */
  get databases(): readonly Database[] {
    return this.dataset.databases;
  }

  /** The code of the libraries of functions, a character per byte. */
  get functionCodes(): readonly string[] {
    return this.dataset.code.libraryCodes;
  }

  /** The code of the scripts of SCRIPT LOAD, a character per byte. */
  get scriptCodes(): readonly string[] {
    return this.dataset.code.scriptCodes;
  }

  /** Takes these libraries in place of those that there are. Returns why that is not possible, or null. */
  replaceFunctions(codes: readonly string[]): string | null {
    return this.dataset.code.replaceLibraries(codes);
  }

  /** Loads scripts as SCRIPT LOAD does. Those that do not compile are left out. */
  addScripts(codes: readonly string[]): void {
    this.dataset.code.addScripts(codes);
  }

  /** For the option `code` of a `DatasetLoader`. */
  loadCode(): CodeLoad {
    return this.dataset.code.loadCode();
  }

  /** Deletes all keys, because other data are to take their place. Neither replicas nor the append-only file learn of it. */
  emptyData(): void {
    this.dataset.empty();
  }

  /** As {@link emptyData}, but no other data follow, so the append-only file gets FLUSHALL. */
  discardData(): void {
    this.dataset.discard();
  }

  /** This replica has loaded a snapshot of its primary. */
  snapshotLoaded(): void {
    this.dataset.snapshotLoaded();
  }

  /** Evicts keys if data take more than `maxmemory`, without a command that needs room; true if there is more to do. */
  evictKeys(): boolean {
    return this.dataset.evictKeys();
  }

  /** Whether the host's expire cycle is to run. */
  get expiresKeys(): boolean {
    return this.dataset.expiresKeys;
  }

  // ---- moving slots ----------------------------------------------------------------------------------------------

  /** Atomic migrations to this shard that are under way. An RDB file names them, because it has their keys. */
  get slotImports(): readonly NamedSlots[] {
    return this.moves.shardImports.list();
  }

  /** The data are those of a file that names these migrations. */
  replaceSlotImports(imports: readonly NamedSlots[]): void {
    this.moves.shardImports.replace(imports);
  }

  /** The slots whose keys a source is sending to this node. */
  get receivedSlots(): SlotSet {
    return this.moves.slotImports.slots;
  }

  /** Whether writes to a slot wait, because its migration is about to end. */
  holdsSlot(slot: number): boolean {
    return this.moves.keysInTransit.holdsSlot(slot);
  }

  /** Deletes all keys of slots that another node serves now: at once, or by {@link deleteLeavingKeys} if replicas or the file need a DEL for each key. */
  leaveSlots(slots: readonly number[]): void {
    this.moves.leave(slots);
  }

  /** Deletes about `limit` keys of the slots of {@link leaveSlots}, and returns how many. 0: there are none. */
  deleteLeavingKeys(limit: number): number {
    return this.moves.leavingSlots.deleteSome(limit);
  }

  /** @deprecated Use {@link leaveSlots} and {@link deleteLeavingKeys}. Returns the number of deleted keys. */
  deleteSlot(slot: number): number {
    const count = this.databases.reduce((sum, database) => sum + database.countInSlot(slot), 0);
    this.leaveSlots([slot]);
    while (this.deleteLeavingKeys(DELETED_PER_STEP) > 0);
    return count;
  }

  /** With durable writes: commands on these slots wait from now on. */
  withholdSlots(slots: SlotSet): void {
    this.moves.withhold(slots);
  }

  /** With durable writes: this node has claimed slots of its shard's record. */
  slotsTaken(slots: SlotSet): void {
    this.moves.taken(slots);
  }

  /** This replica has the data of its primary, and follows the stream from now on. */
  streamBegins(): void {
    this.moves.openSlots.closeAll();
  }

  /** A replica has its data, or has had them before, and follows the stream from now on. */
  replicaOnline(): void {
    this.moves.openSlots.sendAll();
  }

  // ---- availability ----------------------------------------------------------------------------------------------

  /** A script is paused. */
  get isBusy(): boolean {
    return this.availability.isBusy;
  }

  /** Calls a task when no script is paused: now, or as soon as the script is over. */
  whenIdle(task: () => void): void {
    this.availability.whenIdle(task);
  }
}

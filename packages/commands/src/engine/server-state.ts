// What all commands of a server share: its parts, and its state. The state of one command is in context.ts.

import type { KeyProbe } from '@slotmesh/arena';
import type { CommandTable } from '@slotmesh/command-table';
import { keySlot, SlotSet } from '@slotmesh/crc16-slots';
import type { Database, ExpiredKeys, Keyspace } from '@slotmesh/keyspace';
import { MemoryBudget } from '@slotmesh/machine';
import type { Arguments } from '@slotmesh/resp';
import { copyOf } from '../bytes/bytes.ts';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import { CollectionLoader } from '../dataset/collections/collection-loader.ts';
import { CollectionWriter } from '../dataset/collections/collection-writer.ts';
import { ImportLog } from '../migration/import-log.ts';
import { KeysInTransit } from '../migration/keys-in-transit.ts';
import { LeavingSlots } from '../migration/leaving-slots.ts';
import { ShardImports } from '../migration/shard-imports.ts';
import { SlotImports } from '../migration/slot-imports.ts';
import { probeForNames } from '../names/probe.ts';
import type { AppendOnlyPort } from '../ports/append-only-port.ts';
import type { Ports } from '../ports/ports.ts';
import {
  NO_REPLICATION_FACTS,
  type ReplicationFacts,
  type ReplicationPort,
} from '../ports/replication-port.ts';
import { Access } from '../services/access.ts';
import { Pause } from '../services/blocking/pause.ts';
import { WaitingClients } from '../services/blocking/waiting-clients.ts';
import { CommandNames } from '../services/command-names.ts';
import { LocalExpiries } from '../services/local-expiries.ts';
import { KeyEventClass, KeyEvents } from '../services/notifications/key-events.ts';
import { Pushes } from '../services/notifications/pushes.ts';
import { PubSub } from '../services/notifications/subscriptions.ts';
import { Tracking } from '../services/notifications/tracking.ts';
import { WatchedKeys } from '../services/notifications/watched-keys.ts';
import { CommandObserver } from '../services/observer.ts';
import { ChangeFeed, type ChangeListener, Sink } from '../services/propagation/change-feed.ts';
import { DurableReplies } from '../services/propagation/durable-replies.ts';
import { FilePositions } from '../services/propagation/file-positions.ts';
import { Propagation } from '../services/propagation/propagation.ts';
import { UndoLog } from '../services/propagation/undo-log.ts';
import { Settings } from '../services/settings.ts';
import { MemoryMeter } from '../services/statistics/memory-meter.ts';
import { OutsideCounters } from '../services/statistics/outside-counts.ts';
import { SlotStats } from '../services/statistics/slot-stats.ts';
import { ServerStats } from '../services/statistics/stats.ts';
import { ClientBudget } from '../sessions/client-budget.ts';
import { ClientRegistry } from '../sessions/client-registry.ts';
import type { Session } from '../sessions/session.ts';
import { Dataset } from './dataset.ts';
import type { ScriptHost } from './script-host.ts';

const ENDED_BY_ROLE = 'ERR the script was ended, because this server has become a replica';
/** Keys of a slot that are named to the replicas in one step. */
const NAMED_PER_STEP = 1024;

export class ServerState {
  readonly ports: Ports;
  /** Finds commands by the names that clients use. */
  readonly table: CommandTable;
  readonly names: CommandNames;
  readonly keyspace: Keyspace;
  readonly budget: MemoryBudget;
  readonly clientBudget: ClientBudget;
  /** Hashes the names of the tables in `names/`. */
  readonly probe: KeyProbe;
  /** By their numbers: SWAPDB swaps those. */
  readonly databases: Database[];
  readonly dataset: Dataset;
  readonly settings: Settings = new Settings();
  readonly replication: ReplicationPort | null;
  readonly appendOnly: AppendOnlyPort | null;
  /** Null without {@link appendOnly}. */
  readonly filePositions: FilePositions | null;
  /** Null unless this is a primary with durable writes. */
  durableReplies: DurableReplies | null = null;
  readonly feed: ChangeFeed;
  readonly propagation: Propagation;
  readonly undo: UndoLog;

  readonly clients: ClientRegistry = new ClientRegistry();
  readonly access: Access;
  readonly waiting: WaitingClients;
  readonly pause: Pause;
  readonly keysInTransit: KeysInTransit = new KeysInTransit();
  /** Slots that are open according to the replication stream: see open-slots.ts. */
  readonly slotsOpenInStream: Set<number> = new Set();
  readonly importLog: ImportLog = new ImportLog(this.settings);
  readonly slotImports: SlotImports = new SlotImports(this);
  readonly shardImports: ShardImports = new ShardImports(this);

  readonly scripts: ScriptHost;

  readonly pushes: Pushes = new Pushes();
  readonly pubsub: PubSub;
  readonly watchedKeys: WatchedKeys;
  readonly tracking: Tracking;
  readonly keyEvents: KeyEvents;
  readonly leavingSlots: LeavingSlots = new LeavingSlots(this, () => this.hideSlots());

  /** Write and read the collections of payloads. */
  readonly collectionWriter: CollectionWriter;
  readonly collectionLoader: CollectionLoader;

  readonly stats: ServerStats;
  readonly outsideCounters: OutsideCounters;
  readonly observer: CommandObserver;
  readonly memory: MemoryMeter;
  /** Null while `cluster-slot-stats-enabled` is off, and outside of a cluster. */
  slotStats: SlotStats | null = null;

  /** Wall clock, Unix milliseconds, when the outermost command began. Commands inside it see the same time. */
  nowMs = 0;
  /** Calls that are running inside one another. Changed by call.ts only. */
  callDepth = 0;
  /** `maxmemory` is set. */
  limitsMemory = false;
  /** DEBUG SET-ACTIVE-EXPIRE. */
  activeExpire = true;
  readonly localExpiries: LocalExpiries;
  /** See `CommandContext.walkingKeys`. */
  isWalkingKeys = false;
  /** DEBUG SET-SKIP-CHECKSUM-VALIDATION. */
  isChecksumOptional = false;
  /** The server replicates, as a replica. */
  isReplica = false;
  /** It is a replica, and no FAILOVER of its own can make it a primary again. */
  isDemoted = false;
  /** Data are being loaded. */
  isLoading = false;
  /** The node has started, and has not compared its users and libraries with those of the cluster yet. */
  isComparing = false;
  /** The last save has failed, so that later changes could be lost. */
  isUnsaved = false;
  /** Why the append-only file cannot be written, or null. */
  fileFailure: string | null = null;
  /** The session that executes the commands of an append-only file; null while none is being loaded. */
  replaySession: Session | null = null;
  /** A script has been running for long, and is paused. */
  isBusy = false;
  readonly #idleTasks: (() => void)[] = [];
  /** Something other than memory may forbid commands: the role, loading, a failed save, too few replicas, a long script. */
  isRestricted = false;
  /** What happens to expired keys that no running command names: a replica, a paused and an importing server delete none. */
  standingExpiry: ExpiredKeys = 'delete';

  constructor(ports: Ports, table: CommandTable, makeScripts: (server: ServerState) => ScriptHost) {
    this.ports = ports;
    this.budget = new MemoryBudget(ports.memoryBudgetBytes);
    this.clientBudget = new ClientBudget(this.budget);
    this.probe = probeForNames(ports.keyspace);
    this.localExpiries = new LocalExpiries(this);
    this.names = new CommandNames(table, ports.config.renamedCommands);
    this.table = this.names.forClients;
    this.keyspace = ports.keyspace;
    this.databases = [...ports.keyspace.databases];
    this.collectionWriter = new CollectionWriter(ports.keyspace.collections);
    this.collectionLoader = new CollectionLoader(ports.keyspace.collections);
    this.replication = ports.replication ?? null;
    this.appendOnly = ports.appendOnly ?? null;
    this.filePositions = this.appendOnly && new FilePositions(this.appendOnly, table);
    this.feed = new ChangeFeed(this.replication?.feed, this.filePositions ?? undefined);
    this.undo = new UndoLog(this.keyspace, this.probe);
    this.propagation = new Propagation(this.feed, this.undo);
    this.stats = new ServerStats(table.all.length);
    this.outsideCounters = new OutsideCounters(ports);
    this.observer = new CommandObserver(this.stats, this.settings, this.pushes, ports.clock);
    this.memory = new MemoryMeter(ports, this.clients);
    this.access = new Access(this, table);
    this.waiting = new WaitingClients(this.stats, this.observer, this);
    this.pause = new Pause((isWeaker) => {
      this.#updateExpiry();
      if (isWeaker) this.waiting.release('pause');
    });
    this.pubsub = new PubSub(this.pushes, this);
    this.watchedKeys = new WatchedKeys(this, () => ports.cluster !== null);
    this.tracking = new Tracking(this.clients, this.pushes, this);
    this.keyEvents = new KeyEvents(this);
    this.dataset = new Dataset(this);
    this.scripts = makeScripts(this);
    this.readSettings();
    this.stateChanged();
  }

  // ---- changes of the state --------------------------------------------------------------------------------------

  /** The configuration has changed. */
  readSettings(): void {
    const { settings } = this;
    settings.read(this.ports.config.entries());
    this.keyEvents.classes = settings.keyEventClasses;
    this.keyEvents.update();
    this.keyspace.memoryLimit = settings.memory;
    Object.assign(this.keyspace.collections.limits, settings.collections);
    this.limitsMemory = settings.memory.maxMemoryBytes > 0;
    this.tracking.limitKeys(settings.trackedKeysMax);
    this.#updateExpiry();
    this.#updateSlotStats();
    this.#updateRestrictions();
  }

  #updateSlotStats(): void {
    const { settings, ports, replication, stats } = this;
    if (!settings.countsBySlot || ports.cluster === null) this.slotStats = null;
    else this.slotStats ??= new SlotStats({ topology: ports.cluster.topology, replication, stats });
  }

  /** The role, the link to the primary, or the state of loading, saving or the append-only file has changed. */
  stateChanged(): void {
    const { persistence } = this.ports;
    const isReplica = this.replication?.role === 'replica';
    this.isLoading = persistence?.isLoading ?? false;
    this.isComparing = this.ports.cluster?.definitions?.isComparing ?? false;
    this.isUnsaved = persistence?.isFailing ?? false;
    this.fileFailure = this.appendOnly?.failure ?? null;
    this.filePositions?.update();
    this.#updateDurableReplies();
    if (this.filePositions?.isActive === false) this.propagation.reset(Sink.file);
    if (isReplica !== this.isReplica) {
      this.isReplica = isReplica;
      this.propagation.reset(Sink.replicas);
      this.#updateExpiry();
      this.hideSlots();
      if (isReplica) {
        // The primary deletes the keys of these slots from now on.
        this.leavingSlots.clear();
        this.stopScript(ENDED_BY_ROLE);
      }
    }
    // A FAILOVER may still be aborted, so blocked clients wait for its outcome.
    const isDemoted = isReplica && this.replication?.failover?.state !== 'failover-in-progress';
    if (isDemoted && !this.isDemoted)
      this.waiting.roleChanged(this.redirection, this.ports.cluster !== null);
    this.isDemoted = isDemoted;
    this.#updateRestrictions();
  }

  #updateDurableReplies(): void {
    const durable = this.ports.cluster?.durable;
    if (!durable?.holdsReplies || this.replication === null) this.durableReplies = null;
    else this.durableReplies ??= new DurableReplies(durable, this.replication, this.table);
  }

  /** Hides the keys of slots that arrive or leave from clients. To be called when these slots have changed. */
  hideSlots(): void {
    this.keyEvents.setArrivingSlots(this.isReplica ? this.shardImports.slots : SlotSet.EMPTY);
    const slots = this.slotImports.slots
      .union(this.shardImports.slots)
      .union(this.leavingSlots.slots);
    for (const database of this.databases) database.hiddenSlots = slots;
  }

  /** Begins to tell a listener of all changes, or ends it. */
  listen(listener: ChangeListener, on: boolean): void {
    this.feed.listen(listener, on);
  }

  /** The commands of a file run in this session from now on; null: the file is loaded. */
  setReplaying(session: Session | null): void {
    this.replaySession = session;
    this.feed.isSuspended = session !== null;
    this.keyEvents.isMuted = session !== null;
    this.keyEvents.update();
    this.#updateExpiry();
    if (session === null) this.keyEvents.loaded();
  }

  /** Calls a task when no script is paused: now, or as soon as the script is over. Tasks keep their order. */
  whenIdle(task: () => void): void {
    if (this.isBusy || this.#idleTasks.length > 0) this.#idleTasks.push(task);
    else task();
  }

  /** The command with the script that was paused is over. */
  runIdleTasks(): void {
    const tasks = this.#idleTasks;
    for (let task = tasks.shift(); task !== undefined; task = tasks.shift()) task();
  }

  /** A script that is paused ends with this error, and its changes are taken back if that is possible. */
  stopScript(error: string): void {
    if (!this.isBusy) return;
    this.undo.rollBack(this.nowMs);
    this.scripts.stop(error);
  }

  /** A script has been paused, or is over. */
  setBusy(isBusy: boolean): void {
    if (isBusy === this.isBusy) return;
    this.isBusy = isBusy;
    this.propagation.isHeld = isBusy;
    this.#updateRestrictions();
  }

  #updateRestrictions(): void {
    this.isRestricted =
      this.isBusy ||
      this.isReplica ||
      this.isLoading ||
      this.isComparing ||
      this.isUnsaved ||
      this.fileFailure !== null ||
      this.durableReplies?.isDown === true ||
      (this.replication !== null && this.settings.replicasToWrite > 0);
  }

  #updateExpiry(): void {
    const deletes = !this.isReplica && !this.settings.isImporting && this.pause.mode === null;
    if (this.replaySession !== null) this.standingExpiry = 'keep';
    else this.standingExpiry = deletes ? 'delete' : 'hide';
    this.keyspace.expiredKeys = this.standingExpiry;
  }

  // ---- views of the state ----------------------------------------------------------------------------------------

  get replicationFacts(): ReplicationFacts {
    return this.replication?.facts() ?? NO_REPLICATION_FACTS;
  }

  /** The error that sends a client of this replica to the primary. Null at a primary and in a cluster. */
  get redirection(): string | null {
    const link = this.ports.cluster === null ? this.replicationFacts.primaryLink : null;
    return link && `REDIRECT ${link.host}:${link.port}`;
  }

  /** The offset that the cluster's messages carry. */
  get busOffset(): number {
    return this.ports.cluster?.replicationOffset ?? 0;
  }

  /** The role as clients see it: that of the cluster's table if nothing is replicated. */
  get seemsReplica(): boolean {
    const { cluster } = this.ports;
    if (this.replication !== null) return this.isReplica;
    return cluster?.topology.isReplica(cluster.topology.self) ?? false;
  }

  /** Whether keys are evicted if memory is short. A replica may leave that to its primary, and a paused server evicts none. */
  get mayEvict(): boolean {
    if (this.isReplica && this.settings.replicaIgnoresLimit) return false;
    return this.pause.mode === null && this.replaySession === null;
  }

  // ---- published messages ----------------------------------------------------------------------------------------

  /** Delivers a message to the subscribers here; returns how many deliveries there were. */
  publish(sharded: boolean, channel: Uint8Array, message: Uint8Array): number {
    const receivers = this.pubsub.publish(sharded, channel, message);
    if (sharded) this.slotStats?.delivered(channel, message, receivers);
    return receivers;
  }

  /** A client publishes a message: to the subscribers here, and to the other nodes of a cluster. Returns the number of the first. */
  publishToCluster(sharded: boolean, channel: Uint8Array, message: Uint8Array): number {
    if (this.undo.isOpen) {
      const args = new CommandBuffer().bytes(channel, 0, channel.length);
      args.bytes(message, 0, message.length);
      this.undo.defer(this.#publishDeferred, args, Number(sharded));
      return this.pubsub.receiverCount(sharded, channel);
    }
    const receivers = this.publish(sharded, channel, message);
    this.ports.cluster?.publish(sharded, channel, message);
    return receivers;
  }

  readonly #publishDeferred = (args: Arguments, sharded: number): void => {
    this.publishToCluster(sharded === 1, copyOf(args, 0), copyOf(args, 1));
  };

  // ---- clients ---------------------------------------------------------------------------------------------------

  /** The client is gone. */
  forget(session: Session): void {
    session.closed = true;
    this.clients.remove(session);
    this.memory.forget(session);
    this.waiting.forget(session);
    this.slotImports.forget(session);
    this.tracking.forget(session);
    this.forgetState(session);
  }

  /** Ends subscriptions, tracking, MONITOR, watches and the transaction of a client. */
  forgetState(session: Session): void {
    this.pubsub.forget(session);
    this.tracking.turnOff(session);
    this.observer.monitors.remove(session);
    this.endTransaction(session);
    this.keyEvents.update();
  }

  /** Nothing is queued or watched any more. */
  endTransaction(session: Session): void {
    session.transaction = null;
    this.clientBudget.count(session);
    this.unwatch(session);
  }

  unwatch(session: Session): void {
    session.watchBroken = false;
    if (session.names.watched.count === 0) return;
    this.watchedKeys.forget(session);
    this.keyEvents.update();
  }

  /** Frees the memory that the tables of names no longer need. To be called between commands. */
  shrinkNames(): void {
    this.pubsub.shrink();
    this.tracking.shrink();
    this.watchedKeys.table.shrink();
    this.waiting.awaitedKeys.table.shrink();
    this.probe.forgetKey();
  }

  /** Closes a client's connection. For all other clients it is gone at once. */
  drop(session: Session): void {
    this.slotImports.dropped(session);
    this.forget(session);
    session.transport.close();
  }

  /** A command of the primary's stream has failed. Null: this server does not have it. The rest of its transaction does not run. */
  streamFailed(link: Session, command: string | null, error: string): void {
    // A replay reads the error from the reply.
    if (link === this.replaySession) return;
    if (link.transaction !== null) link.transaction.isBroken = true;
    this.outsideCounters.streamErrors++;
    this.stats.countError(error);
    this.replication?.streamFailed(command, error);
  }

  // ---- keys that are deleted without a command that names them ---------------------------------------------------

  /** Deletes all keys of a slot. Replicas get a DEL for each key, because only some servers have a command for slots. */
  deleteSlot(slot: number): number {
    if (this.undo.isOpen) return this.undo.bypass(() => this.deleteSlot(slot));
    let count = 0;
    for (const [number, database] of this.databases.entries()) {
      if (this.feed.isActive) this.#feedDeletions(number, slot);
      count += database.deleteSlot(slot);
    }
    this.keyEvents.slotEmptied(slot);
    // The clients of other slots were notified when the slot left.
    const topology = this.ports.cluster?.topology;
    if (count > 0 && topology?.ownerOf(slot) === topology?.self)
      this.keyEvents.servedSlotEmptied(slot);
    this.leavingSlots.remove(slot);
    return count;
  }

  /** Also of expired keys: where one of them stayed, a later write to its name would expire with it. */
  #feedDeletions(number: number, slot: number): void {
    const { keyspace, propagation, nowMs } = this;
    const { expiredKeys } = keyspace;
    keyspace.expiredKeys = 'keep';
    let cursor = 0n;
    do {
      cursor = this.databases[number].scan(cursor, NAMED_PER_STEP, slot, nowMs, (key) => {
        propagation.removed('DEL', number, key, 0, key.length, this.callDepth === 0);
      });
    } while (cursor !== 0n);
    keyspace.expiredKeys = expiredKeys;
  }

  /** Deletes keys that another server has now. Replicas get one DEL. */
  deleteMoved(number: number, keys: readonly Uint8Array[]): void {
    const { keyEvents, ports, tracking } = this;
    const database = this.databases[number];
    this.nowMs = ports.clock.wallMs();
    const command = new CommandBuffer().begin('DEL');
    for (const key of keys) {
      const { length } = key;
      const slot = ports.cluster === null ? 0 : keySlot(key);
      if (!database.delete(slot, key, 0, length, this.nowMs)) continue;
      command.bytes(key, 0, length);
      keyEvents.publish(number, key, 0, length, KeyEventClass.generic, 'del');
      keyEvents.touched(number, key, 0, length, null);
    }
    if (command.count > 1 && this.feed.isActive)
      this.propagation.without(number, command, this.callDepth === 0);
    if (tracking.isActive) tracking.flush();
  }
}

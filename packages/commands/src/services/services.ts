// The services that all commands of a server share. They know no command and no data type. engine/server-state.ts adds the parts that do.

import type { KeyProbe } from '@slotmesh/arena';
import type { CommandTable } from '@slotmesh/command-table';
import type { Database, Keyspace, ValueKind } from '@slotmesh/keyspace';
import { MemoryBudget } from '@slotmesh/machine';
import type { Arguments } from '@slotmesh/resp';
import { copyOf } from '../bytes/bytes.ts';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import { probeForNames } from '../names/probe.ts';
import type { AppendOnlyPort } from '../ports/append-only-port.ts';
import type { Ports } from '../ports/ports.ts';
import type { ReplicationPort } from '../ports/replication-port.ts';
import { ClientBudget } from '../sessions/client-budget.ts';
import { ClientRegistry } from '../sessions/client-registry.ts';
import type { Session } from '../sessions/session.ts';
import { Availability } from './availability.ts';
import { Pause } from './blocking/pause.ts';
import { WaitingClients } from './blocking/waiting-clients.ts';
import { CommandNames } from './command-names.ts';
import { ImportState } from './import-state.ts';
import { NumberedMessages } from './messages/numbered-messages.ts';
import { KeyEvents } from './notifications/key-events.ts';
import { Pushes } from './notifications/pushes.ts';
import { PubSub } from './notifications/subscriptions.ts';
import { Tracking } from './notifications/tracking.ts';
import { WatchedKeys } from './notifications/watched-keys.ts';
import { CommandObserver } from './observer.ts';
import { ChangeFeed } from './propagation/change-feed.ts';
import type { DurableReplies } from './propagation/durable-replies.ts';
import { FilePositions } from './propagation/file-positions.ts';
import { KeyPositions } from './propagation/key-positions.ts';
import { Propagation } from './propagation/propagation.ts';
import { StreamTime } from './propagation/stream-time.ts';
import { UndoLog } from './propagation/undo-log.ts';
import { Receipts } from './receipts/receipts.ts';
import { Settings } from './settings.ts';
import { MemoryMeter } from './statistics/memory-meter.ts';
import { OutsideCounters } from './statistics/outside-counts.ts';
import type { SlotStats } from './statistics/slot-stats.ts';
import { ServerStats } from './statistics/stats.ts';

export abstract class Services {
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
  readonly settings: Settings = new Settings();
  readonly availability: Availability = new Availability(this);
  readonly importState: ImportState = new ImportState(() => this.readSettings());
  readonly streamTime: StreamTime = new StreamTime(this);
  readonly replication: ReplicationPort | null;
  readonly appendOnly: AppendOnlyPort | null;
  /** Null without {@link appendOnly}. */
  readonly filePositions: FilePositions | null;
  readonly keyPositions: KeyPositions;
  /** Null unless this is a primary with durable writes. */
  durableReplies: DurableReplies | null = null;
  readonly feed: ChangeFeed;
  readonly propagation: Propagation;
  readonly undo: UndoLog;
  readonly receipts: Receipts = new Receipts(this);

  readonly clients: ClientRegistry = new ClientRegistry();
  readonly waiting: WaitingClients;
  readonly pause: Pause;

  readonly pushes: Pushes = new Pushes();
  readonly pubsub: PubSub;
  readonly messages: NumberedMessages;
  readonly watchedKeys: WatchedKeys;
  readonly tracking: Tracking;
  readonly keyEvents: KeyEvents;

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
  /** While a handler runs SORT: whether a pattern may lead to the key `key[0, length)`. */
  mayFollowPattern: ((key: Uint8Array, length: number) => boolean) | null = null;

  constructor(ports: Ports, table: CommandTable, expiresElements: (kind: ValueKind) => boolean) {
    this.ports = ports;
    this.budget = new MemoryBudget(ports.memoryBudgetBytes);
    this.clientBudget = new ClientBudget(this.budget, ports.queueWeight);
    this.probe = probeForNames(ports.keyspace);
    this.names = new CommandNames(table, ports.config.renamedCommands);
    this.table = this.names.forClients;
    this.keyspace = ports.keyspace;
    this.databases = [...ports.keyspace.databases];
    this.replication = ports.replication ?? null;
    this.appendOnly = ports.appendOnly ?? null;
    this.filePositions = this.appendOnly && new FilePositions(this.appendOnly);
    this.keyPositions = new KeyPositions(this, table);
    this.feed = new ChangeFeed(this.keyPositions, this.replication?.feed, this.appendOnly?.feed);
    this.feed.time = this.streamTime;
    this.undo = new UndoLog(this, expiresElements);
    this.propagation = new Propagation(this.feed, this.undo);
    this.stats = new ServerStats(table.all.length);
    this.outsideCounters = new OutsideCounters(ports);
    this.observer = new CommandObserver(this.stats, this.settings, this.pushes, ports.clock);
    this.memory = new MemoryMeter(ports, this.clients);
    this.waiting = new WaitingClients(this.stats, this.observer, this);
    this.pause = new Pause((isWeaker) => {
      this.availability.updateExpiry();
      if (isWeaker) this.waiting.release('pause');
    });
    this.pubsub = new PubSub(this.pushes, this);
    this.messages = new NumberedMessages(this);
    this.watchedKeys = new WatchedKeys(this, () => ports.cluster !== null);
    this.tracking = new Tracking(this.clients, this.pushes, this);
    this.keyEvents = new KeyEvents(this);
  }

  /** The configuration has changed, or an import has begun or ended. */
  abstract readSettings(): void;

  /** Closes a client's connection. */
  abstract drop(session: Session): void;

  // ---- published messages ----------------------------------------------------------------------------------------

  /** Delivers a message of another node to the subscribers here; returns how many deliveries there were. */
  publish(sharded: boolean, channel: Uint8Array, message: Uint8Array, isNumbered = false): number {
    return this.#deliver(
      this.messages.receive(sharded, channel, message, isNumbered),
      sharded,
      channel,
      message,
    );
  }

  /** `numbered` counts the deliveries if the message has got a number, and is null if they are still to be made. */
  #deliver(
    numbered: number | null,
    sharded: boolean,
    channel: Uint8Array,
    message: Uint8Array,
  ): number {
    const receivers = numbered ?? this.pubsub.publish(sharded, channel, message);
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
    const numbered = this.messages.publish(sharded, channel, message);
    const receivers = this.#deliver(numbered, sharded, channel, message);
    this.#sendOnBus(sharded, channel, message, numbered !== null);
    return receivers;
  }

  /** The copy waits until the members have the next byte of the stream, so that byte must not precede the message. */
  #sendOnBus(sharded: boolean, channel: Uint8Array, text: Uint8Array, isNumbered: boolean): void {
    const { cluster } = this.ports;
    if (cluster === null) return;
    if (this.feed.holdsMessages)
      this.feed.afterMessages(() => this.#sendOnBus(sharded, channel, text, isNumbered));
    else if (isNumbered) cluster.publish(sharded, channel, text, true);
    else cluster.publish(sharded, channel, text);
  }

  readonly #publishDeferred = (args: Arguments, sharded: number): void => {
    this.publishToCluster(sharded === 1, copyOf(args, 0), copyOf(args, 1));
  };

  // ---- the stream of the primary ---------------------------------------------------------------------------------

  /** A command of the primary's stream has failed. Null: this server does not have it. The rest of its transaction does not run. */
  streamFailed(link: Session, command: string | null, error: string): void {
    // A replay reads the error from the reply.
    if (link === this.availability.replaySession) return;
    if (link.transaction !== null) link.transaction.isBroken = true;
    this.outsideCounters.streamErrors++;
    this.stats.countError(error);
    this.replication?.streamFailed(command, error);
  }
}

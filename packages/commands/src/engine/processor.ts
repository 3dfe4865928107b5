// Hot path: the commands of clients, from their arguments to their replies; bench in bench/execute.bench.ts.

import { type Command, CommandFlag, type CommandTable } from '@slotmesh/command-table';
import type { SlotSet } from '@slotmesh/crc16-slots';
import type { Extension } from '@slotmesh/extension';
import { type Arguments, CommandDecoder } from '@slotmesh/resp';
import { isWord } from '@slotmesh/resp/internal';
import { writeError } from '../data/context.ts';
import type { DataTypes } from '../data/registry/data-type.ts';
import type { SlotMoves } from '../migration/slot-moves.ts';
import { SlotReader } from '../migration/slot-reader.ts';
import type { Ports } from '../ports/ports.ts';
import type { Availability } from '../services/availability.ts';
import type { PauseMode } from '../services/blocking/pause.ts';
import { UNTIL_KEYS_ARRIVE, UNTIL_PAUSE_ENDS } from '../services/blocking/waits.ts';
import type { NumberedMessages } from '../services/messages/numbered-messages.ts';
import { databaseAfter } from '../services/named-databases.ts';
import type { KeyObserver } from '../services/notifications/key-events.ts';
import type { PubSub } from '../services/notifications/subscriptions.ts';
import type { ServerStats } from '../services/statistics/stats.ts';
import type { ClientRegistry } from '../sessions/client-registry.ts';
import { applyReplyMode } from '../sessions/reply-mode.ts';
import type { Session } from '../sessions/session.ts';
import { EXEC_ABORT } from '../sessions/transaction.ts';
import { Admission } from './admission.ts';
import { CommandBatch, type PendingCommand } from './batch.ts';
import { Calls } from './call.ts';
import { ClientEviction } from './client-eviction.ts';
import type { CommandHandler } from './command-handler.ts';
import type { Dataset } from './dataset.ts';
import type { Gate } from './gate.ts';
import { KeyWaits } from './key-waits.ts';
import { LookAhead } from './look-ahead.ts';
import { PrimaryStream } from './primary-stream.ts';
import { FileReplay, type Replay } from './replay.ts';
import { ServedSlots } from './served-slots.ts';
import type { ServerState } from './server-state.ts';
import { UnitRunner } from './unit-runner.ts';
import { isHttp } from './unknown-command.ts';

/** Errors that send a client to another node, or say that no node serves the keys. */
const REDIRECTION = /^(MOVED|ASK|REDIRECT|TRYAGAIN|CROSSSLOT|CLUSTERDOWN) /;

/** Commands that run others. */
const UNIT = CommandFlag.script | CommandFlag.exec;

/** Why the host holds writes back. `disk`: too many bytes wait for the append-only file. */
export type WritePause = 'failover' | 'shutdown' | 'disk';

/** The commands that a server runs, and the types of its values. */
export interface ServedCommands {
  readonly extensions?: readonly Extension[];
  readonly types: DataTypes;
  readonly table: CommandTable;
  /** By the `id` of a command; null for a container that does nothing without a subcommand. */
  readonly handlers: readonly (CommandHandler | null)[];
}

/** Executes the commands of all sessions of a server. command-processor.ts gives it its commands and its scripts. */
export class Processor {
  /** What {@link readBatch} has read. */
  readonly batch: CommandBatch = new CommandBatch();
  readonly clients: ClientRegistry;
  readonly pubsub: PubSub;
  readonly stats: ServerStats;
  /** @internal */
  readonly dataset: Dataset;
  /** @internal */
  readonly moves: SlotMoves;
  /** @internal */
  readonly messages: NumberedMessages;
  /** @internal */
  readonly availability: Availability;

  readonly #ports: Ports;
  readonly #server: ServerState;
  readonly #calls: Calls;
  readonly #admission: Admission;
  readonly #lookAhead: LookAhead;
  readonly #primaryStream: PrimaryStream;
  readonly #keyWaits: KeyWaits;
  readonly #clientEviction: ClientEviction;
  readonly #gate: Gate;
  readonly #units: UnitRunner;
  readonly #servedSlots: ServedSlots;

  constructor(server: ServerState, handlers: ServedCommands['handlers']) {
    this.#ports = server.ports;
    this.#server = server;
    this.clients = server.clients;
    this.pubsub = server.pubsub;
    this.stats = server.stats;
    this.dataset = server.dataset;
    this.moves = server.moves;
    this.messages = server.messages;
    this.availability = server.availability;
    this.#calls = new Calls(server, handlers);
    this.#gate = this.#calls.gate;
    this.#admission = new Admission(server, this.#gate);
    this.#lookAhead = new LookAhead(server);
    this.#primaryStream = new PrimaryStream(server, this.#calls);
    this.#keyWaits = new KeyWaits(server, this.#calls);
    this.#clientEviction = new ClientEviction(server);
    this.#servedSlots = new ServedSlots(server, this.#keyWaits);
    this.#units = new UnitRunner(server, this.#calls, this.#keyWaits);
  }

  /** The configuration has changed, other than by CONFIG SET. */
  readSettings(): void {
    this.#server.readSettings();
  }

  /** A client has connected. */
  connect(session: Session): void {
    this.clients.add(session);
    this.#server.access.useDefault(session);
  }

  /**
   * Logs a client in as the first enabled user among the names of its certificate, a character per byte. If there is none, the client stays
   * with the default user and ACL LOG gets an entry. To be called after {@link connect}.
   */
  logInByCertificate(session: Session, names: readonly string[]): boolean {
    return this.#server.access.logInByCertificate(session, names);
  }

  /** Whether a login may run INFO. Name and password have a character per byte. */
  mayReadStatistics(name: string, password: string): boolean {
    return this.#server.access.mayReadStatistics(name, password);
  }

  /** The version that HELLO and INFO name. @internal */
  get announcedVersion(): string {
    return this.#server.settings.announcedVersion;
  }

  /** The logins of a port that has commands of its own. @internal */
  get logins(): Pick<ServerState['access'], 'logIn' | 'mayRun' | 'defaultHasPassword'> {
    return this.#server.access;
  }

  /** A client is gone, and with it all that was kept for it. */
  disconnect(session: Session): void {
    this.#server.replication?.replicaLeft(session);
    this.#server.forget(session);
  }

  /** A message that was published on another node, for the subscribers here. */
  deliver(sharded: boolean, channel: Uint8Array, message: Uint8Array, isNumbered = false): void {
    this.#server.publish(sharded, channel, message, isNumbered);
  }

  /** This node no longer serves these slots: sharded subscriptions in them end. */
  dropShardSubscriptions(slots: SlotSet): void {
    this.messages.slotsLost(slots);
    this.pubsub.dropSlots(slots);
  }

  /** The cluster's table may have changed: clients that track, watch, wait or subscribe in slots that have left are notified. */
  clusterChanged(): void {
    this.#servedSlots.check();
    if (this.#server.callDepth !== 0) return;
    this.#units.confirm();
    // After a start or a promotion, SCAN must not miss the keys of this node's slots until the next tick.
    const { shardImports, slotImports } = this.moves;
    if (shardImports.slots.count > 0 && !this.availability.isBusy) slotImports.endInherited();
  }

  // ---- commands of clients ---------------------------------------------------------------------------------------

  /**
   * Executes one command; its reply is in `session.reply` then. Nothing happens once the session is to be closed.
   * Throws only for a bug of ours.
   */
  execute(session: Session, args: Arguments): void {
    // Commands that were kept while the client waited come first.
    if (session.kept.length > 0) this.#keep(session, args);
    else this.#execute(session, args, this.#server.table.resolve(args), -1);
    if (this.#server.waiting.unresumed.length > 0) this.#resumeClients();
  }

  /** Does the work of `SessionTransport.resume` for transports that lack it. */
  #resumeClients(): void {
    for (const session of this.#server.waiting.unresumed.splice(0)) {
      const empty = new CommandDecoder();
      while (this.readBatch(session, empty, true))
        this.executePending(session, this.batch.commands[0]);
      session.transport.wake();
    }
  }

  /**
   * Reads the next commands of a session into {@link batch}; false if there is none, or the client waits. They are to be
   * executed one after the other by {@link executePending}, before anything else happens with the decoder. Commands that were
   * kept while the client waited come first. `onlyOne` where the limits of the next command may depend on this one.
   * @throws ProtocolError
   */
  readBatch(session: Session, decoder: CommandDecoder, onlyOne: boolean): boolean {
    if (session.isWaiting) return false;
    const { batch } = this;
    session.isUnblocked = false;
    if (session.kept.length > 0 && this.#mayTakeKept(session)) batch.take(session.kept.shift()!);
    else if (!batch.read(decoder, onlyOne)) return false;
    this.#lookAhead.prepare(session, batch, this.#server.table);
    return true;
  }

  /** A proxy's link that waits at its bound is still read, because the ACK arrives behind its commands. */
  #mayTakeKept(session: Session): boolean {
    const link = session.receipts;
    return link === null || this.#server.receipts.backpressure.releases(session, link);
  }

  #keep(session: Session, args: Arguments): void {
    if (session.receipts === null) this.#server.waiting.keep(session, args);
    else this.#server.receipts.keep(session, session.receipts, args);
  }

  /** As {@link execute}, for a command of the batch. */
  executePending(session: Session, pending: PendingCommand): void {
    this.#execute(session, pending, pending.command, pending.slot);
  }

  /** Keeps the commands of the batch from number `from` on. {@link readBatch} returns them before anything else. */
  keepPending(session: Session, from: number): void {
    const { commands, size } = this.batch;
    for (let i = from; i < size; i++) this.#keep(session, commands[i]);
  }

  /** `keySlot` is that of all keys of the command, -1 = not known. */
  #execute(session: Session, args: Arguments, command: Command | null, keySlot: number): void {
    if (session.closed || session.closeAfterReply) return;
    const server = this.#server;
    if (session.isWaiting) {
      this.#keep(session, args);
      return;
    }
    const link = session.receipts;
    const mayWait = link?.share?.isFull && command !== null;
    if (link?.isWaiting || (mayWait && server.receipts.backpressure.holds(session, link, args))) {
      this.#keep(session, args);
      // An ACK has made room, and blocked clients get it first.
      if (server.waiting.hasChangedKeys && !this.availability.isBusy) this.#keyWaits.serve();
      return;
    }
    const nowMs = this.#ports.clock.wallMs();
    // Routing and WATCH look keys up while a script is paused. They must not expire a key that the script still sees.
    server.nowMs = this.availability.isBusy ? (server.scripts.paused?.nowMs ?? nowMs) : nowMs;
    session.lastCommandAtMs = nowMs;
    session.lastCommand = command === null ? 'NULL' : command.fullName;
    try {
      if (session.isReplica) this.#answerReplica(session, args, command);
      else this.#answer(session, args, command, keySlot);
    } finally {
      server.pushes.end();
    }
    if (server.waiting.hasChangedKeys && !this.availability.isBusy) this.#keyWaits.serve();
  }

  /** A reply would corrupt the stream that a replica reads, so the replica is disconnected instead. */
  #answerReplica(session: Session, args: Arguments, command: Command | null): void {
    const before = session.reply.length;
    this.#answer(session, args, command, -1);
    // An acknowledgement may release more of the stream.
    if (command?.fullName === 'replconf' || session.reply.length <= before) return;
    this.#ports.server.replicaReplied?.(session);
    this.#server.drop(session);
  }

  #answer(session: Session, args: Arguments, named: Command | null, keySlot: number): void {
    const server = this.#server;
    if (session.receipts !== null) session.receipts.number++;
    if (named === null && this.#isAboutReceipts(session, args)) return;
    const isScript = named !== null && (named.flags & CommandFlag.script) !== 0;
    const command = isScript ? server.scripts.declared(named, args) : named;
    const { pause, tracking } = server;
    const { keysInTransit } = this.moves;
    const { asking } = session;

    const refusal = this.#admission.refuse(session, command, args, keySlot);
    // Messages about keys that were evicted to admit the command precede its reply.
    server.pushes.begin(session);
    const before = session.reply.length;
    if (command === null && isHttp(args)) {
      this.#ports.server.httpRequest(session);
      server.drop(session);
    } else if (refusal !== null || command === null) {
      this.#reject(session, command, args, refusal ?? '');
    } else if (pause.mode !== null && this.#gate.isPaused(session, command)) {
      server.waiting.holdBack(session, args, UNTIL_PAUSE_ENDS);
      return;
    } else if (session.transaction !== null && (command.flags & CommandFlag.inTransaction) === 0) {
      this.#queue(session, command, args);
    } else if (!keysInTransit.isEmpty && this.#gate.isHeld(session, command, args)) {
      server.waiting.holdBack(session, args, UNTIL_KEYS_ARRIVE);
      return;
    } else if ((command.flags & UNIT) === 0) {
      this.#calls.call(session, command, args, this.#gate.slot);
    } else if (!this.#units.run(session, command, args)) return;

    // ASKING and CLIENT CACHING apply to the command or transaction that follows, whatever its outcome is.
    if (asking && session.transaction === null) session.asking = false;
    if (tracking.isActive) tracking.commandDone(session);
    // The reply of a command that waits is still to come.
    if (session.replyMode !== 'on' && !session.isWaiting) applyReplyMode(session, before);
  }

  /** Executes a proxy's command about receipts. It passes no gate, and no statistics or monitor see it. */
  #isAboutReceipts(session: Session, args: Arguments): boolean {
    const { access, receipts, ports } = this.#server;
    const isLoggedIn = session.authenticated || !access.requiresLogin;
    return isLoggedIn && ports.cluster !== null && receipts.execute(session, args);
  }

  /** Nothing is kept if EXEC cannot run: a command was refused, or a watched key has changed. */
  #queue(session: Session, command: Command, args: Arguments): void {
    const transaction = session.transaction!;
    if (!transaction.isBroken && !session.watchBroken) {
      const refusal = this.#admission.refuseQueueing(session, transaction, args);
      if (refusal !== null) {
        this.#reject(session, command, args, refusal);
        return;
      }
      transaction.add(command, args);
      this.#server.clientBudget.count(session);
    }
    const database = transaction.selected ?? session.database;
    transaction.selected = databaseAfter(command, args, database, this.#server.databases.length);
    session.reply.simple('QUEUED');
  }

  #reject(session: Session, command: Command | null, args: Arguments, refusal: string): void {
    if (command !== null) this.stats.rejected[command.id]++;
    if (session.receipts !== null)
      this.#server.receipts.refused(session, session.receipts, command, refusal);
    if (command !== null && isWord(args, 0, 'PING')) this.messages.pinged(session, args);
    if (refusal.startsWith('CLUSTERDOWN')) this.#server.ports.cluster?.cutOff?.noteRefusal();
    if (this.#server.ports.cluster?.sentinel?.drops(session, refusal)) {
      this.#server.drop(session);
      return;
    }
    if (command === null || (command.flags & CommandFlag.exec) === 0) {
      session.transaction?.discardQueue();
      this.#server.clientBudget.count(session);
      this.#answerError(session, refusal);
      return;
    }
    // An EXEC that another node has to run is answered like any command. Every other refusal aborts it in its own words.
    this.#server.endTransaction(session);
    if (REDIRECTION.test(refusal)) {
      this.#answerError(session, refusal);
      return;
    }
    this.#answerError(session, `${EXEC_ABORT}: ${refusal.replace(/^ERR /, '')}`);
    // Monitors have seen MULTI, and see that the transaction is over.
    const { monitors } = this.#server.observer;
    monitors.show(session, command.fullName, args, this.#ports.clock.wallUs());
  }

  #answerError(session: Session, text: string): void {
    this.stats.countError(text);
    writeError(session.reply, text);
  }

  // ---- replication -----------------------------------------------------------------------------------------------

  /**
   * One command of the primary's stream, on the session of the link to the primary. It runs whatever the state of this node
   * is, sees expired keys as the primary saw them, and gets no reply. Its errors go to `ReplicationPort.streamFailed`.
   */
  executeFromPrimary(session: Session, args: Arguments): void {
    this.executeUnitFromPrimary(session, args, null);
  }

  /** With a `receipt`, the command and that note are a whole transaction. @internal */
  executeUnitFromPrimary(session: Session, args: Arguments, receipt: Arguments | null): void {
    if (session.closed) return;
    this.#server.nowMs = this.#ports.clock.wallMs();
    if (receipt === null) this.#primaryStream.execute(session, args);
    else this.#primaryStream.executeWithReceipt(session, args, receipt);
    if (this.#server.waiting.hasChangedKeys) this.#keyWaits.serve();
  }

  /**
   * To be called when one of these has changed: the role of this node, the link to its primary, the number of good replicas,
   * whether data are being loaded, whether data can be saved, and the state of the append-only file. When a primary becomes a
   * replica, its clients stop waiting.
   */
  stateChanged(): void {
    const { isDemoted } = this.availability;
    this.#server.stateChanged();
    if (this.availability.isDemoted && !isDemoted) this.#keyWaits.redirect();
  }

  /** @deprecated Use {@link stateChanged}. */
  replicationChanged(): void {
    this.stateChanged();
  }

  /** A replica has acknowledged more of the stream: clients that wait for that are answered. */
  replicasAcknowledged(): void {
    // CLUSTER SETSLOT takes effect then, which a paused script must not see.
    if (!this.availability.isBusy) this.#server.waiting.replicasAcknowledged();
  }

  /** Holds back commands that write, until then or {@link resumeWrites} for the same purpose. */
  pauseWrites(purpose: WritePause, untilMs?: number): void;
  /** @deprecated Use `pauseWrites('failover', untilMs)`. */
  pauseWrites(untilMs: number): void;
  pauseWrites(first: WritePause | number, untilMs: number = Number.POSITIVE_INFINITY): void {
    if (typeof first === 'number') this.#pause('write', first, 'failover');
    else this.#pause('write', untilMs, first);
  }

  /** As {@link pauseWrites} for a manual failover, but reads of keys wait too: the replica may have taken over, and changed them. */
  pauseKeys(untilMs: number): void {
    this.#pause('keys', untilMs, 'failover');
  }

  /** As {@link pauseWrites} for the end of a FAILOVER. Reads that are about to be redirected wait too. */
  pauseRedirects(): void {
    this.#pause('redirects', Number.POSITIVE_INFINITY, 'failover');
  }

  #pause(mode: PauseMode, untilMs: number, purpose: WritePause): void {
    this.#server.pause.begin(mode, this.#ports.clock.wallMs(), untilMs, purpose);
  }

  resumeWrites(purpose: WritePause): void;
  /** @deprecated Use `resumeWrites('failover')`. */
  resumeWrites(): void;
  resumeWrites(purpose?: WritePause): void {
    this.#server.pause.end(purpose ?? 'failover');
    if (purpose === undefined) this.#resumeClients();
  }

  /** Reads the keys of slots that move to another node. To be closed. */
  readSlots(slots: SlotSet): SlotReader {
    return new SlotReader(this.#server, this.moves.keysInTransit, slots);
  }

  /** Tells an observer of every key that changes, for as long as the server runs. */
  observeKeys(observer: KeyObserver): void {
    this.#server.keyEvents.observe(observer, true);
  }

  // ---- the append-only file --------------------------------------------------------------------------------------

  /** More of the file is on the disk, or the file was turned on or off: clients that wait for that are answered. */
  fileSynced(): void {
    this.replicasAcknowledged();
  }

  /** Begins to execute the commands of append-only files. To be closed. The caller refuses clients meanwhile, by `isLoading`. */
  openReplay(): Replay {
    return new FileReplay(this.#server, this.#calls, this.#lookAhead);
  }

  // ---- time ------------------------------------------------------------------------------------------------------

  /** Whether {@link tick} may have to end a pause or a wait: then it should be called often. */
  get needsTicks(): boolean {
    const { pause, waiting, receipts } = this.#server;
    if (receipts.backpressure.needsTicks) return true;
    return pause.mode !== null || waiting.size > 0 || waiting.unresumed.length > 0;
  }

  /** To be called from a timer: ends pauses and waits whose time is over. */
  tick(): void {
    const server = this.#server;
    const nowMs = this.#ports.clock.wallMs();
    server.nowMs = nowMs;
    server.pause.tick(nowMs);
    this.#units.confirm();
    if (!this.availability.isBusy) {
      server.waiting.expire(nowMs);
      if (server.pause.mode === null) server.waiting.markDue(nowMs);
      if (server.waiting.hasChangedKeys && !this.availability.isLoading) this.#keyWaits.serve();
      if (server.waiting.keyCount > 0) this.#keyWaits.redirect();
      this.moves.slotImports.endImpossible();
      server.receipts.tick();
      if (server.callDepth === 0 && server.pause.mode === null && !this.availability.isLoading)
        server.feed.tick();
      const { localExpiries, activeExpire } = this.dataset;
      if (localExpiries.size > 0 && activeExpire && !this.availability.isLoading)
        localExpiries.sweep();
      if (server.tracking.isActive) server.tracking.flush();
      if (server.callDepth === 0) server.shrinkNames();
      if (server.callDepth === 0) server.messages.tick();
    }
    server.memory.tick(nowMs);
    this.checkClientMemory(null);
    this.#resumeClients();
  }

  /**
   * Closes clients while all together take more memory than `maxmemory-clients` allows. `session` is one whose buffers
   * may have grown since the last call; null: all may have.
   */
  checkClientMemory(session: Session | null): void {
    if (this.#server.settings.clientMemoryMax !== 0) this.#clientEviction.check(session);
  }

  /** Reports work between commands to LATENCY. */
  noteLatency(event: string, milliseconds: number): void {
    this.#server.observer.noteLatency(event, milliseconds);
  }

  /** The paused script ends, and this error is the only reply of its unit. The caller makes sure that no write of the unit survives. @internal */
  withdrawScript(error: string): void {
    this.#gate.unit.withdrawal = error;
    this.#server.stopScript(error);
  }

  /**
   * The server ends. A script that is paused does not go on, unless it has written and the data are to be saved: the file must not hold half
   * of its writes. `then` is called when nothing runs any more.
   */
  endScript(saves = false, then: () => void = () => undefined): void {
    const server = this.#server;
    if (saves && this.availability.isBusy && this.#gate.unit.hasWritten) {
      this.availability.whenIdle(then);
      return;
    }
    server.stopScript('ERR the script was ended, because the server is shutting down');
    then();
  }
}

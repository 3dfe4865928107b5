// Hot path: the one way to run a command; bench in bench/execute.bench.ts.
//
// `call` serves clients, EXEC, scripts, the stream of the primary, and clients that are woken. Commands
// may run inside one another. Each call has a context of its own, and whatever it does to the modes of the keyspace is undone
// when it ends, also if it throws.

import { type Command, CommandFlag, FoundKeys, findKeys } from '@slotmesh/command-table';
import type { ExpiredKeys } from '@slotmesh/keyspace';
import { isOverBudget } from '@slotmesh/machine/internal';
import type { Arguments } from '@slotmesh/resp';
import { KeptArguments } from '../bytes/kept-arguments.ts';
import {
  COMMAND_FAILED,
  DATABASE_FULL,
  FailedOrderError,
  HalfChangedError,
} from '../data/errors.ts';
import { isBlocking } from '../services/blocking/waits.ts';
import { Sink } from '../services/propagation/change-feed.ts';
import { sinksOf } from '../services/propagation/propagation.ts';
import { belongsInFile } from '../services/receipts/notes.ts';
import type { Session } from '../sessions/session.ts';
import { isArenaFull, requireRoom } from './capacity.ts';
import type { CommandHandler } from './command-handler.ts';
import { type CommandCaller, CommandContext } from './context.ts';
import { Gate } from './gate.ts';
import { commonSlot } from './routing.ts';
import type { ServerState } from './server-state.ts';

/** EXEC, a script in it, and a command of the script: deeper calls get their contexts when they come. */
const PREPARED_CONTEXTS = 3;
const NOT_TIMED = -1;
/** The cluster's rules are told of commands that take longer, so that they do not take the gap for a stall of the process. */
const LONG_WORK_US = 10_000;

export class Calls implements CommandCaller {
  readonly gate: Gate;
  readonly #server: ServerState;
  /** By the `id` of a command. */
  readonly #handlers: readonly (CommandHandler | null)[];
  /** By the `id` of a command: the sinks that get it. */
  readonly #sinks: Uint8Array;
  /** At a replica: the receipt of the running command, for the same transaction in the append-only file. An exception clears it. */
  receiptNote: Arguments | null = null;
  /** By depth. */
  readonly #contexts: CommandContext[] = [];
  readonly #keys = new FoundKeys();
  /** For the next call. */
  #isRepeated = false;
  /** What the keyspace had counted when the outermost command began. */
  #outerChanges = 0;
  /** The slot of the last command with keys inside the outermost one; -1 before the first. */
  #innerSlot = -1;

  constructor(server: ServerState, handlers: readonly (CommandHandler | null)[]) {
    this.gate = new Gate(server);
    this.#server = server;
    this.#handlers = handlers;
    this.#sinks = Uint8Array.from(server.table.all, sinksOf);
    while (this.#contexts.length < PREPARED_CONTEXTS) this.#addContext();
  }

  #addContext(): CommandContext {
    const context = new CommandContext(this.#server, this, this.#contexts.length > 0);
    this.#contexts.push(context);
    return context;
  }

  /**
   * Runs a command. Whether it may run has been decided before. `slot` is that of its keys, -1 = not known yet.
   * @throws HalfChangedError if the process has to end
   */
  call(session: Session, command: Command, args: Arguments, slot = -1): void {
    const { observer, stats, ports, slotStats } = this.#server;
    const { id } = command;
    const isTimed = observer.isTimed(command);
    const startUs = isTimed ? ports.clock.startUs() : 0;
    let tookUs = NOT_TIMED;
    const before = session.reply.length;
    const context = this.#run(session, command, args, slot);
    if (isTimed) {
      const elapsedUs = ports.clock.monotonicUs() - startUs;
      if (elapsedUs >= LONG_WORK_US && !context.isInner) ports.cluster?.worked?.(elapsedUs / 1000);
      // A script that was paused goes on later.
      if (!this.#server.availability.isBusy) tookUs = elapsedUs;
    }
    if (session.waitsFor !== null && isBlocking(session.waitsFor)) {
      const countInSlot = slotStats?.postpone(context, args, tookUs);
      session.blockedCall = { command, args: new KeptArguments(args), tookUs, countInSlot };
    } else {
      observer.finished(command, session, args, tookUs, session.reply.length - before);
      if (slotStats !== null) slotStats.end(context, args, tookUs);
    }
    if (context.failed) stats.failed[id]++;
    if (observer.monitors.size > 0 || session.tracking !== null) {
      this.#show(session, command, args);
    }
  }

  /** Runs the command of a blocked client again. Monitors have seen it already. */
  callAgain(session: Session, command: Command, args: Arguments): void {
    const { slotStats, stats, ports } = this.#server;
    const startUs = slotStats === null ? 0 : ports.clock.monotonicUs();
    this.#isRepeated = true;
    const context = this.#run(session, command, args, -1);
    if (slotStats !== null) slotStats.end(context, args, ports.clock.monotonicUs() - startUs);
    if (context.failed) stats.failed[command.id]++;
    // The change that has woken the client has also ended its tracking of the key.
    if (session.tracking !== null) this.#track(session, command, args);
  }

  /** Runs a command of an append-only file, unseen by statistics and monitors. Returns whether it has failed. */
  replay(session: Session, command: Command, args: Arguments, slot: number): boolean {
    return this.#run(session, command, args, slot).failed;
  }

  /** Returns the context of the call, which stays as it is until the next call. */
  #run(session: Session, command: Command, args: Arguments, slot: number): CommandContext {
    const server = this.#server;
    const { keyspace, slotStats, availability } = server;
    const depth = server.callDepth;
    if (slotStats !== null && depth === 0) slotStats.begin(session);
    const context = this.#contexts[depth] ?? this.#addContext();
    const database = server.databases[session.database];
    context.session = session;
    context.command = command;
    context.database = database;
    context.slot = slot < 0 ? this.#slotOf(command, args) : slot;
    const { leavingSlots } = server.moves;
    if (leavingSlots.isActive && command.keys.length > 0 && availability.replaySession === null) {
      this.#arrive(context, args);
    }
    context.nowMs = server.nowMs;
    server.keyspace.noteTime?.(server.nowMs);
    context.dirty = false;
    context.failed = false;
    context.isReplaced = false;
    context.isRepeated = this.#isRepeated;
    this.#isRepeated = false;
    context.hasCrossed = false;
    if (context.slot < 0) context.noteCrossing();
    const { reply } = session;
    const before = reply.length;
    const changes = keyspace.changeCount - keyspace.expiredCount;
    const { touchOnFind } = database;
    if (session.noTouch) database.touchOnFind = false;
    if (availability.standingExpiry !== 'delete' || session.isPrimaryLink) {
      keyspace.expiredKeys = this.#expiryFor(session, command);
    }
    server.callDepth = depth + 1;
    if (depth === 0) {
      this.#outerChanges = changes;
      this.#innerSlot = -1;
    } else this.#compareSlots(context);
    try {
      const isWrite = (command.flags & CommandFlag.write) !== 0;
      if (isWrite) requireRoom(context, args, changes !== this.#outerChanges);
      this.#handlers[command.id]!(context, args, reply);
      if (isWrite && availability.isReplica && !session.isPrimaryLink) {
        server.dataset.localExpiries.written(session.database, command, args);
      }
    } catch (error) {
      this.#answerException(context, error, before, changes);
    } finally {
      server.callDepth = depth;
      database.touchOnFind = touchOnFind;
      keyspace.expiredKeys = depth === 0 ? availability.standingExpiry : this.#expiryAt(depth - 1);
    }
    if (server.undo.isOpen && depth === 0 && !availability.isBusy) server.undo.commit();
    if (server.feed.isActive) this.#propagate(context, args, before);
    return context;
  }

  /** The slot of all keys, or -1 if they have several. It is 0 outside of a cluster, and if there is no key. */
  #slotOf(command: Command, args: Arguments): number {
    if (this.#server.ports.cluster === null || command.keys.length === 0) return 0;
    const keys = this.#keys;
    findKeys(command, args, keys);
    return keys.count === 0 ? 0 : commonSlot(args, keys);
  }

  /** Deletes what is left of the slots of the command's keys, before it can see that. */
  #arrive(context: CommandContext, args: Arguments): void {
    const { leavingSlots } = this.#server.moves;
    if (context.slot >= 0) {
      leavingSlots.arrive(context.slot);
      return;
    }
    const keys = this.#keys;
    findKeys(context.command, args, keys);
    const slots = keys.positions.slice(0, keys.count).map((i) => context.slotOf(args, i));
    for (const slot of slots) leavingSlots.arrive(slot);
  }

  /** A script or a transaction crosses slots if its commands together do. */
  #compareSlots({ command, slot }: CommandContext): void {
    if (command.keys.length === 0 || (command.flags & CommandFlag.script) !== 0) return;
    // An import runs unrelated commands as one unit, and counts the source's transactions itself.
    if (this.#server.importState.isActive) return;
    const before = this.#innerSlot;
    if (slot < 0 || (before >= 0 && before !== slot)) this.#contexts[0].noteCrossing();
    this.#innerSlot = slot;
  }

  // ---- expired keys ----------------------------------------------------------------------------------------------

  /**
   * How a command treats expired keys. The primary's stream sees them as the primary did: it has a DEL for those that the
   * primary found to be expired. Clients of a replica do not see them. If clients may write there, their writes delete them.
   * In `import-mode`, the source of the import is like a primary, and the other clients are like those of a writable replica.
   */
  #expiryFor(session: Session, command: Command): ExpiredKeys {
    if (session.isPrimaryLink) return 'keep';
    const { settings, availability } = this.#server;
    const { isReplica, standingExpiry } = availability;
    const isImporting = availability.isImporting && !isReplica;
    if (isImporting && (session.caller ?? session).isImportSource) return 'keep';
    const deletes = isReplica ? !settings.replicaReadOnly : isImporting;
    return deletes && (command.flags & CommandFlag.write) !== 0 ? 'delete' : standingExpiry;
  }

  #expiryAt(depth: number): ExpiredKeys {
    const { session, command } = this.#contexts[depth];
    return this.#expiryFor(session, command);
  }

  // ---- after the handler -----------------------------------------------------------------------------------------

  /** Feeds what a command has changed. If that fails, replicas and the file differ from the data from now on. */
  #propagate(context: CommandContext, args: Arguments, before: number): void {
    const { propagation, replication, filePositions, keyPositions, names } = this.#server;
    const { session, isInner } = context;
    const hasReceipts = !isInner && session.receipts !== null && session.receipts.id !== '';
    const note = isInner || context.failed ? null : this.receiptNote;
    try {
      if (context.dirty) {
        const command = names.withTrueName(context.isReplaced ? context.replacement : args);
        const sinks = this.#sinks[context.command.id];
        if (hasReceipts || note !== null)
          propagation.addBeforeNote(session.database, command, sinks);
        else propagation.add(session.database, command, !isInner, sinks);
      } else if (filePositions?.holdsReads === false && context.command.flags & CommandFlag.write) {
        // A repeated write changes nothing, and its reply acknowledges the first one.
        filePositions.awaitAll(session.caller ?? session);
      }
      if (isInner) {
        if (keyPositions.isActive) keyPositions.noteInner(context.command, args);
        return;
      }
      if (note !== null && belongsInFile(note)) propagation.addNote(Sink.file, note);
      const hasReceipt = hasReceipts && this.#record(context, before);
      if (propagation.end()) filePositions?.noteWrite(session, context.command);
      // WAIT of this client waits for this offset.
      session.replicationOffset = replication?.offset ?? 0;
      if (keyPositions.isActive) this.#awaitWrites(context, args, hasReceipt);
    } catch (error) {
      throw new HalfChangedError(context.command.fullName, error);
    }
  }

  /** Has the reply wait for the writes that it shows. */
  #awaitWrites({ session, command }: CommandContext, args: Arguments, hasReceipt: boolean): void {
    const { keyPositions, filePositions, durableReplies, availability } = this.#server;
    const showsData = keyPositions.noteCommand(command, args, availability.isBusy);
    // A paused unit has no reply yet. The client's earlier replies must not wait for its end.
    if (availability.isBusy && session.waitsFor?.kind === 'script') return;
    if (showsData) filePositions?.noteRead(session, keyPositions.position);
    if (hasReceipt) durableReplies?.awaitMembers(session);
    else if (showsData) durableReplies?.noteCommand(session, command, keyPositions);
  }

  /** Returns whether the unit has got a receipt. One that the gate has withdrawn has neither an effect nor this reply. */
  #record({ session, command }: CommandContext, before: number): boolean {
    const state = session.receipts!;
    const isUnit = (command.flags & (CommandFlag.script | CommandFlag.exec)) !== 0;
    if (isUnit && this.gate.unit.withdrawal !== null) {
      state.pausedParts = [];
      return false;
    }
    return this.#server.receipts.recorder.record(session, state, command, before);
  }

  /** Shows monitors what has run, and notes for tracking what the client has read. */
  #show(session: Session, command: Command, args: Arguments): void {
    const { observer, ports } = this.#server;
    const { flags } = command;
    if (
      observer.monitors.size > 0 &&
      (flags & (CommandFlag.admin | CommandFlag.skipMonitor)) === 0
    ) {
      observer.monitors.show(session, command.fullName, args, ports.clock.wallUs());
    }
    if (session.tracking !== null) this.#track(session, command, args);
  }

  #track(session: Session, command: Command, args: Arguments): void {
    const kind = command.flags & (CommandFlag.readonly | CommandFlag.script);
    if (kind === CommandFlag.readonly) this.#server.tracking.read(session, command, args);
  }

  /**
   * A handler has thrown. If it has changed nothing, the client gets an error and the server goes on. `changes` is what the
   * keyspace had counted before, without expired keys, which are deleted as a whole. Otherwise data may be half changed, and
   * replicas have not heard of it. The process has to end then, which is what a {@link HalfChangedError} does. A failed
   * assertion ends it as well.
   */
  #answerException(
    context: CommandContext,
    thrown: unknown,
    before: number,
    changes: number,
  ): void {
    // Thrown by an inner command.
    if (thrown instanceof HalfChangedError) throw thrown;
    const { session, command } = context;
    const server = this.#server;
    const refusal = refusalOf(thrown);
    const { keyspace } = server;
    const hasChanged = keyspace.changeCount - keyspace.expiredCount !== changes;
    if (refusal === null || hasChanged || (session.isPrimaryLink && context.isInner)) {
      const isOrder = thrown instanceof FailedOrderError;
      const error = isOrder ? thrown.cause : thrown;
      // A transaction of the primary cannot be repeated from its start.
      const isFatal =
        hasChanged ||
        isOrder ||
        (session.isPrimaryLink && context.isInner) ||
        (error as { code?: unknown } | null)?.code === 'ASSERTION';
      server.ports.server.commandThrew({ command: command.fullName, session, error, isFatal });
      if (isFatal) throw new HalfChangedError(command.fullName, error);
    }
    context.isReplaced = false;
    this.receiptNote = null;
    server.waiting.cancel(session);
    session.reply.truncate(before);
    // A command of the primary must not be left out: the link breaks, and the stream begins again with that command.
    const text = refusal ?? COMMAND_FAILED;
    if (session.isPrimaryLink && session !== server.availability.replaySession) {
      server.replication?.streamFailed(null, text);
    } else context.error(text);
  }
}

/** The reply for an exception that reports a limit. Null for any other, which is a bug. */
function refusalOf(thrown: unknown): string | null {
  if (isOverBudget(thrown)) return thrown.message;
  return isArenaFull(thrown) ? DATABASE_FULL : null;
}

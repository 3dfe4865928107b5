// Hot path: runs the scripts and transactions of clients, and decides when their reply leaves; bench in apps/node/bench/evalsha.bench.ts.
//
//   - A script that runs for long gets turns of its own. Its client waits, and all other clients are told that the server is busy.
//   - A unit that the gate has withdrawn leaves no reply. Its client gets an error, or waits and runs it again.
//   - A unit runs to its end although the lease runs out. A replica may have been elected meanwhile, so the reply waits for a new lease.

import type { Command } from '@slotmesh/command-table';
import type { Arguments } from '@slotmesh/resp';
import type { ArgumentQueue } from '../bytes/argument-queue.ts';
import { KeptArguments } from '../bytes/kept-arguments.ts';
import { writeError } from '../data/context.ts';
import type { Availability } from '../services/availability.ts';
import { UNTIL_SCRIPT_GOES_ON } from '../services/blocking/waits.ts';
import type { Session } from '../sessions/session.ts';
import type { Transaction } from '../sessions/transaction.ts';
import type { Calls } from './call.ts';
import type { Gate } from './gate.ts';
import type { KeyWaits } from './key-waits.ts';
import type { ServerState } from './server-state.ts';

/** How long a reply waits for the lease: as long as other nodes take to clear a failure with the default node timeout. */
const LEASE_WAIT_MS_MAX = 30_000;
const UNCONFIRMED =
  'ERR The command was executed, but its writes may be lost: this node cannot confirm that it still serves their slot';

/** A reply that waits for the lease. */
interface UnconfirmedReply {
  readonly session: Session;
  readonly parts: readonly Uint8Array[];
  readonly slots: readonly number[];
  /** Monotonic. */
  readonly untilUs: number;
}

export class UnitRunner {
  readonly #server: ServerState;
  readonly #availability: Availability;
  readonly #calls: Calls;
  readonly #gate: Gate;
  readonly #keyWaits: KeyWaits;
  /** What the client had before EXEC. It gets them back if it has to wait. */
  #database = 0;
  #awaitedPosition = 0;
  #transaction: Transaction | null = null;
  #watches: ArgumentQueue | null = null;
  /** What EXEC has answered before its script was paused. */
  #replyParts: Uint8Array[] = [];
  #unconfirmed: UnconfirmedReply[] = [];

  constructor(server: ServerState, calls: Calls, keyWaits: KeyWaits) {
    this.#server = server;
    this.#availability = server.availability;
    this.#calls = calls;
    this.#gate = calls.gate;
    this.#keyWaits = keyWaits;
  }

  /** Runs a script or an EXEC that has just passed the gate. False if it is held back, and has not run. */
  run(session: Session, command: Command, args: Arguments): boolean {
    const gate = this.#gate;
    const before = session.reply.length;
    const flags = command.flags | (session.transaction?.flags ?? 0);
    this.#transaction = session.transaction;
    this.#database = session.database;
    this.#awaitedPosition = session.awaitedPosition;
    gate.beginUnit(session, command, args);
    // Only a unit that runs while keys move can be made to wait.
    const mayWait = session.transaction !== null && gate.unit.settledKeys !== null;
    this.#watches = mayWait ? this.#server.watchedKeys.save(session) : null;
    this.#calls.call(session, command, args, gate.slot);
    const hasRun = this.#endPart(session, args, before);
    if (this.#availability.isBusy)
      this.#goOnLater(session, command, new KeptArguments(args), flags);
    return hasRun;
  }

  /** The reply of this part begins after `before` bytes. False if the unit is held back. */
  #endPart(session: Session, args: Arguments, before: number): boolean {
    const { unit } = this.#gate;
    if (this.#availability.isBusy) {
      unit.wasPaused = true;
      this.#setAside(session, before);
      return true;
    }
    let hasRun = true;
    if (unit.withdrawal !== null) hasRun = this.#withdraw(session, args, before);
    else if (unit.hasWritten || unit.wasPaused) this.#acknowledge(session, before);
    this.#transaction = null;
    this.#watches = null;
    unit.settledKeys = null;
    return hasRun;
  }

  #setAside({ reply }: Session, before: number): void {
    if (reply.length <= before) return;
    this.#replyParts.push(reply.read((bytes, start, end) => bytes.slice(start + before, end)));
    reply.truncate(before);
  }

  #takeReply(session: Session, before: number): Uint8Array[] {
    this.#setAside(session, before);
    const parts = this.#replyParts;
    this.#replyParts = [];
    return parts;
  }

  #withdraw(session: Session, args: Arguments, before: number): boolean {
    const { waiting, watchedKeys, keyEvents, clientBudget } = this.#server;
    const { withdrawal, asking } = this.#gate.unit;
    this.#takeReply(session, before);
    session.database = this.#database;
    // The reply promises no write. A replaced primary completes its file only after a full synchronization.
    session.awaitedPosition = this.#awaitedPosition;
    if (typeof withdrawal === 'string') this.#answerError(session, withdrawal);
    if (withdrawal === null || typeof withdrawal === 'string' || session.closed) return true;
    session.asking = asking;
    session.transaction = this.#transaction;
    clientBudget.count(session);
    if (this.#watches !== null) watchedKeys.restore(session, this.#watches);
    keyEvents.update();
    waiting.holdBack(session, args, withdrawal);
    return false;
  }

  #answerError(session: Session, text: string): void {
    this.#server.stats.countError(text);
    writeError(session.reply, text);
  }

  // ---- the reply -------------------------------------------------------------------------------------------------

  #acknowledge(session: Session, before: number): void {
    const { ports, waiting, settings } = this.#server;
    const { isReplica } = this.#availability;
    const { unit } = this.#gate;
    if (!unit.wasPaused && (ports.cluster?.mayWrite?.() ?? true)) return;
    const slots = unit.hasWritten ? unit.writtenSlots : [];
    const isDeposed = unit.hasWritten && isReplica && settings.replicaReadOnly;
    // With durable writes the reply waits for the members, or its connection is closed.
    const isHeld = this.#server.durableReplies !== null;
    const standing = isHeld ? 'safe' : isDeposed ? 'lost' : this.#gate.standing(slots);
    if (standing === 'safe' && this.#replyParts.length === 0) return;
    const parts = this.#takeReply(session, before);
    if (standing !== 'unsure') this.#answer(session, parts, standing === 'safe');
    else if (!session.closed) {
      const untilUs = ports.clock.monotonicUs() + LEASE_WAIT_MS_MAX * 1000;
      this.#unconfirmed.push({ session, parts, slots, untilUs });
      waiting.block(session, UNTIL_SCRIPT_GOES_ON);
    }
  }

  #answer(session: Session, parts: readonly Uint8Array[], isSafe: boolean): void {
    if (!isSafe) {
      this.#answerError(session, UNCONFIRMED);
      return;
    }
    for (const part of parts) session.reply.raw(part);
    // Invalidations of the values in this reply may have left before it.
    if (session.tracking !== null) this.#server.tracking.invalidateAllFor(session);
  }

  /** Sends the replies that have waited for the lease, if it is back or will not come back. */
  confirm(): void {
    if (this.#unconfirmed.length === 0) return;
    const { waiting, ports, pushes } = this.#server;
    const nowUs = ports.clock.monotonicUs();
    this.#unconfirmed = this.#unconfirmed.filter(({ session, parts, slots, untilUs }) => {
      const standing = this.#gate.standing(slots);
      if (standing === 'unsure' && nowUs < untilUs) return true;
      pushes.begin(session);
      waiting.answer(session, () => this.#answer(session, parts, standing === 'safe'));
      pushes.end();
      return false;
    });
  }

  // ---- scripts that run for long ---------------------------------------------------------------------------------

  /** `flags` are those of the command and of its queued commands. */
  #goOnLater(session: Session, command: Command, args: Arguments, flags: number): void {
    const { pause, ports } = this.#server;
    const goOn = (): void => {
      // A failover waits until nothing writes any more.
      const isHeld = pause.holdsFlags(flags) && !ports.server.slowScripts?.outlastsPauses;
      if (isHeld) pause.whenWeaker(() => ports.server.later(goOn));
      else if (this.#goOn(session, command, args)) ports.server.later(goOn);
    };
    ports.server.later(goOn);
  }

  /** Runs the next part. False if the command is over. */
  #goOn(session: Session, command: Command, args: Arguments): boolean {
    const server = this.#server;
    const { scripts, waiting, pushes, tracking } = server;
    if (scripts.paused === null) return false;
    // All commands of a script see the same time.
    server.nowMs = scripts.paused.nowMs;
    const before = session.reply.length;
    pushes.begin(session);
    try {
      waiting.runAgain(session, UNTIL_SCRIPT_GOES_ON, () => {
        this.#calls.callAgain(session, command, args);
        this.#endPart(session, args, before);
      });
      if (tracking.isActive) tracking.flush();
    } finally {
      pushes.end();
    }
    if (this.#availability.isBusy) return true;
    if (waiting.hasChangedKeys) this.#keyWaits.serve();
    this.#availability.runIdleTasks();
    waiting.replicasAcknowledged();
    return false;
  }
}

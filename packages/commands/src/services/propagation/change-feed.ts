// Hot path: where changes go; bench in bench/execute.bench.ts.
//
// There are three sinks: the replicas, the append-only file, and the migrations that repeat the changes of large collections at another
// node. Each gets the commands that a mask selects for it, so each needs its own MULTI and EXEC.
//
// A note of the time precedes a unit that writes. The note goes into every file, so a unit that only publishes must not have one. Therefore
// the messages at the start of a unit are held until its first write, or its end.

import type { Arguments } from '@slotmesh/resp';
import { ArgumentQueue, QueueReader } from '../../bytes/argument-queue.ts';
import { CommandBuffer } from '../../bytes/command-buffer.ts';
import type { ReplicationFeed } from '../../ports/replication-port.ts';
import type { KeyPositions } from './key-positions.ts';
import type { StreamTime } from './stream-time.ts';

/** Bits of a mask. The first two have the values of `redis.REPL_AOF` and `redis.REPL_REPLICA`. */
export const Sink = { file: 1, replicas: 2, migration: 4, all: 7 } as const;

/** A further bit of a mask: the command changes no data, also at a replica. */
export const MESSAGE = 8;

const STORED = Sink.file | Sink.replicas;
/** A unit with more messages before its first write is taken for a unit that writes. */
const HELD_MESSAGE_BYTES_MAX = 16 * 1024 * 1024;

export const ANY_DATABASE = -1;
export const MULTI: Arguments = new CommandBuffer().begin('MULTI');
export const EXEC: Arguments = new CommandBuffer().begin('EXEC');

const NO_SINK: ReplicationFeed = { isActive: false, command: () => undefined };

/** A listener gets every change as a command that repeats it. */
export interface ChangeListener {
  /** The arguments are valid during the call. Nothing may be looked up in the keyspace, because a command may be running. */
  commandFed(args: Arguments, database: number): void;
}

export class ChangeFeed {
  readonly #replicas: UnitFrame;
  readonly #file: UnitFrame;
  readonly #migration: UnitFrame;
  readonly #listeners = new Listeners();
  readonly #keys: KeyPositions;
  /** The unit may have several commands. Most units have one, which needs no frame. */
  #isFraming = false;
  #isUnitInFile = false;
  /** The unit has had its chance of a note of the time. Until then the replicas get nothing of the unit. */
  #isUnitTimed = false;
  /** These run when the replicas have got the held messages. */
  #afterMessages: (() => void)[] = [];
  /** No sink gets anything, because the commands of a file are being replayed. */
  isSuspended = false;
  /** Gives the notes that precede writes. */
  time: StreamTime | null = null;

  constructor(
    keys: KeyPositions,
    replicas: ReplicationFeed = NO_SINK,
    file: ReplicationFeed = NO_SINK,
  ) {
    this.#keys = keys;
    this.#replicas = new UnitFrame(replicas);
    this.#file = new UnitFrame(file);
    this.#migration = new UnitFrame(this.#listeners);
  }

  /** Whether any sink wants changes, or a unit has to be ended whose sink has gone meanwhile. The other methods need no call otherwise. */
  get isActive(): boolean {
    return (this.#activeSinks !== 0 || this.#isFraming) && !this.isSuspended;
  }

  /** Whether a migration repeats the changes of large values. */
  get hasListeners(): boolean {
    return this.#listeners.isActive && !this.isSuspended;
  }

  get #activeSinks(): number {
    return (
      (this.#replicas.sink.isActive ? Sink.replicas : 0) |
      (this.#file.sink.isActive ? Sink.file : 0) |
      (this.#listeners.isActive ? Sink.migration : 0)
    );
  }

  /** Feeds a command that stands alone. */
  send(sinks: number, database: number, command: Arguments): void {
    if ((sinks & STORED) === STORED && !this.#isFraming) this.#noteTime();
    this.#send(sinks & this.#activeSinks, database, command);
    if (this.#keys.isActive && (sinks & STORED) !== 0) this.#keys.noteFed(command, true);
  }

  /** The replicas get all that `change` passes to {@link send} as one transaction. */
  sendTogether(change: () => void): void {
    const isInUnit = this.#isFraming;
    this.frameUnit(Sink.replicas);
    this.#replicas.open();
    change();
    if (!isInUnit) this.endUnit();
  }

  /** A note never stands inside a transaction. */
  #noteTime(): void {
    const note = this.#isUnitTimed || this.#file.isOpen ? null : this.time?.due();
    if (note) this.#send(STORED & this.#activeSinks, ANY_DATABASE, note);
  }

  /** The unit writes, or may do so after the replicas have got its start. */
  #timeUnit(): void {
    const { holdsMessages } = this;
    this.#noteTime();
    this.#isUnitTimed = true;
    if (!holdsMessages) return;
    this.#replicas.open();
    this.#messagesFed();
  }

  /** A note of the time may still get before the unit's messages. So the next byte of the stream need not be one of the unit. */
  get holdsMessages(): boolean {
    return !this.#isUnitTimed && this.#replicas.heldCount > 0;
  }

  /** Runs `task` when the messages are in the stream, unless their unit is dropped. Only while {@link holdsMessages} is true. */
  afterMessages(task: () => void): void {
    this.#afterMessages.push(task);
  }

  #messagesFed(): void {
    if (this.#afterMessages.length === 0) return;
    for (const task of this.#afterMessages.splice(0)) task();
  }

  /** To be called regularly, between commands. */
  tick(): void {
    const note = this.#isFraming || !this.isActive ? null : this.time?.dueWhileIdle();
    if (note) this.#send(STORED & this.#activeSinks, ANY_DATABASE, note);
  }

  #send(chosen: number, database: number, command: Arguments): void {
    if ((chosen & Sink.replicas) !== 0) this.#replicas.sink.command(database, command);
    if ((chosen & Sink.file) !== 0) this.#file.sink.command(database, command);
    if ((chosen & Sink.migration) !== 0) this.#listeners.command(database, command);
  }

  /** Feeds a command of a unit. `isLast`: no other follows before {@link endUnit}. */
  add(sinks: number, database: number, command: Arguments, isLast: boolean): void {
    const chosen = sinks & this.#activeSinks;
    const isWrite = (sinks & (Sink.replicas | MESSAGE)) === Sink.replicas;
    if ((chosen & Sink.file) !== 0) this.#isUnitInFile = true;
    if (this.#keys.isActive && (chosen & STORED) !== 0) this.#keys.noteFed(command, false);
    if (isLast && !this.#isFraming) {
      if (isWrite) this.#noteTime();
      this.#send(chosen, database, command);
      return;
    }
    this.#isFraming = true;
    if (isWrite || this.#replicas.heldBytes > HELD_MESSAGE_BYTES_MAX) this.#timeUnit();
    if ((chosen & Sink.replicas) !== 0) {
      if (this.#isUnitTimed || isLast) this.#replicas.add(database, command, isLast);
      else this.#replicas.hold(database, command);
    }
    if ((chosen & Sink.file) !== 0) this.#file.add(database, command, isLast);
    if ((chosen & Sink.migration) !== 0) this.#migration.add(database, command, isLast);
  }

  /** The unit writes, and will have several commands for these sinks, so its first one need not be held. */
  frameUnit(sinks: number): void {
    const chosen = sinks & this.#activeSinks;
    if ((sinks & Sink.replicas) !== 0) this.#timeUnit();
    this.#isFraming = true;
    if ((chosen & Sink.replicas) !== 0) this.#replicas.begin();
    if ((chosen & Sink.file) !== 0) this.#file.begin();
  }

  /** Feeds all that the unit has so far, and leaves the unit open. */
  flushUnit(): void {
    if (this.holdsMessages) this.#timeUnit();
    this.#replicas.open();
    this.#file.open();
    this.#migration.open();
  }

  /** The replicas get the rest of the unit as another transaction. Only for a unit that need not be atomic. */
  splitUnitForReplicas(): void {
    this.#replicas.end();
  }

  /** Returns whether the file got a part of the unit. */
  endUnit(): boolean {
    const isInFile = this.#isUnitInFile;
    this.#isUnitInFile = false;
    if (this.#isFraming) {
      this.#isFraming = false;
      this.#isUnitTimed = false;
      this.#replicas.end();
      this.#file.end();
      this.#migration.end();
      this.#messagesFed();
    }
    this.#keys.unitEnded();
    return isInFile;
  }

  /** These sinks get nothing more of what the unit has done so far, and no EXEC. */
  dropUnit(sinks: number): void {
    if ((sinks & Sink.replicas) !== 0) {
      this.#replicas.drop();
      this.#afterMessages = [];
    }
    if ((sinks & Sink.file) !== 0) this.#file.drop();
    if ((sinks & Sink.migration) !== 0) this.#migration.drop();
  }

  /** Adds a listener, which is possible between commands only, or removes it. */
  listen(listener: ChangeListener, on: boolean): void {
    this.#listeners.set(listener, on);
    if (!this.#listeners.isActive) this.#migration.drop();
  }
}

/** Puts MULTI and EXEC around the commands of a unit, if one sink gets more than one of them. */
class UnitFrame {
  readonly sink: ReplicationFeed;
  /** MULTI has been fed. */
  isOpen = false;
  /** The commands that are not fed yet, with their databases. The first one waits until it is known whether there is a second. */
  readonly #held = new ArgumentQueue();
  readonly #reader = new QueueReader();

  constructor(sink: ReplicationFeed) {
    this.sink = sink;
  }

  get heldCount(): number {
    return this.#held.length;
  }

  get heldBytes(): number {
    return this.#held.heldBytes;
  }

  #send(database: number, command: Arguments): void {
    if (this.sink.isActive) this.sink.command(database, command);
  }

  add(database: number, command: Arguments, isLast: boolean): void {
    if (this.isOpen || this.heldCount > 0 || isLast) {
      this.open();
      this.sink.command(database, command);
    } else this.hold(database, command);
  }

  /** Keeps a copy of a command. Only before MULTI has been fed. */
  hold(database: number, command: Arguments): void {
    this.#held.add(command, 0, database - ANY_DATABASE);
  }

  /** Feeds MULTI, unless the unit has commands already. */
  begin(): void {
    if (this.isOpen || this.heldCount > 0) return;
    this.isOpen = true;
    this.#send(ANY_DATABASE, MULTI);
  }

  /** Feeds MULTI and the held commands, if there are any. */
  open(): void {
    if (this.heldCount === 0) return;
    this.isOpen = true;
    this.#send(ANY_DATABASE, MULTI);
    this.#sendHeld();
  }

  #sendHeld(): void {
    for (const held = this.#held.read(this.#reader); held.next(); )
      this.#send(held.number + ANY_DATABASE, held);
    this.#clear();
  }

  end(): void {
    if (this.heldCount > 1) this.open();
    if (this.isOpen) {
      this.isOpen = false;
      this.#send(ANY_DATABASE, EXEC);
    } else if (this.heldCount > 0) this.#sendHeld();
  }

  drop(): void {
    this.isOpen = false;
    this.#clear();
  }

  #clear(): void {
    this.#held.clear();
    this.#reader.open(null);
  }
}

class Listeners implements ReplicationFeed {
  isActive = false;
  readonly #all = new Set<ChangeListener>();

  set(listener: ChangeListener, on: boolean): void {
    if (on) this.#all.add(listener);
    else this.#all.delete(listener);
    this.isActive = this.#all.size > 0;
  }

  command(database: number, args: Arguments): void {
    for (const listener of this.#all) listener.commandFed(args, database);
  }
}

// Hot path: where changes go; bench in bench/execute.bench.ts.
//
// There are three sinks: the replicas, the append-only file, and the migrations that repeat the changes of large collections at another
// node. Each gets the commands that a mask selects for it, so each needs its own MULTI and EXEC.

import type { Arguments } from '@slotmesh/resp';
import { CommandBuffer } from '../../bytes/command-buffer.ts';
import type { ReplicationFeed } from '../../ports/replication-port.ts';
import type { KeyPositions } from './key-positions.ts';
import type { StreamTime } from './stream-time.ts';

/** Bits of a mask. The first two have the values of `redis.REPL_AOF` and `redis.REPL_REPLICA`. */
export const Sink = { file: 1, replicas: 2, migration: 4, all: 7 } as const;

const STORED = Sink.file | Sink.replicas;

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
    if ((sinks & STORED) === STORED) this.#noteTime();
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

  /** A note never stands inside a unit. */
  #noteTime(): void {
    const note = this.#isFraming ? null : this.time?.due();
    if (note) this.#send(STORED & this.#activeSinks, ANY_DATABASE, note);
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
    // A write may follow a published message in its unit.
    if ((sinks & Sink.replicas) !== 0 && (!isLast || (sinks & Sink.file) !== 0)) this.#noteTime();
    if ((chosen & Sink.file) !== 0) this.#isUnitInFile = true;
    if (this.#keys.isActive && (chosen & STORED) !== 0) this.#keys.noteFed(command, false);
    if (isLast && !this.#isFraming) {
      this.#send(chosen, database, command);
      return;
    }
    this.#isFraming = true;
    if ((chosen & Sink.replicas) !== 0) this.#replicas.add(database, command, isLast);
    if ((chosen & Sink.file) !== 0) this.#file.add(database, command, isLast);
    if ((chosen & Sink.migration) !== 0) this.#migration.add(database, command, isLast);
  }

  /** The unit will have several commands for these sinks, so its first one need not be held. */
  frameUnit(sinks: number): void {
    const chosen = sinks & this.#activeSinks;
    if ((sinks & Sink.replicas) !== 0) this.#noteTime();
    this.#isFraming = true;
    if ((chosen & Sink.replicas) !== 0) this.#replicas.begin();
    if ((chosen & Sink.file) !== 0) this.#file.begin();
  }

  /** Feeds all that the unit has so far, and leaves the unit open. */
  flushUnit(): void {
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
      this.#replicas.end();
      this.#file.end();
      this.#migration.end();
    }
    this.#keys.unitEnded();
    return isInFile;
  }

  /** These sinks get nothing more of what the unit has done so far, and no EXEC. */
  dropUnit(sinks: number): void {
    if ((sinks & Sink.replicas) !== 0) this.#replicas.drop();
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
  /** The first command of the unit. It is fed when it is known whether there is a second. */
  #held: Arguments | null = null;
  readonly #copy = new CommandBuffer();
  #heldDatabase = 0;
  /** MULTI has been fed. */
  #isOpen = false;
  #hasCommands = false;

  constructor(sink: ReplicationFeed) {
    this.sink = sink;
  }

  #send(database: number, command: Arguments): void {
    if (this.sink.isActive) this.sink.command(database, command);
  }

  add(database: number, command: Arguments, isLast: boolean): void {
    if (this.#hasCommands || isLast) {
      this.open();
      this.sink.command(database, command);
    } else {
      this.#held = this.#copy.clear().argumentsFrom(command, 0);
      this.#heldDatabase = database;
    }
    this.#hasCommands = true;
  }

  /** Feeds MULTI, unless the unit has commands already. */
  begin(): void {
    if (this.#hasCommands) return;
    this.#hasCommands = true;
    this.#isOpen = true;
    this.#send(ANY_DATABASE, MULTI);
  }

  /** Feeds MULTI and the held command, if there is one. */
  open(): void {
    const held = this.#held;
    if (held === null) return;
    this.#held = null;
    this.#isOpen = true;
    this.#send(ANY_DATABASE, MULTI);
    this.#send(this.#heldDatabase, held);
    this.#copy.clear();
  }

  end(): void {
    if (!this.#hasCommands) return;
    const held = this.#held;
    const isOpen = this.#isOpen;
    this.drop();
    if (isOpen) this.#send(ANY_DATABASE, EXEC);
    else if (held !== null) this.#send(this.#heldDatabase, held);
    this.#copy.clear();
  }

  drop(): void {
    this.#held = null;
    this.#isOpen = false;
    this.#hasCommands = false;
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

// Hot path where there are replicas: what goes into their stream, and in which form; bench in bench/execute.bench.ts.
//
// A command goes as it came, or as the command that its handler puts in its place. Keys that expire while it runs go before
// it, as DEL or UNLINK. If one command or transaction makes several, MULTI and EXEC keep them together. A transaction of which
// one command has changed something needs neither. All of it follows redis-server 7.0.15 (call, propagatePendingCommands).

import type { Arguments } from '@slotmesh/resp';
import { CommandBuffer } from '../bytes/command-buffer.ts';
import { KeptArguments } from '../bytes/kept-arguments.ts';
import type { ReplicationFeed } from '../ports/replication-port.ts';
import type { UndoLog } from './undo-log.ts';

const ANY_DATABASE = -1;
const MULTI = new CommandBuffer().begin('MULTI');
const EXEC = new CommandBuffer().begin('EXEC');

/** A unit is what replicas execute as a whole: one command of a client, with all that runs inside it. */
export class Propagation {
  readonly #feed: ReplicationFeed;
  readonly #undo: UndoLog;
  readonly #removal = new CommandBuffer();
  /** The first command of the unit: fed when it is known whether there is a second. */
  #held: Arguments | null = null;
  #heldDatabase = 0;
  /** There was a second: MULTI has been fed. */
  #isOpen = false;
  /** Commands that follow the unit. */
  #following: Arguments[] = [];
  /** A script does not want its changes to be replicated (`redis.set_repl`). */
  isMuted = false;
  /** A script is paused. Its unit goes on when the script does. */
  isHeld = false;

  constructor(feed: ReplicationFeed, undo: UndoLog) {
    this.#undo = undo;
    this.#feed = feed;
  }

  /** A command has changed something. `isLast`: its unit ends with it. */
  add(database: number, command: Arguments, isLast: boolean): void {
    if (this.isMuted) return;
    if (isLast && this.#held === null && !this.#isOpen) this.#feed.command(database, command);
    else this.#addToUnit(database, command);
  }

  /** A key is deleted without a command that names it. `isAlone`: outside of every unit. */
  removed(
    word: 'DEL' | 'UNLINK',
    database: number,
    bytes: Uint8Array,
    start: number,
    end: number,
    isAlone: boolean,
  ): void {
    this.without(database, this.#removal.begin(word).bytes(bytes, start, end), isAlone);
  }

  /** Something has changed without a command of a client, and `command` repeats it. `isAlone`: outside of every unit. */
  without(database: number, command: Arguments, isAlone: boolean): void {
    if (isAlone && !this.isHeld && !this.#undo.isOpen) this.#feed.command(database, command);
    else this.#addToUnit(database, command);
  }

  /**
   * Sends a command that changes no data. It is kept out of MULTI, because a server that does not know it would discard the whole
   * transaction. The command must not change any more. `isAlone`: outside of every unit.
   */
  afterUnit(command: Arguments, isAlone: boolean): void {
    if (isAlone && !this.isHeld) this.#feed.command(ANY_DATABASE, command);
    else this.#following.push(command);
  }

  #addToUnit(database: number, command: Arguments): void {
    if (this.#undo.isOpen) {
      const kept = new KeptArguments(command);
      this.#undo.defer(() => this.#addToUnit(database, kept));
      return;
    }
    if (this.#isOpen) {
      this.#feed.command(database, command);
      return;
    }
    if (this.#held === null) {
      this.#held = new KeptArguments(command);
      this.#heldDatabase = database;
      return;
    }
    this.#open(this.#held);
    this.#feed.command(database, command);
  }

  #open(first: Arguments): void {
    this.#isOpen = true;
    this.#feed.command(ANY_DATABASE, MULTI);
    this.#feed.command(this.#heldDatabase, first);
    this.#held = null;
  }

  /** The unit is complete, or its script is paused. */
  end(): void {
    if (this.isHeld) {
      // The offset has to show that the data have changed. Otherwise this node could follow a successor without a full synchronization.
      if (this.#held !== null) this.#open(this.#held);
      return;
    }
    if (this.#isOpen) {
      this.#isOpen = false;
      this.#feed.command(ANY_DATABASE, EXEC);
    } else if (this.#held !== null) {
      const held = this.#held;
      this.#held = null;
      this.#feed.command(this.#heldDatabase, held);
    }
    if (this.#following.length === 0) return;
    for (const command of this.#following.splice(0)) this.#feed.command(ANY_DATABASE, command);
  }

  /** The role has changed: the stream is another one from now on. */
  reset(): void {
    this.#held = null;
    this.#isOpen = false;
    this.#following = [];
  }
}

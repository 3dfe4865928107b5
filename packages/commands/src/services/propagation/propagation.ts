// Hot path where there are replicas or an append-only file: which changes belong together; bench in bench/execute.bench.ts.
//
// A command goes as it came, or as the command that its handler puts in its place. Keys that expire while it runs go before
// it, as DEL or UNLINK. If one command or transaction makes several, MULTI and EXEC keep them together. A transaction of which
// one command has changed something needs neither. All of it follows redis-server 7.0.15 (call, propagatePendingCommands).

import { type Command, CommandFlag } from '@slotmesh/command-table';
import type { Arguments } from '@slotmesh/resp';
import { CommandBuffer } from '../../bytes/command-buffer.ts';
import { ANY_DATABASE, type ChangeFeed, MESSAGE, Sink } from './change-feed.ts';
import type { UndoLog } from './undo-log.ts';

/** The number of different masks of sinks. */
const MASKS = (Sink.all | MESSAGE) + 1;

/** A message is no change of the data, so only replicas get it. */
export function sinksOf({ flags }: Command): number {
  return (flags & CommandFlag.pubsub) !== 0 ? Sink.replicas : Sink.all;
}

/** The mark of a command that is meant for these sinks, whichever sinks a script has chosen. */
function markOf(sinks: number): number {
  return sinks === Sink.replicas ? MESSAGE : 0;
}

/** A unit is what replicas and the file take as a whole: one command of a client, with all that runs inside it. */
export class Propagation {
  readonly #feed: ChangeFeed;
  readonly #undo: UndoLog;
  readonly #removal = new CommandBuffer();
  /** Commands that follow the unit. */
  #following: { readonly sinks: number; readonly command: Arguments }[] = [];
  /** The sinks that get the changes of commands. A script may choose fewer (`redis.set_repl`). */
  sinks: number = Sink.all;
  /** A script is paused. Its unit continues when the script does. */
  isHeld = false;
  /** The sinks that the commands of the unit were meant for so far, whether they are active or not. */
  unitSinks = 0;

  constructor(feed: ChangeFeed, undo: UndoLog) {
    this.#undo = undo;
    this.#feed = feed;
  }

  /** A command has changed something. `isLast`: {@link end} follows at once. */
  add(database: number, command: Arguments, isLast: boolean, sinks: number = Sink.all): void {
    this.unitSinks |= sinks;
    this.#addToUnit((sinks & this.sinks) | markOf(sinks), database, command, isLast);
  }

  /** Like {@link add}, for the last command before {@link addNote}. */
  addBeforeNote(database: number, command: Arguments, sinks: number): void {
    if (!this.#undo.isOpen && markOf(sinks) === 0) this.#feed.frameUnit(sinks & this.sinks);
    this.add(database, command, false, sinks);
  }

  /** Adds a command that describes the unit, also if a script has chosen fewer sinks. {@link end} follows at once. */
  addNote(sinks: number, command: Arguments): void {
    this.#addToUnit(sinks | markOf(sinks), ANY_DATABASE, command, true);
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
    if (isAlone && !this.isHeld && !this.#undo.isOpen) this.#feed.send(Sink.all, database, command);
    else {
      this.unitSinks = Sink.all;
      this.#addToUnit(Sink.all, database, command, false);
    }
  }

  /**
   * Sends a command that changes no data. It is kept out of MULTI, because a server that does not know it would discard the whole
   * transaction. The command must not change any more. `isAlone`: outside of every unit.
   */
  afterUnit(sinks: number, command: Arguments, isAlone: boolean): void {
    if (isAlone && !this.isHeld) this.#feed.send(sinks, ANY_DATABASE, command);
    else this.#following.push({ sinks, command });
  }

  #addToUnit(sinks: number, database: number, command: Arguments, isLast: boolean): void {
    if (!this.#undo.isOpen) this.#feed.add(sinks, database, command, isLast);
    else this.#undo.defer(this.#addDeferred, command, (database - ANY_DATABASE) * MASKS + sinks);
  }

  readonly #addDeferred = (command: Arguments, number: number): void => {
    this.#feed.add(number % MASKS, Math.floor(number / MASKS) + ANY_DATABASE, command, false);
  };

  /** The unit is complete, or its script is paused. Returns whether it is complete and has written to the file. */
  end(): boolean {
    if (this.isHeld) {
      // The offset has to show that the data have changed. Otherwise this node could follow a successor without a full synchronization.
      this.#feed.flushUnit();
      return false;
    }
    this.unitSinks = 0;
    const isInFile = this.#feed.endUnit();
    if (this.#following.length === 0) return isInFile;
    for (const { sinks, command } of this.#following.splice(0)) {
      this.#feed.send(sinks, ANY_DATABASE, command);
    }
    return isInFile;
  }

  /** These sinks begin anew, or have stopped: they get nothing more of what the unit has done so far. */
  reset(sinks: number): void {
    this.#feed.dropUnit(sinks);
    this.#following = this.#following.filter((one) => (one.sinks & sinks) === 0);
  }
}

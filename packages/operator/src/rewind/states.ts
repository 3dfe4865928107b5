// Hot path: per command of a history. Finds the times for which each place of a node's files has the data of its shard.
//
// The primary has written a note of the time before its writes. So the data before a note are those of all times since the previous
// note. A note that a new primary has written may follow writes that had none. Those count from the time at which this node got them.
// A note counts only if the shard has kept it: a replaced primary knows nothing of its successor's writes.

import type { AofReader } from '@slotmesh/aof';
import { isOpenAfter, parseSeal } from '@slotmesh/aof/internal';
import { isReceiptNote, isTimeNote } from '@slotmesh/command-table/internal';
import { SlotSet } from '@slotmesh/crc16-slots';
import { latin1 } from '@slotmesh/resp';
import { isWord } from '@slotmesh/resp/internal';
import { parseImportRecord, parseNoteSlots, rewindOf } from '@slotmesh/slot-migration/internal';
import { type BaseHead, IMPORT_FIELD } from './base-head.ts';
import type { ForkWatch } from './given-up.ts';

/** A write that has reached a file this soon after the last note belongs to that note. */
const DELAY_MS_MAX = 2000;
const NEVER = Number.POSITIVE_INFINITY;

/** A place between two transactions: the index of a file in the order of reading, and a position in it. */
export interface Place {
  readonly file: number;
  readonly position: number;
}

/** From `fromMs` until before `toMs`, these slots had the data of this place. */
export interface State {
  readonly fromMs: number;
  readonly toMs: number;
  readonly slots: SlotSet;
  /** The shard had no note yet, so the slots are those of a later time. Another shard that names them is right. */
  readonly isGuess: boolean;
  readonly place: Place;
}

/** Something that an operator may want to undo. */
export interface HistoryEvent {
  readonly atMs: number;
  /** `FLUSHALL`, `FLUSHDB 3` or `rewind`. */
  readonly what: string;
  readonly slots: SlotSet;
}

export interface StateVisitor {
  state(state: State): void;
  event?(event: HistoryEvent): void;
}

export class StateFinder {
  readonly #visitor: StateVisitor;
  readonly #forks: ForkWatch;
  /** They wait for the seal behind the note that has ended them. */
  #unsealed: State[] = [];
  #file = 0;
  /** The end of the last command outside a transaction. */
  #wholeEnd = 0;
  #isInTransaction = false;
  #database = '0';
  /** Of the last note. Null before the first. */
  #noteMs: number | null = null;
  #slots = SlotSet.EMPTY;
  /** When the last write was in the file; infinite until its seal has come. */
  #writtenMs = 0;
  /** While an import is under way: the place before it if it is a rewind. Otherwise the shard has only a part of any data. */
  #import: Place | 'incomplete' | null = null;
  /** A base of commands has the data of one time only. */
  #isInBase = false;

  constructor(visitor: StateVisitor, forks: ForkWatch) {
    this.#forks = forks;
    this.#visitor = visitor;
  }

  /** The time of the last note, or else of the last write. No later state begins before it, unless a clock was set back. */
  get timeMs(): number {
    return this.#unsealed.at(0)?.fromMs ?? this.#noteMs ?? this.#writtenMs;
  }

  takeBase({ timeMs, note, importRecord }: BaseHead): void {
    this.#writtenMs = timeMs;
    if (note !== '') this.#setNote(note.split(' '));
    if (isUnfinished(importRecord)) this.#import = 'incomplete';
  }

  beginFile(index: number, isBase: boolean): void {
    this.#file = index;
    this.#wholeEnd = 0;
    this.#database = '0';
    this.#isInBase = isBase;
  }

  comment(reader: AofReader): void {
    const bytes = reader.bytes(reader.entryStart, reader.entryEnd);
    const seal = parseSeal(bytes);
    if (seal === null) {
      this.#forks.comment(bytes);
      return;
    }
    if (this.#writtenMs === NEVER || this.#isInBase) this.#writtenMs = seal.timeMs;
    if (this.#forks.isGivenUp(seal)) this.#unsealed = [];
    else this.#report();
  }

  #report(): void {
    for (const state of this.#unsealed.splice(0)) this.#visitor.state(state);
  }

  command(reader: AofReader): void {
    const word = (i: number): string => latin1(reader.buffer, reader.starts[i], reader.ends[i]);
    const nameLength = reader.ends[0] - reader.starts[0];
    if (isTimeNote(reader)) this.#note(word(1).split(' ').slice(1));
    else if (nameLength === 6 && isWord(reader, 0, 'SELECT')) this.#database = word(1);
    else if (nameLength === 4 && isWord(reader, 0, 'ECHO')) {
      if (!isReceiptNote(reader) && word(1).startsWith(`${IMPORT_FIELD} `)) this.#import = null;
    } else {
      if (nameLength === 8 && isWord(reader, 0, 'FLUSHALL')) this.#flush('FLUSHALL');
      else if (nameLength === 7 && isWord(reader, 0, 'FLUSHDB'))
        this.#flush(`FLUSHDB ${this.#database}`);
      else if (reader.count === 4 && isWord(reader, 0, 'CLUSTER') && isWord(reader, 2, 'RECORD'))
        this.#beginImport(word(3));
      this.#writtenMs = NEVER;
    }
    this.#isInTransaction = isOpenAfter(reader, this.#isInTransaction);
    if (!this.#isInTransaction) this.#wholeEnd = reader.entryEnd;
  }

  /** The files are those of the present primary, which has had no further write until `nowMs`. */
  end(nowMs: number, slots: SlotSet): void {
    this.#close(nowMs + 1, slots, false);
    this.#report();
  }

  #note(words: readonly string[]): void {
    const [time, slots, mark] = words;
    if (!this.#isInBase && !this.#isInTransaction) {
      this.#close(
        Number(time),
        slots === undefined ? null : parseNoteSlots(slots),
        mark === undefined,
      );
    }
    this.#setNote(words);
  }

  #setNote([time, slots]: readonly string[]): void {
    this.#noteMs = Number(time);
    if (slots !== undefined) this.#slots = parseNoteSlots(slots);
  }

  /** `isContinued`: the same primary has written the next note, so no write has lacked one. */
  #close(toMs: number, nextSlots: SlotSet | null, isContinued: boolean): void {
    const noteMs = this.#noteMs;
    const isNoted = noteMs !== null && (isContinued || this.#writtenMs <= noteMs + DELAY_MS_MAX);
    const fromMs = isNoted ? noteMs : this.#writtenMs;
    const slots = noteMs === null ? nextSlots : this.#slots;
    if (fromMs >= toMs || slots === null || this.#import === 'incomplete') return;
    this.#unsealed.push({
      fromMs,
      toMs,
      slots,
      isGuess: noteMs === null,
      place: this.#import ?? this.#place,
    });
  }

  get #place(): Place {
    return { file: this.#file, position: this.#wholeEnd };
  }

  /** An operator who gives the very time of a flush means the data before it. */
  #flush(what: string): void {
    const atMs = this.#noteMs;
    if (atMs === null || this.#import !== null || this.#isInBase) return;
    this.#close(atMs + 1, null, true);
    this.#visitor.event?.({ atMs, what, slots: this.#slots });
  }

  #beginImport(text: string): void {
    if (this.#import !== null) return;
    const isRewind = rewindOf(parseImportRecord(text)) !== null && !this.#isInBase;
    this.#import = isRewind ? this.#place : 'incomplete';
    if (isRewind && this.#noteMs !== null)
      this.#visitor.event?.({ atMs: this.#noteMs, what: 'rewind', slots: this.#slots });
  }
}

function isUnfinished(text: string): boolean {
  return text !== '' && parseImportRecord(text)?.state !== 'done';
}

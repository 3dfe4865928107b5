// Hot path: per command of a history. Cuts a node's files into states: places that have the data of its shard, with their times.
//
// The primary has written a note of the time before its writes. So the data before a note are those of all times since the previous
// note. A note that a new primary has written may follow writes that had none. Those count from the time at which this node got them.
// A note counts only if the shard has kept it: a replaced primary knows nothing of its successor's writes.
// The states are in the order of the data. Their times are in order only while the clock is steady: see timeline.ts.

import type { AofFile, AofReader } from '@slotmesh/aof';
import { isOpenAfter, parseSeal, type Seal } from '@slotmesh/aof/internal';
import { isReceiptNote, isTimeNote } from '@slotmesh/command-table/internal';
import { SlotSet } from '@slotmesh/crc16-slots';
import { latin1 } from '@slotmesh/resp';
import { isWord } from '@slotmesh/resp/internal';
import {
  NOTE_MARKS,
  parseImportRecord,
  parseNoteSlots,
  rewindOf,
  timeOfMark,
} from '@slotmesh/slot-migration/internal';
import { type BaseHead, IMPORT_FIELD, isAmidImport } from './base-head.ts';
import type { ForkWatch } from './given-up.ts';

/** A write that has reached a file this soon after the last note belongs to that note. */
const DELAY_MS_MAX = 2000;
const NEVER = Number.POSITIVE_INFINITY;

/** A place between two transactions, in bytes from the start of a file. */
export interface Place {
  readonly generation: number;
  readonly file: AofFile;
  readonly byte: number;
}

/** A whole rewind, as far as its record is known. */
interface Fence {
  readonly id: string;
  readonly undoMs: number;
  /** The data before it. */
  readonly place: Place;
}

/** From `fromMs` until before `toMs`, these slots had the data of this place. That range may be empty. */
export interface State {
  readonly fromMs: number;
  readonly toMs: number;
  /** The times of the note before it, or 0, and of the next note. `nextMs` differs from `toMs` at a jump that the primary has noted. */
  readonly noteMs: number;
  readonly nextMs: number;
  /** What follows it. `takeover`: the first note of a process. `record`: a step of a rewind. `end`: the present. */
  readonly ending: 'note' | 'jump' | 'takeover' | 'flush' | 'record' | 'end';
  /** Something that an operator may want to undo follows it: `FLUSHALL`, `FLUSHDB 3` or `rewind`. */
  readonly event: string | null;
  readonly slots: SlotSet;
  /** The shard had no note yet, so the slots are those of a later time. Another shard that names them is right. */
  readonly isGuess: boolean;
  /** Two states of one file have the same place unless a write is between them. */
  readonly place: Place;
  /** The rewind that kept clients out meanwhile. */
  readonly fence: Fence | null;
}

type Ending = Pick<State, 'ending' | 'toMs' | 'nextMs'> & {
  readonly event?: string | null;
  readonly nextSlots?: SlotSet | null;
};

export class StateFinder {
  readonly #visit: (state: State) => void;
  readonly #forks: ForkWatch;
  /** They wait for the seal behind the note that has ended them. */
  #unsealed: State[] = [];
  #file: Omit<Place, 'byte'> | null = null;
  /** The end of the last command outside a transaction. */
  #wholeEnd = 0;
  /** The place of the last state, until a write follows. */
  #lastPlace: Place | null = null;
  #isInTransaction = false;
  #database = '0';
  /** Of the last note. Null before the first. */
  #noteMs: number | null = null;
  #slots = SlotSet.EMPTY;
  #hasFlushSinceNote = false;
  #hasWriteSinceNote = true;
  #hasNoteSinceSeal = false;
  #historyId: string | null = null;
  /** When the last write was in the file; infinite until its seal has come. */
  #writtenMs = 0;
  /** While an import is under way: its fence if it is a rewind. Otherwise the shard has only a part of any data. */
  #import: Fence | 'incomplete' | null = null;
  /** A base of commands has the data of one time only. */
  #isInBase = false;

  constructor(visit: (state: State) => void, forks: ForkWatch) {
    this.#forks = forks;
    this.#visit = visit;
  }

  takeBase(head: BaseHead): void {
    this.#writtenMs = head.timeMs;
    if (head.note !== '') this.#setNote(head.note.split(' '));
    if (isAmidImport(head)) this.#import = 'incomplete';
  }

  beginFile(generation: number, file: AofFile, isBase: boolean): void {
    this.#file = { generation, file };
    this.#wholeEnd = 0;
    this.#lastPlace = null;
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
    if (this.#followsReset(seal)) {
      this.#unsealed = [];
      this.#slots = SlotSet.EMPTY;
    }
    this.#historyId = seal.historyId ?? this.#historyId;
    this.#hasNoteSinceSeal = false;
    if (this.#forks.isGivenUp(seal)) this.#unsealed = [];
    else this.#report();
  }

  /** A node that leaves its shard writes FLUSHALL into its own file. No note precedes that, and a new replication history begins. */
  #followsReset({ historyId, offset }: Seal): boolean {
    if (this.#hasNoteSinceSeal || this.#unsealed.at(-1)?.event !== 'FLUSHALL') return false;
    const id = offset === undefined ? null : (historyId ?? this.#historyId);
    return id !== this.#historyId;
  }

  #report(): void {
    for (const state of this.#unsealed.splice(0)) this.#visit(state);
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
        this.#record(word(3));
      this.#writtenMs = NEVER;
      this.#hasWriteSinceNote = true;
      this.#lastPlace = null;
    }
    this.#isInTransaction = isOpenAfter(reader, this.#isInTransaction);
    if (!this.#isInTransaction) this.#wholeEnd = reader.entryEnd;
  }

  /** The files are those of the present primary, which has had no further write until `nowMs`. */
  end(nowMs: number, nextSlots: SlotSet): void {
    this.#close({ ending: 'end', toMs: nowMs + 1, nextMs: nowMs, nextSlots });
    this.#report();
  }

  #note(words: readonly string[]): void {
    const [time, slots, mark, nextMark] = words;
    if (!this.#isInBase && !this.#isInTransaction) {
      const nextMs = Number(time);
      const jumpedFromMs = timeOfMark(mark, NOTE_MARKS.jumpedFrom);
      const ending = mark === undefined ? 'note' : jumpedFromMs === null ? 'takeover' : 'jump';
      const nextSlots = slots === undefined ? null : parseNoteSlots(slots);
      const toMs = jumpedFromMs ?? timeOfMark(nextMark, NOTE_MARKS.jumpedFrom) ?? nextMs;
      this.#close({ ending, toMs, nextMs, nextSlots });
    }
    this.#hasNoteSinceSeal = true;
    this.#hasWriteSinceNote = this.#isInBase;
    this.#setNote(words);
  }

  #setNote([time, slots]: readonly string[]): void {
    this.#hasFlushSinceNote &&= Number(time) === this.#noteMs;
    this.#noteMs = Number(time);
    if (slots !== undefined) this.#slots = parseNoteSlots(slots);
  }

  #close({ ending, toMs, nextMs, event = null, nextSlots = null }: Ending): void {
    const [noteMs, fence] = [this.#noteMs, this.#import];
    const slots = noteMs === null ? nextSlots : this.#slots;
    if (slots === null || fence === 'incomplete') return;
    // While the same process has written the notes, no write has lacked one.
    const isContinued = ending !== 'takeover' && ending !== 'end';
    // The seal of a write before the last note may have the time of a clock that was corrected since.
    const mayLackNote = !isContinued && this.#hasWriteSinceNote;
    const isNoted = noteMs !== null && (!mayLackNote || this.#writtenMs <= noteMs + DELAY_MS_MAX);
    const fromMs = isNoted ? noteMs + Number(this.#hasFlushSinceNote) : this.#writtenMs;
    const place = fence?.place ?? this.#place;
    const isGuess = noteMs === null;
    this.#unsealed.push({
      fromMs,
      toMs,
      noteMs: noteMs ?? 0,
      nextMs,
      ending,
      event,
      slots,
      isGuess,
      place,
      fence,
    });
  }

  get #place(): Place {
    this.#lastPlace ??= { ...(this.#file as Omit<Place, 'byte'>), byte: this.#wholeEnd };
    return this.#lastPlace;
  }

  /** An operator who gives the very time of a flush means the data before it. */
  #flush(event: string): void {
    const atMs = this.#noteMs;
    if (atMs === null || this.#import !== null || this.#isInBase) return;
    this.#close({ ending: 'flush', toMs: atMs + 1, nextMs: atMs, event });
    this.#hasFlushSinceNote = true;
  }

  #record(text: string): void {
    const [before, record] = [this.#import, parseImportRecord(text)];
    const source = rewindOf(record);
    if (before === 'incomplete' || this.#isInBase || record === null || source === null) {
      this.#import ??= 'incomplete';
      return;
    }
    this.#import = { id: record.id, undoMs: source.undoMs, place: before?.place ?? this.#place };
    const atMs = this.#noteMs;
    if (atMs === null) return;
    this.#close({ ending: 'record', toMs: atMs, nextMs: atMs, event: before ? null : 'rewind' });
  }
}

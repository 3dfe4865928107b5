// Hot path: per command written. The history of this node's data set: replication id and offset (PSYNC2 of Redis 4.0), the
// previous id, and the end of the stream.
//
// The invariant: two nodes with the same id and offset have had the same stream up to there. So the id is dropped with the log,
// and again when a log begins: no other node has the id under which writes are made without a log. A promotion starts a
// new id, because two primaries may continue from the same offset.

import { assert, type Random } from '@slotmesh/machine';
import { type Arguments, writeBytes } from '@slotmesh/resp';
import { latin1Bytes } from '@slotmesh/resp/internal';
import type { PartialRefusal, ReplicationOptions } from './contract.ts';
import { type CopyPosition, lineAfter, NONE, positionAt } from './copies/position.ts';
import { NO_ID, randomId } from './replication-id.ts';
import { StreamLog } from './stream-log.ts';

const CR = 0x0d;
const LF = 0x0a;
const DOLLAR = 0x24;
const STAR = 0x2a;

export const PING: Uint8Array = latin1Bytes('*1\r\n$4\r\nPING\r\n');
const SELECT = latin1Bytes('*2\r\n$6\r\nSELECT\r\n');

/** No database is selected: the next command has to come with a SELECT. */
export const NO_DB = -1;

/** How many decimal digits a whole number below 2^31 has. */
function digits(value: number): number {
  if (value < 100) return value < 10 ? 1 : 2;
  let count = 1;
  while (value >= 10) {
    value = (value / 10) | 0;
    count++;
  }
  return count;
}

/** Writes a number and CRLF, and returns the position after them. */
function writeNumber(to: Uint8Array, at: number, value: number): number {
  const end = at + digits(value);
  for (let i = end - 1; i >= at; i--) {
    const tenth = (value / 10) | 0;
    to[i] = 0x30 + value - 10 * tenth;
    value = tenth;
  }
  to[end] = CR;
  to[end + 1] = LF;
  return end + 2;
}

function writeHeader(to: Uint8Array, at: number, type: number, value: number): number {
  to[at] = type;
  if (value >= 10) return writeNumber(to, at + 1, value);
  to[at + 1] = 0x30 + value;
  to[at + 2] = CR;
  to[at + 3] = LF;
  return at + 4;
}

/** The last changes in the files that a node has started from. */
export interface LoadedChanges {
  /** Every change after this offset is known. */
  readonly fromOffset: number;
  readonly lastChange: number;
  /** The changes after `offset` as one transaction, which ends in database `db`. Empty if there are none. */
  transactionAfter(offset: number, db: number): readonly Uint8Array[];
}

/** The history of this node's data set. */
export class History {
  id: string;
  secondId: string = NO_ID;
  /** The first offset after the history of the second id, and the greatest that PSYNC may request with it. -1 without a second id. */
  secondOffset = -1;
  /** The database that the stream has selected at its end. */
  db: number = NO_DB;
  log: StreamLog | null = null;
  /** The size of all SELECTs that this node has appended. */
  selectBytes = 0;
  /** See {@link CopyPosition}. */
  lastWrite: number = NONE;
  line = '';
  /** The data are the same at every offset from this one on. Unlike `lastWrite`, it counts expiry and the notes about moving slots. */
  lastChange = 0;
  /** From here on, every change of the data is known to have been in the stream. */
  origin: { readonly id: string; readonly offset: number };
  /** Extends the backlog into the time before the start. The changes end at `offset`, where `db` is selected. */
  loaded: { readonly changes: LoadedChanges; readonly offset: number; readonly db: number } | null =
    null;
  readonly #newId: () => string;
  #offset = 0;
  readonly #logBuffers: ReplicationOptions['logBuffers'];

  constructor(
    random: Random,
    logBuffers?: ReplicationOptions['logBuffers'],
    stampId = (id: string): string => id,
  ) {
    this.#logBuffers = logBuffers;
    this.#newId = () => stampId(randomId(random));
    this.id = this.#newId();
    this.origin = this.position;
  }

  /** How many bytes the history has (master_repl_offset). */
  get offset(): number {
    return this.log === null ? this.#offset : this.log.end;
  }

  get position(): CopyPosition {
    return { id: this.id, offset: this.offset, lastWrite: this.lastWrite, line: this.line };
  }

  /** Counts a write that the stream does not have. It takes some bytes, so that the position differs from every earlier one. */
  countWrite(): void {
    if (this.log === null) this.#offset++;
    else this.appendKeepalive(PING);
    this.lastWrite = this.offset;
  }

  /** The data have no history so far. They become the only write of one with this id. */
  nameData(id: string): void {
    this.lastWrite = this.offset;
    this.line = lineAfter(positionAt(id, this.offset), 0);
  }

  /** Creates the log. Starts a new history if this node's writes were not counted until now. */
  openLog(sizeBytes: number, isNewHistory: boolean): void {
    assert(this.log === null, 'there is a log already');
    if (isNewHistory) this.#startAnew();
    this.log = new StreamLog(sizeBytes, this.#offset, this.#logBuffers);
  }

  /** Drops the log. Later writes are not counted, so they belong to another history. */
  closeLog(): void {
    this.#offset = this.offset;
    this.#dropLog();
    this.#startAnew();
  }

  #dropLog(): void {
    this.log?.close();
    this.log = null;
    this.loaded = null;
  }

  /** The data are those of another offset. The log is dropped, because it does not lead there. */
  moveTo(offset: number, db: number): void {
    this.#dropLog();
    this.#offset = offset;
    this.db = db;
    this.secondOffset = Math.min(this.secondOffset, offset + 1);
  }

  /** To be called after the start, with the position in the files. */
  noteLoaded(changes: LoadedChanges, id: string, db: number): void {
    if (changes.fromOffset > this.offset) return;
    this.loaded = { changes, offset: this.offset, db };
    this.lastChange = changes.lastChange;
    this.origin = { id, offset: changes.fromOffset };
  }

  /** Frees the loaded changes when the backlog no longer continues them. */
  trimLoaded(): void {
    if (this.loaded !== null && (this.log?.first ?? 0) > this.loaded.offset + 1) this.loaded = null;
  }

  /** The data may differ from those of an earlier history at this offset. */
  #breakOrigin(): void {
    this.origin = this.position;
    this.lastChange = this.offset + 1;
  }

  /** Takes a new id for the same data, and clears the second id. */
  changeId(): void {
    this.#startAnew();
  }

  /** The data continue under another id. */
  #fork(id: string): void {
    if (this.offset > 0 || this.lastWrite !== NONE || this.log !== null)
      this.line = lineAfter(this.position, Math.max(this.db, 0));
    this.id = id;
  }

  #startAnew(): void {
    this.#fork(this.#newId());
    this.secondId = NO_ID;
    this.secondOffset = -1;
    this.#breakOrigin();
  }

  /** A promotion: the shared history stays reachable by the old id, and new writes get a new one. */
  promote(): void {
    this.secondId = this.id;
    this.secondOffset = this.offset + 1;
    this.#fork(this.#newId());
    this.db = NO_DB;
  }

  /** The primary continues from our offset under another id. */
  rename(id: string): void {
    this.secondId = this.id;
    this.secondOffset = this.offset + 1;
    this.#fork(id);
  }

  /** The data set is about to be discarded, so its history must not be reported any more. */
  forget(): void {
    this.#dropLog();
    this.#offset = 0;
    this.db = NO_DB;
    this.forgetWrites();
  }

  /** The data set is empty, and has nothing in common with any other. */
  forgetWrites(): void {
    this.#startAnew();
    this.line = '';
    this.lastWrite = NONE;
  }

  /** Adopts the position of a loaded snapshot. If the primary has sent no id, a new one is drawn. */
  adopt(
    { id, offset, lastWrite, line }: CopyPosition,
    db: number,
    lastChange: number = offset,
  ): void {
    this.forget();
    this.#offset = offset;
    if (id !== '') this.id = id;
    this.lastWrite = lastWrite;
    this.line = line;
    this.lastChange = lastChange;
    this.origin = { id: this.id, offset: lastChange };
    this.db = db;
  }

  /** After a restart as a primary: a new history that continues the saved one. */
  continueFrom(saved: CopyPosition, db: number): void {
    this.#offset = saved.offset;
    this.secondId = saved.id;
    this.secondOffset = saved.offset + 1;
    this.lastWrite = saved.lastWrite;
    this.line = lineAfter(saved, db);
    // A primary leaves out the expired keys of an RDB file.
    this.#breakOrigin();
  }

  /** Null if a replica that requests `id` from offset `from` shares our history up to there, and the backlog has the rest. */
  refusal(id: string, from: number): PartialRefusal | null {
    if (id.startsWith('?')) return 'notAsked';
    const asked = id.toLowerCase();
    if (asked !== this.id) {
      if (asked !== this.secondId || this.secondOffset < 0) return 'unknownId';
      if (from > this.secondOffset) return 'secondIdEnded';
    }
    const { log } = this;
    return log === null || from < log.first || from > log.end + 1 ? 'outsideBacklog' : null;
  }

  // ---- writing, on a primary with a log
  // ------------------------------------------------------------------------------------

  /** Appends a SELECT if the stream is in another database; {@link NO_DB} is any. */
  select(db: number): void {
    if (db === this.db || db === NO_DB) return;
    const { log } = this;
    assert(log !== null, 'there is no log');
    const length = SELECT.length + 6 + digits(db);
    log.reserve(length);
    const to = log.writeTo;
    to.set(SELECT, log.writeAt);
    const at = writeHeader(to, log.writeAt + SELECT.length, DOLLAR, digits(db));
    writeNumber(to, at, db);
    log.commit(length);
    this.selectBytes += length;
    this.db = db;
  }

  /** Appends a PING or a GETACK, which change no data. */
  appendKeepalive(bytes: Uint8Array): void {
    this.log?.append(bytes, 0, bytes.length);
  }

  /** Appends one command as an array of bulk strings. */
  appendCommand(args: Arguments): void {
    const { log } = this;
    assert(log !== null, 'there is no log');
    const { count, buffer, starts, ends } = args;
    let length = 3 + digits(count);
    for (let i = 0; i < count; i++) {
      const size = ends[i] - starts[i];
      length += 5 + digits(size) + size;
    }
    log.reserve(length);
    const to = log.writeTo;
    let at = writeHeader(to, log.writeAt, STAR, count);
    for (let i = 0; i < count; i++) {
      const start = starts[i];
      const end = ends[i];
      at = writeHeader(to, at, DOLLAR, end - start);
      at = writeBytes(to, at, buffer, start, end);
      to[at] = CR;
      to[at + 1] = LF;
      at += 2;
    }
    assert(at === log.writeAt + length, 'a command has another length than was counted');
    log.commit(length);
  }

  invariants(): void {
    assert(/^[0-9a-f]{40}$/.test(this.id), `'${this.id}' is no replication id`);
    assert(this.id !== this.secondId, 'both replication ids are the same');
    assert(
      this.secondId === NO_ID ? this.secondOffset === -1 : this.secondOffset > 0,
      'a second id without its end, or the reverse',
    );
    assert(this.secondOffset <= this.offset + 1, 'the second id goes beyond the history');
    this.log?.invariants();
  }
}

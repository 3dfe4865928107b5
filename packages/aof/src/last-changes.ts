// Hot path: per entry of a file that is loaded. Keeps the last commands of the append-only file with their offsets in the replication
// stream, for replicas that lack just those.
//
// The stream has bytes that the file has not, so the offset of a seal does not place the commands before it. A comment `#STREAM:N`
// says that the command or transaction before it ends at offset N. Those that follow in the same batch without a comment are as long
// in the stream as in the file. A new file has `#UNCHANGED:N` at its start: the last change before it was at offset N.

import { isReceiptNote, isTimeNote } from '@slotmesh/command-table/internal';
import { encodeCommand, latin1 } from '@slotmesh/resp';
import { isWord } from '@slotmesh/resp/internal';
import { AofReader } from './reader.ts';
import { parseSeal, STREAM_PREFIX, UNCHANGED_PREFIX } from './seal.ts';
import { beginsSeal } from './seal-search.ts';
import { isOpenAfter } from './transactions.ts';

const UNKNOWN = -1;

/** The last commands of the files that its readers have read. */
export class LastChanges {
  /** Every change after this offset is kept. */
  fromOffset: number = Number.POSITIVE_INFINITY;
  /** The commands, without MULTI and EXEC. */
  #bytes: Uint8Array = new Uint8Array(0);
  #length = 0;
  /** For each command or transaction: the offset of its end, and the place in `#bytes` and the database at its start. */
  #endOffsets: number[] = [];
  #starts: number[] = [];
  #databases: number[] = [];
  /** How many of those a seal has covered. */
  #sealedCount = 0;
  #database = 0;
  #offset = UNKNOWN;
  #isInTransaction = false;
  /** The last command has opened or ended a link with receipts, which is no change. */
  #isAfterNote = false;
  /** Counts once a seal covers its comment. */
  #unchangedSince = Number.POSITIVE_INFINITY;
  /** A change since the last seal with an offset cannot be sent. */
  #hasGap = true;

  get lastChange(): number {
    return Math.max(this.fromOffset, this.#endOffsets.at(-1) ?? 0);
  }

  /** A reader of the next file from `position` on. The commands that it reads from `keptFrom` on are kept. */
  reader(position: number, keptFrom: number): AofReader {
    this.#database = 0;
    return new WatchedReader(position, (reader, kind) => {
      const isKept = reader.entryStart >= keptFrom;
      if (kind === 'command') this.#command(reader, isKept);
      else if (isKept) this.#comment(reader);
    });
  }

  /** The changes after `offset` as one transaction, which ends in database `db`. Empty if there are none. */
  transactionAfter(offset: number, db: number): Uint8Array[] {
    const first = this.#endOffsets.findLastIndex((end) => end <= offset) + 1;
    if (first === this.#endOffsets.length) return [];
    return [
      encodeCommand(['MULTI']),
      encodeCommand(['SELECT', String(this.#databases[first])]),
      this.#bytes.subarray(this.#starts[first], this.#length),
      encodeCommand(['SELECT', String(db)]),
      encodeCommand(['EXEC']),
    ];
  }

  #command(reader: AofReader, isKept: boolean): void {
    const wasOpen = this.#isInTransaction;
    this.#isInTransaction = isOpenAfter(reader, wasOpen);
    const isSelect = reader.count === 2 && isWord(reader, 0, 'SELECT');
    if (isSelect) this.#database = Number(latin1(reader.buffer, reader.starts[1], reader.ends[1]));
    const isNote = isReceiptNote(reader) || isTimeNote(reader);
    // Notes about moving slots and imports differ between the file and the stream.
    const differs = (isWord(reader, 0, 'ECHO') && !isNote) || isWord(reader, 0, 'CLUSTER');
    this.#hasGap ||= !isKept || differs;
    this.#isAfterNote = isNote && !wasOpen;
    if (this.#isAfterNote && this.#offset !== UNKNOWN)
      this.#offset += reader.entryEnd - reader.entryStart;
    if (this.#hasGap || this.#isAfterNote) return;
    if (!wasOpen && !isSelect) {
      this.#starts.push(this.#length);
      this.#databases.push(this.#database);
    }
    const bytes = reader.bytes(reader.entryStart, reader.entryEnd);
    if (wasOpen === this.#isInTransaction) this.#keep(bytes);
    if (this.#offset !== UNKNOWN) this.#offset += bytes.length;
    if (!this.#isInTransaction && !isSelect) this.#endOffsets.push(this.#offset);
  }

  #keep(bytes: Uint8Array): void {
    const end = this.#length + bytes.length;
    if (end > this.#bytes.length) {
      const larger = new Uint8Array(Math.ceil(1.5 * end));
      larger.set(this.#bytes);
      this.#bytes = larger;
    }
    this.#bytes.set(bytes, this.#length);
    this.#length = end;
  }

  #comment(reader: AofReader): void {
    const line = reader.bytes(reader.entryStart, reader.entryEnd);
    if (beginsSeal(line, 0)) {
      this.#seal(parseSeal(line, reader.entryStart)?.offset);
      return;
    }
    const [text, { length }] = [latin1(line), this.#endOffsets];
    if (text.startsWith(UNCHANGED_PREFIX))
      this.#unchangedSince = Number(text.slice(UNCHANGED_PREFIX.length));
    if (!text.startsWith(STREAM_PREFIX)) return;
    if (length === this.#sealedCount && !this.#isAfterNote) return;
    this.#offset = Number(text.slice(STREAM_PREFIX.length));
    if (!this.#isAfterNote) this.#endOffsets[length - 1] = this.#offset;
  }

  #seal(offset: number | undefined): void {
    const unchangedSince = this.#unchangedSince;
    this.#unchangedSince = Number.POSITIVE_INFINITY;
    this.#offset = UNKNOWN;
    // A restored file continues without a history, and then with a new one. The earlier offsets mean nothing there.
    this.#hasGap ||= offset === undefined || offset < (this.#endOffsets.at(-1) ?? 0);
    if (offset === undefined) return;
    if (this.#hasGap || this.#endOffsets.includes(UNKNOWN, this.#sealedCount)) {
      [this.#endOffsets, this.#starts, this.#databases] = [[], [], []];
      this.#length = 0;
      this.fromOffset = offset;
    } else if (unchangedSince < this.fromOffset) this.fromOffset = unchangedSince;
    // A replica goes back over bytes without a change.
    this.fromOffset = Math.min(this.fromOffset, offset);
    this.#sealedCount = this.#endOffsets.length;
    this.#hasGap = false;
  }
}

type EntryKind = ReturnType<AofReader['next']>;

class WatchedReader extends AofReader {
  readonly #onEntry: (reader: AofReader, kind: EntryKind) => void;

  constructor(position: number, onEntry: (reader: AofReader, kind: EntryKind) => void) {
    super(position);
    this.#onEntry = onEntry;
  }

  override next(): EntryKind {
    const kind = super.next();
    if (kind !== null) this.#onEntry(this, kind);
    return kind;
  }
}

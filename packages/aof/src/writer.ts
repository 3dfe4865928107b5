// Hot path: per command written. Makes the bytes of an append-only file: batches of commands, each followed by a seal.

import { type OptionRules, option, readOptions } from '@slotmesh/machine/internal';
import { type Arguments, isFinalBuffer, writeBytes, writeLatin1 } from '@slotmesh/resp';
import { Blocks } from './blocks.ts';
import { crc32 } from './crc32.ts';
import {
  type AofHistory,
  HISTORY_PREFIX,
  SEAL_BYTES_MAX,
  type Seal,
  STREAM_PREFIX,
  UNCHANGED_PREFIX,
  writeSeal,
} from './seal.ts';
import { isOpenAfter } from './transactions.ts';

const LF = 0x0a;
const CR = 0x0d;
const DOLLAR = 0x24;
const STAR = 0x2a;
/** A type byte, ten digits, and the line ends of a length and of its argument. */
const FRAMING_BYTES_MAX = 15;
const ANY_DATABASE = -1;
/** About a millisecond of summing. */
const STEP_BYTES: number = 1024 * 1024;
/** A view takes two more writes to the file, so shorter arguments are copied. */
const COPIED_BYTES_MAX: number = 256 * 1024;

/** A batch whose seal has no checksum yet. */
interface UnsummedBatch {
  /** The pieces that the checksum lacks, and where the first of them is in the file. */
  readonly pieces: Uint8Array[];
  position: number;
  checksum: number;
  readonly seal: Seal;
  /** The place of the seal, whose length does not depend on its checksum. */
  readonly line: Uint8Array;
}

/** The file that a writer appends to. */
export interface AofWriterOptions {
  /** 32 random bits, or the seed of the seals that the file has already. */
  readonly seed: number;
  /** The size of the file; 0 by default. */
  readonly position?: number;
}

const RULES: OptionRules<AofWriterOptions> = {
  seed: option.matching('a number', (value) => !Number.isNaN(Number(value))),
  position: option.amount,
};

/** What a seal says beside its checksum. See {@link Seal}. */
export interface SealFacts
  extends Pick<Seal, 'timeMs' | 'syncedBytes' | 'mark' | 'previousBytes' | 'nextSequence'> {
  /** The history that corresponds to the data after the last command; null if there is none. */
  readonly history?: AofHistory | null;
}

/** Collects commands, and returns them in sealed batches. The first batch has to be one without commands, marked `open`. */
export class AofWriter {
  /** The size of the file with all batches so far. */
  position: number;
  /** Commands added, and those of them that were returned in a batch. */
  addedCount = 0;
  sealedCount = 0;
  readonly #seed: number;
  readonly #blocks = new Blocks();
  #database = ANY_DATABASE;
  #timestampS = -1;
  #historyId = '';
  /** The history whose line the file has. */
  #described: AofHistory | null = null;
  #isInTransaction = false;
  /** The offset that a reader assumes after the last command; -1 if it knows none. */
  #streamOffset = -1;
  /** The unsealed bytes, and the count of all commands, before the open transaction. */
  #wholeBytes = 0;
  #wholeCount = 0;
  /** The bytes of the next batch that were taken already, and their checksum. */
  #takenBytes = 0;
  #takenChecksum: number;
  readonly #unsummed: UnsummedBatch[] = [];

  constructor(options: AofWriterOptions) {
    const { seed, position = 0 } = readOptions(RULES, options);
    this.#seed = seed >>> 0;
    this.#takenChecksum = this.#seed;
    this.position = position;
  }

  /** Bytes that are not in a batch yet. */
  get unsealedBytes(): number {
    return this.#blocks.length;
  }

  /** Whether {@link seal} would return commands. */
  get hasCommands(): boolean {
    return (this.#isInTransaction ? this.#wholeCount : this.addedCount) > this.sealedCount;
  }

  /** Adds a command, after a SELECT if it needs one. `database` is -1 for commands that need none. */
  command(database: number, command: Arguments): void {
    const blocks = this.#blocks;
    const isOpen = isOpenAfter(command, this.#isInTransaction);
    if (isOpen && !this.#isInTransaction) {
      this.#wholeBytes = blocks.length;
      this.#wholeCount = this.addedCount;
    }
    this.#isInTransaction = isOpen;
    if (database !== this.#database && database !== ANY_DATABASE) this.#select(database);
    const { count, buffer, starts, ends } = command;
    let length = (count + 1) * FRAMING_BYTES_MAX;
    for (let i = 0; i < count; i++) length += ends[i] - starts[i];
    if (length > COPIED_BYTES_MAX) {
      this.#largeCommand(command);
      return;
    }
    blocks.reserve(length);
    const to = blocks.bytes;
    let at = writeLine(to, blocks.at, STAR, count);
    for (let i = 0; i < count; i++) {
      const size = ends[i] - starts[i];
      at = writeLine(to, at, DOLLAR, size);
      writeBytes(to, at, buffer, starts[i], ends[i]);
      to[at + size] = CR;
      to[at + size + 1] = LF;
      at += size + 2;
    }
    blocks.at = at;
    this.addedCount++;
  }

  /** Adds a command that ends at `offset` of the replication stream; -1 if that is not known. See last-changes.ts. @internal */
  commandAt(database: number, command: Arguments, offset: number): void {
    const before = this.#blocks.length;
    this.command(database, command);
    if (this.#streamOffset >= 0) this.#streamOffset += this.#blocks.length - before;
    if (this.#isInTransaction || offset === this.#streamOffset) return;
    this.#streamOffset = offset;
    this.#text(`${STREAM_PREFIX}${offset}\r\n`);
  }

  /** Says that the stream has had no change between `offset` and this place. See last-changes.ts. @internal */
  unchangedSince(offset: number): void {
    this.#text(`${UNCHANGED_PREFIX}${offset}\r\n`);
  }

  /** Keeps views of the long arguments, if their buffer is not used again. A copy of 100 MB would stall the server for as long as the command has. */
  #largeCommand({ count, buffer, starts, ends }: Arguments): void {
    const blocks = this.#blocks;
    const isFinal = isFinalBuffer(buffer);
    this.#text(`*${count}\r\n`);
    for (let i = 0; i < count; i++) {
      const size = ends[i] - starts[i];
      blocks.reserve(FRAMING_BYTES_MAX);
      blocks.at = writeLine(blocks.bytes, blocks.at, DOLLAR, size);
      if (size > COPIED_BYTES_MAX && isFinal) blocks.addView(buffer.subarray(starts[i], ends[i]));
      else blocks.addCopy(buffer, starts[i], ends[i]);
      blocks.reserve(2);
      blocks.bytes[blocks.at++] = CR;
      blocks.bytes[blocks.at++] = LF;
    }
    this.addedCount++;
  }

  /** Adds the next bytes of a command that is encoded already, outside of a transaction. No seal may follow until it is complete. */
  commandPart(database: number, bytes: Uint8Array): void {
    const blocks = this.#blocks;
    if (database !== this.#database && database !== ANY_DATABASE) this.#select(database);
    blocks.reserve(bytes.length);
    blocks.bytes.set(bytes, blocks.at);
    blocks.at += bytes.length;
  }

  /** Like {@link seal} without the seal, outside of a transaction. The next seal covers these bytes. */
  takeUnsealed(): Uint8Array[] {
    const { length } = this.#blocks;
    this.position += length;
    const pieces = this.#blocks.take(length, this.position);
    this.#takenBytes += length;
    for (const piece of pieces) this.#takenChecksum = crc32(this.#takenChecksum, piece);
    return pieces;
  }

  /** Adds a `#TS:` line, as `aof-timestamp-enabled` does, unless the last one has the same second. */
  timestamp(timeMs: number): void {
    const seconds = Math.floor(timeMs / 1000);
    if (seconds === this.#timestampS || this.#isInTransaction) return;
    this.#timestampS = seconds;
    this.#text(`#TS:${seconds}\r\n`);
  }

  /** In lower case: Redis and Valkey begin to append with SELECT in upper case, by which `AofCheck` recognizes their part of a file. */
  #select(database: number): void {
    this.#database = database;
    this.#text(`*2\r\n$6\r\nselect\r\n$${String(database).length}\r\n${database}\r\n`);
  }

  #text(text: string): void {
    const blocks = this.#blocks;
    blocks.reserve(text.length);
    writeLatin1(blocks.bytes, blocks.at, text);
    blocks.at += text.length;
  }

  /**
   * Returns the next bytes of the file: what was added since the last call, and a seal. An open transaction is kept for a later
   * batch. The pieces stay valid until {@link recycle} is called with their end.
   */
  seal(facts: SealFacts): Uint8Array[] {
    const pieces = this.sealInSteps(facts);
    this.complete(this.position);
    return pieces;
  }

  /** Like {@link seal}, but leaves the checksum of a large batch to {@link complete}. Pieces have about 1 MiB at most. */
  sealInSteps(facts: SealFacts): Uint8Array[] {
    const blocks = this.#blocks;
    const isOpen = this.#isInTransaction;
    this.#streamOffset = -1;
    if (!isOpen && facts.mark !== 'open' && facts.history?.line) this.#describe(facts.history);
    if (!isOpen) blocks.reserve(SEAL_BYTES_MAX);
    const isPlain = !isOpen && facts.mark !== 'open' && this.#takenBytes === 0;
    if (isPlain && blocks.isContiguous && blocks.length <= STEP_BYTES)
      return this.#sealInPlace(facts);
    const length = isOpen ? this.#wholeBytes : blocks.length;
    const taken = blocks.take(length, this.position + length);
    const pieces = length > STEP_BYTES ? taken.flatMap(split) : taken;
    this.position += length;
    this.sealedCount = isOpen ? this.#wholeCount : this.addedCount;
    this.#wholeBytes = 0;
    // An opening seal covers nothing, because other servers may have written what is before it.
    const covered = facts.mark === 'open' ? [] : pieces;
    const isLarge = covered.length > 0 && length > STEP_BYTES;
    let checksum = this.#takenChecksum;
    if (!isLarge) for (const piece of covered) checksum = crc32(checksum, piece);
    const coveredBytes = this.#takenBytes + (covered.length > 0 ? length : 0);
    const seal = this.#sealOf(coveredBytes, checksum, isOpen ? { ...facts, history: null } : facts);
    this.#takenBytes = 0;
    this.#takenChecksum = this.#seed;
    const to = isOpen ? new Uint8Array(SEAL_BYTES_MAX) : blocks.bytes;
    const start = isOpen ? 0 : blocks.at;
    const end = writeSeal(to, start, seal);
    if (isLarge) {
      const [position, line] = [this.position - length, to.subarray(start, end)];
      this.#unsummed.push({ pieces: [...pieces], position, checksum, seal, line });
    }
    this.position += end - start;
    if (!isOpen) {
      blocks.at = end;
      blocks.take(end - start, this.position);
    }
    // One piece, where the seal follows the commands in memory, saves the caller a write.
    const joined = pieces.at(-1)?.buffer === to.buffer ? (pieces.pop() as Uint8Array).length : 0;
    pieces.push(to.subarray(start - joined, end));
    return pieces;
  }

  #describe(history: AofHistory): void {
    if (history.id === this.#described?.id && history.line === this.#described.line) return;
    this.#described = history;
    this.#text(`${HISTORY_PREFIX}${history.id} ${history.line}\r\n`);
  }

  /** The usual batch: a few whole commands, with room for the seal behind them. */
  #sealInPlace(facts: SealFacts): Uint8Array[] {
    const blocks = this.#blocks;
    const { bytes, at, length } = blocks;
    this.position += length;
    this.sealedCount = this.addedCount;
    const checksum = crc32(this.#seed, bytes, at - length, at);
    blocks.at = writeSeal(bytes, at, this.#sealOf(length, checksum, facts));
    this.position += blocks.at - at;
    return blocks.take(blocks.length, this.position);
  }

  /** After {@link sealInSteps}: call this before a piece is used, with the position of its end in the file. */
  complete(position: number): void {
    for (let batch = this.#unsummed.at(0); batch !== undefined; batch = this.#unsummed.at(0)) {
      while (batch.pieces.length > 0) {
        if (batch.position >= position) return;
        const piece = batch.pieces.shift() as Uint8Array;
        batch.checksum = crc32(batch.checksum, piece);
        batch.position += piece.length;
      }
      writeSeal(batch.line, 0, { ...batch.seal, checksum: batch.checksum });
      this.#unsummed.shift();
    }
  }

  #sealOf(coveredBytes: number, checksum: number, facts: SealFacts): Seal {
    const { history } = facts;
    const historyId = history?.id === this.#historyId ? undefined : history?.id;
    this.#historyId = historyId ?? this.#historyId;
    return {
      seed: this.#seed,
      position: this.position,
      coveredBytes,
      checksum,
      syncedBytes: facts.syncedBytes,
      timeMs: Math.floor(facts.timeMs),
      mark: facts.mark,
      previousBytes: facts.previousBytes,
      nextSequence: facts.nextSequence,
      offset: history?.offset,
      streamDb: history?.streamDb,
      historyId,
      quietBytes: history?.lastWrite === undefined ? 0 : history.offset - history.lastWrite,
    };
  }

  /** The pieces that end at or before this position of the file are no longer needed, so their memory is reused. */
  recycle(position: number): void {
    this.#blocks.recycle(position);
  }
}

function split(bytes: Uint8Array): Uint8Array[] {
  const count = Math.ceil(bytes.length / STEP_BYTES);
  return Array.from({ length: count }, (_, i) =>
    bytes.subarray(i * STEP_BYTES, (i + 1) * STEP_BYTES),
  );
}

/** Writes a type byte, a number and a line end. Returns the position behind them. */
function writeLine(to: Uint8Array, at: number, type: number, value: number): number {
  let end = at + 2;
  to[at] = type;
  if (value < 10) to[at + 1] = 0x30 + value;
  else {
    for (let rest = value; rest >= 10; rest = (rest / 10) | 0) end++;
    for (let i = end - 1, rest = value; i > at; i--, rest = (rest / 10) | 0)
      to[i] = 0x30 + (rest % 10);
  }
  to[end] = CR;
  to[end + 1] = LF;
  return end + 2;
}

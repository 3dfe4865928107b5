// Keys on their way to another server. Most entries say what a key is now. A large collection is too much for one entry, so commands
// create it at the target, and change it afterwards. Batches are therefore to be executed in their order, and each of them once.
//
// An entry begins with its kind (one byte). Numbers are big-endian.
//   database:     its number (4). The entries that follow are about this database. A batch begins in database 0.
//   removed slot: the slot (4), in all databases
//   removed key:  length of the key (4), the key
//   string:       length of the key (4), the key, expiry in Unix milliseconds or -1 (8), length of the value (4), the value
//   collection:   the same with a payload of DUMP as the value
//   followed key: length of the key (4), the key. From now on commands change it, until another entry names it.
//   command:      number of arguments (4), then for each its length (4) and its bytes

import { type Arguments, CommandArguments } from '@slotmesh/resp';

const KIND = {
  removedSlot: 0,
  removedKey: 1,
  string: 2,
  collection: 3,
  followedKey: 4,
  command: 5,
  database: 6,
} as const;
const NUMBERS_MAX = 1 + 4 + 8 + 4;
/** A batch is full when it has its size. Its last entries usually fit as well. */
const HEADROOM_BYTES = 16 * 1024;
/** A buffer that has grown by more than this is given up with its batch. */
const KEPT_GROWTH_BYTES_MAX = 1024 * 1024;
const STEP_BYTES = 1024 * 1024;
const WORD = 2 ** 32;
/** Up to this many bytes a loop copies faster than a call does. */
const LOOPED_BYTES_MAX = 128;

/** A batch that does not have the form above. */
export class KeyBatchError extends Error {
  override readonly name = 'KeyBatchError';
}

/** Writes keys into a batch for another server. */
export class KeyBatchWriter {
  readonly #capacity: number;
  #bytes: Uint8Array;
  #view: DataView;
  #database = 0;
  /** Bytes written. */
  length = 0;

  /** `sizeBytes` is the expected length. A batch may become longer. */
  constructor(sizeBytes: number) {
    this.#capacity = sizeBytes + HEADROOM_BYTES;
    this.#bytes = new Uint8Array(this.#capacity);
    this.#view = new DataView(this.#bytes.buffer);
  }

  /** The entries that follow are about this database. A batch for database 0 alone can be read by servers that have no others. */
  select(database: number): void {
    if (database !== this.#database) this.#addNumber(KIND.database, database);
    this.#database = database;
  }

  /** The slot has no keys. */
  removeSlot(slot: number): void {
    this.#addNumber(KIND.removedSlot, slot);
  }

  #addNumber(kind: number, number: number): void {
    this.#reserve(0);
    this.#bytes[this.length] = kind;
    this.#view.setUint32(this.length + 1, number);
    this.length += 5;
  }

  /** The key `bytes[start, end)` does not exist. */
  removeKey(bytes: Uint8Array, start: number, end: number): void {
    this.#reserve(end - start);
    this.#bytes[this.length++] = KIND.removedKey;
    this.#add(bytes, start, end);
  }

  /**
   * The key `keyBytes[keyStart, keyEnd)` holds the string `valueBytes[valueStart, valueEnd)`. `expireAtMs` is -1 if it does not
   * expire.
   */
  addString(
    keyBytes: Uint8Array,
    keyStart: number,
    keyEnd: number,
    valueBytes: Uint8Array,
    valueStart: number,
    valueEnd: number,
    expireAtMs: number | bigint,
  ): void {
    this.#begin(KIND.string, keyBytes, keyStart, keyEnd, expireAtMs, valueEnd - valueStart);
    this.#add(valueBytes, valueStart, valueEnd);
  }

  /** The key `keyBytes[keyStart, keyEnd)` holds the collection in a payload of DUMP. */
  addCollection(
    keyBytes: Uint8Array,
    keyStart: number,
    keyEnd: number,
    payload: Uint8Array,
    expireAtMs: number | bigint,
  ): void {
    this.#begin(KIND.collection, keyBytes, keyStart, keyEnd, expireAtMs, payload.length);
    this.#add(payload, 0, payload.length);
  }

  /** The key `bytes[start, end)` is changed by commands from now on. Before them it is what the last entry has said. */
  followKey(bytes: Uint8Array, start: number, end: number): void {
    this.#reserve(end - start);
    this.#bytes[this.length++] = KIND.followedKey;
    this.#add(bytes, start, end);
  }

  /** A command that changes followed keys. */
  addCommand({ count, buffer, starts, ends }: Arguments): void {
    let contentBytes = 4 * count;
    for (let i = 0; i < count; i++) contentBytes += ends[i] - starts[i];
    this.#reserve(contentBytes);
    this.#addNumber(KIND.command, count);
    for (let i = 0; i < count; i++) this.#add(buffer, starts[i], ends[i]);
  }

  /** Like {@link addCommand}, in steps that copy about a megabyte each. An argument is read in parts, by `part(start, end)`. */
  *addLongCommand(
    args: readonly { readonly length: number; part(start: number, end: number): Uint8Array }[],
  ): Generator<void> {
    this.#reserve(args.reduce((sum, { length }) => sum + 4 + length, 0));
    this.#addNumber(KIND.command, args.length);
    for (const argument of args) {
      this.#view.setUint32(this.length, argument.length);
      this.length += 4;
      for (let start = 0; start < argument.length; start += STEP_BYTES) {
        const part = argument.part(start, Math.min(start + STEP_BYTES, argument.length));
        this.#bytes.set(part, this.length);
        this.length += part.length;
        if (part.length === STEP_BYTES) yield;
      }
    }
  }

  /** Adds the batch of another writer. */
  addEntries(entries: Uint8Array): void {
    this.select(0);
    this.#reserve(entries.length);
    this.#bytes.set(entries, this.length);
    this.length += entries.length;
  }

  #begin(
    kind: number,
    keyBytes: Uint8Array,
    keyStart: number,
    keyEnd: number,
    expireAtMs: number | bigint,
    valueLength: number,
  ): void {
    this.#reserve(keyEnd - keyStart + valueLength);
    this.#bytes[this.length++] = kind;
    this.#add(keyBytes, keyStart, keyEnd);
    if (typeof expireAtMs === 'bigint') this.#view.setBigInt64(this.length, expireAtMs);
    else {
      this.#view.setInt32(this.length, Math.floor(expireAtMs / WORD));
      this.#view.setInt32(this.length + 4, expireAtMs);
    }
    this.length += 8;
  }

  /** Writes a length and the bytes. */
  #add(from: Uint8Array, start: number, end: number): void {
    this.#view.setUint32(this.length, end - start);
    this.length += 4;
    if (end - start > LOOPED_BYTES_MAX) this.#bytes.set(from.subarray(start, end), this.length);
    else {
      const bytes = this.#bytes;
      let at = this.length;
      for (let i = start; i < end; i++) bytes[at++] = from[i];
    }
    this.length += end - start;
  }

  #reserve(contentBytes: number): void {
    const needed = this.length + NUMBERS_MAX + contentBytes;
    if (needed <= this.#bytes.length) return;
    const larger = new Uint8Array(Math.max(needed + HEADROOM_BYTES, 2 * this.#bytes.length));
    larger.set(this.#bytes.subarray(0, this.length));
    this.#bytes = larger;
    this.#view = new DataView(larger.buffer);
  }

  /** The batch, valid until the next one is begun. Null if nothing was written. */
  take(): Uint8Array | null {
    // So the entries can be followed by others: see `addEntries`.
    this.select(0);
    const { length } = this;
    this.length = 0;
    if (length === 0) return null;
    const batch = this.#bytes.subarray(0, length);
    if (this.#bytes.length > this.#capacity + KEPT_GROWTH_BYTES_MAX) {
      this.#bytes = new Uint8Array(this.#capacity);
      this.#view = new DataView(this.#bytes.buffer);
    }
    return batch;
  }
}

/** What {@link KeyBatchReader} finds. Keys and values are ranges of the batch. */
export interface KeyBatchVisitor {
  /** The entries that follow are about this database. Without this method such a batch is refused. */
  select?(database: number): void;
  removeSlot(slot: number): void;
  removeKey(start: number, end: number): void;
  addString(
    keyStart: number,
    keyEnd: number,
    valueStart: number,
    valueEnd: number,
    expireAtMs: number | bigint,
  ): void;
  /** The value is an unchecked payload of DUMP. */
  addCollection(
    keyStart: number,
    keyEnd: number,
    payloadStart: number,
    payloadEnd: number,
    expireAtMs: number | bigint,
  ): void;
  followKey(start: number, end: number): void;
  /** The arguments are valid during the call. */
  runCommand(args: Arguments): void;
}

/** Reads one batch after the other. */
export class KeyBatchReader {
  readonly #args: CommandArguments = new CommandArguments();

  /**
   * Reads the batch in `bytes[start, end)`.
   * @throws KeyBatchError if it is damaged. The visitor has seen the entries before the damage.
   */
  read(bytes: Uint8Array, start: number, end: number, visitor: KeyBatchVisitor): void {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    const args = this.#args;
    args.buffer = bytes;
    let at = start;
    const take = (count: number): number => {
      const from = at;
      at += count;
      if (at > end)
        throw new KeyBatchError(`a batch ends inside its entry at byte ${from - start}`);
      return from;
    };
    while (at < end) {
      const kind = bytes[take(1)];
      const first = view.getUint32(take(4));
      if (kind === KIND.removedSlot) {
        visitor.removeSlot(first);
        continue;
      }
      if (kind === KIND.database) {
        if (visitor.select === undefined) throw new KeyBatchError('only database 0 is known here');
        visitor.select(first);
        continue;
      }
      if (kind === KIND.command) {
        // Each argument has at least a length.
        const countMax = Math.min(first, Math.floor((end - at) / 4));
        if (countMax > args.starts.length) {
          args.starts = new Int32Array(countMax);
          args.ends = new Int32Array(countMax);
        }
        for (args.count = 0; args.count < first; args.count++) {
          const from = take(4) + 4;
          take(view.getUint32(from - 4));
          args.starts[args.count] = from;
          args.ends[args.count] = at;
        }
        visitor.runCommand(args);
        continue;
      }
      const keyStart = take(first);
      const keyEnd = at;
      if (kind === KIND.removedKey) visitor.removeKey(keyStart, keyEnd);
      else if (kind === KIND.followedKey) visitor.followKey(keyStart, keyEnd);
      else if (kind === KIND.string || kind === KIND.collection) {
        const expireAtMs = expiryAt(view, take(8));
        const valueStart = take(4) + 4;
        take(view.getUint32(valueStart - 4));
        if (kind === KIND.string) visitor.addString(keyStart, keyEnd, valueStart, at, expireAtMs);
        else visitor.addCollection(keyStart, keyEnd, valueStart, at, expireAtMs);
      } else throw new KeyBatchError(`entries of kind ${kind} are not known here`);
    }
  }
}

/** A bigint only where numbers are not exact. */
function expiryAt(view: DataView, at: number): number | bigint {
  const ms = view.getInt32(at) * WORD + view.getUint32(at + 4);
  return Number.isSafeInteger(ms) ? ms : view.getBigInt64(at);
}

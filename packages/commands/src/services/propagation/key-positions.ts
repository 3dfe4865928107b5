// Hot path while reads wait for writes: which writes a reply depends on; bench in bench/execute.bench.ts.
//
// No client may see a write that a crash or a failover could take back. So a read waits for the last write to its keys: in the
// append-only file under `appendfsync always`, and at the members of a shard with durable writes. When a unit ends, this module records
// both positions in the buckets of the keys that the unit has changed. Keys that share a bucket only make a read wait longer.

import {
  type Command,
  CommandFlag,
  type CommandTable,
  FoundKeys,
  findKeys,
} from '@slotmesh/command-table';
import { isReceiptNote, isTimeNote } from '@slotmesh/command-table/internal';
import type { Arguments } from '@slotmesh/resp';

/** With a hundred writes per fsync, one read in 160 waits for a key that it does not read. */
const BUCKET_BITS = 14;
/** The bucket of changes that name no key, such as FLUSHALL. Every read of data depends on it. */
const ALL_KEYS = 1 << BUCKET_BITS;
/** Every change counts in this bucket. A read that names no key depends on it. */
const ANY_KEY = ALL_KEYS + 1;
/** Of a longer key, this many bytes at each end choose the bucket. */
const HASHED_BYTES = 32;
/** In a bucket: the unit that has changed it is still open. */
const UNTIL_UNIT_ENDS = Number.POSITIVE_INFINITY;

/** They may show data of keys that they do not name, and their flags do not say so. */
const READ_ANY_KEY: ReadonlySet<string> = new Set([
  'sort',
  'sort_ro',
  'debug',
  'function|list',
  'function|dump',
  'cluster|countkeysinslot',
  'cluster|getkeysinslot',
]);
const USES_DATA = CommandFlag.write | CommandFlag.readonly;

/** `innerKeys`: those of the commands that a script or a transaction runs. */
const Reads = { nothing: 0, namedKeys: 1, anyKey: 2, innerKeys: 3 } as const;

function readsOf({ flags, keys, fullName }: Command): number {
  if ((flags & (CommandFlag.script | CommandFlag.exec)) !== 0) return Reads.innerKeys;
  if (READ_ANY_KEY.has(fullName)) return Reads.anyKey;
  if (keys.length > 0 && (flags & CommandFlag.pubsub) === 0) return Reads.namedKeys;
  return (flags & USES_DATA) === 0 || fullName === 'lolwut' ? Reads.nothing : Reads.anyKey;
}

/** Whether the reply of a command can depend on the data. */
export function readsData(command: Command): boolean {
  return readsOf(command) !== Reads.nothing;
}

/** The ends of the append-only file and of the replication stream. */
export interface Ends {
  readonly appendOnly: { readonly position: number } | null;
  readonly replication: { readonly offset: number } | null;
}

export class KeyPositions {
  /** The other methods need no call otherwise. */
  isActive = false;
  /** What the last command of a client depends on. See {@link noteCommand}. */
  position = 0;
  offset = 0;
  /** That command may write, or has fed something. Its reply then depends on all that was fed. */
  isWrite = false;
  readonly #ends: Ends;
  readonly #table: CommandTable;
  /** By the `id` of a command. */
  readonly #reads: Uint8Array;
  readonly #found = new FoundKeys();
  /** For each bucket, the file position and the stream offset of its last change. Empty until reads are held. */
  #buckets = new Float64Array(0);
  /** The buckets that the open unit has changed. A file that ends before its EXEC has none of its changes. */
  readonly #open: number[] = [];
  #hasFed = false;
  /** What the commands of the open unit have read. `#position` is -1 before the first of them. */
  #position = -1;
  #offset = 0;
  #mayWrite = false;

  constructor(ends: Ends, table: CommandTable) {
    this.#ends = ends;
    this.#table = table;
    this.#reads = Uint8Array.from(table.all, readsOf);
  }

  /** Reads begin to wait for the file or for the members. Nothing is known of the writes so far. */
  begin(): void {
    if (this.#buckets.length === 0) this.#buckets = new Float64Array(2 * (ANY_KEY + 1));
    this.isActive = true;
    this.#mark(ALL_KEYS, true);
    this.#mark(ANY_KEY, true);
  }

  // ---- changes -----------------------------------------------------------------------------------------------------

  /** A command was fed. `isAlone`: outside of every unit. Receipts and published messages change no key. */
  noteFed(args: Arguments, isAlone: boolean): void {
    this.#hasFed ||= !isAlone;
    if (isReceiptNote(args) || isTimeNote(args)) return;
    const command = this.#table.resolve(args);
    if (command !== null && (command.flags & CommandFlag.pubsub || command.fullName === 'ping'))
      return;
    const found = this.#found;
    if (command === null || !findKeys(command, args, found) || found.count === 0) {
      this.#mark(ALL_KEYS, isAlone);
    } else {
      for (let i = 0; i < found.count; i++) this.#mark(bucketOf(args, found.positions[i]), isAlone);
    }
    this.#mark(ANY_KEY, isAlone);
  }

  #mark(bucket: number, isFinal: boolean): void {
    const buckets = this.#buckets;
    if (isFinal) {
      buckets[2 * bucket] = this.#ends.appendOnly?.position ?? 0;
      buckets[2 * bucket + 1] = this.#ends.replication?.offset ?? 0;
    } else if (buckets[2 * bucket] !== UNTIL_UNIT_ENDS) {
      buckets[2 * bucket] = UNTIL_UNIT_ENDS;
      buckets[2 * bucket + 1] = UNTIL_UNIT_ENDS;
      this.#open.push(bucket);
    }
  }

  /** All of the unit has reached the file and the stream. */
  unitEnded(): void {
    const open = this.#open;
    while (open.length > 0) this.#mark(open.pop()!, true);
  }

  // ---- reads -------------------------------------------------------------------------------------------------------

  /** A command has run inside a script or a transaction. */
  noteInner(command: Command, args: Arguments): void {
    this.#mayWrite ||= (command.flags & CommandFlag.write) !== 0;
    if (!this.#hasFed) this.#read(command, args);
  }

  /**
   * A command of a client has run, and its unit has ended. Returns whether its reply shows data, and then sets {@link position},
   * {@link offset} and {@link isWrite}. `isPaused`: a script goes on later, so what it has read still counts.
   */
  noteCommand(command: Command, args: Arguments, isPaused: boolean): boolean {
    const showsData = this.#reads[command.id] !== Reads.nothing;
    if (showsData) {
      // An EXEC that has run no command may show that a watched key has changed.
      const isAborted = this.#position < 0 && (command.flags & CommandFlag.exec) !== 0;
      if (isAborted || this.#hasFed) this.#readBucket(ANY_KEY);
      else this.#read(command, args);
      this.position = Math.min(this.#position, this.#ends.appendOnly?.position ?? 0);
      this.offset = Math.min(this.#offset, this.#ends.replication?.offset ?? 0);
      this.isWrite = this.#hasFed || this.#mayWrite || (command.flags & CommandFlag.write) !== 0;
    }
    if (isPaused) return showsData;
    this.#position = -1;
    this.#offset = 0;
    this.#hasFed = false;
    this.#mayWrite = false;
    return showsData;
  }

  #read(command: Command, args: Arguments): void {
    const reads = this.#reads[command.id];
    const found = this.#found;
    this.#readBucket(ALL_KEYS);
    if (reads === Reads.nothing || reads === Reads.innerKeys) return;
    if (reads === Reads.anyKey || !findKeys(command, args, found)) this.#readBucket(ANY_KEY);
    else for (let i = 0; i < found.count; i++) this.#readBucket(bucketOf(args, found.positions[i]));
  }

  #readBucket(bucket: number): void {
    this.#position = Math.max(this.#position, this.#buckets[2 * bucket]);
    this.#offset = Math.max(this.#offset, this.#buckets[2 * bucket + 1]);
  }

  /** Whether the command only reads keys that it names, and none of them was written after this offset of the stream. */
  readsOnlyUpTo(offset: number, command: Command, args: Arguments): boolean {
    if (!this.isActive || (command.flags & USES_DATA) !== CommandFlag.readonly) return false;
    const found = this.#found;
    if (this.#reads[command.id] !== Reads.namedKeys || !findKeys(command, args, found))
      return false;
    for (let i = 0; i < found.count; i++) {
      if (this.#buckets[2 * bucketOf(args, found.positions[i]) + 1] > offset) return false;
    }
    return this.#buckets[2 * ALL_KEYS + 1] <= offset;
  }
}

/** By FNV-1a. The key's slot would not do, because all keys with one hash tag would share a bucket. */
function bucketOf({ buffer, starts, ends }: Arguments, i: number): number {
  const end = ends[i];
  const headEnd = Math.min(end, starts[i] + HASHED_BYTES);
  let hash = 0x811c9dc5 | 0;
  for (let at = starts[i]; at < headEnd; at++) hash = Math.imul(hash ^ buffer[at], 0x01000193);
  for (let at = Math.max(headEnd, end - HASHED_BYTES); at < end; at++) {
    hash = Math.imul(hash ^ buffer[at], 0x01000193);
  }
  return (hash ^ (hash >>> BUCKET_BITS)) & (ALL_KEYS - 1);
}

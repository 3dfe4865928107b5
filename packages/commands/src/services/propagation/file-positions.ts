// Hot path while the append-only file is on: which position of the file a reply depends on; bench in bench/execute.bench.ts.
//
// Under `appendfsync always` no client may see a write that a crash could take back. So a read waits for the last write to its keys.
// Before a change reaches the file, this module records its position in the buckets of its keys. Keys that share a bucket only
// make a read wait longer than it has to.

import {
  type Command,
  CommandFlag,
  type CommandTable,
  FoundKeys,
  findKeys,
} from '@slotmesh/command-table';
import type { Arguments } from '@slotmesh/resp';
import { isReceiptNote } from '@slotmesh/resp/internal';
import type { AppendOnlyPort } from '../../ports/append-only-port.ts';
import type { ReplicationFeed } from '../../ports/replication-port.ts';
import type { Session } from '../../sessions/session.ts';
import { EXEC, MULTI } from './change-feed.ts';

/** With a hundred writes per fsync, one read in 160 waits for a key that it does not read. */
const BUCKET_BITS = 14;
/** The bucket of changes that name no key, such as FLUSHALL. Every read of data depends on it. */
const ALL_KEYS = 1 << BUCKET_BITS;
/** Of a longer key, this many bytes at each end choose the bucket. */
const HASHED_BYTES = 32;
/** In a bucket: the transaction that has changed it is still open. */
const UNTIL_EXEC = Number.POSITIVE_INFINITY;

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

const Reads = { nothing: 0, namedKeys: 1, anyKey: 2 } as const;

function readsOf({ flags, keys, fullName }: Command): number {
  if ((flags & (CommandFlag.script | CommandFlag.exec)) !== 0 || READ_ANY_KEY.has(fullName)) {
    return Reads.anyKey;
  }
  if ((flags & USES_DATA) === 0 || fullName === 'lolwut') return Reads.nothing;
  return keys.length > 0 ? Reads.namedKeys : Reads.anyKey;
}

/** Whether the reply of a command can depend on the data. */
export function readsData(command: Command): boolean {
  return readsOf(command) !== Reads.nothing;
}

export class FilePositions implements ReplicationFeed {
  /** {@link noteRead} has to be called after each command. */
  holdsReads = false;
  readonly #port: AppendOnlyPort;
  readonly #table: CommandTable;
  /** By the `id` of a command. */
  readonly #reads: Uint8Array;
  readonly #found = new FoundKeys();
  /** The position of the last change in each bucket. Empty until reads are held. */
  #positions = new Float64Array(0);
  /** Buckets that the open transaction has changed; null outside of one. A file that ends before its EXEC has none of its changes. */
  #openBuckets: number[] | null = null;

  constructor(port: AppendOnlyPort, table: CommandTable) {
    this.#port = port;
    this.#table = table;
    this.#reads = Uint8Array.from(table.all, readsOf);
  }

  get isActive(): boolean {
    return this.#port.feed.isActive;
  }

  /** The state of the port has changed. */
  update(): void {
    const { feed, holdsReads, position } = this.#port;
    const wasHolding = this.holdsReads;
    this.holdsReads = feed.isActive && holdsReads;
    if (!this.holdsReads || wasHolding) return;
    this.#positions = new Float64Array(ALL_KEYS + 1);
    this.#positions[ALL_KEYS] = position;
    this.#openBuckets = null;
  }

  command(database: number, args: Arguments): void {
    this.#port.feed.command(database, args);
    if (this.holdsReads) this.#noteChange(args);
  }

  #noteChange(args: Arguments): void {
    if (args === MULTI) this.#openBuckets = [];
    else if (args === EXEC) this.#closeTransaction();
    else if (!isReceiptNote(args)) {
      const command = this.#table.resolve(args);
      const found = this.#found;
      if (command === null || !findKeys(command, args, found) || found.count === 0) {
        this.#mark(ALL_KEYS);
      } else for (let i = 0; i < found.count; i++) this.#mark(bucketOf(args, found.positions[i]));
    }
  }

  #mark(bucket: number): void {
    const positions = this.#positions;
    if (this.#openBuckets === null) positions[bucket] = this.#port.position;
    else if (positions[bucket] !== UNTIL_EXEC) {
      positions[bucket] = UNTIL_EXEC;
      this.#openBuckets.push(bucket);
    }
  }

  #closeTransaction(): void {
    // Without a list, reads began to be held in the middle of the transaction.
    const buckets = this.#openBuckets ?? [ALL_KEYS];
    this.#openBuckets = null;
    for (const bucket of buckets) this.#mark(bucket);
  }

  /** The replies of this client depend on everything that has been fed. */
  awaitAll(session: Session): void {
    session.awaitedPosition = this.#port.position;
  }

  /** The client deletes keys when it gets this reply. They may be old, so even `everysec` must not lose them here. */
  awaitSync(session: Session): void {
    if (!this.isActive) return;
    this.awaitAll(session);
    session.awaitsSync = true;
  }

  /** A command of a client has fed something. A read that has only deleted expired keys is no write to wait for. */
  noteWrite(session: Session, { flags }: Command): void {
    if (this.holdsReads || (flags & CommandFlag.readonly) === 0) this.awaitAll(session);
  }

  /** Whether the command only reads keys that it names, and none of them was written after `position`. */
  readsOnlyUpTo(position: number, command: Command, args: Arguments): boolean {
    if (!this.holdsReads || (command.flags & USES_DATA) !== CommandFlag.readonly) return false;
    const found = this.#found;
    if (this.#reads[command.id] !== Reads.namedKeys || !findKeys(command, args, found))
      return false;
    for (let i = 0; i < found.count; i++) {
      if (this.#positions[bucketOf(args, found.positions[i])] > position) return false;
    }
    return this.#positions[ALL_KEYS] <= position;
  }

  /** A command of a client has run, and has not written. */
  noteRead(session: Session, command: Command, args: Arguments): void {
    const reads = this.#reads[command.id];
    if (reads === Reads.nothing) return;
    const found = this.#found;
    if (reads === Reads.anyKey || !findKeys(command, args, found)) {
      this.awaitAll(session);
      return;
    }
    const positions = this.#positions;
    let position = Math.max(session.awaitedPosition, positions[ALL_KEYS]);
    for (let i = 0; i < found.count; i++) {
      position = Math.max(position, positions[bucketOf(args, found.positions[i])]);
    }
    session.awaitedPosition = Math.min(position, this.#port.position);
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

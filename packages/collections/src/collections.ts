import { type Arena, type HashKey, KeyProbe } from '@slotmesh/arena';
import { Blobs } from './blobs/blobs.ts';
import { Blocks } from './blocks.ts';
import { BufferCell } from './buffer-cell.ts';
import { Hashes } from './hashes/hashes.ts';
import { HyperLogLog } from './hyperloglog/hyperloglog.ts';
import { type CollectionLimits, DEFAULT_COLLECTION_LIMITS } from './limits.ts';
import { List } from './lists/list.ts';
import type { CollectionParts } from './parts.ts';
import { Sets } from './sets/sets.ts';
import { MemberTable } from './sorted-sets/member-table.ts';
import { SortedSets } from './sorted-sets/sorted-sets.ts';
import { Streams } from './streams/streams.ts';

/**
 * The collections of one keyspace: their memory, and an object per type that reads and changes them. {@link forgetMemory} replaces these
 * objects, so take them anew for each command.
 */
export class Collections implements CollectionParts {
  readonly blocks: Blocks;
  readonly limits: Required<CollectionLimits> = { ...DEFAULT_COLLECTION_LIMITS };
  readonly probe: KeyProbe;

  list!: List;
  hashes!: Hashes;
  /** For a search in a hash while `hashes` walks through it. @internal */
  otherHashes!: Hashes;
  sets!: Sets;
  /** For commands that read a set and search for its members in others. */
  otherSets!: Sets;
  /** For the set that a command builds from others. */
  setResult!: Sets;
  sortedSets!: SortedSets;
  /** For commands that read a sorted set and search for its members in others. */
  otherSortedSets!: SortedSets;
  /** For the sorted set that a command builds from others. */
  sortedSetResult!: SortedSets;
  /** Its members, until all are known. @internal */
  gathered!: MemberTable;
  streams!: Streams;
  /** The values of extensions. @internal */
  readonly blobs: Blobs;
  readonly hyperLogLog: HyperLogLog = new HyperLogLog(this.limits);
  /** A collection that a command builds before it has a key. */
  readonly draft: BufferCell = new BufferCell();

  /** `hashKey` is the secret key of the hash function for fields and members. */
  constructor(hashKey: HashKey, arena?: Arena) {
    this.blocks = new Blocks(arena);
    this.blobs = new Blobs(this.blocks);
    this.probe = new KeyProbe(hashKey);
    this.forgetMemory();
  }

  /** The same collections with other readers and another draft, for work that pauses while commands use these. @internal */
  withOwnReaders(): Collections {
    const own: Collections = Object.create(Collections.prototype);
    Object.assign(own, this, { draft: new BufferCell() }).forgetMemory();
    return own;
  }

  /**
   * Makes new objects for all types. The old ones refer to the memory that they have read last, which cannot be freed before. To be called
   * between two commands.
   */
  forgetMemory(): void {
    const { blocks, limits, probe } = this;
    probe.forgetKey();
    this.list = new List(blocks, limits);
    this.hashes = new Hashes(this);
    this.otherHashes = new Hashes(this);
    this.sets = new Sets(this);
    this.otherSets = new Sets(this);
    this.setResult = new Sets(this);
    this.sortedSets = new SortedSets(this);
    this.otherSortedSets = new SortedSets(this);
    this.sortedSetResult = new SortedSets(this);
    this.gathered = new MemberTable(probe);
    this.streams = new Streams(blocks, limits);
  }
}

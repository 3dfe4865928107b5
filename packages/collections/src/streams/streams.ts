// Hot path: reads and changes streams, one at a time; bench in apps/node/bench/all-commands.
//
// The entries are in the nodes of a tree (node-layout.ts), and the consumer groups in a second one (group-layout.ts). A record refers to
// both and has all other facts (stream-layout.ts). So the value of the key is short, and changes in one place only.

import { BlockType } from '../block-layout.ts';
import type { Blocks } from '../blocks.ts';
import type { ByteRanges } from '../byte-ranges.ts';
import type { CollectionLimits } from '../limits.ts';
import { Tree } from '../tree/tree.ts';
import {
  beginTreeChange,
  endTreeChange,
  openTree,
  saveTree,
  type TreeState,
  treeValueBytes,
  type ValueCell,
  writeTreeHead,
} from '../value.ts';
import { highWord, type Int64, joinWords, lowWord, plus } from './int64.ts';
import { NodeReader } from './node-reader.ts';
import { NodeWriter } from './node-writer.ts';
import { StreamGroups } from './stream-groups.ts';
import { StreamId } from './stream-id.ts';
import {
  DELETED_ID_WORD,
  ENTRIES_ADDED_WORD,
  FIRST_ID_WORD,
  GROUP_COUNT_WORD,
  GROUPS_DEPTH_WORD,
  GROUPS_WORD,
  LAST_ID_WORD,
  NODE_COUNT_WORD,
  NODES_DEPTH_WORD,
  NODES_WORD,
  STREAM_REFERENCES,
  STREAM_WORDS,
} from './stream-layout.ts';

const ID_WORDS = 4;
const WORD_BYTES = 4;
/** A node has at most so many bytes, whatever the limits are. */
const NODE_BYTES_MAX = 2 ** 30;

/** The record as the value of the key has it: a tree that consists of its root. */
class StreamRecord implements TreeState {
  root = 0;
  readonly depth = 0;
  /** Number of entries. */
  count = 0;

  open(root: number, _depth: number, count: number): void {
    this.root = root;
    this.count = count;
  }
}

/** Which entries {@link Streams.trim} removes, from the first one on: those above a length, or those before an id. */
export interface TrimRule {
  readonly lengthMax: Int64;
  /** Null: `lengthMax` counts. */
  readonly minId: StreamId | null;
  /** Remove whole nodes only. */
  readonly isApproximate: boolean;
  /** Remove at most so many entries; 0 = no limit. */
  readonly limit: Int64;
}

/** Reads and changes streams: one object serves all streams of a server, and one stream is open at a time. */
export class Streams {
  /** Facts of the open stream. Set them after {@link change}. */
  readonly lastId: StreamId = new StreamId();
  /** The first entry; 0-0 if there is none. */
  readonly firstId: StreamId = new StreamId();
  readonly maxDeletedId: StreamId = new StreamId();
  entriesAdded: Int64 = 0;
  nodeCount = 0;

  readonly groups: StreamGroups;
  /** Shows the current entry and its node. */
  readonly entry: NodeReader;

  readonly #blocks: Blocks;
  readonly #limits: CollectionLimits;
  readonly #record: StreamRecord = new StreamRecord();
  readonly #tree: Tree;
  readonly #writer: NodeWriter;
  readonly #searched: StreamId = new StreamId();
  #cell!: ValueCell;
  #isChanging = false;
  #ownedBytesBefore = 0;

  constructor(blocks: Blocks, limits: CollectionLimits) {
    this.#blocks = blocks;
    this.#limits = limits;
    this.#tree = new Tree(blocks, ID_WORDS, () => false);
    this.entry = new NodeReader(blocks);
    this.#writer = new NodeWriter(blocks, this.#tree, this.entry);
    this.groups = new StreamGroups(blocks, () => this.change());
  }

  // ---- which stream ----------------------------------------------------------------------------------------------

  /** Makes an empty stream of a value, and opens it. */
  create(cell: ValueCell): void {
    const blocks = this.#blocks;
    cell.resize(treeValueBytes(1));
    writeTreeHead(cell.bytes, cell.start, 1);
    this.#cell = cell;
    this.#isChanging = true;
    this.#ownedBytesBefore = blocks.ownedBytes;
    const bytes = STREAM_WORDS * WORD_BYTES;
    this.#record.root = blocks.allocate(bytes, BlockType.record, STREAM_REFERENCES, 0);
    this.#tree.open(this.#writer.createEmpty(), 0, 0);
    this.groups.directory.tree.open(0, 0, 0);
    this.groups.reset();
    this.nodeCount = 0;
    this.lastId.toMin();
    this.firstId.toMin();
    this.maxDeletedId.toMin();
    this.entriesAdded = 0;
    this.save();
  }

  /** Opens a stream. It can be read until its value changes in another way. */
  open(cell: ValueCell): void {
    const record = this.#record;
    openTree(cell.bytes, cell.start, 0, record);
    this.#cell = cell;
    this.#isChanging = false;
    const words = this.#blocks.words(record.root);
    const at = this.#blocks.first(record.root);
    this.#tree.open(words[at + NODES_WORD], words[at + NODES_DEPTH_WORD], record.count);
    this.groups.directory.tree.open(
      words[at + GROUPS_WORD],
      words[at + GROUPS_DEPTH_WORD],
      words[at + GROUP_COUNT_WORD],
    );
    this.groups.reset();
    this.nodeCount = words[at + NODE_COUNT_WORD];
    this.lastId.readWords(words, at + LAST_ID_WORD);
    this.firstId.readWords(words, at + FIRST_ID_WORD);
    this.maxDeletedId.readWords(words, at + DELETED_ID_WORD);
    const added = at + ENTRIES_ADDED_WORD;
    this.entriesAdded = joinWords(words[added], words[added + 1]);
  }

  /** Number of entries. */
  get length(): number {
    return this.#tree.count;
  }

  /** Whether the open stream has changes that {@link save} has not stored yet. */
  get hasChanges(): boolean {
    return this.#isChanging;
  }

  /** To be called before the fields of the open stream are changed. Methods that change it do so themselves. */
  change(): void {
    if (this.#isChanging) return;
    this.#isChanging = true;
    this.#ownedBytesBefore = beginTreeChange(this.#cell, this.#blocks);
    // The trees belong to the record. They may be changed when the record has no other owner.
    this.#record.root = this.#blocks.own(this.#record.root);
  }

  /** Stores all changes since {@link open}. Without this call they are lost, and the memory of the stream is damaged. */
  save(): void {
    if (!this.#isChanging) return;
    this.#isChanging = false;
    this.groups.save();
    const record = this.#record;
    const tree = this.#tree;
    const directory = this.groups.directory.tree;
    const words = this.#blocks.words(record.root);
    const at = this.#blocks.first(record.root);
    words[at + NODES_WORD] = tree.root;
    words[at + GROUPS_WORD] = directory.root;
    words[at + NODES_DEPTH_WORD] = tree.depth;
    words[at + GROUPS_DEPTH_WORD] = directory.depth;
    words[at + GROUP_COUNT_WORD] = directory.count;
    words[at + NODE_COUNT_WORD] = this.nodeCount;
    this.lastId.writeWords(words, at + LAST_ID_WORD);
    this.firstId.writeWords(words, at + FIRST_ID_WORD);
    this.maxDeletedId.writeWords(words, at + DELETED_ID_WORD);
    words[at + ENTRIES_ADDED_WORD] = lowWord(this.entriesAdded);
    words[at + ENTRIES_ADDED_WORD + 1] = highWord(this.entriesAdded);
    record.count = tree.count;
    const { bytes, start } = this.#cell;
    saveTree(bytes, start, 0, record);
    endTreeChange(this.#cell, this.#blocks, this.#ownedBytesBefore);
  }

  // ---- reading ---------------------------------------------------------------------------------------------------

  /** Goes to the first entry that does not come before an id. Returns false if there is none. */
  seek(id: StreamId): boolean {
    if (this.length === 0 || id.compare(this.lastId) > 0) return false;
    this.#toNode(id);
    return this.#forwards(this.entry.seek(id));
  }

  /** Goes to the last entry that does not come behind an id. Returns false if there is none. */
  seekBack(id: StreamId): boolean {
    if (this.length === 0) return false;
    this.#toNode(id);
    const { entry } = this;
    let more = entry.last();
    while (more && entry.id.compare(id) > 0) more = entry.previous();
    return this.#backwards(more);
  }

  next(): boolean {
    return this.#forwards(this.entry.next());
  }

  previous(): boolean {
    return this.#backwards(this.entry.previous());
  }

  /** Whether there is an entry with an id. It is the current one then. */
  has(id: StreamId): boolean {
    return this.seek(id) && this.entry.id.compare(id) === 0;
  }

  /** Goes to the first live entry from the current one on. `more`: there is a current one in this node. */
  #forwards(more: boolean): boolean {
    const { entry } = this;
    let isEntry = more;
    while (!isEntry || entry.isDeleted) {
      if (isEntry) isEntry = entry.next();
      else if (this.nextNode()) isEntry = entry.first();
      else return false;
    }
    return true;
  }

  #backwards(more: boolean): boolean {
    const { entry } = this;
    let isEntry = more;
    while (!isEntry || entry.isDeleted) {
      if (isEntry) isEntry = entry.previous();
      else if (this.#tree.previous()) {
        entry.open(this.#tree.leaf);
        isEntry = entry.last();
      } else return false;
    }
    return true;
  }

  #toNode(id: StreamId): void {
    id.writeWords(this.#tree.key, 0);
    this.#tree.seekKey();
    this.entry.open(this.#tree.leaf);
  }

  #toLastNode(): void {
    this.#tree.seekIndex(this.#tree.count);
  }

  // ---- nodes, for copies of whole streams ------------------------------------------------------------------------

  /** Goes to the first node: {@link entry} shows its id and its listpack. Returns false if there are no entries. */
  firstNode(): boolean {
    this.#toNode(this.#searched.toMin());
    return this.nodeCount > 0;
  }

  nextNode(): boolean {
    if (!this.#tree.next()) return false;
    this.entry.open(this.#tree.leaf);
    return true;
  }

  /** Appends a copy of a node, which is `bytes[start, end)`. Set the facts of the stream afterwards. */
  appendNode(id: StreamId, bytes: Uint8Array, start: number, end: number): void {
    this.change();
    this.#insertNode(id, this.#writer.copy(id, bytes, start, end));
  }

  #insertNode(id: StreamId, node: number): void {
    const tree = this.#tree;
    this.entry.open(node);
    const { liveCount } = this.entry;
    this.#toLastNode();
    tree.own();
    tree.resize(liveCount);
    if (this.nodeCount++ === 0) {
      this.#blocks.discard(tree.leaf);
      tree.replaceLeaf(node);
      return;
    }
    id.writeWords(tree.key, 0);
    tree.insertNext(node, liveCount);
  }

  // ---- changing --------------------------------------------------------------------------------------------------

  /** Appends an entry. Its id must be greater than the last one. Its fields and values are ranges from `from` up to `to`, in turn. */
  append(id: StreamId, ranges: ByteRanges, from: number, to: number): void {
    this.change();
    const tree = this.#tree;
    const writer = this.#writer;
    this.#toLastNode();
    tree.own();
    this.entry.open(tree.leaf);
    if (this.nodeCount > 0 && !this.#isFull(ranges, from, to)) {
      writer.append(id, ranges, from, to);
      tree.resize(1);
    } else {
      const length = this.nodeCount > 0 ? writer.seal() : 0;
      this.#insertNode(id, writer.create(id, ranges, from, to, length));
    }
    this.lastId.copy(id);
    if (this.length === 1) this.firstId.copy(id);
    this.entriesAdded = plus(this.entriesAdded, 1);
  }

  /** Whether an entry belongs into a new node, by the rules of Redis. */
  #isFull({ starts, ends }: ByteRanges, from: number, to: number): boolean {
    const { start, end, liveCount, deletedCount } = this.entry;
    const { streamNodeMaxBytes, streamNodeMaxEntries } = this.#limits;
    let bytes = end - start;
    for (let i = from; i < to; i++) bytes += ends[i] - starts[i];
    if (bytes >= (Math.min(streamNodeMaxBytes, NODE_BYTES_MAX) || NODE_BYTES_MAX)) return true;
    return streamNodeMaxEntries > 0 && liveCount + deletedCount >= streamNodeMaxEntries;
  }

  /** Removes the entry with an id. Returns false if there is none. */
  remove(id: StreamId): boolean {
    if (!this.has(id)) return false;
    this.change();
    const { entryStart, start, liveCount, deletedCount } = this.entry;
    if (liveCount === 1) this.#removeNode();
    else {
      this.#tree.own();
      this.#writer.markDeleted(entryStart - start);
      this.#writer.setCounts(liveCount - 1, deletedCount + 1);
      this.#tree.resize(-1);
    }
    if (id.compare(this.maxDeletedId) > 0) this.maxDeletedId.copy(id);
    if (id.compare(this.firstId) === 0) this.#findFirstId();
    return true;
  }

  /** Removes entries from the beginning. Returns how many. */
  trim(rule: TrimRule): number {
    const { lengthMax, minId, isApproximate, limit } = rule;
    const { entry } = this;
    let removed = 0;
    while (this.firstNode() && (minId !== null || this.length > lengthMax)) {
      const { liveCount } = entry;
      const left = limit > 0 ? Number(limit) - removed : liveCount;
      const isWhole =
        minId === null
          ? this.length - liveCount >= lengthMax
          : entry.last() && entry.id.compare(minId) < 0;
      if (!isWhole || liveCount > left) {
        if (!isApproximate) removed += this.#trimNode(rule, left);
        break;
      }
      this.change();
      this.#removeNode();
      removed += liveCount;
    }
    if (removed > 0) this.#findFirstId();
    return removed;
  }

  /** Removes entries from the beginning of the first node, of which some stay. */
  #trimNode({ lengthMax, minId }: TrimRule, countMax: number): number {
    const { entry } = this;
    const { liveCount, deletedCount } = entry;
    this.change();
    this.#tree.own();
    entry.open(this.#tree.leaf);
    let removed = 0;
    for (let more = entry.first(); more; more = entry.next()) {
      const isKept =
        minId === null ? this.length - removed <= lengthMax : entry.id.compare(minId) >= 0;
      if (isKept || removed === countMax) break;
      if (entry.isDeleted) continue;
      this.#writer.markDeleted(entry.entryStart - entry.start);
      removed++;
    }
    this.#writer.setCounts(liveCount - removed, deletedCount + removed);
    this.#tree.resize(-removed);
    return removed;
  }

  /** Removes the current node with its entries. */
  #removeNode(): void {
    const tree = this.#tree;
    tree.own();
    tree.resize(-this.entry.liveCount);
    if (--this.nodeCount > 0) tree.remove();
    else {
      this.#blocks.discard(tree.leaf);
      tree.replaceLeaf(this.#writer.createEmpty());
    }
  }

  #findFirstId(): void {
    if (this.length > 0 && this.seek(this.#searched.toMin())) this.firstId.copy(this.entry.id);
    else this.firstId.toMin();
  }
}

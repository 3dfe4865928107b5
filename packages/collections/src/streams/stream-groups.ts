// Hot path: reads and changes the consumer groups of a stream, one group at a time; bench in apps/node/bench/all-commands.

import type { Blocks } from '../blocks.ts';
import { OrderedTree } from '../ordered/ordered-tree.ts';
import type { Element } from '../ordered/page.ts';
import { GroupDirectory, prefixKey } from './group-directory.ts';
import {
  CONSUMER_COUNT_WORD,
  CONSUMER_MEMORY_WORD,
  DEPTHS_WORD,
  ENTRIES_READ_WORD,
  GROUP_LAST_ID_WORD,
  GROUP_TREES,
  GroupTree,
  NAME_BYTE,
  NAME_LENGTH_WORD,
  NEXT_NUMBER_WORD,
  PENDING_COUNT_WORD,
  PENDING_MEMORY_WORD,
  REFERENCES_WORD,
} from './group-layout.ts';
import {
  highWord,
  type Int64,
  joinWords,
  lowWord,
  readInt64,
  readWord,
  writeInt64,
  writeWord,
} from './int64.ts';
import { StreamId } from './stream-id.ts';

const NO_BYTES: Uint8Array = new Uint8Array(0);
const CONSUMER_BYTES = 20;
const PENDING_BYTES = 20;
const MEMORY_UNIT = 8;
const NEVER_ACTIVE = -1;

/** Number of entries read, if it is unknown. */
export const UNKNOWN_READ = -1;

/** A name and a value that are about to be stored. */
class NewElement implements Element {
  nameBytes: Uint8Array = NO_BYTES;
  nameStart = 0;
  nameEnd = 0;
  readonly valueBytes: Uint8Array = new Uint8Array(PENDING_BYTES);
  readonly valueStart = 0;
  valueEnd = 0;
}

/** Reads and changes the consumer groups of a stream, one group at a time. */
export class StreamGroups {
  /** The current group: {@link find} or {@link seek} selects it. Set these fields after {@link change}. */
  readonly lastId: StreamId = new StreamId();
  entriesRead: Int64 = UNKNOWN_READ;

  /** The current consumer: {@link findConsumer} or {@link seekConsumer} selects it. */
  consumer = 0;
  seenAtMs: Int64 = 0;
  /** When it last got entries that it has to acknowledge; -1 = never. */
  activeAtMs: Int64 = NEVER_ACTIVE;

  /** The current pending entry, with the number of its consumer. */
  readonly pendingId: StreamId = new StreamId();
  owner = 0;
  deliveredAtMs: Int64 = 0;
  deliveryCount: Int64 = 0;

  /** The last name that was asked for is `nameBytes[nameStart, nameEnd)`. */
  nameBytes: Uint8Array = NO_BYTES;
  nameStart = 0;
  nameEnd = 0;

  readonly directory: GroupDirectory;
  readonly #blocks: Blocks;
  readonly #beginChange: () => void;
  readonly #pending: OrderedTree;
  readonly #owned: OrderedTree;
  readonly #consumers: OrderedTree;
  readonly #names: OrderedTree;
  readonly #trees: readonly OrderedTree[];
  readonly #newPending: NewElement = new NewElement();
  /** The consumer that was found or created last. */
  readonly #newConsumer: NewElement = new NewElement();
  #nextNumber = 0;
  /** Memory of the trees for pending entries, and of those for consumers. */
  #pendingMemory = 0;
  #consumerMemory = 0;
  #isChanging = false;

  /** `beginChange` is called before a change of the stream. */
  constructor(blocks: Blocks, beginChange: () => void) {
    this.#blocks = blocks;
    this.#beginChange = beginChange;
    this.directory = new GroupDirectory(blocks);
    this.#pending = new OrderedTree(blocks, { keyWords: 4, valueBytes: PENDING_BYTES });
    this.#owned = new OrderedTree(blocks, { keyWords: 5, valueBytes: 0 });
    this.#consumers = new OrderedTree(blocks, { keyWords: 2, valueBytes: CONSUMER_BYTES });
    // The second word is always 0: keys of one word are for hashes.
    this.#names = new OrderedTree(blocks, { keyWords: 2, valueBytes: 0 });
    this.#trees = [this.#pending, this.#owned, this.#consumers, this.#names];
  }

  // ---- groups ----------------------------------------------------------------------------------------------------

  /** Another stream was opened. */
  reset(): void {
    this.#isChanging = false;
  }

  /** Number of groups. */
  get count(): number {
    return this.directory.tree.root === 0 ? 0 : this.directory.tree.count;
  }

  /** Selects the group with a name. */
  find(bytes: Uint8Array, start: number, end: number): boolean {
    if (this.directory.tree.root === 0 || !this.directory.find(bytes, start, end)) return false;
    this.#open();
    return true;
  }

  /** Selects the group at a position in the order of names. */
  seek(index: number): boolean {
    if (index >= this.count) return false;
    this.directory.tree.seekIndex(index);
    this.#open();
    return true;
  }

  /** Creates and selects a group. Returns false if there is one with this name: it is selected then. */
  create(bytes: Uint8Array, start: number, end: number): boolean {
    if (this.find(bytes, start, end)) return false;
    this.#beginChange();
    if (this.directory.tree.root === 0) {
      this.directory.create();
      this.directory.find(bytes, start, end);
    }
    this.directory.insert();
    this.find(bytes, start, end);
    return true;
  }

  /** Removes the current group. Its memory is freed by `Blocks.reclaim`. */
  remove(): void {
    this.#beginChange();
    this.directory.remove();
    this.#blocks.ownedBytes -= this.#pendingMemory + this.#consumerMemory;
    this.#isChanging = false;
  }

  /** To be called before the fields of the current group are changed. */
  change(): void {
    if (this.#isChanging) return;
    this.#beginChange();
    // The trees of the group belong to its record. They may be changed when the record has no other owner.
    this.directory.tree.own();
    this.#isChanging = true;
  }

  /** Asks for the name of the current group. */
  showName(): void {
    const { leaf } = this.directory.tree;
    const blocks = this.#blocks;
    const length = blocks.words(leaf)[blocks.first(leaf) + NAME_LENGTH_WORD];
    this.nameBytes = blocks.bytes(leaf);
    this.nameStart = blocks.byteOffset(leaf) + NAME_BYTE;
    this.nameEnd = this.nameStart + length;
  }

  #open(): void {
    const { leaf } = this.directory.tree;
    const words = this.#blocks.words(leaf);
    const at = this.#blocks.first(leaf);
    const pending = words[at + PENDING_COUNT_WORD];
    const consumers = words[at + CONSUMER_COUNT_WORD];
    for (let i = 0; i < GROUP_TREES; i++) {
      const count = i <= GroupTree.owned ? pending : consumers;
      this.#trees[i].open(words[at + REFERENCES_WORD + i], words[at + DEPTHS_WORD + i], count);
    }
    this.#nextNumber = words[at + NEXT_NUMBER_WORD];
    this.lastId.readWords(words, at + GROUP_LAST_ID_WORD);
    this.entriesRead = joinWords(words[at + ENTRIES_READ_WORD], words[at + ENTRIES_READ_WORD + 1]);
    this.#pendingMemory = words[at + PENDING_MEMORY_WORD] * MEMORY_UNIT;
    this.#consumerMemory = words[at + CONSUMER_MEMORY_WORD] * MEMORY_UNIT;
  }

  /** Stores the changes of the current group. */
  save(): void {
    if (!this.#isChanging) return;
    this.#isChanging = false;
    const { leaf } = this.directory.tree;
    const words = this.#blocks.words(leaf);
    const at = this.#blocks.first(leaf);
    for (let i = 0; i < GROUP_TREES; i++) {
      const { root, depth } = this.#trees[i];
      words[at + REFERENCES_WORD + i] = root;
      words[at + DEPTHS_WORD + i] = depth;
    }
    words[at + PENDING_COUNT_WORD] = this.#pending.count;
    words[at + CONSUMER_COUNT_WORD] = this.#consumers.count;
    words[at + NEXT_NUMBER_WORD] = this.#nextNumber;
    this.lastId.writeWords(words, at + GROUP_LAST_ID_WORD);
    words[at + ENTRIES_READ_WORD] = lowWord(this.entriesRead);
    words[at + ENTRIES_READ_WORD + 1] = highWord(this.entriesRead);
    words[at + PENDING_MEMORY_WORD] = this.#pendingMemory / MEMORY_UNIT;
    words[at + CONSUMER_MEMORY_WORD] = this.#consumerMemory / MEMORY_UNIT;
  }

  // ---- consumers of the current group ----------------------------------------------------------------------------

  get consumerCount(): number {
    return this.#consumers.count;
  }

  findConsumer(bytes: Uint8Array, start: number, end: number): boolean {
    const tree = this.#consumers;
    if (tree.root === 0) return false;
    this.#nameConsumer(bytes, start, end);
    prefixKey(tree.key, bytes, start, end);
    if (!tree.find(bytes, start, end)) return false;
    this.#readConsumer();
    return true;
  }

  /** Selects the consumer at a position in the order of names. */
  seekConsumer(index: number): boolean {
    if (!this.#consumers.seek(index)) return false;
    this.#readConsumer();
    return true;
  }

  #readConsumer(): void {
    const { valueBytes, valueStart } = this.#consumers.page;
    this.consumer = readWord(valueBytes, valueStart);
    this.seenAtMs = readInt64(valueBytes, valueStart + 4);
    this.activeAtMs = readInt64(valueBytes, valueStart + 12);
  }

  /** Creates and selects a consumer. There must be none with this name. */
  createConsumer(
    bytes: Uint8Array,
    start: number,
    end: number,
    seenAtMs: Int64,
    activeAtMs: Int64 = NEVER_ACTIVE,
  ): void {
    this.change();
    const before = this.#blocks.ownedBytes;
    if (this.#consumers.root === 0) {
      this.#consumers.create();
      this.#names.create();
    }
    this.consumer = this.#nextNumber++;
    this.seenAtMs = seenAtMs;
    this.activeAtMs = activeAtMs;
    const element = this.#nameConsumer(bytes, start, end);
    this.#names.key[0] = this.consumer;
    this.#names.find(bytes, start, end);
    this.#names.insert(element);
    prefixKey(this.#consumers.key, bytes, start, end);
    this.#consumers.find(bytes, start, end);
    this.#writeConsumer();
    this.#consumers.insert(element);
    this.#consumerMemory += this.#blocks.ownedBytes - before;
  }

  /** Sets when the consumer that {@link findConsumer} has found was last seen, and last active. */
  setSeen(seenAtMs: Int64, activeAtMs: Int64 = this.activeAtMs): void {
    this.change();
    this.seenAtMs = seenAtMs;
    this.activeAtMs = activeAtMs;
    const before = this.#blocks.ownedBytes;
    this.#writeConsumer();
    this.#consumers.replace(this.#newConsumer);
    this.#consumerMemory += this.#blocks.ownedBytes - before;
  }

  #nameConsumer(bytes: Uint8Array, start: number, end: number): NewElement {
    const element = this.#newConsumer;
    element.nameBytes = bytes;
    element.nameStart = start;
    element.nameEnd = end;
    element.valueEnd = 0;
    return element;
  }

  #writeConsumer(): void {
    const element = this.#newConsumer;
    writeWord(element.valueBytes, 0, this.consumer);
    writeInt64(element.valueBytes, 4, this.seenAtMs);
    writeInt64(element.valueBytes, 12, this.activeAtMs);
    element.valueEnd = CONSUMER_BYTES;
  }

  /** Removes the current consumer with its pending entries. */
  removeConsumer(): void {
    this.change();
    const { consumer } = this;
    const blocks = this.#blocks;
    const before = blocks.ownedBytes;
    this.#consumers.remove();
    this.#names.key[0] = consumer;
    this.#names.find(NO_BYTES, 0, 0);
    this.#names.show();
    this.#names.remove();
    this.#consumerMemory += blocks.ownedBytes - before;
    const count = this.countOwned(consumer);
    if (count > 0 && count === this.pendingCount) {
      // All pending entries are those of this consumer. Their memory is freed later.
      const rest = blocks.ownedBytes - this.#pendingMemory;
      for (const tree of [this.#pending, this.#owned]) {
        tree.drop();
        tree.open(0, 0, 0);
      }
      this.#pendingMemory = 0;
      blocks.ownedBytes = rest;
      return;
    }
    const first = new StreamId();
    while (this.seekOwned(consumer, first)) this.removePending();
  }

  /** Asks for the name of a consumer by its number. */
  showConsumerName(consumer: number): void {
    const tree = this.#names;
    tree.key[0] = consumer;
    tree.find(NO_BYTES, 0, 0);
    tree.show();
    this.nameBytes = tree.page.nameBytes;
    this.nameStart = tree.page.nameStart;
    this.nameEnd = tree.page.nameEnd;
  }

  // ---- pending entries of the current group ----------------------------------------------------------------------

  get pendingCount(): number {
    return this.#pending.count;
  }

  /** Selects the pending entry with an id. */
  findPending(id: StreamId): boolean {
    return this.seekPending(id) && this.pendingId.compare(id) === 0;
  }

  /** Selects the first pending entry that does not come before an id. */
  seekPending(id: StreamId): boolean {
    const tree = this.#pending;
    if (tree.count === 0) return false;
    id.writeWords(tree.key, 0);
    tree.find(NO_BYTES, 0, 0);
    return tree.show() && this.#readPending();
  }

  /** Selects the last pending entry. */
  seekLastPending(): boolean {
    return this.#pending.seek(this.#pending.count - 1) && this.#readPending();
  }

  nextPending(): boolean {
    return this.#pending.next() && this.#readPending();
  }

  #readPending(): true {
    const tree = this.#pending;
    const { valueBytes, valueStart } = tree.page;
    readKey(this.pendingId, tree, 0);
    this.owner = readWord(valueBytes, valueStart);
    this.deliveredAtMs = readInt64(valueBytes, valueStart + 4);
    this.deliveryCount = readInt64(valueBytes, valueStart + 12);
    return true;
  }

  /** Number of pending entries of a consumer. */
  countOwned(consumer: number): number {
    const tree = this.#owned;
    if (tree.count === 0) return 0;
    const first = new StreamId();
    this.#toOwned(consumer, first);
    const before = tree.rank;
    this.#toOwned(consumer + 1, first);
    return tree.rank - before;
  }

  /** Selects the first pending entry of a consumer that does not come before an id. */
  seekOwned(consumer: number, id: StreamId): boolean {
    const tree = this.#owned;
    if (tree.count === 0) return false;
    this.#toOwned(consumer, id);
    if (!tree.show() || tree.keyWord(0) !== consumer) return false;
    readKey(this.pendingId, tree, 1);
    return this.findPending(this.pendingId);
  }

  #toOwned(consumer: number, id: StreamId): boolean {
    const tree = this.#owned;
    tree.key[0] = consumer;
    id.writeWords(tree.key, 1);
    return tree.find(NO_BYTES, 0, 0);
  }

  /** Makes an entry pending for a consumer, whether or not it is pending already. */
  setPending(id: StreamId, consumer: number, deliveredAtMs: Int64, deliveryCount: Int64): void {
    this.change();
    const before = this.#blocks.ownedBytes;
    const pending = this.#pending;
    if (pending.root === 0) {
      pending.create();
      this.#owned.create();
    }
    id.writeWords(pending.key, 0);
    const isPending = pending.find(NO_BYTES, 0, 0);
    const owner = isPending ? readWord(pending.page.valueBytes, pending.page.valueStart) : -1;
    const element = this.#newPending;
    element.valueEnd = 0;
    if (owner !== consumer) {
      if (isPending && this.#toOwned(owner, id)) this.#owned.remove();
      this.#toOwned(consumer, id);
      this.#owned.insert(element);
    }
    writeWord(element.valueBytes, 0, consumer);
    writeInt64(element.valueBytes, 4, deliveredAtMs);
    writeInt64(element.valueBytes, 12, deliveryCount);
    element.valueEnd = PENDING_BYTES;
    if (isPending) pending.replace(element);
    else pending.insert(element);
    this.#pendingMemory += this.#blocks.ownedBytes - before;
  }

  /** Removes the current pending entry. Search again before the next step. */
  removePending(): void {
    this.change();
    const before = this.#blocks.ownedBytes;
    if (this.#toOwned(this.owner, this.pendingId)) this.#owned.remove();
    this.#pending.remove();
    this.#pendingMemory += this.#blocks.ownedBytes - before;
  }
}

function readKey(id: StreamId, tree: OrderedTree, word: number): void {
  id.msHigh = tree.keyWord(word);
  id.msLow = tree.keyWord(word + 1);
  id.seqHigh = tree.keyWord(word + 2);
  id.seqLow = tree.keyWord(word + 3);
}

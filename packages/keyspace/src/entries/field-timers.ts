// Which hashes of a database have fields that expire, ordered by the time when `expireCycle` has to look at them. A hash knows that time
// itself (nextFieldExpiry of @slotmesh/collections), so its timer is found when the hash is deleted.

import { copyBytes } from '@slotmesh/arena';
import { type Blocks, NewElement, OrderedTree, type TreeMover } from '@slotmesh/collections';
import type { SlotSet } from '@slotmesh/crc16-slots';

const SLOT_BYTES = 2;
const SIGN = 2 ** 31;
const FORM = { keyWords: 2, valueBytes: 0 };

interface Timer {
  readonly timeMs: number;
  readonly slot: number;
  readonly key: Uint8Array;
}

export class FieldTimers {
  /** Bytes of the blocks that hold the timers. */
  bytes = 0;
  readonly #blocks: Blocks;
  #tree: OrderedTree;
  readonly #element: NewElement = new NewElement();
  /** The slot, then the key. */
  #name: Uint8Array = new Uint8Array(64);
  #nameEnd = 0;
  #isEmpty = true;
  /** Timers whose removal waits for the end of {@link whileReleasing}. */
  #released: Timer[] | null = null;

  constructor(blocks: Blocks) {
    this.#blocks = blocks;
    this.#tree = new OrderedTree(blocks, FORM);
  }

  get count(): number {
    return this.#isEmpty ? 0 : this.#tree.count;
  }

  add(timeMs: number, slot: number, bytes: Uint8Array, start: number, end: number): void {
    const { ownedBytes } = this.#blocks;
    if (this.#isEmpty) this.#tree.create();
    this.#isEmpty = false;
    if (this.#find(timeMs, slot, bytes, start, end)) return;
    this.#tree.insert(this.#element.setName(this.#name, 0, this.#nameEnd));
    this.bytes += this.#blocks.ownedBytes - ownedBytes;
  }

  remove(timeMs: number, slot: number, bytes: Uint8Array, start: number, end: number): void {
    if (this.#isEmpty || !this.#find(timeMs, slot, bytes, start, end)) return;
    if (this.#released === null) this.#removeFound();
    else this.#released.push({ timeMs, slot, key: copyBytes(bytes, start, end) });
  }

  /**
   * Runs `release`, which frees hashes of dropped slots. A new hash may have the key and the time of one of them, for example after a full
   * synchronization. Then the timer belongs to the new hash, and stays. `timeOf` returns the time of the hash that has a key now.
   */
  whileReleasing(release: () => number, timeOf: (slot: number, key: Uint8Array) => number): number {
    const released: Timer[] = [];
    this.#released = released;
    const count = release();
    this.#released = null;
    for (const { timeMs, slot, key } of released) {
      if (timeOf(slot, key) !== timeMs) this.remove(timeMs, slot, key, 0, key.length);
    }
    return count;
  }

  /** Moves blocks of the timers, see {@link TreeMover}. */
  move(mover: TreeMover): void {
    if (this.#isEmpty) {
      mover.restart();
      return;
    }
    const { root, depth, count } = this.#tree;
    this.#tree.open(mover.moveTree(root), depth, count);
  }

  /** Drops the references to the blocks read last, so that their memory can be freed. */
  forgetMemory(): void {
    const { root, depth, count } = this.#tree;
    this.#tree = new OrderedTree(this.#blocks, FORM);
    this.#tree.open(root, depth, count);
  }

  clear(): void {
    if (!this.#isEmpty) this.#tree.drop();
    this.#isEmpty = true;
    this.bytes = 0;
  }

  /**
   * Calls `expire` for each hash whose time is over, and removes its timer first. `expire` returns how many fields it has deleted, at
   * most `left`. Returns `count` and the number of those fields, up to `limit`. Hashes in hidden slots keep their fields and timers.
   */
  run(
    { nowMs, limit, hiddenSlots }: { nowMs: number; limit: number; hiddenSlots: SlotSet },
    count: number,
    expire: (slot: number, key: Uint8Array, left: number) => number,
  ): number {
    const tree = this.#tree;
    let total = count;
    let hidden = 0;
    while (total < limit && hidden < limit && !this.#isEmpty && tree.seek(hidden)) {
      const timeMs = tree.keyWord(0) * 2 ** 32 + tree.keyWord(1) + SIGN;
      if (timeMs >= nowMs) break;
      const { nameBytes, nameStart, nameEnd } = tree.page;
      const slot = nameBytes[nameStart] | (nameBytes[nameStart + 1] << 8);
      if (hiddenSlots.has(slot)) {
        hidden++;
        continue;
      }
      const key = copyBytes(nameBytes, nameStart + SLOT_BYTES, nameEnd);
      this.#removeFound();
      total += Math.max(1, expire(slot, key, limit - total));
    }
    return total;
  }

  #removeFound(): void {
    const { ownedBytes } = this.#blocks;
    this.#tree.remove();
    this.bytes += this.#blocks.ownedBytes - ownedBytes;
    if (this.#tree.count === 0) this.clear();
  }

  #find(timeMs: number, slot: number, bytes: Uint8Array, start: number, end: number): boolean {
    const length = SLOT_BYTES + end - start;
    if (length > this.#name.length) this.#name = new Uint8Array(2 * length);
    this.#name[0] = slot;
    this.#name[1] = slot >>> 8;
    this.#name.set(bytes.subarray(start, end), SLOT_BYTES);
    this.#nameEnd = length;
    // Words are compared as signed numbers.
    this.#tree.key[0] = Math.floor(timeMs / 2 ** 32);
    this.#tree.key[1] = (timeMs >>> 0) - SIGN;
    return this.#tree.find(this.#name, 0, length);
  }
}

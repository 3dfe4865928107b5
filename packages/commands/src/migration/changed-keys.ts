// The names of the keys that a migration has to send again. The latest are a set, so many changes of one key are one entry. When the set
// is full, its names are moved off the JavaScript heap. A key may then be listed twice, which only costs a second transfer.

import { TextSet } from '@slotmesh/machine/internal';
import { writeLatin1 } from '@slotmesh/resp';
import { latin1 } from '../bytes/bytes.ts';

/** About 40,000 short names. Moving them takes a few milliseconds. */
const SET_BYTES_MAX = 4 * 1024 * 1024;
/** What a string and its place in a set take besides the characters. */
const NAME_BYTES = 80;
const LENGTH_BYTES = 4;

export class ChangedKeys {
  /** Bytes of the names that are stored off the heap. */
  spilledBytes = 0;
  readonly #latest = new TextSet();
  #latestBytes = 0;
  /** Kept between calls, because a new iterator would pass all deleted entries again. */
  #position: Iterator<string, undefined> = this.#latest[Symbol.iterator]();
  /** Names, each after its length. The oldest are first. */
  #spilled: DataView[] = [];
  #spilledCount = 0;
  #readAt = 0;

  get size(): number {
    return this.#latest.size + this.#spilledCount;
  }

  add(name: string): void {
    if (this.#latest.has(name)) return;
    this.#latest.add(name);
    this.#latestBytes += name.length + NAME_BYTES;
    if (this.#latestBytes > SET_BYTES_MAX) this.#spill();
  }

  /** The key is sent as it is now. {@link shift} still returns a name that is stored off the heap. */
  delete(name: string): void {
    if (this.#latest.delete(name)) this.#latestBytes -= name.length + NAME_BYTES;
  }

  /** Removes the oldest name and returns it; null if there is none. */
  shift(): string | null {
    if (this.#spilledCount > 0) return this.#shiftSpilled();
    if (this.#latest.size === 0) return null;
    const name = this.#position.next().value as string;
    this.delete(name);
    return name;
  }

  clear(): void {
    this.#clearLatest();
    this.#spilled = [];
    this.#spilledCount = 0;
    this.spilledBytes = 0;
    this.#readAt = 0;
  }

  #clearLatest(): void {
    this.#latest.clear();
    this.#latestBytes = 0;
    // An iterator keeps the old tables of its set alive.
    this.#position = this.#latest[Symbol.iterator]();
  }

  #spill(): void {
    const { size } = this.#latest;
    const bytes = new Uint8Array(this.#latestBytes - size * (NAME_BYTES - LENGTH_BYTES));
    const view = new DataView(bytes.buffer);
    let at = 0;
    for (const name of this.#latest) {
      view.setUint32(at, name.length);
      writeLatin1(bytes, at + LENGTH_BYTES, name);
      at += LENGTH_BYTES + name.length;
    }
    this.#spilled.push(view);
    this.#spilledCount += size;
    this.spilledBytes += bytes.length;
    this.#clearLatest();
  }

  #shiftSpilled(): string {
    const [view] = this.#spilled;
    const start = this.#readAt + LENGTH_BYTES;
    const end = start + view.getUint32(this.#readAt);
    this.#spilledCount--;
    this.spilledBytes -= end - this.#readAt;
    this.#readAt = end;
    if (end === view.byteLength) {
      this.#spilled.shift();
      this.#readAt = 0;
    }
    return latin1(new Uint8Array(view.buffer), start, end);
  }
}

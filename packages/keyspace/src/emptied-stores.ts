// The stores of emptied databases. Open snapshots continue to read them, so each is released when its last snapshot has ended.

import type { Store } from './store.ts';

export class EmptiedStores {
  #stores: Store[] = [];

  get usedBytes(): number {
    let bytes = 0;
    for (const store of this.#stores) if (!store.snapshots.isIdle) bytes += store.usedBytes;
    return bytes;
  }

  get heldBytes(): number {
    let bytes = 0;
    for (const store of this.#stores) if (!store.snapshots.isIdle) bytes += store.heldBytes;
    return bytes;
  }

  add(store: Store): void {
    this.#stores.push(store);
    this.dropIdle();
  }

  /** Releases the stores that no snapshot reads any more. */
  dropIdle(): void {
    if (this.#stores.length === 0) return;
    for (const store of this.#stores) if (store.snapshots.isIdle) store.drop();
    this.#stores = this.#stores.filter(({ snapshots }) => !snapshots.isIdle);
  }
}

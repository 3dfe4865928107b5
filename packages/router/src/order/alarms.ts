// Many items that wait for a time, with few wake-ups.

/** Times are rounded up to this, so that items with almost the same time share a wake-up. */
const TICK_MS = 5;

export class Alarms<T> {
  /** The next time at which an item is due. Infinity if there is none. */
  nextMs: number = Number.POSITIVE_INFINITY;
  readonly #items: Map<number, T[]> = new Map();

  add(atMs: number, item: T): void {
    const tickMs = Math.ceil(atMs / TICK_MS) * TICK_MS;
    const items = this.#items.get(tickMs);
    if (items === undefined) this.#items.set(tickMs, [item]);
    else items.push(item);
    this.nextMs = Math.min(this.nextMs, tickMs);
  }

  /** Removes and returns the items that are due. */
  take(nowMs: number): T[] {
    const due = [...this.#items.keys()].filter((tickMs) => tickMs <= nowMs).sort((a, b) => a - b);
    const items = due.flatMap((tickMs) => this.#items.get(tickMs) ?? []);
    for (const tickMs of due) this.#items.delete(tickMs);
    this.nextMs = Math.min(...this.#items.keys());
    return items;
  }

  /** Removes and returns some items before their time. */
  takeEarly(isMeant: (item: T) => boolean): T[] {
    const taken = [...this.#items.values()].flat().filter(isMeant);
    for (const [tickMs, items] of this.#items) {
      this.#items.set(
        tickMs,
        items.filter((item) => !isMeant(item)),
      );
    }
    return taken;
  }
}

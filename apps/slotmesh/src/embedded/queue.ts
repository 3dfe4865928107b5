interface Entry<T> {
  readonly item: T;
  next: Entry<T> | null;
}

/** First in, first out. `shift` of a long array takes time in proportion to its length. */
export class Queue<T> {
  length = 0;
  #first: Entry<T> | null = null;
  #last: Entry<T> | null = null;

  get first(): T | undefined {
    return this.#first?.item;
  }

  *[Symbol.iterator](): Iterator<T> {
    for (let entry = this.#first; entry !== null; entry = entry.next) yield entry.item;
  }

  push(item: T): void {
    const entry = { item, next: null };
    if (this.#last === null) this.#first = entry;
    else this.#last.next = entry;
    this.#last = entry;
    this.length++;
  }

  shift(): T | undefined {
    const entry = this.#first;
    if (entry === null) return undefined;
    this.#first = entry.next;
    if (--this.length === 0) this.#last = null;
    return entry.item;
  }
}

// What is known of each write of a run: where it was executed, and which machines have promised to keep it.

import { ownSlots } from '../tables.ts';
import type { SimulatedNode } from '../world/simulated-node.ts';
import type { Book, WriteForm } from './books.ts';

/** The time of a machine as a primary, from a start or a promotion on. */
export class Term {
  /** Writes to books that never move. */
  writeCount = 0;
}

export interface Execution {
  readonly node: SimulatedNode;
  readonly term: Term;
  /** Its place among the counted writes of the term. */
  readonly rank: number;
  /** The write before it in the log of its book. */
  readonly parent: number | undefined;
}

/** The exemptions that permit a loss. */
export type Excuse = 'unsynced' | 'file-off' | 'unreplicated' | 'stale-owner';

export class Write {
  readonly id: number;
  readonly book: Book;
  readonly form: WriteForm;
  execution: Execution | null = null;
  acknowledgedMs: number | null = null;
  /** The machines that have shown it to a reader, and those for which WAITAOF has confirmed it. */
  readonly readAt: Set<SimulatedNode> = new Set();
  readonly confirmedAt: Set<SimulatedNode> = new Set();
  /** Its own machine has lost it once. If it has got it back from a primary, that is no promise. */
  wasDropped = false;
  /** The cause by which it may be lost; null = none has occurred. */
  excuse: Excuse | null = null;

  constructor(id: number, book: Book, form: WriteForm) {
    this.id = id;
    this.book = book;
    this.form = form;
  }

  toString(): string {
    const when = this.acknowledgedMs === null ? '' : `, acknowledged at ${this.acknowledgedMs} ms`;
    return `write ${this.id} to ${this.book.name} at node ${this.execution?.node.index}${when}`;
  }
}

/** Why the data of a machine are no state that its history has had; null if they are one. */
export function findHole(
  node: SimulatedNode,
  books: readonly Book[],
  all: readonly Write[],
): string | null {
  const terms = new Map<Term, { count: number; last: Write }>();
  for (const book of books) {
    const ids = book.logAt(node.server);
    for (const [i, id] of ids.entries()) {
      const write = all.at(id);
      if (!write?.execution || write.book !== book) return `${book.logKey} has the entry ${id}`;
      const { parent, term } = write.execution;
      if (parent !== ids[i - 1]) return `${write} follows ${ids[i - 1]}, and not ${parent}`;
      if (book.movement !== 'none') continue;
      const { count = 0, last = write } = terms.get(term) ?? {};
      terms.set(term, { count: count + 1, last: rankOf(last) > rankOf(write) ? last : write });
    }
    // The keys of a slot arrive and leave in slices.
    if (book.movement !== 'none' && !ownSlots(node).has(book.slot)) continue;
    const mismatch = book.mismatchAt(node.server, (id) => all[id].form);
    if (mismatch !== null) return mismatch;
  }
  const gap = [...terms.values()].find(({ count, last }) => count !== rankOf(last) + 1);
  return gap === undefined ? null : `it has ${gap.last}, but not all writes before it`;
}

function rankOf({ execution }: Write): number {
  return execution?.rank ?? -1;
}

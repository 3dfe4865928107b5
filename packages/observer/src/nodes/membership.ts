// Finds the members of the cluster as `slotmesh check` does, and remembers them, so that the seeds may go away.

import { ClusterAdmin, type SurveyedNode } from '@slotmesh/operator';
import type { ClusterTask, NodeAddress } from '@slotmesh/slot-migration';
import { addressText } from './replies.ts';

/** A hanging node delays a scrape by this time. Prometheus waits for ten seconds by default. */
export const SURVEY_REPLY_MS_MAX = 2000;

/** Where to begin a search for the cluster. */
export class AddressBook {
  readonly #seeds: readonly NodeAddress[];
  #answering: readonly NodeAddress[] = [];

  constructor(seeds: readonly NodeAddress[]) {
    this.#seeds = seeds;
  }

  /** The seeds, and the nodes that have answered the last survey. */
  get addresses(): NodeAddress[] {
    const all = [...this.#seeds, ...this.#answering];
    return [...new Map(all.map((one) => [addressText(one), one])).values()];
  }

  learn(nodes: readonly SurveyedNode[]): void {
    this.#answering = nodes.flatMap(({ report }) => report?.address ?? []);
  }
}

/** Runs one survey at a time. */
export class Membership {
  readonly #book: AddressBook;
  #admin: ClusterAdmin | null = null;

  constructor(book: AddressBook) {
    this.#book = book;
  }

  /** @throws MigrationError if no node answers */
  *survey(): ClusterTask<SurveyedNode[]> {
    if (this.#admin !== null) {
      try {
        return yield* this.#surveyWith(this.#admin);
      } catch {
        // No known member answers. The cluster may have been created anew at the same addresses, with other ids.
      }
    }
    const seeds = this.#book.addresses;
    return yield* this.#surveyWith(
      new ClusterAdmin({ seeds, replyTimeoutMs: SURVEY_REPLY_MS_MAX }),
    );
  }

  /** The next survey begins with all addresses again. */
  forget(): void {
    this.#admin = null;
  }

  *#surveyWith(admin: ClusterAdmin): ClusterTask<SurveyedNode[]> {
    const nodes = yield* admin.nodes();
    this.#admin = admin;
    this.#book.learn(nodes);
    return nodes;
  }
}

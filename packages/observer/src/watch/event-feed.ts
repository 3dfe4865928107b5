// Reads CLUSTER EVENTS, with which a node of slotmesh reports failures, votes and promotions at the time when they happened.

import { fieldsOf, listOf, textOf } from '@slotmesh/resp/internal';
import type { ClusterReply } from '@slotmesh/slot-migration';
import type { Command } from '../nodes/access.ts';
import { numberOf } from '../nodes/replies.ts';
import type { Occurrence } from './timeline.ts';

/** A node keeps as many. */
const UNREAD_MAX = 1024;

interface FeedEntry {
  readonly atMs: number;
  readonly kind: string;
  /** The other node that it is about. */
  readonly node: string;
  readonly epoch: number;
}

export class EventFeed {
  #lastSeq = 0;
  #unread: FeedEntry[] = [];

  get command(): Command {
    return ['CLUSTER', 'EVENTS', 'SINCE', String(this.#lastSeq)];
  }

  get hasNews(): boolean {
    return this.#unread.length > 0;
  }

  /** The node has restarted, and counts from the beginning. */
  rewind(): void {
    this.#lastSeq = 0;
  }

  /** Takes the reply to {@link command}, and moves its times to the observer's clock. */
  take(reply: ClusterReply, wallMs: number): void {
    const feed = fieldsOf(reply);
    if (feed.size === 0) return;
    this.#lastSeq = numberOf(feed.get('last-seq'));
    const skewMs = wallMs - numberOf(feed.get('time-ms'));
    const entries = listOf(feed.get('events'))
      .map(fieldsOf)
      .map((event) => ({
        atMs: numberOf(event.get('time-ms')) + skewMs,
        kind: textOf(event.get('kind')),
        node: textOf(event.get('node')),
        epoch: numberOf(event.get('epoch')),
      }));
    this.#unread = [...this.#unread, ...entries].slice(-UNREAD_MAX);
  }

  /** Removes the unread entries, and returns those for the time line. `self` is the id of the node. */
  drain(self: string): Occurrence[] {
    return this.#unread.splice(0).flatMap((entry) => occurrenceOf(entry, self) ?? []);
  }
}

function occurrenceOf({ atMs, kind, node, epoch }: FeedEntry, self: string): Occurrence | null {
  switch (kind) {
    case 'nodePfail':
      return { atMs, kind: 'pfail', node, by: self };
    case 'nodeFailed':
      return { atMs, kind: 'fail', node };
    case 'nodeRecovered':
      return { atMs, kind: 'recovered', node };
    case 'electionStarted':
      return { atMs, kind: 'election', node: self, epoch };
    case 'voteGranted':
      return { atMs, kind: 'vote', node, by: self, epoch };
    case 'configEpochTaken':
      return { atMs, kind: 'promoted', node: self, epoch };
    default:
      return null;
  }
}

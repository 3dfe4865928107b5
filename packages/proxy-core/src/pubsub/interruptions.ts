// The subscriptions of one client whose connection to a durable shard has ended, and where their messages continue.

import { type Task, waitFor } from '../runtime/task.ts';
import { LinkChanges } from './link-changes.ts';
import { covers, type MessagePosition } from './message-position.ts';
import type { SubscriptionLink } from './subscription-link.ts';
import { groupOf } from './wanted-subscriptions.ts';

/** The client has to be disconnected. */
export const GAP = 'ERR the subscriber may have missed messages';

/** A node closes the connection again and again if the missed messages exceed its output limit. */
const BROKEN_ATTEMPTS_MAX = 10;

/** Subscriptions that have got their messages up to the same position. */
interface Interruption {
  readonly position: MessagePosition;
  readonly keys: Set<string>;
  /** How often a node has closed the connection in a resumption, without progress. */
  brokenCount: number;
}

export class Interruptions {
  readonly #all = new Set<Interruption>();

  get isEmpty(): boolean {
    return this.#all.size === 0;
  }

  has(key: string): boolean {
    return this.#of(key) !== undefined;
  }

  #of(key: string): Interruption | undefined {
    for (const one of this.#all) if (one.keys.has(key)) return one;
    return undefined;
  }

  /** The subscription has ended, or continues. */
  delete(key: string): void {
    for (const one of this.#all) {
      if (one.keys.delete(key) && one.keys.size === 0) this.#all.delete(one);
    }
  }

  /** Notes the subscriptions of a closed connection, as far as the client wants them. */
  add({ position, subscriptions }: SubscriptionLink, isWanted: (key: string) => boolean): void {
    if (position === null) return;
    const keys = [...subscriptions].filter(
      (key) => covers(position, key) && isWanted(key) && !this.has(key),
    );
    if (keys.length > 0) this.#all.add({ position, keys: new Set(keys), brokenCount: 0 });
  }

  /** Begins interrupted subscriptions on a connection. Returns the error, or null. After an error the connection is closed. */
  *resume(link: SubscriptionLink, keys: readonly string[]): Task<string | null> {
    const from = this.#of(keys[0]);
    if (link.isUsed && !link.hasNumbers) {
      link.close();
      return 'LOST only a new connection can resume';
    }
    let others = keys;
    if (from !== undefined && !link.isUsed) {
      const own = keys.filter((key) => from.keys.has(key));
      others = keys.filter((key) => !from.keys.has(key));
      link.resume(from.position, own.length);
      // The answer tells a node that closes the connection for its output from one that cannot be reached.
      yield* waitFor<void>((resume) => link.ping(resume));
      const error = yield* this.#subscribe(link, own);
      if (error !== null) return this.#noteFailure(from, own, link) ? error : GAP;
    }
    // A connection has one position. Subscriptions of another shard have followed their slots, and begin anew.
    const { position } = link;
    if (position && others.some((key) => this.#of(key)?.position.shard === position.shard))
      return GAP;
    return yield* this.#subscribe(link, others);
  }

  *#subscribe(link: SubscriptionLink, keys: readonly string[]): Task<string | null> {
    const changes = new LinkChanges();
    for (const key of keys) changes.add(key, groupOf(key));
    const error = yield* changes.run((some) => link.subscribe(some));
    if (error !== null) link.close();
    else if (link.isOpen) for (const key of keys) this.delete(key);
    return error ?? (link.isOpen ? null : 'LOST the connection broke');
  }

  /** Returns false if there is no point in another attempt. */
  #noteFailure(from: Interruption, keys: readonly string[], link: SubscriptionLink): boolean {
    const { position } = link;
    if (position === null || position.number === from.position.number) {
      return !link.isFailed || !link.hasAnswered || ++from.brokenCount < BROKEN_ATTEMPTS_MAX;
    }
    // The client has got a part of the missed messages.
    const wanted = keys.filter((key) => from.keys.has(key));
    for (const key of wanted) this.delete(key);
    if (wanted.length > 0) this.#all.add({ position, keys: new Set(wanted), brokenCount: 0 });
    return true;
  }
}

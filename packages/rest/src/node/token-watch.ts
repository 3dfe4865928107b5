// Ends the streams of a user's token when its login is no longer valid. A server keeps connections that have logged in, and a
// subscriber cannot send AUTH. So each token with a stream logs in regularly, as another client in the same process.

import { loginOf } from '../access.ts';
import type { RestBackend, UserTokens } from '../contract.ts';
import { Refusal } from '../limits.ts';
import { Link, type Steps } from '../link.ts';

const CHECK_INTERVAL_MS = 1000;

interface Subscriber {
  readonly backend: RestBackend;
  close(): void;
}

interface WatchedToken {
  readonly login: Uint8Array;
  readonly subscribers: Set<Subscriber>;
  readonly timer: NodeJS.Timeout;
  /** The check that is running. */
  link: Link | null;
}

export class TokenWatch {
  readonly #userTokens: UserTokens;
  readonly #otherTokens: readonly (string | undefined)[];
  readonly #byToken: Map<string, WatchedToken> = new Map();
  readonly #timers = process.getBuiltinModule('node:timers');

  constructor(userTokens: UserTokens, otherTokens: readonly (string | undefined)[]) {
    this.#userTokens = userTokens;
    this.#otherTokens = otherTokens;
  }

  /** Returns the function that ends the watch. Null if the token is not a user's. */
  add(token: string, subscriber: Subscriber): (() => void) | null {
    const login = this.#otherTokens.includes(token) ? null : loginOf(token, this.#userTokens);
    if (!login) return null;
    const watched: WatchedToken = this.#byToken.get(token) ?? {
      login,
      subscribers: new Set(),
      timer: this.#timers.setInterval(() => startCheck(watched), CHECK_INTERVAL_MS).unref(),
      link: null,
    };
    this.#byToken.set(token, watched);
    watched.subscribers.add(subscriber);
    return () => {
      watched.subscribers.delete(subscriber);
      if (watched.subscribers.size > 0) return;
      this.#timers.clearInterval(watched.timer);
      this.#byToken.delete(token);
      watched.link?.close();
    };
  }
}

function startCheck(watched: WatchedToken): void {
  if (watched.link !== null) return;
  const [{ backend }] = watched.subscribers;
  // An event can come while the steps run.
  watched.link = new Link(backend, () => setImmediate(() => steps.next()));
  // Otherwise a failure of this link would reset the subscriber's socket.
  watched.link.isUnbegun = false;
  const steps = check(watched, watched.link);
  steps.next();
}

function* check(watched: WatchedToken, link: Link): Steps {
  try {
    const [reply] = yield* link.exchange(watched.login, 1);
    if (!link.replies.errorAt(reply)?.startsWith('WRONGPASS')) return;
    for (const subscriber of watched.subscribers) subscriber.close();
  } catch (error) {
    // A server that is full or down says nothing about the token.
    if (!(error instanceof Refusal)) throw error;
  } finally {
    watched.link = null;
    link.close();
  }
}

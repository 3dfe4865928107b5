// ACL LOG: the latest denied commands and failed logins.

import { type Denial, QUOTED_BYTES_MAX } from './denial.ts';

/** A denied command or a failed login. */
export interface AclLogEvent {
  readonly reason: Denial['reason'] | 'auth' | 'tls-cert';
  readonly context: 'toplevel' | 'multi' | 'lua';
  readonly object: string;
  readonly userName: string;
  /** The client's line of CLIENT LIST. */
  readonly clientInfo: string;
}

/** Events that differ only in their client and their time. */
export interface AclLogEntry extends AclLogEvent {
  readonly id: number;
  readonly count: number;
  /** Unix milliseconds of the first event and of the last one. */
  readonly createdAtMs: number;
  readonly updatedAtMs: number;
}

/** An event joins an equal entry among the latest few, if that entry was updated within this time. */
const JOIN_WITHIN_MS = 60_000;
const JOIN_AMONG = 10;

/** The latest denied commands and failed logins. */
export class AclLog {
  /** The oldest first. */
  #entries: AclLogEntry[] = [];
  #nextId = 0;

  /** Adds an event, and drops the oldest entries beyond `lengthMax`. */
  add(event: AclLogEvent, nowMs: number, lengthMax: number): void {
    const entries = this.#entries;
    const { reason, context, object, clientInfo } = event;
    // A failed login may name any user.
    const userName = event.userName.slice(0, QUOTED_BYTES_MAX);
    const equal = entries
      .slice(-JOIN_AMONG)
      .findLast(
        (entry) =>
          entry.reason === reason &&
          entry.context === context &&
          entry.object === object &&
          entry.userName === userName &&
          Math.abs(nowMs - entry.updatedAtMs) <= JOIN_WITHIN_MS,
      );
    if (equal === undefined) {
      entries.push({
        ...event,
        userName,
        id: this.#nextId++,
        count: 1,
        createdAtMs: nowMs,
        updatedAtMs: nowMs,
      });
    } else {
      entries.splice(entries.lastIndexOf(equal), 1);
      entries.push({ ...equal, clientInfo, count: equal.count + 1, updatedAtMs: nowMs });
    }
    if (entries.length > lengthMax) entries.splice(0, entries.length - lengthMax);
  }

  /** Up to `count` entries, the latest first. */
  latest(count: number): AclLogEntry[] {
    return count > 0 ? this.#entries.slice(-count).reverse() : [];
  }

  clear(): void {
    this.#entries = [];
  }
}

// ACL LOG: the latest denied commands and failed logins.

import { latin1 } from '@slotmesh/resp';
import { latin1Bytes } from '@slotmesh/resp/internal';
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
/** The objects of an entry, beside its texts. */
const ENTRY_BYTES = 256;

/** The latest denied commands and failed logins. */
export class AclLog {
  /** The oldest first. The first `#dropped` are null, and are removed together. */
  #entries: (AclLogEntry | null)[] = [];
  #dropped = 0;
  #nextId = 0;
  #bytes = 0;
  readonly #bytesMax: number;

  /** The log also drops its oldest entries while it takes more memory than `bytesMax`. */
  constructor(bytesMax: number = Number.POSITIVE_INFINITY) {
    this.#bytesMax = bytesMax;
  }

  /** Adds an event, and drops the oldest entries beyond `lengthMax`. */
  add(event: AclLogEvent, nowMs: number, lengthMax: number): void {
    const entries = this.#entries;
    const { reason, context, object, clientInfo } = event;
    // A failed login may name any user. A slice would keep the whole name in memory.
    const userName = latin1(latin1Bytes(event.userName.slice(0, QUOTED_BYTES_MAX)));
    const equal = this.latest(JOIN_AMONG).find(
      (entry) =>
        entry.reason === reason &&
        entry.context === context &&
        entry.object === object &&
        entry.userName === userName &&
        Math.abs(nowMs - entry.updatedAtMs) <= JOIN_WITHIN_MS,
    );
    if (equal !== undefined) {
      entries.splice(entries.lastIndexOf(equal), 1);
      this.#bytes -= sizeOf(equal);
    }
    const entry: AclLogEntry = {
      ...{ reason, context, object, userName, clientInfo },
      id: equal?.id ?? this.#nextId++,
      count: (equal?.count ?? 0) + 1,
      createdAtMs: equal?.createdAtMs ?? nowMs,
      updatedAtMs: nowMs,
    };
    entries.push(entry);
    this.#bytes += sizeOf(entry);
    this.#trim(lengthMax);
  }

  #trim(lengthMax: number): void {
    const entries = this.#entries;
    while (entries.length - this.#dropped > lengthMax || this.#bytes > this.#bytesMax) {
      this.#bytes -= sizeOf(entries[this.#dropped]!);
      entries[this.#dropped++] = null;
    }
    if (2 * this.#dropped <= entries.length) return;
    this.#entries = entries.slice(this.#dropped);
    this.#dropped = 0;
  }

  /** Up to `count` entries, the latest first. */
  latest(count: number): AclLogEntry[] {
    const entries = count > 0 ? this.#entries.slice(-count) : [];
    return entries.filter((entry) => entry !== null).reverse();
  }

  clear(): void {
    this.#entries = [];
    this.#dropped = 0;
    this.#bytes = 0;
  }
}

function sizeOf({ object, userName, clientInfo }: AclLogEntry): number {
  return ENTRY_BYTES + object.length + userName.length + clientInfo.length;
}

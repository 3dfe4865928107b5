// Sets of clients by a name: the subscribers of a channel, the readers of a key, the clients that wait for it.

import { keySlot } from '@slotmesh/crc16-slots';
import { latin1Bytes } from '../bytes/bytes.ts';
import type { Session } from './session.ts';

const NONE: ReadonlySet<Session> = new Set();

/** The name of a key in one of several databases. `key` holds the key's bytes as latin1. */
export function keyName(database: number, key: string): string {
  return `${database} ${key}`;
}

/** The opposite of {@link keyName}. */
export function splitKeyName(name: string): { readonly database: number; readonly key: string } {
  const space = name.indexOf(' ');
  return { database: Number(name.slice(0, space)), key: name.slice(space + 1) };
}

export class SessionsByName {
  readonly #sets = new Map<string, Set<Session>>();

  /** How many names have clients. */
  get size(): number {
    return this.#sets.size;
  }

  /** Pairs of a name and a client. */
  get pairCount(): number {
    let count = 0;
    for (const sessions of this.#sets.values()) count += sessions.size;
    return count;
  }

  /** The name that was added first comes first. */
  names(): IterableIterator<string> {
    return this.#sets.keys();
  }

  has(name: string): boolean {
    return this.#sets.has(name);
  }

  /** In the order in which they were added. */
  of(name: string): ReadonlySet<Session> {
    return this.#sets.get(name) ?? NONE;
  }

  add(name: string, session: Session): void {
    const sessions = this.#sets.get(name);
    if (sessions === undefined) this.#sets.set(name, new Set([session]));
    else sessions.add(session);
  }

  remove(name: string, session: Session): void {
    const sessions = this.#sets.get(name);
    if (sessions?.delete(session) && sessions.size === 0) this.#sets.delete(name);
  }

  /** Removes a name with all its clients, and returns them. */
  take(name: string): ReadonlySet<Session> {
    const sessions = this.of(name);
    this.#sets.delete(name);
    return sessions;
  }

  clear(): void {
    this.#sets.clear();
  }
}

/** The slot of a key by its {@link keyName}. */
export function slotOfName(name: string): number {
  return keySlot(latin1Bytes(splitKeyName(name).key));
}

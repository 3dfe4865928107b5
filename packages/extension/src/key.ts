// A handler reaches the data only through the keys among its arguments. So redirections, ACL rules and migrations know all that it touches.

import type { StoredValue, WritableStoredValue } from './value.ts';
import type { ValueType } from './value-type.ts';

/** A key that a command has declared. Its methods throw the error WRONGTYPE if it holds another type than they ask for. */
export interface Key {
  readonly name: Uint8Array;
  /** What the command TYPE replies, or null if the key does not exist. */
  readonly type: string | null;
  /** Unix milliseconds, or null if the key does not expire. */
  readonly expireAtMs: number | null;
  /** The value, or null if the key does not exist. */
  read(type: ValueType): StoredValue | null;
  /** A copy of an ordinary string, or null if the key does not exist. */
  getString(): Uint8Array | null;
}

/** A key that a command may change. The handler sees its own changes at once. */
export interface WritableKey extends Key {
  /** The value, or null if the key does not exist. The key counts as changed only after a change of the value. */
  edit(type: ValueType): WritableStoredValue | null;
  /** Gives the key a new value of `length` zero bytes; 0 by default. Keeps the expiry. The old value can no longer be used. */
  create(type: ValueType, length?: number): WritableStoredValue;
  /** Stores an ordinary string; a text as UTF-8. Keeps the expiry. */
  setString(value: Uint8Array | string): void;
  /** Sets the expiry in Unix milliseconds, or removes it with null. A missing key gets it if the handler creates the key afterwards. */
  expireAt(timeMs: number | null): void;
  /** Deletes the key, whatever its type. Returns whether it existed. */
  delete(): boolean;
}

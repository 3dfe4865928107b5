// A key and its database as one string.

import { keySlot } from '@slotmesh/crc16-slots';
import { latin1Bytes } from '../bytes/bytes.ts';

/** The name of a key in one of several databases. `key` holds the key's bytes as latin1. */
export function keyName(database: number, key: string): string {
  return `${database} ${key}`;
}

/** The opposite of {@link keyName}. */
export function splitKeyName(name: string): { readonly database: number; readonly key: string } {
  const space = name.indexOf(' ');
  return { database: Number(name.slice(0, space)), key: name.slice(space + 1) };
}

/** The slot of a key by its {@link keyName}. */
export function slotOfName(name: string): number {
  return keySlot(latin1Bytes(splitKeyName(name).key));
}

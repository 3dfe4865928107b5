// Reads keys with their values and expiry times on either side, and says how two of them differ.

import { keySlot, type SlotSet } from '@slotmesh/crc16-slots';
import { textOf } from '@slotmesh/resp/internal';
import type { Command } from '@slotmesh/slot-migration/internal';
import type { Server } from './connection.ts';
import { all, ImportError } from './errors.ts';
import type { Channel } from './servers.ts';
import type { Task } from './tasks.ts';
import { ValueDigest } from './value-digest.ts';

export type Owner = Server & { readonly slots: SlotSet };

/** The cluster, for reading its keys. */
export interface Side {
  readonly channel: Channel;
  readonly owners: readonly Owner[];
  /** Precedes each batch. It may fail. */
  readonly greeting: Command;
}

/** Only such a client gets keys during an import, and it also sees those that have expired by the cluster's clock. */
export const TARGET_GREETING: Command = ['CLIENT', 'IMPORT-SOURCE', 'ON'];

export interface KeyState {
  /** That of DUMP. Null if the key does not exist. */
  readonly payload: Uint8Array | null;
  readonly expiry: string;
}

/** The version and the checksum. */
const FOOTER_BYTES = 10;
const DIFFERENCES_SHOWN = 5;
const KEY_BYTES_SHOWN = 80;

const digests = new ValueDigest();

/** The replies to commands in a database. */
export function* callIn(
  { channel, greeting }: Side,
  server: Server,
  database: number,
  commands: readonly Command[],
): ReturnType<Channel['call']> {
  return (yield* channel.call(server, [greeting, ['SELECT', `${database}`], ...commands], 1)).slice(
    2,
  );
}

/** Sends a command with each of `heads` for each key to its owner. Returns the replies by key. */
export function* askOwners(
  side: Side,
  database: number,
  keys: readonly Uint8Array[],
  heads: readonly (readonly string[])[],
): Task<unknown[][]> {
  const results = new Array<unknown[]>(keys.length);
  const slots = keys.map((key) => keySlot(key));
  const ask = function* (owner: Owner): Task<void> {
    const own: number[] = [];
    const commands: Command[] = [];
    for (const [i, slot] of slots.entries()) {
      if (!owner.slots.has(slot)) continue;
      own.push(i);
      for (const head of heads) commands.push([...head, keys[i]]);
    }
    if (own.length === 0) return;
    const replies = yield* callIn(side, owner, database, commands);
    for (const [k, i] of own.entries()) {
      results[i] = replies.slice(k * heads.length, (k + 1) * heads.length);
    }
  };
  yield* all(side.owners.map(ask));
  return results;
}

export function* readKeys(
  side: Side,
  database: number,
  keys: readonly Uint8Array[],
  withValues = true,
): Task<KeyState[]> {
  const replies = yield* askOwners(side, database, keys, [
    ['PEXPIRETIME'],
    ...(withValues ? [['DUMP']] : []),
  ]);
  return replies.map(([expiry, payload = null]) => ({
    payload: payload as Uint8Array | null,
    expiry: String(expiry),
  }));
}

export function digestOf(payload: Uint8Array): string {
  try {
    return digests.ofPayload(payload);
  } catch (error) {
    throw new ImportError('DATA_DIFFER', `a value cannot be compared: ${(error as Error).message}`);
  }
}

/** Of two replies to DUMP. Equal bytes need no decoding. */
export function isSameValue(wanted: Uint8Array, found: Uint8Array): boolean {
  const [left, right] = [wanted, found].map((bytes) => bytes.subarray(0, -FOOTER_BYTES));
  return isSame(left, right) || digestOf(wanted) === digestOf(found);
}

export function isSame(left: Uint8Array, right: Uint8Array): boolean {
  if (left.length !== right.length) return false;
  for (let i = 0; i < left.length; i++) if (left[i] !== right[i]) return false;
  return true;
}

export interface KeyName {
  readonly database: number;
  readonly key: Uint8Array;
}

export interface Difference extends KeyName {
  readonly problem: string;
}

export function keyText({ database, key }: KeyName): string {
  return `${JSON.stringify(textOf(key.subarray(0, KEY_BYTES_SHOWN)))} in database ${database}`;
}

export function dataDiffer(differences: readonly Difference[]): ImportError {
  const shown = differences
    .slice(0, DIFFERENCES_SHOWN)
    .map((one) => `${keyText(one)} ${one.problem}`);
  const more = differences.length - shown.length;
  const list = shown.join('; ') + (more > 0 ? `; and at least ${more} more` : '');
  return new ImportError('DATA_DIFFER', `the verification has failed: ${list}`);
}

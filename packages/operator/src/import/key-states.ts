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

/** One side of the import. */
export interface Side {
  readonly channel: Channel;
  readonly owners: readonly Owner[];
  /** Precedes each batch. It may fail. */
  readonly greeting: Command;
}

/** Reading a key does not count as its use. Redis 7.0 lacks the command. */
export const SOURCE_GREETING: Command = ['CLIENT', 'NO-TOUCH', 'ON'];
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

/** Sends each of `names` for each key to its owner. Returns the replies by key. */
export function* askOwners(
  side: Side,
  database: number,
  keys: readonly Uint8Array[],
  names: readonly string[],
): Task<unknown[][]> {
  const results = new Array<unknown[]>(keys.length);
  const slots = keys.map((key) => keySlot(key));
  const ask = function* (owner: Owner): Task<void> {
    const own: number[] = [];
    const commands: Command[] = [];
    for (const [i, slot] of slots.entries()) {
      if (!owner.slots.has(slot)) continue;
      own.push(i);
      for (const name of names) commands.push([name, keys[i]]);
    }
    if (own.length === 0) return;
    const replies = yield* callIn(side, owner, database, commands);
    for (const [k, i] of own.entries()) {
      results[i] = replies.slice(k * names.length, (k + 1) * names.length);
    }
  };
  yield* all(side.owners.map(ask));
  return results;
}

export function* readKeys(
  side: Side,
  database: number,
  keys: readonly Uint8Array[],
): Task<KeyState[]> {
  const replies = yield* askOwners(side, database, keys, ['DUMP', 'PEXPIRETIME']);
  return replies.map(([payload, expiry]) => ({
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

/** Null if the two are equal. Equal bytes need no decoding. */
export function differenceOf(source: KeyState, target: KeyState): string | null {
  const [wanted, found] = [source.payload, target.payload];
  if (wanted === null) return found === null ? null : 'is only in the cluster';
  if (found === null) return 'is missing';
  if (source.expiry !== target.expiry) return 'has another expiry time';
  const [left, right] = [wanted, found].map((bytes) => bytes.subarray(0, -FOOTER_BYTES));
  const isEqual = isSame(left, right) || digestOf(wanted) === digestOf(found);
  return isEqual ? null : 'has another value';
}

export function isSame(left: Uint8Array, right: Uint8Array): boolean {
  if (left.length !== right.length) return false;
  for (let i = 0; i < left.length; i++) if (left[i] !== right[i]) return false;
  return true;
}

export interface Difference {
  readonly database: number;
  readonly key: Uint8Array;
  readonly problem: string;
}

export function dataDiffer(differences: readonly Difference[]): ImportError {
  const shown = differences.slice(0, DIFFERENCES_SHOWN).map(({ database, key, problem }) => {
    const name = JSON.stringify(textOf(key.subarray(0, KEY_BYTES_SHOWN)));
    return `${name} in database ${database} ${problem}`;
  });
  const more = differences.length - shown.length;
  const list = shown.join('; ') + (more > 0 ? `; and at least ${more} more` : '');
  return new ImportError('DATA_DIFFER', `the verification has failed: ${list}`);
}

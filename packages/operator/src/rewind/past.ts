// The data of an earlier time as one RDB file for each shard of that time, and how they differ from the cluster's.

import { keySlot, SLOT_COUNT, type SlotSet } from '@slotmesh/crc16-slots';
import { latin1 } from '@slotmesh/resp';
import { listOf, textOf } from '@slotmesh/resp/internal';
import { keyCountOf } from '@slotmesh/slot-migration';
import { databasesOf } from '@slotmesh/slot-migration/internal';
import { groupBy } from '../admin/survey.ts';
import { Disruption, ImportError, refuse } from '../import/errors.ts';
import { type FileKey, fileKeys } from '../import/file-keys.ts';
import type { Job } from '../import/job.ts';
import {
  callIn,
  digestOf,
  type KeyName,
  readKeys,
  type Side,
  TARGET_GREETING,
} from '../import/key-states.ts';
import { nameOf } from '../import/servers.ts';
import type { Shard } from '../import/target.ts';
import type { Task } from '../import/tasks.ts';
import type { Found } from './history.ts';
import type { RewindHost } from './ports.ts';

const KEYS_PER_BATCH = 1000;
/** What a name takes on the heap beside its bytes, at most: its string or view, and its entry in a table. */
const NAME_OVERHEAD_BYTES = 100;
/** A `Set` holds no more. */
const NAMES_MAX: number = 2 ** 24;
/** A node loads a piece in one turn. */
const PIECE_BYTES: number = 256 * 1024;

export interface PastPart {
  readonly slots: SlotSet;
  /** The RDB file. It may have keys of other slots. */
  chunks(): Iterable<Uint8Array>;
  readonly sizeBytes: number;
  /** What its keys take in a node. */
  readonly memoryBytes: number;
  readonly source: Found;
}

/** @throws ImportError */
export function replayPart(
  { scratch, replay, uniqueId }: RewindHost,
  source: Found,
  databases: number,
): PastPart {
  const name = uniqueId();
  let memoryBytes: number;
  try {
    memoryBytes = replay({ ...source.data, databases }, (bytes) => scratch.append(name, bytes));
  } catch (error) {
    if (error instanceof ImportError) throw error;
    const advice = 'If the nodes have extensions, give them with --loadmodule';
    refuse(
      `the history of ${nameOf(source.files.server)} cannot be loaded: ${(error as Error).message}. ${advice}`,
    );
  }
  source.files.forgetAll();
  const sizeBytes = scratch.sizeOf(name) ?? 0;
  function* chunks(): Generator<Uint8Array> {
    for (let at = 0; at < sizeBytes; at += PIECE_BYTES)
      yield* scratch.read(name, at, Math.min(at + PIECE_BYTES, sizeBytes));
  }
  return { slots: source.slots, chunks, sizeBytes, memoryBytes, source };
}

/** The keys of a part in batches. `counts` gets the number of each slot. */
export function* keysOf({ slots, chunks }: PastPart, counts: Uint32Array): Generator<FileKey[]> {
  for (const batch of fileKeys(chunks())) {
    const own = batch.filter(({ key }) => {
      const slot = keySlot(key);
      return slots.has(slot) && ++counts[slot] > 0;
    });
    for (const keys of groupBy(own, ({ database }) => database).values()) {
      for (let i = 0; i < keys.length; i += KEYS_PER_BATCH) yield keys.slice(i, i + KEYS_PER_BATCH);
    }
  }
}

/** Which keys a rewind concerns. */
export interface Scope {
  readonly match: { readonly text: string; matches(key: Uint8Array): boolean } | null;
  readonly missingOnly: boolean;
}

export interface Difference {
  readonly returning: number;
  readonly changing: number;
  readonly going: number;
  /** Keys of that time whose expiry has passed since. */
  readonly expired: number;
  /** The keys of that time in each slot. */
  readonly counts: Uint32Array;
  /** Only for a part of the keys: those to write, by {@link idOf}, and those to delete. */
  readonly written: ReadonlySet<string>;
  readonly deleted: readonly KeyName[];
}

export function idOf(database: number, key: Uint8Array): string {
  return `${database} ${latin1(key)}`;
}

/** Returns {@link idOf} for names that stay on the heap. It refuses before they exhaust the heap, and before any key has changed. */
function nameKeeper(bytesMax: number): typeof idOf {
  let [count, bytes] = [0, 0];
  return (database, key) => {
    bytes += key.length + NAME_OVERHEAD_BYTES;
    const isTooMany = ++count > NAMES_MAX;
    if (!isTooMany && bytes <= bytesMax) return idOf(database, key);
    const moreHeap = isTooMany
      ? ''
      : ', give the tool more heap with NODE_OPTIONS=--max-old-space-size=MB';
    refuse(
      `the names of these keys do not fit into the tool's memory. Rewind them in parts with --match${moreHeap}, or rewind the whole cluster`,
    );
  };
}

/** Clients may work meanwhile, so the numbers are those of about now. @throws Disruption, ImportError */
export function* compare(
  { target, output }: Job,
  shards: readonly Shard[],
  parts: readonly PastPart[],
  { match, missingOnly }: Scope,
  namesBytesMax: number = Number.POSITIVE_INFINITY,
): Task<Difference> {
  const holdName = nameKeeper(namesBytesMax);
  const side: Side = { channel: target.channel, owners: shards, greeting: TARGET_GREETING };
  const isWhole = match === null && !missingOnly;
  const present = shards.reduce((sum, { info }) => sum + keyCountOf(info), 0);
  const nowMs = Number(shards[0].info.get('server_time_usec')) / 1000;
  const counts = new Uint32Array(SLOT_COUNT);
  const [written, kept] = [new Set<string>(), new Set<string>()];
  let [returning, changing, staying, expired] = [0, 0, 0, 0];
  for (const part of parts) {
    for (const batch of keysOf(part, counts)) {
      const matching = match === null ? batch : batch.filter(({ key }) => match.matches(key));
      const keys = matching.filter(({ expiry }) => Number(expiry) < 0 || Number(expiry) > nowMs);
      expired += matching.length - keys.length;
      const states =
        present === 0 || keys.length === 0
          ? []
          : yield* readKeys(
              side,
              keys[0].database,
              keys.map(({ key }) => key),
              !missingOnly,
            );
      for (const [i, { database, key, expiry, digest }] of keys.entries()) {
        const { payload = null, expiry: found = '-2' } = states[i] ?? {};
        const isMissing = found === '-2';
        const differs =
          !isMissing &&
          !missingOnly &&
          (found !== expiry || payload === null || digestOf(payload) !== digest);
        if (isMissing) returning++;
        else if (differs) changing++;
        else staying++;
        if (!isWhole && (isMissing || differs)) written.add(holdName(database, key));
        if (!isWhole && !missingOnly) kept.add(holdName(database, key));
      }
      const keysCompared = returning + changing + staying;
      output.status(`${keysCompared} keys compared`, { phase: 'comparing', keysCompared });
    }
  }
  const deletes = match !== null && !missingOnly;
  const deleted = deletes ? yield* laterKeys(side, shards, match.text, kept, holdName) : [];
  if (deletes) requireSameOwners(shards, yield* target.shards());
  const going = isWhole ? Math.max(0, present - changing - staying) : deleted.length;
  return { returning, changing, going, expired, counts, written, deleted };
}

/** SCAN gets no redirection, so it misses the keys of a slot that has gone to another node. @throws Disruption */
function requireSameOwners(before: readonly Shard[], after: readonly Shard[]): void {
  const stays = ({ node, slots }: Shard): boolean =>
    after.some((one) => one.node === node && one.slots.equals(slots));
  if (!before.every(stays)) throw new Disruption('slots have changed their owner');
}

/** The matching keys that did not exist then. */
function* laterKeys(
  side: Side,
  shards: readonly Shard[],
  pattern: string,
  kept: ReadonlySet<string>,
  holdName: typeof idOf,
): Task<KeyName[]> {
  const found = new Map<string, KeyName>();
  for (const shard of shards) {
    for (const database of databasesOf(shard.info).keys()) {
      let cursor = '0';
      do {
        const scan = ['SCAN', cursor, 'MATCH', pattern, 'COUNT', String(KEYS_PER_BATCH)];
        const [next, keys] = listOf((yield* callIn(side, shard, database, [scan]))[0]);
        cursor = textOf(next);
        for (const key of listOf(keys) as Uint8Array[]) {
          if (!kept.has(idOf(database, key))) found.set(holdName(database, key), { database, key });
        }
      } while (cursor !== '0');
    }
  }
  return [...found.values()];
}

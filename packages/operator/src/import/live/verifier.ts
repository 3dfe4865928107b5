// Compares the cluster with a source that takes writes, in both directions.
//
// One rule makes that exact: a comparison of a key holds until the stream names the key. SCAN finds every key that the stream does not
// name meanwhile. Named keys are compared again, in rounds that get shorter. The last round follows the fence, so writes stop only for it.
// A difference is real if the stream has not named the key, although the cluster has caught up since.

import { latin1, type Reply } from '@slotmesh/resp';
import { latin1Bytes, textOf } from '@slotmesh/resp/internal';
import { databasesOf } from '@slotmesh/slot-migration/internal';
import { all, Disruption, ImportError } from '../errors.ts';
import {
  askOwners,
  callIn,
  type Difference,
  dataDiffer,
  differenceOf,
  readKeys,
  type Side,
} from '../key-states.ts';
import { now, type StopSignal, type Task } from '../tasks.ts';
import type { Follower } from './follower.ts';

const KEYS_PER_BATCH = 500;
/** A scan pauses for a round when this many keys wait, so that they take little memory. */
const WAITING_KEYS_HIGH = 100_000;
const WAITING_KEYS_MAX = 4_000_000;
/** A further round would gain nothing after one that is as short as this, or hardly shorter than the one before. */
const SHORT_ROUND_MS = 100;
const SHRINKING_SHARE = 0.8;
const ROUNDS_MAX = 30;
/** The size of values is not known beforehand. So batches begin small, and grow while their values stay below this. */
const BATCH_BYTES = 8 * 1024 * 1024;

export interface VerifierParts {
  readonly source: Side;
  readonly target: Side;
  readonly followers: readonly Follower[];
  readonly signal: StopSignal;
  compared(keys: number): void;
}

/** For one attempt. After a disruption, replies with named keys may be lost, so a new verifier has to start over. */
export class Verifier {
  readonly #parts: VerifierParts;
  /** As `database:key`, a character per byte. */
  #named = new Set<string>();
  /** Keys whose last comparison has failed. */
  #suspects = new Map<string, Difference>();
  #voidReason: string | null = null;
  #batchKeys = 1;

  constructor(parts: VerifierParts) {
    this.#parts = parts;
  }

  /** The comparisons so far do not count any more. */
  invalidate(reason: string): void {
    this.#voidReason ??= reason;
    this.#named.clear();
  }

  /** Compares all keys, and then the changed ones until few are left. @throws ImportError `DATA_DIFFER`, Disruption */
  *compareAll(): Task<void> {
    const { source, target, followers } = this.#parts;
    for (const follower of followers) follower.listener = (keys) => this.#take(keys);
    yield* this.#catchUp();
    yield* this.#scan(source, (database, keys) => this.#compareFound(database, keys));
    yield* this.#scan(target, (database, keys) => this.#compareAbsent(database, keys));
  }

  *#compareFound(database: number, keys: Uint8Array[]): Task<void> {
    yield* this.#compare(database, keys);
    this.#parts.compared(keys.length);
  }

  *#compareAbsent(database: number, keys: Uint8Array[]): Task<void> {
    const replies = yield* askOwners(this.#parts.source, database, keys, ['EXISTS']);
    yield* this.#compare(
      database,
      keys.filter((_, i) => replies[i][0] === 0),
    );
  }

  /** Compares the changed keys until a round takes at most this long. */
  *converge(roundMsMax: number): Task<void> {
    let tookMs = Number.POSITIVE_INFINITY;
    for (let rounds = 0; rounds < ROUNDS_MAX; rounds++) {
      const [startMs, formerMs] = [yield* now(), tookMs];
      yield* this.#round(true);
      tookMs = (yield* now()) - startMs;
      const isShortest = tookMs <= SHORT_ROUND_MS || tookMs > SHRINKING_SHARE * formerMs;
      if (isShortest && tookMs <= roundMsMax) return;
    }
    throw new ImportError(
      'TIMED_OUT',
      `comparing the keys that keep changing takes ${Math.round(tookMs)} ms. Cut over under less load, or raise --stop-limit to more than twice that`,
    );
  }

  /** After the fence. Later commands of the stream only delete what has expired or was evicted. */
  *compareRest(): Task<void> {
    yield* this.#round(true);
    while (this.#suspects.size > 0) yield* this.#round(false);
  }

  /** @throws Disruption if the comparisons do not count any more */
  check(): void {
    this.#parts.signal.check();
    if (this.#voidReason !== null) throw new Disruption(this.#voidReason);
  }

  close(): void {
    for (const follower of this.#parts.followers) follower.listener = null;
  }

  #take(keys: readonly Reply[] | null): void {
    if (keys === null) this.invalidate('whole databases have changed');
    else if (this.#named.size > WAITING_KEYS_MAX) this.invalidate('too many keys have changed');
    if (keys === null || this.#voidReason !== null) return;
    for (let i = 0; i < keys.length; i += 2) {
      this.#named.add(idOf(Number(keys[i]), keys[i + 1] as Uint8Array));
    }
  }

  *#catchUp(): Task<void> {
    const { followers, source } = this.#parts;
    yield* all(followers.map((follower) => follower.catchUp(source.channel)));
    this.check();
  }

  *#scan(side: Side, visit: (database: number, keys: Uint8Array[]) => Task<void>): Task<void> {
    for (const owner of side.owners) {
      for (const database of databasesOf(yield* side.channel.info(owner, 'keyspace')).keys()) {
        let cursor: Uint8Array = latin1Bytes('0');
        do {
          const scan = ['SCAN', cursor, 'COUNT', String(KEYS_PER_BATCH)];
          const [reply] = yield* callIn(side, owner, database, [scan]);
          const [next, keys] = reply as [Uint8Array, Uint8Array[]];
          cursor = next;
          yield* visit(database, keys);
          if (this.#named.size + this.#suspects.size > WAITING_KEYS_HIGH) yield* this.#round(true);
        } while (textOf(cursor) !== '0');
      }
    }
  }

  *#round(takesNamed: boolean): Task<void> {
    yield* this.#catchUp();
    const ids = new Set([...this.#suspects.keys(), ...(takesNamed ? this.#named : [])]);
    this.#named = new Set();
    this.#suspects = new Map();
    const byDatabase = new Map<number, Uint8Array[]>();
    for (const id of ids) {
      const database = Number.parseInt(id, 10);
      if (!byDatabase.has(database)) byDatabase.set(database, []);
      byDatabase.get(database)!.push(latin1Bytes(id.slice(id.indexOf(':') + 1)));
    }
    for (const [database, keys] of byDatabase) yield* this.#compare(database, keys);
    yield* this.#catchUp();
    const real = [...this.#suspects].filter(([id]) => !this.#named.has(id));
    if (real.length > 0) throw dataDiffer(real.map(([, difference]) => difference));
  }

  *#compare(database: number, keys: readonly Uint8Array[]): Task<void> {
    this.check();
    for (let at = 0; at < keys.length; this.check()) {
      const batch = keys.slice(at, at + this.#batchKeys);
      at += batch.length;
      const bytes = yield* this.#compareBatch(database, batch);
      const fitting = Math.ceil((batch.length * BATCH_BYTES) / (bytes + 1));
      this.#batchKeys = Math.min(fitting, 2 * this.#batchKeys, 2 * KEYS_PER_BATCH);
    }
  }

  /** Returns the size of the values. */
  *#compareBatch(database: number, keys: readonly Uint8Array[]): Task<number> {
    const { source, target } = this.#parts;
    const [wanted, found] = yield* all(
      [source, target].map((one) => readKeys(one, database, keys)),
    );
    for (const [i, key] of keys.entries()) {
      const problem = differenceOf(wanted[i], found[i]);
      if (problem === null) continue;
      this.#suspects.set(idOf(database, key), { database, key: new Uint8Array(key), problem });
    }
    return wanted.reduce((sum, { payload }) => sum + (payload?.length ?? 0), 0);
  }
}

function idOf(database: number, key: Uint8Array): string {
  return `${database}:${latin1(key)}`;
}

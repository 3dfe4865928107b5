// Compares the cluster with a source that takes writes, in both directions.
//
// One rule makes that exact: a comparison of a key holds until the stream names the key. SCAN finds every key that the stream does not
// name meanwhile. Named keys are compared again, in rounds that get shorter. The last round follows the fence, so writes stop only for it.

import { keySlot } from '@slotmesh/crc16-slots';
import { TextSet } from '@slotmesh/machine/internal';
import type { Reply } from '@slotmesh/resp';
import { infoOf, textOf } from '@slotmesh/resp/internal';
import { databasesOf } from '@slotmesh/slot-migration/internal';
import { groupBy } from '../../admin/survey.ts';
import { all, Disruption, ImportError } from '../errors.ts';
import { callIn, type KeyName, type Side, TARGET_GREETING } from '../key-states.ts';
import type { Follower } from '../source/follower.ts';
import type { Source, SourcePrimary } from '../source/source.ts';
import type { Shard, Target } from '../target.ts';
import { given, now, type StopSignal, type Task } from '../tasks.ts';
import { type Findings, idOf, KEY_BYTES, keyNameOf, PartComparison } from './part-comparison.ts';
import { PartReader, type Reading } from './part-reader.ts';
import type { Repairs } from './repairs.ts';

const KEYS_PER_BATCH = 1000;
/** A scan pauses for a round when this many keys wait, so that they take little memory. */
const WAITING_KEYS_HIGH = 100_000;
const WAITING_KEYS_MAX = 4_000_000;
/** A further round would gain nothing after one that is as short as this, or hardly shorter than the best. */
const SHORT_ROUND_MS = 100;
const SHRINKING_SHARE = 0.8;
const FUTILE_ROUNDS_MAX = 8;
/** The deletions that a server makes by itself, and how many commands each may take. */
const OWN_DELETIONS = { expired_keys: 1, evicted_keys: 1, expired_subkeys: 2, expired_fields: 2 };

export interface VerifierParts {
  readonly source: Source;
  readonly primaries: readonly SourcePrimary[];
  readonly followers: readonly Follower[];
  readonly target: Target;
  readonly shards: readonly Shard[];
  readonly repairs: Repairs;
  readonly signal: StopSignal;
  /** The last round should take at most this long. */
  readonly roundMsMax: number;
  compared(keys: number): void;
}

/** For one attempt. After a disruption, replies with named keys may be lost, so a new verifier has to start over. */
export class Verifier {
  readonly #parts: VerifierParts;
  readonly #cluster: Side;
  readonly #findings: Findings;
  readonly #comparisons: readonly PartComparison[];
  /** How often the stream of each part has named a key. */
  readonly #namings: number[];
  #voidReason: string | null = null;

  constructor(parts: VerifierParts) {
    const { source, primaries, followers, target, shards, repairs, roundMsMax } = parts;
    this.#parts = parts;
    this.#cluster = { channel: target.channel, owners: shards, greeting: TARGET_GREETING };
    this.#findings = {
      named: new TextSet(),
      unsure: new TextSet(),
      uncompared: new TextSet(),
      valueMsMax: roundMsMax / 4,
    };
    this.#namings = followers.map(() => 0);
    this.#comparisons = followers.map((follower, part) => {
      follower.listener = (keys) => this.#take(part, keys);
      const reader = new PartReader(source.channel, primaries[part], follower, () => this.check());
      return new PartComparison(reader, {
        cluster: this.#cluster,
        findings: this.#findings,
        repair: (offset, commands, differences) =>
          repairs.run(shards, [part, offset], commands, differences),
      });
    });
  }

  /** Large values whose present content has not been compared. */
  get uncompared(): KeyName[] {
    return [...this.#findings.uncompared].map(keyNameOf);
  }

  /** The comparisons so far do not count any more. */
  invalidate(reason: string): void {
    this.#voidReason ??= reason;
  }

  /** Compares each key once. @throws ImportError `DATA_DIFFER`, Disruption */
  *compareAll(): Task<void> {
    yield* this.#catchUp();
    for (const { reader } of this.#comparisons) yield* this.#scanSource(reader);
    for (const shard of this.#parts.shards) yield* this.#scanCluster(shard);
  }

  /** Compares the changed keys until a round is short enough. */
  *converge(): Task<void> {
    let bestMs = Number.POSITIVE_INFINITY;
    for (let futile = 0; futile < FUTILE_ROUNDS_MAX; ) {
      const startMs = yield* now();
      yield* this.#round('named');
      const tookMs = (yield* now()) - startMs;
      const isShrinking = tookMs > SHORT_ROUND_MS && tookMs <= SHRINKING_SHARE * bestMs;
      bestMs = Math.min(bestMs, tookMs);
      if (isShrinking) continue;
      if (tookMs <= this.#parts.roundMsMax) return;
      this.#findings.valueMsMax /= 4;
      futile++;
    }
    throw new ImportError(
      'TIMED_OUT',
      `comparing the keys that keep changing takes ${Math.round(bestMs)} ms. Cut over under less load, or raise --stop-limit to more than twice that`,
    );
  }

  /** After the fence. Later commands of the stream only delete what has expired or was evicted. */
  *compareRest(): Task<void> {
    for (const { reader } of this.#comparisons) reader.pauses = false;
    yield* this.#round('named');
    while (this.#findings.unsure.size > 0) yield* this.#round('unsure');
  }

  /** A number for each part that grows only when a client of the source changes a key. */
  *clientWrites(): Task<number[]> {
    yield* this.#catchUp();
    const counts: number[] = [];
    for (const [part, { reader }] of this.#comparisons.entries()) {
      const count = ({ replies }: Reading) => {
        const info = infoOf(replies[0]);
        const own = Object.entries(OWN_DELETIONS).map(
          ([name, factor]) => factor * Number(info.get(name) ?? 0),
        );
        return given(own.reduce((left, one) => left - one, this.#namings[part]));
      };
      counts.push(yield* reader.inStep(0, [['INFO', 'stats']], count));
    }
    return counts;
  }

  /** @throws Disruption if the comparisons do not count any more */
  check(): void {
    this.#parts.signal.check();
    if (this.#voidReason !== null) throw new Disruption(this.#voidReason);
  }

  close(): void {
    for (const follower of this.#parts.followers) follower.listener = null;
  }

  #take(part: number, keys: readonly Reply[] | null): void {
    const { named } = this.#findings;
    if (keys === null) this.invalidate('whole databases have changed');
    else if (named.size > WAITING_KEYS_MAX) this.invalidate('too many keys have changed');
    if (keys === null || this.#voidReason !== null) return;
    this.#namings[part] += keys.length / 2;
    for (let i = 0; i < keys.length; i += 2) {
      named.add(idOf(Number(keys[i]), keys[i + 1] as Uint8Array));
    }
  }

  *#catchUp(): Task<void> {
    const { followers, source } = this.#parts;
    yield* all(followers.map((follower) => follower.catchUp(source.channel)));
    this.check();
  }

  *#scanSource(reader: PartReader): Task<void> {
    const [keyspace] = (yield* reader.ask(0, [['INFO', 'keyspace']])).replies;
    for (const database of databasesOf(infoOf(keyspace)).keys()) {
      // Names may be long too, so pages begin small.
      let [cursor, count] = ['0', 8];
      do {
        const [page] = (yield* reader.ask(database, [['SCAN', cursor, 'COUNT', `${count}`]]))
          .replies;
        const [next, keys] = page as [Uint8Array, Uint8Array[]];
        const keyBytes = KEY_BYTES + keys.reduce((sum, key) => sum + key.length / keys.length, 0);
        cursor = textOf(next);
        count = Math.min(2 * count, KEYS_PER_BATCH, Math.ceil(reader.pace.bytes / keyBytes));
        yield* this.#compare(database, keys);
        this.#parts.compared(keys.length);
        yield* this.#keepUp();
      } while (cursor !== '0');
    }
  }

  /** Finds the keys that only the cluster has. */
  *#scanCluster(shard: Shard): Task<void> {
    const cluster = this.#cluster;
    for (const database of databasesOf(yield* cluster.channel.info(shard, 'keyspace')).keys()) {
      let cursor = '0';
      do {
        const [page] = yield* callIn(cluster, shard, database, [
          ['SCAN', cursor, 'COUNT', `${KEYS_PER_BATCH}`],
        ]);
        const [next, keys] = page as [Uint8Array, Uint8Array[]];
        cursor = textOf(next);
        for (const [comparison, own] of this.#byPart(keys)) {
          for (const batch of comparison.reader.pace.batches(
            own,
            (key) => KEY_BYTES + key.length,
          )) {
            const { replies } = yield* comparison.reader.ask(
              database,
              batch.map((key) => ['EXISTS', key]),
            );
            yield* comparison.compare(
              database,
              batch.filter((_, i) => replies[i] === 0),
            );
          }
        }
        yield* this.#keepUp();
      } while (cursor !== '0');
    }
  }

  *#keepUp(): Task<void> {
    if (this.#findings.named.size > WAITING_KEYS_HIGH) yield* this.#round('named');
  }

  *#round(which: 'named' | 'unsure'): Task<void> {
    yield* this.#catchUp();
    const ids = [...this.#findings[which]];
    for (const [database, own] of groupBy(ids, (id) => Number.parseInt(id, 10))) {
      for (let i = 0; i < own.length; i += KEYS_PER_BATCH) {
        yield* this.#compare(
          database,
          own.slice(i, i + KEYS_PER_BATCH).map((id) => keyNameOf(id).key),
        );
      }
    }
    yield* this.#catchUp();
  }

  *#compare(database: number, keys: readonly Uint8Array[]): Task<void> {
    for (const [comparison, own] of this.#byPart(keys)) yield* comparison.compare(database, own);
  }

  #byPart(keys: readonly Uint8Array[]): Map<PartComparison, Uint8Array[]> {
    return groupBy(keys, (key) => {
      const slot = keySlot(key);
      return this.#comparisons.find(({ reader }) => reader.primary.slots.has(slot))!;
    });
  }
}

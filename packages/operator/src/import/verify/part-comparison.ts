// Compares given keys of one primary of the source with the cluster, and copies those again that differ.
//
// The cluster's copy tells the size of a value before the source is asked for it.

import type { TextSet } from '@slotmesh/machine/internal';
import { latin1 } from '@slotmesh/resp';
import { latin1Bytes, textOf } from '@slotmesh/resp/internal';
import type { Command } from '@slotmesh/slot-migration/internal';
import {
  askOwners,
  type Difference,
  dataDiffer,
  type KeyName,
  readKeys,
  type Side,
} from '../key-states.ts';
import { megabytes } from '../preflight.ts';
import { now, type Task } from '../tasks.ts';
import { hasPieces, type LargeKey, LargeValue, type Verdict } from './large-value.ts';
import { askCluster, Forbidden, type PartReader } from './part-reader.ts';
import {
  differenceOf,
  keyQuestion,
  OTHER_EXPIRY,
  OTHER_VALUE,
  repairOf,
  type SourceKey,
} from './source-keys.ts';

/** What the commands and replies for a key take beyond the key and its value. */
export const KEY_BYTES = 128;

/** What the comparisons of all parts share. Keys are named as by `idOf`. */
export interface Findings {
  /** The stream has named them since their last comparison began. */
  readonly named: TextSet;
  /** They changed while they were read. */
  readonly unsure: TextSet;
  /** Large values whose present content has not been compared. */
  readonly uncompared: TextSet;
  /** A large value that changes is compared again only if that has taken at most this long. */
  valueMsMax: number;
}

export interface ComparisonParts {
  readonly cluster: Side;
  readonly findings: Findings;
  /** Runs commands in the cluster, which has to be at this offset. */
  repair(
    offset: number,
    commands: readonly Command[],
    differences: readonly Difference[],
  ): Task<void>;
}

export function idOf(database: number, key: Uint8Array): string {
  return `${database}:${latin1(key)}`;
}

export function keyNameOf(id: string): KeyName {
  return { database: Number.parseInt(id, 10), key: latin1Bytes(id.slice(id.indexOf(':') + 1)) };
}

export class PartComparison {
  readonly reader: PartReader;
  readonly #parts: ComparisonParts;
  /** How long the last comparison of each large value has taken. */
  readonly #costsMs = new Map<string, number>();
  /** Types whose commands the source forbids. */
  readonly #forbidden = new Set<string>();

  constructor(reader: PartReader, parts: ComparisonParts) {
    this.reader = reader;
    this.#parts = parts;
  }

  *compare(database: number, keys: readonly Uint8Array[]): Task<void> {
    const { cluster, findings } = this.#parts;
    const { pace } = this.reader;
    for (const key of keys) {
      const id = idOf(database, key);
      findings.named.delete(id);
      findings.unsure.delete(id);
      findings.uncompared.delete(id);
    }
    const sizes = yield* askOwners(cluster, database, keys, [['MEMORY', 'USAGE']]);
    const sized = keys.map((key, i) => ({ database, key, bytes: Number(sizes[i][0]) }));
    const { valueBytesMax } = pace;
    const small = sized.filter(({ bytes }) => bytes > 0 && bytes <= valueBytesMax);
    for (const batch of pace.batches(
      small,
      ({ key, bytes }) => KEY_BYTES + 2 * key.length + bytes,
    )) {
      yield* this.#compareAtOnce(
        database,
        batch.map(({ key }) => key),
        true,
      );
    }
    const absent = keys.filter((_, i) => sized[i].bytes === 0);
    for (const batch of pace.batches(absent, (key) => KEY_BYTES + key.length)) {
      yield* this.#compareAtOnce(database, batch, false);
    }
    for (const one of sized.filter(({ bytes }) => bytes > valueBytesMax)) {
      const [type] = yield* askCluster(cluster, one, [['TYPE', one.key]]);
      yield* this.#compareLarge({ ...one, type: textOf(type) });
    }
  }

  *#compareLarge(value: LargeKey): Task<void> {
    const { findings } = this.#parts;
    const { database, key, bytes } = value;
    const id = idOf(database, key);
    const isAffordable = (this.#costsMs.get(id) ?? 0) <= findings.valueMsMax;
    const startMs = yield* now();
    const verdict = yield* this.#comparePieces(value, isAffordable ? 'elements' : 'length');
    if (verdict === 'different')
      return yield* this.#copy({ database, key, problem: OTHER_VALUE }, bytes);
    const readsWhole = verdict === null && isAffordable && this.reader.pace.hasRoomFor(bytes);
    yield* this.#compareAtOnce(database, [key], readsWhole);
    if (isAffordable) this.#costsMs.set(id, (yield* now()) - startMs);
    if (!readsWhole && !(isAffordable && verdict === 'equal')) findings.uncompared.add(id);
  }

  /** Null if the value cannot be read in pieces. */
  *#comparePieces(value: LargeKey, what: 'length' | 'elements'): Task<Verdict | null> {
    if (!hasPieces(value) || this.#forbidden.has(value.type)) return null;
    try {
      return yield* new LargeValue(this.reader, this.#parts.cluster, value).compare(what);
    } catch (error) {
      if (!(error instanceof Forbidden)) throw error;
      this.#forbidden.add(value.type);
      return null;
    }
  }

  /** For a key that is known to differ, so the source's value may have any size. */
  *#copy(difference: Difference, likelyBytes: number): Task<void> {
    const { database, key, problem } = difference;
    let bytes = likelyBytes;
    try {
      bytes = Number((yield* this.reader.ask(database, [['MEMORY', 'USAGE', key]])).replies[0]);
    } catch (error) {
      if (!(error instanceof Forbidden)) throw error;
    }
    if (!this.reader.pace.hasRoomFor(bytes)) {
      const lack = `the source has no room to send its ${megabytes(bytes)} again. Raise its maxmemory by twice that`;
      throw dataDiffer([{ database, key, problem: `${problem}, and ${lack}` }]);
    }
    yield* this.#compareAtOnce(database, [key], true);
  }

  *#compareAtOnce(database: number, keys: readonly Uint8Array[], withValues: boolean): Task<void> {
    const { cluster, findings, repair } = this.#parts;
    const { commands, keysIn } = keyQuestion(this.reader.primary, keys, withValues);
    const differing = function* (some: readonly { key: Uint8Array; wanted: SourceKey }[]) {
      const found = yield* readKeys(
        cluster,
        database,
        some.map(({ key }) => key),
        withValues,
      );
      return some.flatMap(({ key, wanted }, i) => {
        const problem = differenceOf(wanted, found[i]);
        return problem === null
          ? []
          : { database, key, wanted, problem, cure: repairOf(key, wanted, problem) };
      });
    };
    const missing = yield* this.reader.inStep(
      database,
      commands,
      function* ({ replies, offset, isAtomic }) {
        const real = [];
        for (const one of yield* differing(
          keysIn(replies).map((wanted, i) => ({ key: keys[i], wanted })),
        )) {
          const id = idOf(database, one.key);
          if (isAtomic || !findings.named.has(id)) real.push(one);
          else findings.unsure.add(id);
        }
        const curable = real.filter(({ cure }) => cure !== null);
        if (curable.length > 0) {
          const unexpected = curable.filter(
            ({ problem, wanted }) => problem !== OTHER_EXPIRY || wanted.slackMs === 0,
          );
          yield* repair(
            offset,
            [['SELECT', `${database}`], ...curable.flatMap(({ cure }) => cure!)],
            unexpected,
          );
          const left = yield* differing(curable);
          if (left.length > 0) throw dataDiffer(left);
        }
        return real.filter(({ cure }) => cure === null);
      },
    );
    for (const one of missing) yield* this.#copy(one, 0);
  }
}

// Compares a large value in pieces, so that the source never stands still for it. Each piece is read on both sides at one place in the stream.

import type { Reply } from '@slotmesh/resp';
import { fieldsOf, infoOf, listOf, textOf } from '@slotmesh/resp/internal';
import type { Command } from '@slotmesh/slot-migration/internal';
import { isSame, type KeyName, type Side } from '../key-states.ts';
import type { Task } from '../tasks.ts';
import { askCluster, type PartReader, type Reading } from './part-reader.ts';

/** `changing`: writes kept coming between the commands for a piece. */
export type Verdict = 'equal' | 'different' | 'changing';

/** The command for the number of elements, and those that list and look up unordered ones. */
const TYPES: ReadonlyMap<string, readonly [length: string, scan?: string, lookUp?: string]> =
  new Map([
    ['string', ['STRLEN']],
    ['list', ['LLEN']],
    ['stream', ['XLEN']],
    ['hash', ['HLEN', 'HSCAN', 'HMGET']],
    ['set', ['SCARD', 'SSCAN', 'SMISMEMBER']],
    ['zset', ['ZCARD', 'ZSCAN', 'ZMSCORE']],
  ] as const);

/** What an element costs beyond its bytes. It also bounds their number. */
const ELEMENT_BYTES = 128;
/** Servers encode a HyperLogLog in different ways, so only the whole one can be compared. */
const HYPERLOGLOG_BYTES_MAX = 16_000;
const ATTEMPTS_MAX = 5;
const NO_FIELD = -2;

export interface LargeKey extends KeyName {
  readonly type: string;
  /** In the cluster's memory. */
  readonly bytes: number;
}

export function hasPieces({ type, bytes }: LargeKey): boolean {
  return TYPES.has(type) && (type !== 'string' || bytes > HYPERLOGLOG_BYTES_MAX);
}

/** One comparison of a key that {@link hasPieces}. */
export class LargeValue {
  #verdict: Verdict = 'equal';
  readonly #reader: PartReader;
  readonly #cluster: Side;
  readonly #value: LargeKey;

  constructor(reader: PartReader, cluster: Side, value: LargeKey) {
    this.#reader = reader;
    this.#cluster = cluster;
    this.#value = value;
  }

  /** If the cluster has each element of the source, and as many, it has no other. @throws Forbidden */
  *compare(what: 'length' | 'elements'): Task<Verdict> {
    const { key, type, bytes } = this.#value;
    const [lengthCommand, scan, lookUp] = TYPES.get(type)!;
    const length = Number(yield* this.#piece([lengthCommand, key]));
    if (what === 'length') return this.#verdict;
    const elementBytes = bytes / (length || 1) + ELEMENT_BYTES;
    if (scan && lookUp) yield* this.#scan(scan, lookUp, elementBytes);
    else if (type === 'string') yield* this.#string(length);
    else if (type === 'stream') yield* this.#stream(length, elementBytes);
    else {
      yield* this.#ranges(length, elementBytes, (count, at) => [
        'LRANGE',
        key,
        `${at}`,
        `${at + count - 1}`,
      ]);
    }
    return this.#verdict;
  }

  get #differs(): boolean {
    return this.#verdict === 'different';
  }

  #countOf(elementBytes: number): number {
    return Math.max(1, Math.floor(this.#reader.pace.bytes / elementBytes));
  }

  *#string(length: number): Task<void> {
    for (let at = 0; at < length && !this.#differs; ) {
      const from = at;
      at += this.#countOf(1);
      yield* this.#piece(['GETRANGE', this.#value.key, `${from}`, `${at - 1}`]);
    }
  }

  *#scan(scan: string, lookUp: string, elementBytes: number): Task<void> {
    const { database, key, type } = this.#value;
    const itemsOf = (page: Reply) => listOf(listOf(page)[1]) as Uint8Array[];
    const namesOf = (page: Reply) => itemsOf(page).filter((_, i) => type === 'set' || i % 2 === 0);
    const isEqual = (page: Reply, found: Reply): boolean => {
      const [items, values] = [itemsOf(page), listOf(found)];
      return namesOf(page).every((_, i) => {
        if (type === 'set') return values[i] === 1;
        return (type === 'zset' ? isSameScore : isSameReply)(items[2 * i + 1], values[i]);
      });
    };
    const atCluster = (page: Reply) =>
      itemsOf(page).length > 0 ? [lookUp, key, ...namesOf(page)] : ['EXISTS', key];
    const [keyspace] =
      type === 'hash' ? (yield* this.#reader.ask(0, [['INFO', 'keyspace']])).replies : [];
    const mayExpire = /(subexpiry|volatile_items)=[1-9]/.test(
      infoOf(keyspace).get(`db${database}`) ?? '',
    );
    let cursor = '0';
    do {
      const command = [scan, key, cursor, 'COUNT', `${this.#countOf(elementBytes)}`];
      const page = yield* this.#piece(command, isEqual, atCluster);
      const names = mayExpire ? namesOf(page) : [];
      if (names.length > 0) {
        yield* this.#piece(
          ['HPEXPIRETIME', key, 'FIELDS', `${names.length}`, ...names],
          (wanted, found) =>
            listOf(wanted).every((time, i) => time === NO_FIELD || time === listOf(found)[i]),
        );
      }
      cursor = textOf(listOf(page)[0]) || '0';
    } while (cursor !== '0' && !this.#differs);
  }

  /** It compares what {@link ValueDigest} does. */
  *#stream(length: number, entryBytes: number): Task<void> {
    const { key } = this.#value;
    const after = (last: Reply) => (last === null ? '-' : `(${textOf(listOf(last)[0])}`);
    const pick = (reply: Reply, ...names: string[]) =>
      names.map((name) => fieldsOf(reply).get(name) ?? null);
    const groupsOf = (reply: Reply) =>
      listOf(reply).map((one) => pick(one, 'name', 'pending', 'last-delivered-id'));
    yield* this.#ranges(length, entryBytes, (count, _, last) => [
      'XRANGE',
      key,
      after(last),
      '+',
      'COUNT',
      `${count}`,
    ]);
    yield* this.#piece(
      ['XINFO', 'STREAM', key],
      equalIn((reply) => pick(reply, 'last-generated-id')),
    );
    for (const [name, pending] of groupsOf(
      yield* this.#piece(['XINFO', 'GROUPS', key], equalIn(groupsOf)),
    )) {
      yield* this.#ranges(
        Number(pending),
        2 * ELEMENT_BYTES,
        (count, _, last) => ['XPENDING', key, name as Uint8Array, after(last), '+', `${count}`],
        equalIn((reply) => listOf(reply).map((entry) => listOf(entry).slice(0, 2))),
      );
    }
  }

  /** Large elements may stand together, so the cluster's copy shows first how many fit into a piece. */
  *#ranges(
    length: number,
    elementBytes: number,
    range: (count: number, at: number, last: Reply) => Command,
    isEqual: Equality = isSameReply,
  ): Task<void> {
    let last: Reply = null;
    for (let at = 0; at < length && !this.#differs; ) {
      const [next]: Reply[] = yield* askCluster(this.#cluster, this.#value, [
        range(this.#countOf(elementBytes), at, last),
      ]);
      const [fitting] = this.#reader.pace.batches(listOf(next), sizeOf);
      const items = listOf(yield* this.#piece(range(fitting?.length ?? 1, at, last), isEqual));
      if (items.length === 0) return;
      at += items.length;
      last = items[items.length - 1];
    }
  }

  /** Returns the source's reply. */
  *#piece(
    command: Command,
    isEqual: Equality = isSameReply,
    atCluster: (wanted: Reply) => Command = () => command,
  ): Task<Reply> {
    const [cluster, value] = [this.#cluster, this.#value];
    const judge = function* ({ replies: [wanted], isAtomic }: Reading): Task<[Reply, Verdict]> {
      const [found] = yield* askCluster(cluster, value, [atCluster(wanted)]);
      return [wanted, isEqual(wanted, found) ? 'equal' : isAtomic ? 'different' : 'changing'];
    };
    for (let attempts = 1; !this.#differs; attempts++) {
      const [wanted, verdict] = yield* this.#reader.inStep(value.database, [command], judge);
      if (verdict === 'changing' && attempts < ATTEMPTS_MAX) continue;
      if (verdict !== 'equal') this.#verdict = verdict;
      return wanted;
    }
    return null;
  }
}

type Equality = (wanted: Reply, found: Reply) => boolean;

function equalIn(part: (reply: Reply) => Reply): Equality {
  return (wanted, found) => isSameReply(part(wanted), part(found));
}

function isSameReply(left: Reply, right: Reply): boolean {
  if (left instanceof Uint8Array && right instanceof Uint8Array) return isSame(left, right);
  if (!Array.isArray(left) || !Array.isArray(right)) return left === right;
  return left.length === right.length && left.every((one, i) => isSameReply(one, right[i]));
}

/** Older servers print more digits. */
function isSameScore(left: Reply, right: Reply): boolean {
  return (
    isSameReply(left, right) || Number.parseFloat(textOf(left)) === Number.parseFloat(textOf(right))
  );
}

function sizeOf(reply: Reply): number {
  const framing = 16;
  if (reply instanceof Uint8Array) return framing + reply.length;
  return listOf(reply).reduce((sum: number, one) => sum + sizeOf(one), framing);
}

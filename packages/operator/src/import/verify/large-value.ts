// Compares a large value in chunks, so that reading it does not block the source. Both sides are read at the same replication offset.

import type { Reply } from '@slotmesh/resp';
import { fieldsOf, infoOf, listOf, textOf } from '@slotmesh/resp/internal';
import type { Command } from '@slotmesh/slot-migration/internal';
import { isSame, type KeyName, type Side } from '../key-states.ts';
import type { Task } from '../tasks.ts';
import { askCluster, type PartReader, type Reading } from './part-reader.ts';

/** `incomplete`: the source had no room for an element, or writes kept coming between the commands for a piece. */
export type Verdict = 'equal' | 'different' | 'incomplete';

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

  /** If the source has each element of the cluster, and as many, it has no other. @throws Forbidden */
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
    const { key, type } = this.#value;
    const mayExpire = type === 'hash' && (yield* this.#hasExpiringFields());
    const inPairs =
      (isEqual: Equality): Equality =>
      (wanted, found) =>
        listOf(found).every((one, i) => isEqual(listOf(wanted)[i], one));
    // The source hides an expired field before it deletes it.
    const isSameElement: Equality = (wanted, found) =>
      (mayExpire && wanted === null) ||
      (type === 'zset' ? isSameScore : isSameReply)(wanted, found);
    let hiddenUntilMs = 0;
    const isSameTime: Equality = (wanted, found) => {
      if (wanted !== NO_FIELD || !(Number(found) > 0)) return wanted === found;
      hiddenUntilMs = Math.max(hiddenUntilMs, Number(found));
      return true;
    };
    const width = type === 'set' ? 1 : 2;
    let cursor = '0';
    do {
      const [next, page] = listOf(
        yield* this.#ofCluster([scan, key, cursor, 'COUNT', `${this.#countOf(elementBytes)}`]),
      );
      const items = listOf(page);
      const elements = Array.from({ length: items.length / width }, (_, i) =>
        items.slice(i * width, (i + 1) * width),
      );
      for (const batch of this.#reader.pace.batches(elements, sizeOf)) {
        if (!this.#fits(batch)) continue;
        const names = batch.map(([name]) => name as Uint8Array);
        yield* this.#piece([lookUp, key, ...names], inPairs(isSameElement));
        if (mayExpire)
          yield* this.#piece(
            ['HPEXPIRETIME', key, 'FIELDS', `${names.length}`, ...names],
            inPairs(isSameTime),
          );
      }
      cursor = textOf(next) || '0';
    } while (cursor !== '0' && !this.#differs);
    if (hiddenUntilMs === 0) return;
    const [server] = (yield* this.#reader.ask(0, [['INFO', 'server']])).replies;
    if (hiddenUntilMs > Number(infoOf(server).get('server_time_usec')) / 1000)
      this.#verdict = 'different';
  }

  /** Whether the source knows expiry times of fields, and either side has one in the key's database. */
  *#hasExpiringFields(): Task<boolean> {
    const command = ['INFO', 'keyspace'];
    const countIn = (reply: Reply) =>
      Number(
        /(?:subexpiry|volatile_items)=(\d+)/.exec(
          infoOf(reply).get(`db${this.#value.database}`) ?? '',
        )?.[1],
      );
    const atSource = countIn((yield* this.#reader.ask(0, [command])).replies[0]);
    return atSource > 0 || (atSource === 0 && countIn(yield* this.#ofCluster(command)) > 0);
  }

  /** Elements may have any size, so the cluster's copy shows first what the source would have to send. */
  *#ofCluster(command: Command): Task<Reply> {
    return (yield* askCluster(this.#cluster, this.#value, [command]))[0];
  }

  #fits(reply: Reply): boolean {
    const fits = this.#reader.pace.hasRoomFor(sizeOf(reply));
    if (!fits && !this.#differs) this.#verdict = 'incomplete';
    return fits;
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
    const facts = ['XINFO', 'STREAM', key];
    if (this.#fits(yield* this.#ofCluster(facts))) {
      yield* this.#piece(
        facts,
        equalIn((reply) => pick(reply, 'last-generated-id')),
      );
    }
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

  *#ranges(
    length: number,
    elementBytes: number,
    range: (count: number, at: number, last: Reply) => Command,
    isEqual: Equality = isSameReply,
  ): Task<void> {
    let last: Reply = null;
    for (let at = 0; at < length && !this.#differs; ) {
      const next: Reply = yield* this.#ofCluster(range(this.#countOf(elementBytes), at, last));
      const [items]: Iterable<Reply[]> = this.#reader.pace.batches(listOf(next), sizeOf);
      if (items === undefined) return;
      if (this.#fits(items)) yield* this.#piece(range(items.length, at, last), isEqual);
      at += items.length;
      last = items[items.length - 1];
    }
  }

  /** Returns the source's reply. */
  *#piece(command: Command, isEqual: Equality = isSameReply): Task<Reply> {
    const [cluster, value] = [this.#cluster, this.#value];
    const judge = function* ({ replies: [wanted], isAtomic }: Reading): Task<[Reply, Verdict]> {
      const [found] = yield* askCluster(cluster, value, [command]);
      return [wanted, isEqual(wanted, found) ? 'equal' : isAtomic ? 'different' : 'incomplete'];
    };
    for (let attempts = 1; !this.#differs; attempts++) {
      const [wanted, verdict] = yield* this.#reader.inStep(value.database, [command], judge);
      if (verdict === 'incomplete' && attempts < ATTEMPTS_MAX) continue;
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

// Hot path: per write and per command of a stream. Reads collections where they lie, and makes digests of their content: equal on all
// nodes, however each of them stores the collection.

import type { Server } from '@slotmesh/server';

export type Keyspace = Server['keyspace'];
export type Database = Keyspace['databases'][number];
export type Collections = Keyspace['collections'];
type Cell = Database['foundCell'];
export type StreamId = Collections['streams']['lastId'];

const POINT = 0x2e;
const DIGIT_0 = 0x30;
/** Elements differ in their first bytes and their length. */
const HASHED_BYTES_MAX = 24;
const PRIME = 0x0100_0193;

/** Visits the elements of a list, a set or a sorted set, or the fields of a hash. Only those of a sorted set have a score. */
export function eachElement(
  { list, hashes, sets, sortedSets }: Collections,
  { foundType, foundCell }: Database,
  visit: (bytes: Uint8Array, start: number, end: number, score?: number) => void,
): void {
  if (foundType === 'list') {
    list.open(foundCell);
    list.seek(0);
    while (list.next()) visit(list.element.bytes, list.element.start, list.element.end);
  } else if (foundType === 'hash') {
    hashes.open(foundCell);
    for (let more = hashes.seek(0); more; more = hashes.next()) {
      visit(hashes.fieldBytes, hashes.fieldStart, hashes.fieldEnd);
    }
  } else if (foundType === 'set' || foundType === 'zset') {
    const members = foundType === 'set' ? sets : sortedSets;
    members.open(foundCell);
    for (let more = members.seek(0); more; more = members.next()) {
      const score = members === sets ? undefined : sortedSets.score;
      visit(members.memberBytes, members.memberStart, members.memberEnd, score);
    }
  } else throw new TypeError(`clients have written no ${foundType}`);
}

/** Looks a key up, also an expired one, without counting that as an access. */
export function findKey(database: Database, slot: number, key: Uint8Array): boolean {
  const { touchOnFind } = database;
  database.touchOnFind = false;
  const isFound = database.find(slot, key, 0, key.length, 0);
  database.touchOnFind = touchOnFind;
  return isFound;
}

/** Reads the key that the database has found last. Adds the numbers of its elements to `values`, and returns its digest. */
export function digestOfFound(
  collections: Collections,
  database: Database,
  values: Set<number> | null,
  withGroups = false,
): number {
  const { foundType, foundCell } = database;
  if (foundType === 'stream') {
    const digest = digestOfStream(collections, foundCell, values);
    return withGroups ? digest ^ digestOfGroups(collections) : digest;
  }
  // Each node has its own order of a hash or a set.
  const factor = foundType === 'list' || foundType === 'zset' ? 31 : 1;
  let digest = 0;
  eachElement(collections, database, (bytes, start, end, score = 0) => {
    digest = Math.imul(digest, factor) + (hashOf(bytes, start, end, values) ^ score);
  });
  return digest;
}

/** The hash of an element, whose number is entered if it has one. */
function hashOf(bytes: Uint8Array, start: number, end: number, values: Set<number> | null): number {
  let hash = end - start;
  let number = 0;
  let at = start;
  for (; at < end && bytes[at] >= DIGIT_0 && bytes[at] < DIGIT_0 + 10; at++) {
    number = number * 10 + bytes[at] - DIGIT_0;
  }
  if (at > start && bytes[at] === POINT) values?.add(number);
  const hashedEnd = Math.min(end, start + HASHED_BYTES_MAX);
  for (let i = start; i < hashedEnd; i++) hash = Math.imul(hash ^ bytes[i], PRIME);
  return hash ^ (hash >>> 15);
}

function digestOfStream({ streams }: Collections, cell: Cell, values: Set<number> | null): number {
  const { entry, lastId } = streams;
  streams.open(cell);
  let digest = hashOfId(0, lastId);
  for (let more = streams.seek(streams.firstId); more; more = streams.next()) {
    digest = hashOfId(digest, entry.id);
    for (let i = entry.fieldCount; i > 0; i--) {
      entry.nextField();
      const { bytes, start, end } = entry.value;
      digest = Math.imul(digest, PRIME) ^ hashOf(bytes, start, end, values);
    }
  }
  return digest;
}

function digestOfGroups({ streams }: Collections): number {
  const { groups } = streams;
  let digest = groups.count;
  for (let i = 0; groups.seek(i); i++) {
    digest = hashOfId(digest, groups.lastId);
    for (let more = groups.seekPending(streams.firstId); more; more = groups.nextPending()) {
      const { pendingId, deliveryCount, owner } = groups;
      // Replicas do not accept a delivery time that is in the future by their own clock.
      digest = hashOfId(digest, pendingId) ^ Number(deliveryCount);
      groups.showConsumerName(owner);
      const { nameBytes, nameStart, nameEnd } = groups;
      digest = Math.imul(digest, PRIME) ^ hashOf(nameBytes, nameStart, nameEnd, null);
    }
  }
  return digest;
}

function hashOfId(hash: number, { msHigh, msLow, seqLow }: StreamId): number {
  return Math.imul(Math.imul(Math.imul(hash, PRIME) ^ msHigh, PRIME) ^ msLow, PRIME) ^ seqLow;
}

// Digests of collections, as DEBUG DIGEST of the real server computes them: equal data have equal digests on both servers.

import { sha1 } from '@slotmesh/acl';
import type { Collections, ValueCell } from '@slotmesh/collections';
import { StreamId } from '@slotmesh/collections';
import { ValueKind } from '@slotmesh/keyspace';
import { formatDouble } from '@slotmesh/resp';
import { latin1Bytes } from '../../bytes/bytes.ts';

export const DIGEST_BYTES = 20;
const FIELD_EXPIRES: Uint8Array = latin1Bytes('!!hexpire!!');

export function xor(digest: Uint8Array, bytes: Uint8Array): void {
  const hash = sha1(bytes);
  for (let i = 0; i < DIGEST_BYTES; i++) digest[i] ^= hash[i];
}

/** Unlike {@link xor}, this makes the order of what is mixed in count. */
export function mix(digest: Uint8Array, bytes: Uint8Array): void {
  xor(digest, bytes);
  digest.set(sha1(digest));
}

/** Mixes in the elements of a collection. The order counts in lists and streams only. */
export function mixCollection(
  digest: Uint8Array,
  collections: Collections,
  kind: ValueKind,
  cell: ValueCell,
): void {
  if (kind === ValueKind.list) mixList(digest, collections, cell);
  else if (kind === ValueKind.set) mixSet(digest, collections, cell);
  else if (kind === ValueKind.zset) mixSortedSet(digest, collections, cell);
  else if (kind === ValueKind.hash) mixHash(digest, collections, cell);
  else mixStream(digest, collections, cell);
}

function mixList(digest: Uint8Array, { list }: Collections, cell: ValueCell): void {
  list.open(cell);
  list.seek(0);
  while (list.next()) {
    const { bytes, start, end } = list.element;
    mix(digest, bytes.subarray(start, end));
  }
}

function mixSet(digest: Uint8Array, { sets }: Collections, cell: ValueCell): void {
  sets.open(cell);
  for (let more = sets.seek(0); more; more = sets.next()) {
    xor(digest, sets.memberBytes.subarray(sets.memberStart, sets.memberEnd));
  }
}

/** Mixes in two texts that belong together. Whether a field expires counts, but not when. */
function mixPair(digest: Uint8Array, first: Uint8Array, second: Uint8Array, expires = false): void {
  const pair = new Uint8Array(DIGEST_BYTES);
  mix(pair, first);
  mix(pair, second);
  if (expires) xor(pair, FIELD_EXPIRES);
  xor(digest, pair);
}

function mixSortedSet(digest: Uint8Array, { sortedSets }: Collections, cell: ValueCell): void {
  sortedSets.open(cell);
  for (let more = sortedSets.seek(0); more; more = sortedSets.next()) {
    const score = latin1Bytes(formatDouble(sortedSets.score));
    const { memberBytes, memberStart, memberEnd } = sortedSets;
    mixPair(digest, memberBytes.subarray(memberStart, memberEnd), score);
  }
}

function mixHash(digest: Uint8Array, { hashes }: Collections, cell: ValueCell): void {
  hashes.open(cell);
  const expires = hashes.nextExpiryMs !== 0;
  for (let i = 0, more = hashes.seek(0); more; i++, more = hashes.next()) {
    const field = hashes.fieldBytes.slice(hashes.fieldStart, hashes.fieldEnd);
    const hasTime = expires && hashes.find(field, 0, field.length) && hashes.expireAtMs !== 0;
    // The search has left the walk.
    if (expires) hashes.seek(i);
    mixPair(digest, field, hashes.valueBytes.subarray(hashes.valueStart, hashes.valueEnd), hasTime);
  }
}

function mixStream(digest: Uint8Array, { streams }: Collections, cell: ValueCell): void {
  const { entry } = streams;
  streams.open(cell);
  for (let more = streams.seek(new StreamId()); more; more = streams.next()) {
    mix(digest, latin1Bytes(`${entry.id.ms}.${entry.id.seq}`));
    for (let i = entry.fieldCount; i > 0; i--) {
      entry.nextField();
      const { field, value } = entry;
      mix(digest, field.bytes.subarray(field.start, field.end));
      mix(digest, value.bytes.subarray(value.start, value.end));
    }
  }
}

// The whole state of a key as text, read from the memory of a server. It is equal on all servers, however each of them stores the value.

import { json } from '@slotmesh/json';
import { latin1 } from '@slotmesh/resp';
import { bytesOf } from '../applications/line.ts';
import {
  type Collections,
  type Database,
  eachElement,
  findKey,
  type Keyspace,
  type StreamId,
} from '../world/element-reader.ts';

/** A key, also if it has expired and is not deleted yet. */
export interface KeyState {
  /** The type and the content; '' = there is no such key. */
  readonly value: string;
  /** Infinity = never. */
  readonly expireAtMs: number;
}

const MISSING: KeyState = { value: '', expireAtMs: Number.POSITIVE_INFINITY };

/** Where a server keeps a key. Without cluster mode all keys are in slot 0. */
export interface KeyPlace {
  readonly keyspace: Keyspace;
  readonly database: number;
  readonly slot: number;
}

/** Changes nothing. Fields of a hash that have expired at `nowMs` are left out. */
export function stateOf(place: KeyPlace, key: string, nowMs: number): KeyState {
  const { collections, databases } = place.keyspace;
  const database = databases[place.database];
  if (!findKey(database, place.slot, bytesOf(key))) return MISSING;
  const { foundType, foundExpireAtMs } = database;
  const parts = partsOf(collections, database, nowMs);
  if (parts.length === 0) return MISSING;
  const expireAtMs = foundExpireAtMs < 0 ? Number.POSITIVE_INFINITY : Number(foundExpireAtMs);
  return { value: `${foundType} ${parts.join(', ')}`, expireAtMs };
}

/** What a command sees at that time. */
export function liveValue({ value, expireAtMs }: KeyState, nowMs: number): string {
  return nowMs > expireAtMs ? '' : value;
}

/** What `$` stands for in XREAD. */
export function lastIdOf(value: string): string {
  return /^stream last (\S+)/.exec(value)?.[1] ?? '0-0';
}

function partsOf(collections: Collections, database: Database, nowMs: number): string[] {
  const { foundType, foundBytes, foundStart, foundEnd } = database;
  if (foundType === 'string') return [latin1(foundBytes, foundStart, foundEnd)];
  if (foundType === 'stream') return partsOfStream(collections, database);
  if (/^(ReJSON|MBbloom)/.test(foundType)) return [textOfBlob(collections, database)];
  const parts: string[] = [];
  eachElement(collections, database, (bytes, start, end, score) => {
    parts.push(latin1(bytes, start, end) + (score === undefined ? '' : `=${score}`));
  });
  if (foundType !== 'hash') return foundType === 'set' ? parts.sort() : parts;
  const { hashes } = collections;
  return parts.sort().flatMap((field) => {
    hashes.find(bytesOf(field), 0, field.length);
    const { valueBytes, valueStart, valueEnd, expireAtMs } = hashes;
    if (expireAtMs !== 0 && nowMs > expireAtMs) return [];
    return `${field}=${latin1(valueBytes, valueStart, valueEnd)}@${expireAtMs}`;
  });
}

/** Long runs of one byte are shortened. */
function textOfBlob({ blobs }: Collections, { foundCell, foundType }: Database): string {
  const chunk = { bytes: foundCell.bytes, offset: 0, from: 0, to: 0 };
  let text = '';
  while (chunk.to < blobs.lengthOf(foundCell)) {
    blobs.locate(foundCell, chunk.to, chunk, false);
    text += latin1(chunk.bytes, chunk.offset + chunk.from, chunk.offset + chunk.to);
  }
  if (foundType === 'ReJSON-RL') text = textOfDocument(bytesOf(text));
  return JSON.stringify(text.replace(/(.)\1{7,}/gs, (run) => `<${run.length} ${run[0]}>`));
}

/** The index in a large document depends on the order of its edits. */
function textOfDocument(bytes: Uint8Array): string {
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  const parts = json.types![0].rdb!.save({
    length: bytes.length,
    getUint8: (at) => bytes[at],
    getUint32: (at) => view.getUint32(at, true),
    getFloat64: (at) => view.getFloat64(at, true),
    slice: (start, end) => bytes.slice(start, end),
    chunkAt: (at) => bytes.subarray(at),
  });
  let text = '';
  for (const part of parts) {
    if (part === null || typeof part !== 'object') continue;
    for (const chunk of 'chunks' in part ? part.chunks : [part]) text += latin1(chunk);
  }
  return text;
}

function partsOfStream({ streams }: Collections, { foundCell }: Database): string[] {
  streams.open(foundCell);
  const { entry, lastId, maxDeletedId, entriesAdded } = streams;
  const parts = [`last ${idOf(lastId)} deleted ${idOf(maxDeletedId)} added ${entriesAdded}`];
  for (let more = streams.seek(streams.firstId); more; more = streams.next()) {
    const words = [idOf(entry.id)];
    for (let i = entry.fieldCount; i > 0; i--) {
      entry.nextField();
      words.push(textOf(entry.field), textOf(entry.value));
    }
    parts.push(words.join(' '));
  }
  return [...parts, ...groupsOf(streams)];
}

/** Without the times at which consumers were seen: each node has its own. */
function groupsOf({ groups, lastId }: Collections['streams']): string[] {
  const name = (): string => latin1(groups.nameBytes, groups.nameStart, groups.nameEnd);
  const consumerName = (consumer: number): string => {
    groups.showConsumerName(consumer);
    return name();
  };
  const lowest = new (lastId.constructor as new () => StreamId)();
  const parts: string[] = [];
  for (let i = 0; groups.seek(i); i++) {
    groups.showName();
    parts.push(`group ${name()} at ${idOf(groups.lastId)} read ${groups.entriesRead}`);
    for (let k = 0; groups.seekConsumer(k); k++) parts.push(consumerName(groups.consumer));
    for (let more = groups.seekPending(lowest); more; more = groups.nextPending()) {
      const { pendingId, deliveryCount, deliveredAtMs, owner } = groups;
      parts.push(`${idOf(pendingId)} ${deliveryCount}x ${deliveredAtMs} ${consumerName(owner)}`);
    }
  }
  return parts;
}

function idOf({ ms, seq }: StreamId): string {
  return `${ms}-${seq}`;
}

function textOf(range: { bytes: Uint8Array; start: number; end: number }): string {
  return latin1(range.bytes, range.start, range.end);
}

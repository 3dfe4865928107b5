// The type of hashes. They are saved as Redis 7.0 saves them. If fields expire, they get the form of Redis 7.4 or of Valkey 9.

import { type Collections, isLarge, nextFieldExpiry, type ValueCell } from '@slotmesh/collections';
import { ValueKind } from '@slotmesh/keyspace';
import { NO_EXPIRY, RdbType } from '@slotmesh/rdb';
import type { Arguments } from '@slotmesh/resp';
import { latin1Bytes } from '../../bytes/bytes.ts';
import { CommandBuffer } from '../../bytes/command-buffer.ts';
import { collectionSize, type DataType } from '../../data/registry/data-type.ts';
import { Digest } from '../../data/registry/digest.ts';
import type { Rebuilder } from '../../data/registry/rebuilder.ts';
import { SLICE_ELEMENTS, type Slicer } from '../../data/registry/slices.ts';
import { deleteExpiredFields } from './expired-fields.ts';
import { FIELD_UNDO } from './field-undo.ts';
import { HASHES } from './index.ts';

const FIELD_EXPIRES: Uint8Array = latin1Bytes('!!hexpire!!');

export const HASH_TYPE: DataType = {
  name: 'hash',
  kind: ValueKind.hash,
  commands: HASHES,
  size: collectionSize,
  elementUndo: FIELD_UNDO,
  encoding: ({ bytes, start }) => (isLarge(bytes, start) ? 'hashtable' : 'listpack'),

  digest(value, digest, collections) {
    const { hashes } = collections;
    const expiryMs = openWithTimes(value, collections);
    digest.mixNumber(4);
    for (let more = hashes.seek(0); more; more = hashes.next()) {
      const pair = new Digest().mix(hashes.fieldBytes, hashes.fieldStart, hashes.fieldEnd);
      pair.mix(hashes.valueBytes, hashes.valueStart, hashes.valueEnd);
      // Whether a field expires counts, but not when.
      if (expiryMs() !== 0) pair.xor(FIELD_EXPIRES);
      digest.xor(pair.bytes);
    }
  },

  rdbType({ bytes, start }, format) {
    if (!isLarge(bytes, start)) return RdbType.hashListpack;
    if (format === 'redis7' || nextFieldExpiry(bytes, start) === 0) return RdbType.hash;
    return format === 'valkey9' ? RdbType.valkeyHash : RdbType.hashMetadata;
  },

  save: (value, out, collections) =>
    out.type === RdbType.hashListpack ? out.packed(value) : saveFields(value, out, collections),

  load: ({ hashes, otherHashes: source, limits }) => ({
    reader: hashes,
    expectFields: (count) => hashes.expect(count),
    field(field, value, expireAtMs) {
      if (hashes.find(field.bytes, field.start, field.end)) return false;
      hashes.put(value.bytes, value.start, value.end);
      if (expireAtMs !== NO_EXPIRY) hashes.expire(expireAtMs);
      return true;
    },
    keepsPacked: (elements) => elements / 2 <= limits.hashMaxListpackEntries,
    unpack(packed) {
      source.open(packed);
      for (let more = source.seek(0); more; more = source.next()) {
        if (hashes.find(source.fieldBytes, source.fieldStart, source.fieldEnd)) continue;
        hashes.put(source.valueBytes, source.valueStart, source.valueEnd);
      }
    },
  }),

  *rebuild(value, out, collections) {
    const { hashes } = collections;
    const expiryMs = openWithTimes(value, collections);
    const commands = out.addAll('HSET', hashes, (command) => {
      command.bytes(hashes.fieldBytes, hashes.fieldStart, hashes.fieldEnd);
      command.bytes(hashes.valueBytes, hashes.valueStart, hashes.valueEnd);
    });
    let timed = 0;
    for (const command of commands) {
      const end = timed + (command.count - 2) / 2;
      yield command;
      for (; hashes.nextExpiryMs !== 0 && timed < end; timed++) {
        hashes.seek(timed);
        const timeMs = expiryMs();
        if (timeMs === 0) continue;
        const expiry = out.begin('HPEXPIREAT').integer(timeMs).word('FIELDS').integer(1);
        yield expiry.bytes(hashes.fieldBytes, hashes.fieldStart, hashes.fieldEnd);
      }
    }
  },

  expiringElements: {
    deleteExpired: deleteExpiredFields,
    haveExpired(value, sinceMs, nowMs, { hashes }) {
      hashes.open(value, sinceMs - 1);
      const { count } = hashes;
      hashes.open(value, nowMs);
      return hashes.count < count;
    },
    timeCommands,
  },
};

/** Opens `hashes`. The result tells when its current field expires; 0: never. A search would end the walk, so a second reader does it. */
function openWithTimes(
  value: ValueCell,
  { hashes, otherHashes: times }: Collections,
): () => number {
  hashes.open(value);
  if (hashes.nextExpiryMs === 0) return () => 0;
  times.open(value);
  return () =>
    times.find(hashes.fieldBytes, hashes.fieldStart, hashes.fieldEnd) ? times.expireAtMs : 0;
}

function* saveFields(value: ValueCell, out: Slicer, collections: Collections): Generator<void> {
  const { hashes } = collections;
  const expiryMs = openWithTimes(value, collections);
  const { count, nextExpiryMs } = hashes;
  const { encoder, type } = out;
  if (type === RdbType.hashMetadata) encoder.int64(nextExpiryMs);
  encoder.length(count);
  for (let done = 0; done < count; yield) {
    hashes.seek(done);
    do {
      const expireAtMs = type === RdbType.hash ? 0 : expiryMs();
      // Milliseconds from the first expiry, and one more. 0: the field does not expire.
      if (type === RdbType.hashMetadata)
        encoder.length(expireAtMs && expireAtMs - nextExpiryMs + 1);
      const field = out.string(hashes.fieldBytes, hashes.fieldStart, hashes.fieldEnd);
      if (field !== null) {
        yield* field;
        hashes.seek(done);
      }
      const text = out.string(hashes.valueBytes, hashes.valueStart, hashes.valueEnd);
      if (text !== null) yield* text;
      if (type === RdbType.valkeyHash) encoder.int64(expireAtMs || NO_EXPIRY);
    } while (++done < count && !out.endsSlice() && hashes.next());
  }
}

/** Consecutive fields with the same time share a command. */
function* timeCommands(
  value: ValueCell,
  out: Rebuilder,
  collections: Collections,
): Generator<Arguments> {
  const { hashes } = collections;
  const expiryMs = openWithTimes(value, collections);
  if (hashes.nextExpiryMs === 0) return;
  const fields = new CommandBuffer();
  let timeMs = 0;
  const take = (): Arguments => {
    const command = out.begin('HPEXPIREAT').integer(timeMs);
    command.word('FIELDS').integer(fields.count).argumentsFrom(fields, 0);
    fields.clear();
    return command;
  };
  for (let more = hashes.seek(0); more; more = hashes.next()) {
    const expireAtMs = expiryMs();
    if (expireAtMs === 0) continue;
    if (fields.count === SLICE_ELEMENTS || (fields.count > 0 && expireAtMs !== timeMs))
      yield take();
    timeMs = expireAtMs;
    fields.bytes(hashes.fieldBytes, hashes.fieldStart, hashes.fieldEnd);
  }
  if (fields.count > 0) yield take();
}

// Streams in an RDB file: the nodes as they are stored, then the facts of the stream and its consumer groups.

import {
  type Collections,
  type Int64,
  type StreamGroups,
  StreamId,
  UNKNOWN_READ,
  type ValueCell,
} from '@slotmesh/collections';
import type { RdbEncoder } from '@slotmesh/rdb';
import type { Slicer } from '../../data/registry/slices.ts';

const ID_BYTES = 16;
/** What Redis writes if it is unknown how many entries a group has read. */
const UNKNOWN_READ_STORED = 2n ** 64n - 1n;

export function* saveStream(
  value: ValueCell,
  out: Slicer,
  { streams }: Collections,
): Generator<void> {
  streams.open(value);
  const { encoder } = out;
  encoder.length(streams.nodeCount);
  for (let hasMore = streams.firstNode(); hasMore; hasMore = streams.nextNode()) {
    const { nodeId, bytes, start, end } = streams.entry;
    encoder.length(ID_BYTES);
    writeRawId(encoder, nodeId);
    yield* out.string(bytes, start, end) ?? [];
    if (out.endsSlice()) yield;
  }
  encoder.length(streams.length);
  writeId(encoder, streams.lastId);
  writeId(encoder, streams.firstId);
  writeId(encoder, streams.maxDeletedId);
  encoder.uint64(BigInt.asUintN(64, BigInt(streams.entriesAdded)));
  const { count } = streams.groups;
  encoder.length(count);
  for (let group = 0; group < count; group++) {
    streams.groups.seek(group);
    yield* saveGroup(streams.groups, out);
    if (out.endsSlice()) yield;
  }
}

/** Writes the group that was selected. */
function* saveGroup(groups: StreamGroups, out: Slicer): Generator<void> {
  const { encoder } = out;
  groups.showName();
  yield* out.string(groups.nameBytes, groups.nameStart, groups.nameEnd) ?? [];
  writeId(encoder, groups.lastId);
  encoder.uint64(
    groups.entriesRead === UNKNOWN_READ ? UNKNOWN_READ_STORED : BigInt(groups.entriesRead),
  );
  encoder.length(groups.pendingCount);
  for (const id of pendingIds(groups, groups.pendingCount, (from) => groups.seekPending(from))) {
    writeRawId(encoder, id);
    encoder.int64(groups.deliveredAtMs);
    encoder.uint64(BigInt(groups.deliveryCount));
    if (out.endsSlice()) yield;
  }
  const { consumerCount } = groups;
  encoder.length(consumerCount);
  for (let i = 0; i < consumerCount; i++) {
    groups.seekConsumer(i);
    const { consumer, seenAtMs } = groups;
    groups.showConsumerName(consumer);
    yield* out.string(groups.nameBytes, groups.nameStart, groups.nameEnd) ?? [];
    encoder.int64(seenAtMs);
    const owned = groups.countOwned(consumer);
    encoder.length(owned);
    for (const id of pendingIds(groups, owned, (from) => groups.seekOwned(consumer, from))) {
      writeRawId(encoder, id);
      if (out.endsSlice()) yield;
    }
    if (out.endsSlice()) yield;
  }
}

/** Selects `count` pending entries in the order of their ids. `seek` selects the first one from an id on. */
function* pendingIds(
  groups: StreamGroups,
  count: number,
  seek: (from: StreamId) => boolean,
): Generator<StreamId> {
  const id = new StreamId();
  for (let i = 1; i <= count && seek(id); i++) {
    id.copy(groups.pendingId);
    yield id;
    id.increment();
  }
}

function writeId(encoder: RdbEncoder, id: StreamId): void {
  encoder.uint64(BigInt(id.ms));
  encoder.uint64(BigInt(id.seq));
}

function writeRawId(encoder: RdbEncoder, id: { readonly ms: Int64; readonly seq: Int64 }): void {
  encoder.rawId(BigInt(id.ms), BigInt(id.seq));
}

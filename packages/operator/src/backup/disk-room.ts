// Whether the disks have room for the commands of a restore, or of a rewind of some keys. A primary whose append-only file cannot grow
// stops serving. The tools refuse only what cannot fit, and warn if only a rewrite could make the room.
// Redis and Valkey do not report their free disk.

import type { Manifest } from '@slotmesh/aof';
import type { SlotSet } from '@slotmesh/crc16-slots';
import { LzfCompressor } from '@slotmesh/rdb';
import { encodeCommands } from '@slotmesh/resp';
import { fieldsOf, textOf } from '@slotmesh/resp/internal';
import type { ClusterTask } from '@slotmesh/slot-migration';
import { type ClusterAccess, isFailure } from '@slotmesh/slot-migration/internal';
import { type LiveNode, ownersOf } from '../admin/survey.ts';
import type { KeyCommand } from './key-commands.ts';
import { noDiskText } from './room.ts';

/** The commands for a value take at most about this many times its memory. Short numbers in a collection come closest. */
const COMMAND_FACTOR = 16;
export const LIST_FILES: readonly string[] = ['CLUSTER', 'HISTORY', 'LIST'];

/** The reply to {@link LIST_FILES}. */
export interface Listing {
  readonly nowMs: number;
  readonly isComplete: boolean;
  readonly manifest: Manifest | null;
  readonly files: readonly {
    readonly name: string;
    readonly sizeBytes: number;
    readonly modifiedMs: number;
  }[];
  readonly freeBytes: number | null;
}

/** What a run sends to one shard. */
export interface ShardWrites {
  /** The memory of the keys. A disk with many times that room needs no measurement. */
  readonly memoryBytes: number;
  /** In batches. */
  commands(): Iterable<readonly KeyCommand[]>;
  /** The least memory of those keys of `commands` that may leave no trace in the file, because they have expired or exist. */
  readonly omittedBytes?: number;
  /** The file grows by at least this much. */
  readonly leastBytes?: number;
}

export interface DiskVerdict {
  /** Null unless a primary cannot fit the writes. */
  readonly refusal: string | null;
  /** Sentences for the plan. */
  readonly warnings: readonly string[];
}

/** Changes nothing. A node that does not answer, or forbids the question, passes. */
export function* checkDisks(
  cluster: ClusterAccess,
  nodes: readonly LiveNode[],
  writesTo: (slots: SlotSet) => ShardWrites,
): ClusterTask<DiskVerdict> {
  const warnings: string[] = [];
  for (const primary of ownersOf(nodes)) {
    const writes = writesTo(primary.slots);
    if (writes.memoryBytes === 0) continue;
    let need: Need | undefined;
    for (const node of [primary, ...nodes.filter((one) => one.primary === primary.id)]) {
      const disk = yield* diskOf(cluster, node);
      if (disk === null || COMMAND_FACTOR * writes.memoryBytes <= disk.roomBytes) continue;
      need ??= measure(writes);
      if (need.bytes <= disk.roomBytes) continue;
      const text = noDiskText(node.name, need.bytes, disk.roomBytes);
      // A shard keeps serving without one of its replicas.
      if (node !== primary) warnings.push(`Warning: the replica ${text}.`);
      else if (
        need.packedBytes <= disk.roomBytes + disk.currentBytes &&
        (yield* rewritesWithin(cluster, node, disk.roomBytes))
      )
        warnings.push(`Warning: ${text}. It stops serving unless a rewrite makes room in time.`);
      else return { refusal: text, warnings };
    }
  }
  return { refusal: null, warnings };
}

interface Disk {
  /** The free space and the history, which a node removes when its disk runs short. */
  readonly roomBytes: number;
  /** The files that a rewrite would replace. */
  readonly currentBytes: number;
}

function* diskOf(cluster: ClusterAccess, { id, report }: LiveNode): ClusterTask<Disk | null> {
  if (!report.info.has('aof_history_bytes')) return null;
  const [reply] = yield* cluster.exchange([{ node: id, commands: [LIST_FILES] }]);
  if (isFailure(reply)) return null;
  const { manifest, files, freeBytes }: Listing = JSON.parse(textOf(reply));
  if (manifest === null || freeBytes === null) return null;
  const history = new Set(manifest.history.map(({ name }) => name));
  const bytesOf = (isHistory: boolean): number =>
    files.reduce((sum, one) => sum + (history.has(one.name) === isHistory ? one.sizeBytes : 0), 0);
  return { roomBytes: freeBytes + bytesOf(true), currentBytes: bytesOf(false) };
}

interface Need {
  readonly bytes: number;
  /** About what is left of them after a rewrite, which compresses values. */
  readonly packedBytes: number;
}

function measure({ commands, omittedBytes = 0, leastBytes = 0 }: ShardWrites): Need {
  const compressor = new LzfCompressor();
  let bytes = -COMMAND_FACTOR * omittedBytes;
  let packedBytes = bytes;
  for (const batch of commands()) {
    const plain = encodeCommands(batch.map(({ command }) => command));
    const { length } = plain;
    bytes += length;
    packedBytes +=
      compressor.compress(plain, 0, length, new Uint8Array(length), 0, length) || length;
  }
  return { bytes: Math.max(bytes, leastBytes), packedBytes };
}

/** Whether the node starts a rewrite before its file has grown by `growthBytes`. True if it does not say. */
function* rewritesWithin(
  cluster: ClusterAccess,
  { id, report: { info } }: LiveNode,
  growthBytes: number,
): ClusterTask<boolean> {
  const commands = [['CONFIG', 'GET', 'auto-aof-rewrite-*']];
  const [reply] = yield* cluster.exchange([{ node: id, commands }]);
  if (isFailure(reply) || info.get('aof_rewrite_in_progress') === '1') return true;
  const [percentage, bytesMin] = ['percentage', 'min-size'].map((name) =>
    Number(textOf(fieldsOf(reply).get(`auto-aof-rewrite-${name}`))),
  );
  const dueBytes = Math.max(bytesMin, Number(info.get('aof_base_size')) * (1 + percentage / 100));
  return percentage > 0 && Number(info.get('aof_current_size')) + growthBytes > dueBytes;
}

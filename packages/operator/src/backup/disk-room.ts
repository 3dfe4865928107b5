// Whether the disks have room for the commands of a restore, or of a rewind of some keys. A primary whose append-only file cannot grow
// stops serving. The tools refuse only what cannot fit, and warn if only a rewrite could make the room.
// A rewind must also leave room for the history that it reads, because its next run needs that history after an interruption.
// Redis and Valkey do not report their free disk.

import type { Manifest } from '@slotmesh/aof';
import type { SlotSet } from '@slotmesh/crc16-slots';
import { LzfCompressor } from '@slotmesh/rdb';
import { encodeCommands } from '@slotmesh/resp';
import { fieldsOf, textOf } from '@slotmesh/resp/internal';
import type { ClusterTask } from '@slotmesh/slot-migration';
import { type ClusterAccess, isFailure } from '@slotmesh/slot-migration/internal';
import { type LiveNode, ownersOf, replicasMinOf } from '../admin/survey.ts';
import type { KeyCommand } from './key-commands.ts';
import { noDiskText } from './room.ts';

/** The commands for a value take at most about this many times its memory. Short numbers in a collection come closest. */
const COMMAND_FACTOR = 16;
/** An append-only file also has seals, times and the tools' own keys. */
const FILE_FACTOR = 1.05;
/** For a node that does not say when it rewrites. */
const DEFAULT_RULE: RewriteRule = { percentage: 100, bytesMin: 64 * 1024 * 1024 };
/** Limits the work for a node that rewrites all the time. */
const REWRITES_MAX = 1000;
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
  /** The history goes unless this much is free beside the room for a rewrite. Missing at a node of 0.7.0. */
  readonly reserveBytes?: number | null;
}

/** The files from which a rewind has read the data of some slots. */
export interface ReadFiles {
  readonly node: string | undefined;
  readonly names: readonly string[];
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
  /** Null unless a node that its shard needs cannot fit the writes, or they would push out the history that was read. */
  readonly refusal: string | null;
  /** Sentences for the plan. */
  readonly warnings: readonly string[];
}

/** Changes nothing. A node that does not answer, or forbids the question, passes. */
export function* checkDisks(
  cluster: ClusterAccess,
  nodes: readonly LiveNode[],
  writesTo: (slots: SlotSet) => ShardWrites,
  read: readonly ReadFiles[] = [],
): ClusterTask<DiskVerdict> {
  const warnings: string[] = [];
  for (const primary of ownersOf(nodes)) {
    const writes = writesTo(primary.slots);
    if (writes.memoryBytes === 0) continue;
    let need: Need | undefined;
    const replicas = nodes.filter((one) => one.primary === primary.id);
    let spareReplicas = replicas.length - replicasMinOf(primary);
    for (const node of [primary, ...replicas]) {
      const names = read.flatMap((one) => (one.node === node.id ? one.names : []));
      const disk = yield* diskOf(cluster, node, names);
      if (disk === null) continue;
      const bytesMax = COMMAND_FACTOR * writes.memoryBytes;
      if (names.length > 0) {
        if (disk.reserveBytes === undefined) warnings.push(mayNotKeepText(node.name));
        const rule = (yield* rewriteRuleOf(cluster, node)) ?? DEFAULT_RULE;
        if (roomToKeep(node, disk, rule, bytesMax) > disk.roomBytes) {
          need ??= measure(writes);
          const neededBytes = roomToKeep(node, disk, rule, need.bytes);
          if (neededBytes > disk.roomBytes) {
            const text = noDiskText(node.name, neededBytes, disk.roomBytes);
            return { refusal: `to keep the history that this rewind reads, ${text}`, warnings };
          }
        }
      }
      if (bytesMax <= disk.roomBytes) continue;
      need ??= measure(writes);
      if (need.bytes <= disk.roomBytes) continue;
      const text = noDiskText(node.name, need.bytes, disk.roomBytes);
      // A shard keeps serving without the replicas that `min-replicas-to-write` does not need.
      if (node !== primary && spareReplicas-- > 0) warnings.push(`Warning: the replica ${text}.`);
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
  /** The free space and the history that a node may remove when its disk runs short: all that is older than the files that were read. */
  readonly roomBytes: number;
  /** The files that a rewrite would replace. */
  readonly currentBytes: number;
  /** A rewrite has replaced one of the files that were read. */
  readonly hasReadHistory: boolean;
  readonly reserveBytes: Listing['reserveBytes'];
}

function* diskOf(
  cluster: ClusterAccess,
  { id, report }: LiveNode,
  read: readonly string[],
): ClusterTask<Disk | null> {
  if (!report.info.has('aof_history_bytes')) return null;
  const [reply] = yield* cluster.exchange([{ node: id, commands: [LIST_FILES] }]);
  if (isFailure(reply)) return null;
  const { manifest, files, freeBytes, reserveBytes }: Listing = JSON.parse(textOf(reply));
  if (manifest === null || freeBytes === null) return null;
  // The newest come first.
  const history = manifest.history.map(({ name }) => name);
  const keptCount = 1 + Math.max(-1, ...read.map((name) => history.indexOf(name)));
  const older = history.slice(keptCount);
  const bytesOf = (counts: (name: string) => boolean): number =>
    files.reduce((sum, one) => sum + (counts(one.name) ? one.sizeBytes : 0), 0);
  return {
    roomBytes: freeBytes + bytesOf((name) => older.includes(name)),
    currentBytes: bytesOf((name) => !history.includes(name)),
    hasReadHistory: keptCount > 0,
    reserveBytes,
  };
}

function mayNotKeepText(node: string): string {
  return `Warning: ${node} has an earlier release, which may remove the history of that time meanwhile. Do not interrupt this rewind.`;
}

/**
 * The room with which a node removes none of the files that were read, while it gets `commandBytes`. Each rewrite adds a base and frees
 * nothing, and the node wants room for its next rewrite. 0 if those files stay the present ones, which a node never removes.
 */
function roomToKeep(
  { report: { info } }: LiveNode,
  disk: Disk,
  rule: RewriteRule,
  commandBytes: number,
): number {
  const growthBytes = FILE_FACTOR * commandBytes;
  const dataBytes = Math.min(disk.currentBytes, Number(info.get('used_memory')));
  const isRewriting = info.get('aof_rewrite_in_progress') === '1';
  let dueBytes = isRewriting ? 0 : dueBytesOf(rule, Number(info.get('aof_base_size')));
  let [sizeBytes, writtenBytes, basesBytes] = [disk.currentBytes, 0, 0];
  let isHistory = disk.hasReadHistory;
  let neededBytes = 0;
  for (;;) {
    const leftBytes = growthBytes - writtenBytes;
    const stepBytes = Math.max(dueBytes - sizeBytes, growthBytes / REWRITES_MAX);
    const bytes = Math.min(leftBytes, stepBytes);
    writtenBytes += bytes;
    if (isHistory) {
      const spareBytes = sizeBytes + bytes + (disk.reserveBytes ?? 0);
      neededBytes = Math.max(neededBytes, writtenBytes + basesBytes + spareBytes);
    }
    if (!(stepBytes < leftBytes)) return neededBytes;
    sizeBytes = dataBytes + writtenBytes;
    basesBytes += sizeBytes;
    dueBytes = dueBytesOf(rule, sizeBytes);
    isHistory = true;
  }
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

interface RewriteRule {
  readonly percentage: number;
  readonly bytesMin: number;
}

/** Null if the node does not say. */
function* rewriteRuleOf(cluster: ClusterAccess, { id }: LiveNode): ClusterTask<RewriteRule | null> {
  const commands = [['CONFIG', 'GET', 'auto-aof-rewrite-*']];
  const [reply] = yield* cluster.exchange([{ node: id, commands }]);
  if (isFailure(reply)) return null;
  const [percentage, bytesMin] = ['percentage', 'min-size'].map((name) =>
    Number(textOf(fieldsOf(reply).get(`auto-aof-rewrite-${name}`))),
  );
  return { percentage, bytesMin };
}

/** The size of the files at which a rewrite starts. */
function dueBytesOf({ percentage, bytesMin }: RewriteRule, baseBytes: number): number {
  return percentage > 0 ? Math.max(bytesMin, baseBytes * (1 + percentage / 100)) : Infinity;
}

/** Whether the node starts a rewrite before its file has grown by `growthBytes`. True if it does not say. */
function* rewritesWithin(
  cluster: ClusterAccess,
  node: LiveNode,
  growthBytes: number,
): ClusterTask<boolean> {
  const { info } = node.report;
  const rule = yield* rewriteRuleOf(cluster, node);
  if (rule === null || info.get('aof_rewrite_in_progress') === '1') return true;
  const dueBytes = dueBytesOf(rule, Number(info.get('aof_base_size')));
  return Number(info.get('aof_current_size')) + growthBytes > dueBytes;
}

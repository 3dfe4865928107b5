// Checks, before a slot moves, that the target's `maxmemory` has room for the keys.
//
// A cache that has reached its limit never has room, and evicting is its normal work. So it gets a warning, and all other targets a refusal.

import { SlotSet } from '@slotmesh/crc16-slots';
import { briefly } from '../plan/wording.ts';
import type { ClusterAccess } from './cluster-access.ts';
import { MigrationError } from './errors.ts';
import { readInfos } from './node-infos.ts';
import { type Info, keyCountOf } from './replies.ts';
import type { MigrationParts } from './retry.ts';
import { type SlotMove, splitSlots } from './slot-move.ts';
import type { ClusterTask } from './task.ts';

/** A cache that uses this share of its `maxmemory` is at its limit. */
const FULL_SHARE = 0.95;
/** One measurement looks at this many slots, and at about this many keys. */
const SAMPLE_SLOTS = 128;
const SAMPLE_KEYS = 1024;
/** A thorough measurement asks for this many keys at once, and for no more of one slot. */
const BATCH_KEYS = 10_000;

/** A move for which the target has no room. */
export interface Shortage {
  readonly message: string;
  /** Whether the target would evict keys. Otherwise it would refuse them. */
  readonly evicts: boolean;
  /** See {@link isFullCache}. */
  readonly isFullCache: boolean;
}

const numberOf = (info: Info, field: string): number => Number(info.get(field) ?? 0);
const usedBytesOf = (info: Info): number =>
  numberOf(info, 'used_memory') - numberOf(info, 'mem_not_counted_for_evict');
const limitOf = (info: Info): number => numberOf(info, 'maxmemory') || Number.POSITIVE_INFINITY;

/** Whether a node with this policy finds keys to evict among those of `holders`. */
function evicts(node: Info, holders: readonly Info[]): boolean {
  const policy = node.get('maxmemory_policy') ?? '';
  if (!policy.startsWith('volatile')) return policy.startsWith('allkeys');
  return holders.some((info) => [...info.values()].some((text) => /,expires=[1-9]/.test(text)));
}

/** Whether the target evicts to make room, and one of the nodes does so in its normal work already. */
export function isFullCache(source: Info, target: Info): boolean {
  const isAtLimit = (info: Info) =>
    evicts(info, [info]) &&
    (numberOf(info, 'evicted_keys') > 0 || usedBytesOf(info) >= FULL_SHARE * limitOf(info));
  return evicts(target, [source, target]) && [source, target].some(isAtLimit);
}

/**
 * Returns a warning for each full cache among the targets. Needs a recent look at the cluster.
 * @throws MigrationError `TARGET_OUT_OF_MEMORY` if any other target lacks room
 */
export function* requireRoom(
  { cluster, limits }: MigrationParts,
  steps: readonly SlotMove[],
): ClusterTask<string[]> {
  if (limits.ignoreMemory) return [];
  const moves = steps.flatMap(({ slots, ...ends }) => {
    const [from, to] = [ends.from, ends.to].map((id) => cluster.successorOf(id));
    return from === to ? [] : { from, to, slots: slots.intersection(cluster.slotsOf(from)) };
  });
  return (yield* findShortages(cluster, moves)).map(({ message, evicts, isFullCache }) => {
    if (isFullCache) return `Warning: ${message}. It is a cache, and will evict keys.`;
    const harm = evicts ? ', so it would evict keys' : '';
    throw new MigrationError(
      'TARGET_OUT_OF_MEMORY',
      `${message}${harm}. Raise its maxmemory, move fewer slots, or choose another target. ignoreMemory (--ignore-memory) skips this check`,
    );
  });
}

/** The first shortage of each target, if the keys move in this order. */
export function* findShortages(
  cluster: ClusterAccess,
  moves: readonly SlotMove[],
): ClusterTask<Shortage[]> {
  const nodes = [...new Set(moves.flatMap(({ from, to }) => [from, to]))];
  const infos = yield* readInfos(cluster, nodes);
  const infoOf = (node: string): Info => infos[nodes.indexOf(node)];
  const used = new Map(nodes.map((node) => [node, usedBytesOf(infoOf(node))]));
  const usedBy = (node: string): number => used.get(node) ?? 0;
  // Most targets have no limit, or room for all that their sources have. Then nothing is measured.
  const mostOf = (node: string): number =>
    moves.reduce((sum, { from, to }) => sum + (to === node ? usedBy(from) : 0), usedBy(node));
  if (nodes.every((node) => mostOf(node) <= limitOf(infoOf(node)))) return [];

  const shortages = new Map<string, Shortage>();
  for (const { from, to, slots } of moves) {
    const [source, target] = [infoOf(from), infoOf(to)];
    const free = Math.max(0, limitOf(target) - usedBy(to));
    let size = yield* measureSlots(cluster, from, slots, false);
    // A few large keys escape a sample. They are at most the memory that keys of the sample's size leave unexplained.
    const unexplained = usedBytesOf(source) - (keyCountOf(source) * size.bytes) / size.keys;
    if (size.bytes <= free && size.bytes + unexplained > free && !isFullCache(source, target))
      size = yield* measureSlots(cluster, from, slots, true);
    const bytes = Math.min(size.bytes, usedBytesOf(source));
    used.set(from, usedBy(from) - bytes).set(to, usedBy(to) + bytes);
    if (bytes <= free || shortages.has(to)) continue;
    shortages.set(to, {
      message: `${cluster.nameOf(to)} has ${sizeText(free)} left of its maxmemory, and slots ${briefly(slots)} bring about ${sizeText(bytes)}`,
      evicts: evicts(target, [source, target]),
      isFullCache: isFullCache(source, target),
    });
  }
  return [...shortages.values()];
}

/** Estimates the memory of a node's keys in the slots from a sample, or from nearly all keys. 0 if the user may not ask. */
function* measureSlots(
  cluster: ClusterAccess,
  node: string,
  slots: SlotSet,
  isThorough: boolean,
): ClusterTask<{ bytes: number; keys: number }> {
  let [bytes, keys] = [0, 0];
  try {
    for (const [database, counts] of yield* cluster.countByDatabase(node, slots)) {
      keys += sumOf([...counts.values()]);
      for (const group of isThorough ? splitSlots(counts, SAMPLE_SLOTS, BATCH_KEYS) : [slots]) {
        const part = new Map([...counts].filter(([slot]) => group.has(slot)));
        bytes += yield* measureDatabase(cluster, node, database, part, isThorough);
      }
    }
  } catch (error) {
    if (!(error instanceof MigrationError) || error.isPassing) throw error;
  }
  return { bytes, keys };
}

function* measureDatabase(
  cluster: ClusterAccess,
  node: string,
  database: number,
  counts: ReadonlyMap<number, number>,
  isThorough: boolean,
): ClusterTask<number> {
  const filled = [...counts].sort(([, a], [, b]) => b - a);
  const stride = Math.ceil(filled.length / SAMPLE_SLOTS);
  // The slots with most keys weigh most, so they are always measured.
  const chosen = filled.filter((_, i) => i < SAMPLE_SLOTS / 8 || i % stride === 0);
  const keysEach = String(isThorough ? BATCH_KEYS : Math.ceil(SAMPLE_KEYS / chosen.length));
  const listing = chosen.map(([slot]) => ['CLUSTER', 'GETKEYSINSLOT', String(slot), keysEach]);
  const lists = (yield* cluster.commandIn(node, database, listing)) as Uint8Array[][];
  const asking = cluster.slotsOf(node).includes(SlotSet.from(counts.keys())) ? [] : [['ASKING']];
  const commands = lists.flat().flatMap((key) => [...asking, ['MEMORY', 'USAGE', key]]);
  const replies = yield* cluster.commandIn(node, database, commands, /^(ASK|MOVED) /);
  const sizes = replies
    .filter((_, i) => commands[i][0] === 'MEMORY')
    .map((reply) => (typeof reply === 'number' ? reply : 0));
  const otherKeys = sumOf([...counts.values()]) - sumOf(chosen.map(([, count]) => count));
  let bytes = otherKeys * usualOf(sizes);
  for (const [i, [, count]] of chosen.entries()) {
    const sample = sizes.splice(0, lists[i].length);
    bytes += sumOf(sample) + Math.max(0, count - sample.length) * usualOf(sample);
  }
  return bytes;
}

/** The mean without the largest hundredth. One huge key in a sample must not refuse a move that fits. */
function usualOf(sizes: readonly number[]): number {
  const rest = [...sizes].sort((a, b) => b - a).slice(Math.ceil(sizes.length / 100));
  return sumOf(rest) / Math.max(1, rest.length);
}

function sumOf(numbers: readonly number[]): number {
  return numbers.reduce((sum, one) => sum + one, 0);
}

function sizeText(bytes: number): string {
  return bytes < 2 ** 20 ? `${Math.ceil(bytes / 1024)} KiB` : `${(bytes / 2 ** 20).toFixed(1)} MiB`;
}

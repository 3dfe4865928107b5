// CLUSTER SLOT-STATS of Valkey 8 and Redis 8.2, and our option METRICS. What its figures count is in docs/internals/data.md.

import { SLOT_COUNT } from '@slotmesh/crc16-slots';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { type Topology, topPrimaryOf } from '@slotmesh/topology';
import { integerOf, isWord, latin1Of, printedOf } from '../../bytes/bytes.ts';
import { slotAt } from '../../data/argument-readers.ts';
import { SYNTAX_ERROR } from '../../data/errors.ts';
import type { CommandHandler } from '../../engine/command-handler.ts';
import type { CommandContext } from '../../engine/context.ts';
import { inCluster } from './cluster-views.ts';

const LIMIT_MAX = SLOT_COUNT;
/** The figures of a reply without METRICS. `command-count` is ours, so it is shown only on request. */
const USUAL: readonly string[] = [
  ...['key-count', 'cpu-usec', 'network-bytes-in', 'network-bytes-out', 'memory-bytes'],
];
const KNOWN: ReadonlySet<string> = new Set([...USUAL, 'command-count']);

/** A figure of each slot. */
type Metric = (slot: number) => number;

export const clusterSlotStatsCommand: CommandHandler = inCluster(
  ({ topology }, context, args, reply) => {
    const hasNames = args.count > 6 && isWord(args, 5, 'METRICS');
    if ((args.count === 5 || hasNames) && isWord(args, 2, 'SLOTSRANGE')) {
      statsOfRange(topology, context, args, reply);
    } else if (args.count >= 4 && isWord(args, 2, 'ORDERBY')) {
      statsInOrder(topology, context, args, reply);
    } else {
      context.subcommandError(printedOf(args, 1, 128));
    }
  },
);

/** The slots of this shard: a replica shows those of its primary. */
function slotsShown(topology: Topology, start = 0, end: number = SLOT_COUNT - 1): number[] {
  const owned = topology.slotsOf(topPrimaryOf(topology, topology.self));
  const slots: number[] = [];
  for (let slot = start; slot <= end; slot++) if (owned.has(slot)) slots.push(slot);
  return slots;
}

/** The figures of some slots by their names, over all databases. Without `cluster-slot-stats-enabled` there is only `key-count`. */
function metricsOf(
  { server }: CommandContext,
  slots: readonly number[],
): ReadonlyMap<string, Metric> {
  const databases = server.databases.filter((database) => database.size > 0);
  const keyCount: Metric = (slot) => databases.reduce((sum, one) => sum + one.countInSlot(slot), 0);
  const metrics = new Map<string, Metric>([['key-count', keyCount]]);
  const { slotStats } = server;
  if (slotStats === null) return metrics;
  let memory: Float64Array[] | null = null;
  return metrics
    .set('command-count', (slot) => slotStats.commandCount(slot))
    .set('cpu-usec', (slot) => Math.round(slotStats.cpuUs(slot)))
    .set('network-bytes-in', (slot) => slotStats.bytesIn(slot))
    .set('network-bytes-out', (slot) => slotStats.bytesOut(slot))
    .set('memory-bytes', (slot) => {
      memory ??= databases.map((database) => database.memoryBySlot(slots));
      return memory.reduce((sum, bytes) => sum + bytes[slot], 0);
    });
}

function statsOfRange(
  topology: Topology,
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const start = slotAt(args, 3);
  const end = slotAt(args, 4);
  if (start < 0 || end < 0) {
    context.error('ERR Invalid or out of range slot');
  } else if (start > end) {
    context.error(`ERR Start slot number ${start} is greater than end slot number ${end}`);
  } else {
    const names = args.count === 5 ? USUAL : readNames(context, args);
    if (names === null) return;
    const slots = slotsShown(topology, start, end);
    writeStats(context, reply, slots, names);
  }
}

/** Reads the names behind METRICS. If one is unknown, answers with an error and returns null. */
function readNames(context: CommandContext, args: Arguments): readonly string[] | null {
  const names = new Set<string>();
  for (let i = 6; i < args.count; i++) {
    const name = latin1Of(args, i).toLowerCase();
    if (!KNOWN.has(name)) {
      context.error(`ERR Unrecognized metric. METRICS takes ${[...KNOWN].join(', ')}.`);
      return null;
    }
    names.add(name);
  }
  return [...names];
}

function statsInOrder(
  topology: Topology,
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const slots = slotsShown(topology);
  const metric = metricsOf(context, slots).get(latin1Of(args, 3).toLowerCase());
  if (metric === undefined) {
    context.error('ERR Unrecognized sort metric for ORDERBY.');
    return;
  }
  const order = readOrder(context, args);
  if (order === null) return;
  const sign = order.ascending ? 1 : -1;
  slots.sort((a, b) => sign * (metric(a) - metric(b)) || a - b);
  writeStats(context, reply, slots.slice(0, order.limit), USUAL);
}

/** Reads `[LIMIT n] [ASC | DESC]` behind the metric. If anything else is there, answers with an error and returns null. */
function readOrder(
  context: CommandContext,
  args: Arguments,
): { readonly limit: number; readonly ascending: boolean } | null {
  let limit: number | null = null;
  let ascending: boolean | null = null;
  for (let i = 4; i < args.count; i++) {
    let isRepeated: boolean;
    if (isWord(args, i, 'LIMIT') && i + 1 < args.count) {
      const value = integerOf(args, ++i);
      if (value === null || value < 1 || value > LIMIT_MAX) {
        context.error('ERR Limit has to lie in between 1 and 16384 (maximum number of slots).');
        return null;
      }
      isRepeated = limit !== null;
      limit = Number(value);
    } else if (isWord(args, i, 'ASC') || isWord(args, i, 'DESC')) {
      isRepeated = ascending !== null;
      ascending = isWord(args, i, 'ASC');
    } else {
      context.error(SYNTAX_ERROR);
      return null;
    }
    if (isRepeated) {
      context.error('ERR Multiple filters of the same type are disallowed.');
      return null;
    }
  }
  return { limit: limit ?? LIMIT_MAX, ascending: ascending ?? false };
}

/** A figure that is turned off is left out. */
function writeStats(
  context: CommandContext,
  reply: ReplyWriter,
  slots: readonly number[],
  names: readonly string[],
): void {
  const metrics = [...metricsOf(context, slots)].filter(([name]) => names.includes(name));
  reply.array(slots.length);
  for (const slot of slots) {
    reply.array(2);
    reply.integer(slot);
    reply.map(metrics.length);
    for (const [name, metric] of metrics) {
      reply.text(name);
      reply.integer(metric(slot));
    }
  }
}

// CLUSTERSCAN, as in Valkey 9.1: one scan over all nodes. A cursor is `owner-{tag}-position`. Clients route it like a key, by the
// hash tag of its slot. A position is valid only in the process that made it, so after a failover or a move the slot starts again.
//
// Keys of an open slot move from the source to the target. So the source is scanned first and the target afterwards, and no key is
// missed. The cursors of the second part begin with AT_TARGET, and the source answers them with ASK.

import { keySlotOfRange, SLOT_COUNT } from '@slotmesh/crc16-slots';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { NO_NODE, type Topology } from '@slotmesh/topology';
import { latin1Of } from '../../bytes/bytes.ts';
import { CLUSTER_DISABLED } from '../../data/errors.ts';
import { CollectedReplies } from '../../data/results/collected-replies.ts';
import { type ScanOptions, scanOptions, writeScan } from '../../data/scan-options.ts';
import type { CommandContext } from '../../engine/context.ts';
import { redirectionText } from '../../engine/routing.ts';
import { slotOfPattern } from '../../generic/keys/pattern-slot.ts';
import { collectMatches } from '../../generic/keys/scan.ts';
import { tagOfSlot } from './slot-tags.ts';

const END = '0';
const AT_TARGET = 't';
const CURSOR = /^([^-]*)-[^-]*-(\d{1,20})$/;
const OWNER_LENGTH = 8;

interface Place {
  readonly slot: number;
  readonly position: bigint;
}

export function clusterscanCommand(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const { cluster } = context.server.ports;
  if (cluster === null) {
    context.error(CLUSTER_DISABLED);
    return;
  }
  const options = scanOptions(context, args, 2, context.server.types.names);
  if (options === null) return;
  const matchSlot = slotOfPattern(args, options.patternAt);
  const onlySlot = options.slot >= 0 ? options.slot : matchSlot;
  const isHopeless = matchSlot >= 0 && matchSlot !== onlySlot;
  const cursor = latin1Of(args, 1);
  if (cursor === END) {
    writeScan(reply, isHopeless ? END : cursorOf(Math.max(onlySlot, 0)));
    return;
  }
  const [, owner, position] = CURSOR.exec(cursor) ?? [];
  if (position === undefined || BigInt(position) >= 2n ** 64n) {
    context.error('ERR Invalid cursor');
    return;
  }
  const slot = keySlotOfRange(args.buffer, args.starts[1], args.ends[1]);
  if (options.slot >= 0 && slot !== options.slot) {
    context.error('ERR Cursor slot mismatch with SLOT argument');
    return;
  }
  if (matchSlot >= 0 && slot !== matchSlot) {
    writeScan(reply, isHopeless || matchSlot < slot ? END : cursorOf(matchSlot));
    return;
  }
  const { topology } = cluster;
  const target = topology.migratingSlots.get(slot);
  if (target !== undefined && owner.startsWith(AT_TARGET)) {
    context.error(redirectionText({ kind: 'ask', slot, node: target }, cluster, context.session));
    return;
  }
  const run = (cluster.runId ?? topology.idOf(topology.self)).slice(0, OWNER_LENGTH);
  const self = isServed(topology, slot) ? run : AT_TARGET + run;
  const start = { slot, position: owner.endsWith(run) ? BigInt(position) : 0n };
  const keys = new CollectedReplies(reply);
  const lastSlot = onlySlot >= 0 ? onlySlot : SLOT_COUNT - 1;
  const end = scanSlots(context, topology, options, start, lastSlot, keys);
  let next = end.slot === lastSlot ? END : cursorOf(end.slot + 1);
  if (end.position !== 0n) next = cursorOf(end.slot, self, end.position);
  else if (topology.migratingSlots.has(end.slot)) next = cursorOf(end.slot, AT_TARGET);
  writeScan(reply, next, keys);
}

/** Scans adjacent slots until COUNT keys were visited. Returns where it stopped; position 0 is the end of that slot. */
function scanSlots(
  { database, nowMs }: CommandContext,
  topology: Topology,
  options: ScanOptions,
  start: Place,
  lastSlot: number,
  keys: CollectedReplies,
): Place {
  const collect = collectMatches(options, keys);
  let left = options.count;
  for (let { slot, position } = start; ; slot++) {
    const count = database.countInSlot(slot);
    position = count === 0 ? 0n : database.scan(position, left, slot, nowMs, collect);
    left -= count;
    const isLast = slot === lastSlot || position !== 0n || topology.migratingSlots.has(slot);
    if (isLast || !isServed(topology, slot + 1)) return { slot, position };
    if (left <= 0 && database.countInSlot(slot + 1) > 0) return { slot, position };
  }
}

/** Whether this node's shard owns the slot. */
function isServed(topology: Topology, slot: number): boolean {
  const owner = topology.ownerOf(slot);
  const { self } = topology;
  return owner !== NO_NODE && (owner === self || owner === topology.primaryOf(self));
}

function cursorOf(slot: number, owner = '0', position = 0n): string {
  return `${owner}-{${tagOfSlot(slot)}}-${position}`;
}

// Atomic migrations of slots, with the commands and replies of Valkey 9. Theirs are MIGRATESLOTS, GETSLOTMIGRATIONS and
// CANCELSLOTMIGRATIONS. Ours alone are PAUSESLOTMIGRATIONS and RESUMESLOTMIGRATIONS, and some fields of the replies.

import { type SlotRange, SlotSet } from '@slotmesh/crc16-slots';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { NO_NODE } from '@slotmesh/topology';
import { integerOf, isWord, printedOf } from '../../bytes/bytes.ts';
import { slotAt } from '../../data/argument-readers.ts';
import { SYNTAX_ERROR } from '../../data/errors.ts';
import type { CommandHandler } from '../../engine/command-handler.ts';
import type { CommandContext } from '../../engine/context.ts';
import type { ClusterPort } from '../../ports/cluster-port.ts';
import { STAYS_ONE_SHARD } from '../../ports/single-shard-port.ts';
import type {
  SlotExportPort,
  SlotExportStep,
  SlotMigrationFacts,
} from '../../ports/slot-export-port.ts';
import { inCluster } from './cluster-views.ts';

const NONE = 'ERR No migrations ongoing';
const NO_CONNECTIONS = 'ERR This server opens no connections to other servers';
const ID_LENGTH = 40;

/** A refusal, as the text of the error without its code. */
export class SlotArgumentError extends Error {
  override readonly name = 'SlotArgumentError';
}

/** Reads pairs of slots from argument `first` on. Gives the slots, and the first argument that is no number. */
export function slotRangesAt(args: Arguments, first: number): { slots: SlotSet; next: number } {
  let slots = SlotSet.EMPTY;
  const earlier: SlotRange[] = [];
  let next = first;
  for (; next < args.count && integerOf(args, next) !== null; next += 2) {
    const start = slotAt(args, next);
    if (start >= 0 && next + 1 >= args.count) {
      throw new SlotArgumentError('No end slot for final slot range');
    }
    const end = start < 0 ? -1 : slotAt(args, next + 1);
    if (end < 0) throw new SlotArgumentError('Invalid or out of range slot');
    if (start > end) {
      throw new SlotArgumentError(
        `Start slot number ${start} is greater than end slot number ${end}.`,
      );
    }
    const range = SlotSet.fromRanges([{ start, end }]);
    if (range.intersects(slots)) {
      const other = earlier.find((one) => one.start <= end && start <= one.end)!;
      throw new SlotArgumentError(
        `Slot range ${start}-${end} overlaps with previous range ${other.start}-${other.end}.`,
      );
    }
    earlier.push({ start, end });
    slots = slots.union(range);
  }
  if (slots.count === 0) throw new SlotArgumentError('No slot ranges specified');
  return { slots, next };
}

/** Runs `act`, and answers with the refusal that it throws. */
export function answeringRefusals(context: CommandContext, act: () => void): void {
  try {
    act();
  } catch (error) {
    if (!(error instanceof SlotArgumentError)) throw error;
    context.error(error.message === SYNTAX_ERROR ? SYNTAX_ERROR : `ERR ${error.message}`);
  }
}

/** Why slots cannot migrate to or from this node at all; null = they can. */
export function refusalOfMigrations(
  { topology, singleShard }: ClusterPort,
  { server }: CommandContext,
): string | null {
  if (server.importState.isActive) return DURING_IMPORT;
  if (topology.isReplica(topology.self)) {
    return 'Slot migration can only be used on primary nodes.';
  }
  if (singleShard?.isOn) return STAYS_ONE_SHARD;
  if (topology.importingSlots.size > 0) return 'Slots are being manually imported';
  return topology.migratingSlots.size > 0 ? 'Slots are being manually migrated' : null;
}

export const DURING_IMPORT = 'Slots cannot move before the cut-over of the import';

interface Move {
  readonly slots: SlotSet;
  readonly targetId: string;
}

export const clusterMigrateslotsCommand: CommandHandler = inCluster(
  (cluster, context, args, reply) => {
    const { exports } = context.server.ports;
    if (exports == null) {
      context.error(NO_CONNECTIONS);
      return;
    }
    answeringRefusals(context, () => {
      const refusal =
        cluster.automation?.refusal(context.session) ?? refusalOfMigrations(cluster, context);
      if (refusal !== null) throw new SlotArgumentError(refusal);
      // All or nothing.
      for (const { slots, targetId } of movesOf(cluster, exports, args)) {
        exports.start(slots, targetId);
      }
      reply.simple('OK');
    });
  },
);

function movesOf(cluster: ClusterPort, exports: SlotExportPort, args: Arguments): Move[] {
  const moves: Move[] = [];
  for (let i = 2; i < args.count; ) {
    // valkey-cli 9.1 sends the word with the zero byte that ends it in C.
    if (printedOf(args, i).toUpperCase() !== 'SLOTSRANGE')
      throw new SlotArgumentError(SYNTAX_ERROR);
    const { slots, next } = slotRangesAt(args, i + 1);
    checkSource(cluster, exports, slots);
    if (moves.some((other) => other.slots.intersects(slots))) {
      throw new SlotArgumentError('Slot ranges in migrations overlap');
    }
    if (next + 1 >= args.count || !isWord(args, next, 'NODE')) {
      throw new SlotArgumentError(SYNTAX_ERROR);
    }
    const targetId = targetAt(cluster, args, next + 1);
    const refusal = cluster.durable?.moves.exportRefusal(slots, targetId) ?? null;
    if (refusal !== null) throw new SlotArgumentError(refusal);
    moves.push({ slots, targetId });
    i = next + 2;
  }
  return moves;
}

function checkSource({ topology }: ClusterPort, exports: SlotExportPort, slots: SlotSet): void {
  const owners = new Set<number>();
  for (const slot of slots) {
    if (topology.ownerOf(slot) === NO_NODE) {
      throw new SlotArgumentError(`Slot ${slot} has no node served.`);
    }
    owners.add(topology.ownerOf(slot));
  }
  if (owners.size > 1) throw new SlotArgumentError('Requested slots span multiple shards');
  if (!owners.has(topology.self)) {
    throw new SlotArgumentError('Slots are not served by this node.');
  }
  const [busy] = slots.intersection(exports.slots);
  if (busy !== undefined) throw new SlotArgumentError(`I am already migrating slot ${busy}.`);
}

function targetAt({ topology }: ClusterPort, args: Arguments, i: number): string {
  const id = printedOf(args, i);
  if (id.length !== ID_LENGTH) throw new SlotArgumentError(`Invalid node name: ${id}`);
  const target = topology.find(id);
  if (target === NO_NODE) throw new SlotArgumentError(`Unknown node name: ${id}`);
  if (target === topology.self) throw new SlotArgumentError('Target node can not be this node.');
  if (topology.isReplica(target)) throw new SlotArgumentError('Target node is not a primary.');
  return id;
}

/** A command on all migrations from this node that are under way. */
function onExports(act: (exports: SlotExportPort) => void): CommandHandler {
  return inCluster((_cluster, context, _args, reply) => {
    const { exports } = context.server.ports;
    if (exports == null || exports.slots.count === 0) {
      context.error(NONE);
      return;
    }
    act(exports);
    reply.simple('OK');
  });
}

export const clusterCancelslotmigrationsCommand: CommandHandler = onExports((exports) =>
  exports.cancel(),
);
export const clusterPauseslotmigrationsCommand: CommandHandler = onExports((exports) =>
  exports.pause(true),
);
export const clusterResumeslotmigrationsCommand: CommandHandler = onExports((exports) =>
  exports.pause(false),
);

const DEBUG_STEPS: ReadonlyMap<string, SlotExportStep> = new Map([
  ['PREVENT-PAUSE', 'pause'],
  ['PREVENT-FAILOVER', 'failover'],
]);

/** DEBUG SLOTMIGRATION, with the names of Valkey. Both switches act on migrations from this node. */
export function debugSlotMigration(
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  const step = DEBUG_STEPS.get(printedOf(args, 2).toUpperCase());
  if (step === undefined) {
    context.subcommandError(printedOf(args, 1));
    return;
  }
  context.server.ports.exports?.stopBefore?.(step, (integerOf(args, 3) ?? 0) !== 0);
  reply.simple('OK');
}

export const clusterGetslotmigrationsCommand: CommandHandler = inCluster(
  (_cluster, { server, nowMs }, _args, reply) => {
    const all = [...(server.ports.exports?.list() ?? []), ...server.moves.slotImports.list()];
    all.sort((a, b) => b.createdAtMs - a.createdAtMs);
    reply.array(all.length);
    for (const facts of all) {
      const fields = fieldsOf(facts, nowMs);
      reply.map(fields.length);
      for (const [name, value] of fields) {
        reply.text(name);
        if (typeof value === 'number') reply.integer(value);
        else reply.text(value);
      }
    }
  },
);

function fieldsOf(facts: SlotMigrationFacts, nowMs: number): [string, string | number][] {
  const seconds = (ms: number): number => Math.floor(ms / 1000);
  const ranges = facts.slots.ranges().map(({ start, end }) => `${start}-${end}`);
  const { keysDone, keysLeft, createdAtMs } = facts;
  const leftMs = keysDone === 0 ? 0 : ((nowMs - createdAtMs) * keysLeft) / keysDone;
  const nodes: [string, string][] = [
    ['target_node', facts.targetId],
    ['source_node', facts.sourceId],
  ];
  return [
    ['name', facts.name],
    ['operation', facts.operation],
    ['slot_ranges', ranges.join(' ')],
    ...(facts.sourceId === '' ? [] : nodes),
    ['create_time', seconds(createdAtMs)],
    ['last_update_time', seconds(facts.updatedAtMs)],
    ['last_ack_time', seconds(facts.heardAtMs)],
    ['state', facts.state],
    ['message', facts.message],
    // There is no fork.
    ['cow_size', 0],
    ['remaining_repl_size', facts.changesBytes],
    ['keys_done', keysDone],
    ['keys_left', keysLeft],
    ['bytes_done', facts.bytesDone],
    ['bytes_per_second', Math.round(facts.bytesPerSecond)],
    ['seconds_left', Math.ceil(leftMs / 1000)],
    ['write_pause_ms', Math.round(facts.writePauseMs)],
  ];
}

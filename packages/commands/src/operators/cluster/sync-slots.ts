// CLUSTER SYNCSLOTS: what the source of an atomic migration sends to the target. The source's side, and the order of the commands, are
// in @slotmesh/slot-migration.

import type { Command } from '@slotmesh/command-table';
import type { SlotSet } from '@slotmesh/crc16-slots';
import { ArenaFullError } from '@slotmesh/keyspace';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { KeyBatchError } from '@slotmesh/slot-migration';
import { NO_NODE } from '@slotmesh/topology';
import { integerOf, isWord, latin1, printedOf } from '../../bytes/bytes.ts';
import { NOT_AN_INTEGER, OUT_OF_MEMORY, SYNTAX_ERROR } from '../../data/errors.ts';
import { requireRoom } from '../../engine/capacity.ts';
import type { CommandHandler } from '../../engine/command-handler.ts';
import type { CommandContext } from '../../engine/context.ts';
import { refuseAsNode } from '../../engine/node-commands.ts';
import type { KeyPlace } from '../../migration/batch-loader.ts';
import { type SlotImport, SOURCE_LEFT } from '../../migration/slot-imports.ts';
import type { ClusterPort } from '../../ports/cluster-port.ts';
import type { DurableMovePort } from '../../ports/durable-port.ts';
import { WaitForReplicas } from '../../services/blocking/waits.ts';
import { order } from './cluster.ts';
import { inCluster } from './cluster-views.ts';
import { followSyncSlots } from './follow-sync-slots.ts';
import {
  answeringRefusals,
  refusalOfMigrations,
  SlotArgumentError,
  slotRangesAt,
} from './slot-migrations.ts';

const NO_MIGRATION = 'ERR This connection has begun no slot migration, or the migration is over';
/** The source looks for these words. */
const IMPORT_ENDED = 'The import has ended';
const REPLICAS_LAG = 'NOREPLICAS The replicas of the target do not have all keys yet';
const MODE_ENDED =
  'ERR The target has ended durable writes during the migration. A slow disk can cause that';
/** The source looks for the first words, and asks again. */
const STILL_DELETING = 'BUSY The target is deleting old keys of the slots';
const NOT_STORED = 'The target could not store a key';
const TOO_LATE = 'ERR The time to take the slots is over';
const NO_MAJORITY = 'CLUSTERDOWN The target has not heard from a majority of the primaries lately';
/** Valkey names no format. It would send commands that expect no reply. */
const OTHER_FORMAT =
  'The target takes atomic migrations only from slotmesh nodes. Move the slots with CLUSTER SETSLOT and MIGRATE';
const REPLICAS_MS_MAX = 2000;
/** Positions in a batch have 31 bits. */
const BATCH_BYTES_MAX = 2 ** 31 - 1;
/** What an error begins with. */
const MINUS = 0x2d;

/** Ends a refusal that also says that this node does not have the slots, and will not take them. The source looks for these words. */
const NOT_TAKEN = '; the slots are not taken';

/** A step of a migration that this connection has begun. */
interface Step {
  /** The number of arguments, with CLUSTER and SYNCSLOTS. */
  readonly count: number;
  readonly run: (call: StepCall) => void;
}

interface StepCall {
  readonly cluster: ClusterPort;
  readonly context: CommandContext;
  readonly args: Arguments;
  readonly reply: ReplyWriter;
  readonly migration: SlotImport;
}

const STEPS: ReadonlyMap<string, Step> = new Map([
  ['KEYS', { count: 5, run: keys }],
  ['PART', { count: 6, run: keys }],
  // Asks whether this node knows PART.
  ['PARTS', { count: 3, run: acknowledge }],
  ['ACK', { count: 3, run: acknowledge }],
  ['SNAPSHOT-EOF', { count: 3, run: copied }],
  ['PREPARE', { count: 4, run: prepare }],
  ['TAKE', { count: 4, run: take }],
  ['CANCEL', { count: 3, run: cancel }],
]);

export const clusterSyncslotsCommand: CommandHandler = (context, args, reply) => {
  if (context.session.isPrimaryLink)
    answeringRefusals(context, () => followSyncSlots(context, args));
  else if (!refuseAsNode(context)) fromSource(context, args, reply);
};

const fromSource: CommandHandler = inCluster((cluster, context, args, reply) => {
  // As CLUSTER MYID, which the user of a source need not have.
  if (args.count === 3 && isWord(args, 2, 'MYID')) {
    reply.simple(cluster.topology.idOf(cluster.topology.self));
    return;
  }
  if (isWord(args, 2, 'ESTABLISH')) {
    answeringRefusals(context, () => establish(cluster, context, args, reply));
    return;
  }
  const { slotImports } = context.server.moves;
  // This node may have become a replica a moment ago.
  slotImports.endImpossible();
  const migration = slotImports.of(context.session);
  const step = STEPS.get(printedOf(args, 2).toUpperCase());
  const failure = slotImports.failureOf(context.session);
  if (migration === null)
    context.error(failure === null ? NO_MIGRATION : `ERR ${IMPORT_ENDED}: ${failure}`);
  else if (step?.count !== args.count) context.error(SYNTAX_ERROR);
  else step.run({ cluster, context, args, reply, migration });
});

function establish(
  cluster: ClusterPort,
  context: CommandContext,
  args: Arguments,
  reply: ReplyWriter,
): void {
  let sourceId = '';
  let name = '';
  let format = '';
  let databaseCount = 1;
  let isDurable = false;
  let slots: SlotSet | null = null;
  for (let i = 3; i < args.count; ) {
    if (isWord(args, i, 'SLOTSRANGE')) {
      const ranges = slotRangesAt(args, i + 1);
      slots = ranges.slots;
      i = ranges.next;
      continue;
    }
    if (i + 1 === args.count) throw new SlotArgumentError(SYNTAX_ERROR);
    const value = printedOf(args, i + 1);
    if (isWord(args, i, 'SOURCE')) sourceId = value;
    else if (isWord(args, i, 'NAME')) name = value;
    else if (isWord(args, i, 'FORMAT')) format = value;
    else if (isWord(args, i, 'DURABLE')) isDurable = isWord(args, i + 1, 'YES');
    else if (isWord(args, i, 'DATABASES') && /^\d+$/.test(value)) databaseCount = Number(value);
    else throw new SlotArgumentError(SYNTAX_ERROR);
    i += 2;
  }
  const { topology } = cluster;
  const { databases } = context.server;
  const { slotImports, importLog } = context.server.moves;
  const refusal = refusalOfMigrations(cluster, context);
  if (refusal !== null && topology.isReplica(topology.self)) throw new SlotArgumentError(refusal);
  if (slots === null || name === '') throw new SlotArgumentError(SYNTAX_ERROR);
  if (format !== 'KEYS') throw new SlotArgumentError(OTHER_FORMAT);
  if (topology.slotsOf(topology.self).includes(slots)) {
    reply.simple('TAKEN');
    return;
  }
  // A source that has sent TAKE holds its clients back until it knows the outcome. A slot that was opened since must not delay that.
  if (refusal !== null && !slotImports.isRunning(name)) {
    throw new SlotArgumentError(`${refusal}${NOT_TAKEN}`);
  }
  const ended = importLog.find(name);
  if (ended?.state === 'failed') {
    throw new SlotArgumentError(`${IMPORT_ENDED}: ${ended.message}${NOT_TAKEN}`);
  }
  if (databaseCount > databases.length) {
    throw new SlotArgumentError(
      `The slots have keys in database ${databaseCount - 1}, and the target has cluster-databases ${databases.length}`,
    );
  }
  const source = topology.find(sourceId);
  if (source === NO_NODE) {
    throw new SlotArgumentError('Target node does not know the source node');
  }
  if (!topology.slotsOf(source).includes(slots)) {
    throw new SlotArgumentError('Target node does not agree about current slot ownership');
  }
  if (
    !slotImports.isRunning(name) &&
    (slotImports.isDeleting(slots) || context.server.moves.givesUpLeftovers(slots))
  ) {
    context.error(STILL_DELETING);
    return;
  }
  const request = { name, sourceId, slots };
  const error = slotImports.isRunning(name)
    ? null
    : context.ordering(() => cluster.durable?.moves.admit(request.slots, isDurable) ?? null);
  if (error !== null) context.error(error.startsWith('ERR') ? `${error}${NOT_TAKEN}` : error);
  else reply.simple(slotImports.begin(context.session, request, cluster));
}

/** `KEYS number batch`, or `PART number length part` for a batch of that length. */
function keys({ context, args, reply, migration }: StepCall): void {
  const { server, nowMs } = context;
  if (server.dataset.limitsMemory && !server.keyspace.ensureRoom(nowMs)) {
    server.moves.slotImports.end(migration, 'failed', 'Ran out of memory (OOM) during slot import');
    context.error(OUT_OF_MEMORY);
    return;
  }
  requireRoom(context, args, false);
  const number = integerOf(args, 3);
  const last = args.count - 1;
  const wholeBytes = last === 4 ? undefined : Number(integerOf(args, 4) ?? -1);
  if (number === null || (wholeBytes ?? 0) < 0 || (wholeBytes ?? 0) > BATCH_BYTES_MAX) {
    context.error(NOT_AN_INTEGER);
    return;
  }
  if (wholeBytes !== undefined && server.keyspace.hasRoom?.(wholeBytes, false) === false) {
    throw new ArenaFullError();
  }
  try {
    const batch = {
      number: Number(number),
      bytes: args.buffer,
      start: args.starts[last],
      end: args.ends[last],
      wholeBytes,
    };
    server.moves.slotImports.receive(migration, batch, (...call) => repeat(context, ...call));
    reply.simple('OK');
  } catch (thrown) {
    // The rest of the batch is missing. If the source sent it again, it would count as received.
    const isOfBatch = thrown instanceof KeyBatchError;
    server.moves.slotImports.end(migration, 'failed', isOfBatch ? thrown.message : NOT_STORED);
    if (!isOfBatch) throw thrown;
    context.error(`ERR ${thrown.message}`);
  }
}

/** Runs a command of the source: see {@link RepeatCommand}. Silently, because its keys are hidden. */
function repeat(
  context: CommandContext,
  command: Command,
  args: Arguments,
  { database, slot }: KeyPlace,
): string | null {
  const { server, session } = context;
  const { reply } = session;
  const { length } = reply;
  const selected = session.database;
  session.database = database;
  try {
    server.keyEvents.silently(() =>
      context.withExpired('keep', () => context.call(session, command, args, slot)),
    );
  } finally {
    session.database = selected;
  }
  const error = reply.read((bytes, start, end) =>
    bytes[start + length] === MINUS ? latin1(bytes, start + length + 1, end - 2) : null,
  );
  reply.truncate(length);
  return error;
}

/** The source is still there, but has nothing to send. */
function acknowledge({ context, reply, migration }: StepCall): void {
  migration.heardAtMs = context.nowMs;
  reply.simple('OK');
}

/** Every key has come once. Changes follow, until the source holds writes back. */
function copied({ context, reply, migration }: StepCall): void {
  advance(context, migration, 'waiting-for-paused');
  reply.simple('OK');
}

function advance({ nowMs }: CommandContext, migration: SlotImport, state: string): void {
  if (state !== migration.state) migration.updatedAtMs = nowMs;
  migration.state = state;
}

function cancel({ context, reply, migration }: StepCall): void {
  context.server.moves.slotImports.end(
    migration,
    'failed',
    `${SOURCE_LEFT}: it has ended the migration`,
  );
  reply.simple('OK');
}

/** Answers when all replicas and the append-only file have the keys. The source says how much time there is then to take the slots. */
function prepare(call: StepCall): void {
  const { cluster, context, args, migration } = call;
  const { server, session, nowMs } = context;
  if (cluster.durable?.moves.isInMode) {
    prepareDurably(cluster.durable.moves, call);
    return;
  }
  const takeoverMs = integerOf(args, 3);
  if (takeoverMs === null) {
    // A source with durable writes names its record in place of a time.
    context.error(printedOf(args, 3).includes('/') ? MODE_ENDED : NOT_AN_INTEGER);
    return;
  }
  advance(context, migration, 'failover-requested');
  const { replication, waiting, ports } = server;
  const count = replication?.replicasAt(0) ?? 0;
  const wait = new WaitForReplicas(replication, {
    ...{ offset: replication?.offset ?? 0, count, deadlineMs: nowMs + REPLICAS_MS_MAX },
    answer: (reply, reached) => {
      if (reached < count) {
        reply.error(REPLICAS_LAG);
        return;
      }
      migration.takeUntilMs = ports.clock.monotonicUs() / 1000 + Number(takeoverMs);
      server.filePositions?.awaitSync(session);
      reply.simple('READY');
    },
  });
  if (wait.isOver) {
    wait.giveUp(session.reply);
    return;
  }
  waiting.block(session, wait);
  replication?.requestAcks();
}

/** The answer waits for the members of the shard, like a reply about data. The records of the two shards do the rest. */
function prepareDurably(
  moves: DurableMovePort,
  { context, args, reply, migration }: StepCall,
): void {
  const { session, server } = context;
  const error = context.ordering(() => moves.prepare(migration, printedOf(args, 3)));
  if (error !== null) {
    context.error(error);
    return;
  }
  advance(context, migration, 'failover-requested');
  session.awaitedOffset = (server.replication?.offset ?? 0) + 1;
  server.replication?.requestAcks();
  reply.simple('READY');
}

/** The source says which config epoch it has, and will keep until this is over. */
function take({ cluster, context, args, reply, migration }: StepCall): void {
  const { server } = context;
  const { takeUntilMs, slots, sourceId } = migration;
  const sourceEpoch = integerOf(args, 3);
  if (sourceEpoch === null) {
    context.error(NOT_AN_INTEGER);
    return;
  }
  if (server.ports.clock.monotonicUs() / 1000 > takeUntilMs) {
    context.error(TOO_LATE);
    return;
  }
  // A node that was replaced, and does not know it yet, would win its former slots back with the new config epoch.
  if (!cluster.isPrimaryFor(0)) {
    context.error(NO_MAJORITY);
    return;
  }
  order(cluster, context, reply, {
    kind: 'takeSlots',
    slots,
    sourceId,
    sourceEpoch: Number(sourceEpoch),
  });
  if (!context.failed) server.moves.slotImports.end(migration, 'success', '');
}

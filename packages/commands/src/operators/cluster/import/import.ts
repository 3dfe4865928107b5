// CLUSTER IMPORT, by which `slotmesh import` passes the snapshots and streams of a source to a primary: docs/internals/import.md.
//
// The changes of one call and the new record are one transaction for replicas and for the append-only file. A call names the place where
// its bytes belong, and is refused anywhere else. So no command of the source runs twice, or is skipped.

import { SLOT_COUNT, SlotSet } from '@slotmesh/crc16-slots';
import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import {
  formatImportRecord,
  hasReached,
  IMPORT_EXTENSION,
  type ImportPosition,
  type ImportRecord,
  parseImportRecord,
  rewindOf,
} from '@slotmesh/slot-migration/internal';
import { copyOf, integerOf, isWord, latin1Of, printedOf } from '../../../bytes/bytes.ts';
import { CommandBuffer } from '../../../bytes/command-buffer.ts';
import { DATABASE_FULL, OUT_OF_MEMORY, SYNTAX_ERROR } from '../../../data/errors.ts';
import type { CommandHandler } from '../../../engine/command-handler.ts';
import type { CommandContext } from '../../../engine/context.ts';
import { importRecordNote } from '../../../services/import-state.ts';
import { ANY_DATABASE } from '../../../services/propagation/change-feed.ts';
import { innerSession } from '../../../sessions/inner-session.ts';
import { inCluster } from '../cluster-views.ts';
import { failure, ImportRefusal, wrongPosition } from './errors.ts';
import { SnapshotImport } from './snapshot-import.ts';
import { NamedKeys, StreamImport } from './stream-import.ts';

const NOT_SERVING = 'CLUSTERDOWN This node does not serve slots now';
const REWINDING =
  "a rewind is under way: finish it with 'rewind --continue', or undo it with 'rewind --abort'";
/** Even a source with every slot in a range of its own has a shorter record. */
const RECORD_BYTES_MAX = 1 << 20;

interface Call {
  readonly context: CommandContext;
  readonly args: Arguments;
  readonly reply: ReplyWriter;
  /** The slots of this node. */
  readonly slots: SlotSet;
}

/** With the number of arguments, including CLUSTER and IMPORT. */
const STEPS: ReadonlyMap<string, readonly [count: number, run: (call: Call) => void]> = new Map([
  ['BEGIN', [4, begin]],
  ['SNAPSHOT', [7, snapshot]],
  ['LOADED', [7, loaded]],
  ['STREAM', [9, stream]],
  ['REPAIR', [8, repair]],
  ['STATE', [5, changeState]],
  ['FINISH', [5, finish]],
  ['ABORT', [3, abort]],
] as const);

/** What a primary sends to its replicas and its append-only file. */
const PROPAGATED_STEPS: typeof STEPS = new Map([
  ['RECORD', [4, takeRecord]],
  ['KEYS', [4, takeKeys]],
] as const);

export const clusterImportCommand: CommandHandler = inCluster((cluster, context, args, reply) => {
  const step = printedOf(args, 2).toUpperCase();
  const { isPrimaryLink } = context.session;
  const [count, run] = (isPrimaryLink ? PROPAGATED_STEPS : STEPS).get(step) ?? [];
  const slots = cluster.topology.slotsOf(cluster.topology.self);
  try {
    if (run === undefined || count !== args.count) throw new ImportRefusal(SYNTAX_ERROR);
    if (!isPrimaryLink) {
      const isServing = slots.count > 0 && cluster.serves(slots.first, true);
      if (!isServing || context.server.availability.isReplica) throw new ImportRefusal(NOT_SERVING);
    }
    if (run !== finish && run !== abort) requireReplicas(context);
    run({ context, args, reply, slots });
  } catch (error) {
    if (!(error instanceof ImportRefusal)) throw error;
    context.error(error.message);
  }
});

/** `BEGIN record`. It replaces an unfinished import, with its keys. A rewind begins in the state `fenced`, which deletes nothing. */
function begin({ context, args, reply, slots }: Call): void {
  const { importState, databases, waiting, moves, ports } = context.server;
  const isShort = args.ends[3] - args.starts[3] <= RECORD_BYTES_MAX;
  const record = isShort ? parseImportRecord(latin1Of(args, 3)) : null;
  const isFence = record?.state === 'fenced' && rewindOf(record) !== null;
  if (record === null || (record.state !== 'copying' && !isFence))
    throw new ImportRefusal(SYNTAX_ERROR);
  const running = importState.isActive ? importState.record : null;
  if (running?.id !== record.id && rewindOf(running) !== null) throw failure(REWINDING);
  // A late copy of a command must not fence or empty a shard whose rewind has gone on.
  const isLate = importState.record?.id === record.id && (isFence || running === null);
  if (isLate && rewindOf(record) !== null) throw wrongPosition('this rewind has gone on');
  if (rewindOf(record) !== null && running?.id !== (isFence ? undefined : record.id)) {
    throw failure(isFence ? 'an import is under way' : 'this shard is not fenced');
  }
  if (!record.slots.equals(slots)) throw failure('the slots of this shard have changed');
  const { migratingSlots, importingSlots } = ports.cluster!.topology;
  const exported = ports.exports?.slots.count ?? 0;
  if (migratingSlots.size + importingSlots.size + exported > 0 || !moves.slotImports.isEmpty) {
    throw failure('slots of this shard are moving');
  }
  if (importState.isActive) deleteAll(context);
  else if (!isFence && databases.some(({ size }) => size > 0)) throw failure('this shard has keys');
  // A blocked client would pop the elements that arrive.
  waiting.roleChanged(null);
  store(context, record);
  reply.simple('OK');
}

/** `SNAPSHOT id part start bytes`. The piece that starts at 0 deletes the keys of the part. */
function snapshot(call: Call): void {
  const { context, args, reply, slots } = call;
  const { importState, moves } = context.server;
  const { record, part } = partOf(call);
  const start = countAt(args, 5);
  if (start === 0) {
    const wanted = record.parts[part].slots;
    importState.closeTransfer(part);
    if (wanted.count === SLOT_COUNT) deleteAll(context);
    else for (const slot of wanted.intersection(slots)) moves.leavingSlots.deleteSlot(slot);
    setPosition(context, part, null);
    const own = wanted.intersection(slots);
    importState.transfers.set(part, new SnapshotImport(context.server, own, { propagates: true }));
  }
  const transfer = importState.transfers.get(part);
  if (!(transfer instanceof SnapshotImport) || transfer.receivedBytes !== start) {
    throw wrongPosition('this node lacks the beginning of the snapshot');
  }
  const chunk = args.buffer.subarray(args.starts[6], args.ends[6]);
  requireMemory(context, chunk.length);
  changing(context, part, () => transfer.push(chunk));
  reply.simple('OK');
}

/** `LOADED id part history offset`: the snapshot is complete, and shows this place of the stream. */
function loaded(call: Call): void {
  const { context, args, reply } = call;
  const { importState } = context.server;
  const { part } = partOf(call);
  const place = { history: printedOf(args, 5), offset: countAt(args, 6) };
  const transfer = importState.transfers.get(part);
  if (!(transfer instanceof SnapshotImport)) throw wrongPosition('this node lacks the snapshot');
  importState.closeTransfer(part);
  if (!transfer.isDone) throw failure('the RDB file is incomplete');
  setPosition(context, part, { ...place, database: transfer.streamDatabase });
  reply.simple('OK');
}

/** `STREAM id part history offset QUIET|KEYS bytes`. Replies with the applied offset, and the keys that were named; null for all keys. */
function stream(call: Call): void {
  const { context, args, reply, slots } = call;
  const { importState } = context.server;
  const { record, part } = partOf(call);
  const { position, slots: source } = record.parts[part];
  const offset = countAt(args, 6);
  // A new connection to the source begins at the record, so it drops the unfinished command of the former one.
  if (position?.offset === offset) {
    importState.closeTransfer(part);
    importState.transfers.set(part, new StreamImport(position, { source, own: slots }));
  }
  const transfer = importState.transfers.get(part);
  if (!(transfer instanceof StreamImport) || transfer.receivedOffset !== offset) {
    throw wrongPosition(`this node does not continue at offset ${offset}`);
  }
  const bytes = copyOf(args, 8);
  requireMemory(context, transfer.pendingBytes + bytes.length);
  const named = isWord(args, 7, 'KEYS') ? new NamedKeys() : null;
  const place = changing(context, part, () => transfer.push(context, bytes, named));
  setPosition(context, part, { history: printedOf(args, 5), ...place });
  reply.array(2);
  reply.integer(place.offset);
  if (named === null || named.isAll) {
    reply.null();
    return;
  }
  reply.array(2 * named.keys.length);
  for (const [database, key] of named.keys) {
    reply.integer(database);
    reply.bulk(key, 0, key.length);
  }
}

/** `REPAIR id part offset number commands`. The commands make keys equal to those that the source had at this offset. */
function repair(call: Call): void {
  const { context, args, reply, slots } = call;
  const { record, part } = partOf(call);
  const { position, slots: source } = record.parts[part];
  const repairs = countAt(args, 6);
  const bytes = copyOf(args, 7);
  if (bytes.length > 0) {
    if (position?.offset !== countAt(args, 5))
      throw wrongPosition('this node is at another offset');
    requireMemory(context, bytes.length);
    // A failure costs no snapshot: these keys differ anyway.
    new StreamImport(position, { source, own: slots }).push(context, bytes, null);
  }
  store(context, { ...record, repairs });
  reply.simple('OK');
}

/** `STATE id COPYING|FENCED` */
function changeState(call: Call): void {
  const state = printedOf(call.args, 4).toLowerCase();
  if (state !== 'copying' && state !== 'fenced') throw new ImportRefusal(SYNTAX_ERROR);
  if (state === 'fenced' && call.context.server.importState.isRewinding) throw failure(REWINDING);
  store(call.context, { ...recordOf(call), state });
  call.reply.simple('OK');
}

/** `FINISH id offsets`: the shard serves clients. Each part must have reached its offset, which the tool has verified, and the record the repair that follows them. It may be repeated. */
function finish(call: Call): void {
  const { context, args, reply } = call;
  const { importState } = context.server;
  const done = importState.record;
  if (done?.state === 'done' && done.id === latin1Of(args, 3)) {
    reply.simple('OK');
    return;
  }
  const record = recordOf(call);
  const offsets = latin1Of(args, 4).split(',').map(Number);
  if (!hasReached(record, offsets))
    throw failure('this shard has lost a part of the data that were verified');
  const parts = record.parts.map(({ slots, position }, i) => ({
    slots,
    position: { ...position!, offset: offsets[i] },
  }));
  importState.closeTransfers();
  store(context, { ...record, state: 'done', parts });
  context.server.filePositions?.awaitSync(context.session);
  reply.simple('OK');
}

/** Deletes an unfinished import, with its keys. Of a rewind it only lifts the fence, and only while the shard has its former data. */
function abort({ context, reply }: Call): void {
  const { isActive, isRewinding, record } = context.server.importState;
  if (isRewinding && record?.state !== 'fenced') throw failure(REWINDING);
  if (isActive) {
    if (!isRewinding) deleteAll(context);
    store(context, null);
  }
  reply.simple('OK');
}

/** `RECORD record` */
function takeRecord({ context, args, reply }: Call): void {
  setRecord(context.server, latin1Of(args, 3));
  context.dirty = true;
  reply.simple('OK');
}

/** `KEYS bytes`: a whole RDB file with keys that the primary has stored. */
function takeKeys({ context, args, reply }: Call): void {
  const load = new SnapshotImport(context.server, SlotSet.ALL, { propagates: false });
  try {
    load.push(args.buffer.subarray(args.starts[3], args.ends[3]));
    if (!load.isDone) throw failure('the RDB file is incomplete');
  } finally {
    load.close();
  }
  context.dirty = true;
  reply.simple('OK');
}

/** Redis and Valkey would skip the propagated steps. So only a replica that has announced them gets this part of the stream. */
function requireReplicas({ server }: CommandContext): void {
  const refusal = server.replication?.admitExtension?.(IMPORT_EXTENSION, true);
  if (refusal) throw new ImportRefusal(refusal);
}

function recordOf({ context, args, slots }: Call): ImportRecord {
  const { record, isActive } = context.server.importState;
  if (record === null || !isActive || record.id !== latin1Of(args, 3)) {
    throw wrongPosition('this import is not under way here');
  }
  if (!record.slots.equals(slots)) throw failure('the slots of this shard have changed');
  return record;
}

function partOf(call: Call): { record: ImportRecord; part: number } {
  const record = recordOf(call);
  const part = countAt(call.args, 4);
  if (part >= record.parts.length) throw new ImportRefusal(SYNTAX_ERROR);
  return { record, part };
}

function countAt(args: Arguments, i: number): number {
  const number = integerOf(args, i);
  if (typeof number !== 'number' || number < 0) throw new ImportRefusal(SYNTAX_ERROR);
  return number;
}

/** Nothing has changed yet, so the same bytes can be sent again. */
function requireMemory({ server, nowMs }: CommandContext, bytes: number): void {
  // The tool has checked that the data of a rewind fit. Its own commands and their backlog take the room of clients, which stay out.
  if (!server.importState.isRewinding && !server.keyspace.ensureRoom(nowMs))
    throw new ImportRefusal(OUT_OF_MEMORY);
  if (server.keyspace.hasRoom?.(bytes, false) === false) throw new ImportRefusal(DATABASE_FULL);
}

/** A change that fails may be half done. The part then needs a new snapshot. */
function changing<T>(context: CommandContext, part: number, change: () => T): T {
  try {
    return change();
  } catch (error) {
    context.server.importState.closeTransfer(part);
    setPosition(context, part, null);
    throw error;
  }
}

function deleteAll(context: CommandContext): void {
  const { importState, names } = context.server;
  const flush = new CommandBuffer().begin('FLUSHALL');
  importState.closeTransfers();
  context.call(innerSession('import', true), names.forStreams.resolve(flush)!, flush);
}

function setPosition(context: CommandContext, part: number, position: ImportPosition | null): void {
  const record = context.server.importState.record!;
  const parts = record.parts.map((one, i) => (i === part ? { ...one, position } : one));
  store(context, { ...record, parts });
}

function store({ server }: CommandContext, record: ImportRecord | null): void {
  const text = record === null ? '' : formatImportRecord(record);
  if (text === server.importState.text) return;
  setRecord(server, text);
  if (server.feed.isActive) server.propagation.add(ANY_DATABASE, importRecordNote(text), false);
}

/** The keys of a snapshot arrive without events. So no transaction may rely on what its client has read before the import. */
function setRecord({ importState, watchedKeys }: CommandContext['server'], text: string): void {
  const wasActive = importState.isActive;
  importState.set(text);
  if (wasActive && !importState.isActive) watchedKeys.touchEvery();
}

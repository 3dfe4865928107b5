// MIGRATE: sends keys to another server and deletes them here. The keys are deleted when the target has confirmed them, so a failure
// at any moment leaves each key here, there, or on both, and never on neither.
//
// Expiry times are sent as points in time (ABSTTL). redis-server sends what is left of them, and the time on the way is added.

import { FoundKeys, findKeys } from '@slotmesh/command-table';
import { keySlot } from '@slotmesh/crc16-slots';
import { NO_EXPIRY } from '@slotmesh/keyspace';
import { TextSet } from '@slotmesh/machine/internal';
import type { Arguments, CommandArgument, ReplyWriter } from '@slotmesh/resp';
import { integerOf, isWord, latin1Bytes, latin1Of } from '../../bytes/bytes.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../data/errors.ts';
import { findForRead } from '../../data/lookup.ts';
import type { DataFormat } from '../../dataset/data-format.ts';
import type { CommandContext } from '../../engine/context.ts';
import type { ServerState } from '../../engine/server-state.ts';
import type {
  KeyTransferOutcome,
  KeyTransferRequest,
  TransferPort,
} from '../../ports/transfer-port.ts';
import { UNTIL_TRANSFERRED } from '../../services/blocking/waits.ts';

const DEFAULT_TIMEOUT_MS = 1000;
const PORT_MAX = 65_535;
const KEY_AND_KEYS =
  'ERR When using MIGRATE KEYS option, the key argument must be set to the empty string';
/** The words of redis-server for a target that cannot be reached. */
const NO_CONNECTION = 'IOERR error or timeout connecting to the client';
/** What a target says of a value that it cannot read. */
const UNKNOWN_FORMAT = 'Bad data format';
/** How a target fails that closes the connection because of its limits. Its own error is often lost then. */
const MAY_BE_LIMIT = /^IOERR .* to target instance|invalid bulk length/;
/** The lowest proto-max-bulk-len and client-query-buffer-limit that a server can have. */
const LIMIT_BYTES_MIN = 1024 * 1024;
const NOT_INSIDE = 'ERR MIGRATE is not possible inside a transaction or a script';
const BECAME_REPLICA =
  'UNBLOCKED The node became a replica during MIGRATE: keys may be on both servers';

/** The commands for the target, with values in a format. */
type RestoreCommandIn = (format: DataFormat) => KeyTransferRequest['restoreCommand'];

interface MigrateOptions {
  copy: boolean;
  replace: boolean;
  /** Arguments of AUTH. */
  credentials: Uint8Array[];
}

export function migrateCommand(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  const options = optionsOf(context, args);
  if (options === null) return;
  const timeoutMs = integerOf(args, 5);
  const database = timeoutMs === null ? null : integerOf(args, 4);
  if (timeoutMs === null || database === null) {
    context.error(NOT_AN_INTEGER);
    return;
  }
  const keys = presentKeys(context, args);
  if (keys.length === 0) {
    reply.simple('NOKEY');
    return;
  }
  const { server, session } = context;
  const { transfers } = server.ports;
  const port = Number(integerOf(args, 2) ?? 0);
  if (context.isInner || transfers == null || port > PORT_MAX) {
    context.error(context.isInner ? NOT_INSIDE : NO_CONNECTION);
    return;
  }
  const source = session.database;
  for (const key of keys) server.moves.keysInTransit.add(key);
  server.waiting.block(session, UNTIL_TRANSFERRED);
  const target = {
    host: latin1Of(args, 1),
    port,
    timeoutMs: timeoutMs > 0 ? Number(timeoutMs) : DEFAULT_TIMEOUT_MS,
    credentials: options.credentials,
    database: Number(database),
    keyCount: keys.length,
    ...(server.ports.cluster !== null && {
      origin: { slot: keySlot(latin1Bytes(keys[0])), isCopy: options.copy },
    }),
  };
  /** The payloads that could exceed a limit of the target: their lengths, by the index of their key. */
  const largePayloads = new Map<number, number>();
  const restoreCommandIn: RestoreCommandIn = (format) => (i) => {
    const command = restoreCommandOf(server, source, keys[i], options.replace, format);
    const length = command?.[3].length ?? 0;
    if (length > LIMIT_BYTES_MIN) largePayloads.set(i, length);
    return command;
  };
  const end = (outcome: KeyTransferOutcome): void => {
    const moved = options.copy ? [] : keys.filter((_, i) => outcome.isStored[i]);
    const error = finish(server, source, moved, explained(outcome, largePayloads));
    for (const key of keys) server.moves.keysInTransit.remove(key);
    server.filePositions?.awaitAll(session);
    session.replicationOffset = server.replication?.offset ?? 0;
    server.waiting.answer(session, () => {
      if (error === null) session.reply.simple('OK');
      else {
        server.stats.countError(error);
        session.reply.error(error);
      }
    });
    server.waiting.release('transit');
  };
  // A paused script must not see keys disappear.
  sendKeys(transfers, target, restoreCommandIn, (outcome) =>
    server.availability.whenIdle(() => end(outcome)),
  );
}

/** Valkey 9 refuses hashes with fields that expire in the format of Redis. Values that were refused are sent again in Valkey's format. */
function sendKeys(
  transfers: TransferPort,
  target: Omit<KeyTransferRequest, 'restoreCommand'>,
  restoreCommandIn: RestoreCommandIn,
  done: (outcome: KeyTransferOutcome) => void,
): void {
  transfers.send({ ...target, restoreCommand: restoreCommandIn('redis') }, (first) => {
    if (first.error?.endsWith(UNKNOWN_FORMAT) !== true) {
      done(first);
      return;
    }
    const restoreRefused = restoreCommandIn('valkey9');
    const restoreCommand = (i: number) => (first.isStored[i] ? null : restoreRefused(i));
    transfers.send({ ...target, restoreCommand }, (second) => {
      const isStored = first.isStored.map((is, i) => is || second.isStored[i]);
      done({ isStored, error: second.error === null ? null : first.error });
    });
  });
}

/** Adds a remedy to the error if the first key that has not arrived is large. */
function explained(
  outcome: KeyTransferOutcome,
  largePayloads: ReadonlyMap<number, number>,
): KeyTransferOutcome {
  const { error, isStored } = outcome;
  const length = largePayloads.get(isStored.indexOf(false));
  if (error === null || length === undefined || !MAY_BE_LIMIT.test(error)) return outcome;
  const remedy =
    `A value takes ${length} bytes. If that exceeds proto-max-bulk-len or client-query-buffer-limit ` +
    'of the target, raise them, or move the slot with CLUSTER MIGRATESLOTS';
  return { isStored, error: `${error}. ${remedy}` };
}

/** Deletes the keys that the target has. Returns the error for the client. */
function finish(
  server: ServerState,
  database: number,
  moved: readonly string[],
  { error }: KeyTransferOutcome,
): string | null {
  if (moved.length === 0) return error;
  if (server.availability.isReplica) return BECAME_REPLICA;
  server.moves.leavingSlots.deleteMoved(database, moved.map(latin1Bytes));
  return error;
}

/** Null: the client has been told what is wrong. */
function optionsOf(context: CommandContext, args: Arguments): MigrateOptions | null {
  const options: MigrateOptions = { copy: false, replace: false, credentials: [] };
  for (let i = 6; i < args.count; i++) {
    const credentials = isWord(args, i, 'AUTH') ? 1 : isWord(args, i, 'AUTH2') ? 2 : 0;
    if (isWord(args, i, 'COPY')) options.copy = true;
    else if (isWord(args, i, 'REPLACE')) options.replace = true;
    else if (credentials > 0 && i + credentials < args.count) {
      const words = Array.from({ length: credentials }, (_, k) => latin1Of(args, i + 1 + k));
      options.credentials = words.map(latin1Bytes);
      i += credentials;
    } else if (isWord(args, i, 'KEYS')) {
      if (args.ends[3] === args.starts[3]) return options;
      context.error(KEY_AND_KEYS);
      return null;
    } else {
      context.error(SYNTAX_ERROR);
      return null;
    }
  }
  return options;
}

/** The keys of the command that exist, each once, as latin1. */
function presentKeys(context: CommandContext, args: Arguments): string[] {
  const found = new FoundKeys();
  findKeys(context.command, args, found);
  const keys = new TextSet();
  for (let i = 0; i < found.count; i++) {
    const at = found.positions[i];
    if (findForRead(context, args, at)) keys.add(latin1Of(args, at));
  }
  return [...keys];
}

function restoreCommandOf(
  server: ServerState,
  database: number,
  name: string,
  replace: boolean,
  format: DataFormat,
): CommandArgument[] | null {
  const { ports, databases } = server;
  const data = databases[database];
  const key = latin1Bytes(name);
  const isCluster = ports.cluster !== null;
  const { touchOnFind } = data;
  data.touchOnFind = false;
  const exists = data.find(isCluster ? keySlot(key) : 0, key, 0, key.length, ports.clock.wallMs());
  data.touchOnFind = touchOnFind;
  if (!exists) return null;
  const { foundExpireAtMs: expireAtMs } = data;
  const command: CommandArgument[] = [
    isCluster ? 'RESTORE-ASKING' : 'RESTORE',
    key,
    expireAtMs === NO_EXPIRY ? '0' : String(expireAtMs),
    server.payloads.dumpFound(data, format),
  ];
  if (replace) command.push('REPLACE');
  if (expireAtMs !== NO_EXPIRY) command.push('ABSTTL');
  return command;
}

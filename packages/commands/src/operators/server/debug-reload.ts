// DEBUG RELOAD and LOADAOF: all data into an RDB file in memory and back, or anew from the files. Test suites use them.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { latin1Of } from '../../bytes/bytes.ts';
import { DatasetCheck } from '../../dataset/check.ts';
import { DatasetLoader } from '../../dataset/loader.ts';
import { DatasetWriter } from '../../dataset/writer.ts';
import type { CommandContext } from '../../engine/context.ts';
import type { ServerState } from '../../engine/server-state.ts';
import { answerWhenDone } from '../replication/persistence.ts';

const ENTRIES_PER_STEP = 1000;
const NOT_RELOADED = 'ERR Error trying to load the RDB dump';
const NOT_LOADED = 'ERR Error trying to load the AOF files';

const RELOAD_OPTIONS = ['NOSAVE', 'NOFLUSH', 'MERGE'];

export function debugReload(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  const options = new Set<string>();
  for (let i = 2; i < args.count; i++) options.add(latin1Of(args, i).toUpperCase());
  const error = [...options].every((option) => RELOAD_OPTIONS.includes(option))
    ? reload(context, options)
    : 'ERR DEBUG RELOAD only supports the MERGE, NOFLUSH and NOSAVE options.';
  if (error === null) reply.simple('OK');
  else context.error(error);
}

/** Returns the error, or null. */
function reload(context: CommandContext, options: ReadonlySet<string>): string | null {
  const { databases, scripts } = context.server;
  if (options.has('NOFLUSH')) {
    if (options.has('NOSAVE')) return 'ERR DEBUG RELOAD cannot merge the data file into the data';
    // The snapshot has just what is there, so merging it is the same as replacing all.
    const isEmpty = scripts.libraryCodes.length === 0 && databases.every(({ size }) => size === 0);
    if (!isEmpty && !options.has('MERGE')) return `${NOT_RELOADED}: it has what is there already`;
  }
  if (options.has('NOSAVE')) return loadDataFile(context);
  load(context, snapshotOf(context.server));
  return null;
}

function snapshotOf({ types, databases, keyspace, scripts }: ServerState): Uint8Array[] {
  const functions = scripts.libraryCodes;
  const writer = new DatasetWriter(types, databases, keyspace.collections, { functions });
  const chunks: Uint8Array[] = [];
  while (writer.step(ENTRIES_PER_STEP)) while (writer.length > 0) chunks.push(writer.take());
  while (writer.length > 0) chunks.push(writer.take());
  return chunks;
}

/** Checks the file first, so that the data stay if it is damaged. */
function loadDataFile(context: CommandContext): string | null {
  const { ports, databases, keyEvents, appendOnly, replication } = context.server;
  const { isReplica } = context.server.availability;
  if (
    isReplica ||
    context.server.availability.replicationFacts.replicas.length > 0 ||
    appendOnly?.isOn
  ) {
    return 'ERR DEBUG RELOAD NOSAVE would leave replicas or the append-only file with other data';
  }
  try {
    const file = ports.persistence?.readFile?.() ?? null;
    if (file === null) return `${NOT_RELOADED}: there is no data file`;
    const check = new DatasetCheck(context.server.types, databases.length);
    check.push(file);
    check.end();
    // A replica that comes back must not continue its stream on other data.
    replication?.changeId();
    keyEvents.flushed(-1);
    load(context, [file]);
    keyEvents.loaded();
    return null;
  } catch (error) {
    return `${NOT_RELOADED}: ${error instanceof Error ? error.message : error}`;
  }
}

function load(context: CommandContext, chunks: readonly Uint8Array[]): void {
  const { types, databases, keyspace, ports, scripts } = context.server;
  for (const database of databases) database.clear();
  const loader = new DatasetLoader(types, databases, keyspace.collections, {
    bySlot: ports.cluster !== null,
    nowMs: context.nowMs,
    // Replicas and the file need a DEL for each key that expires.
    keepsExpired: context.isPropagated || context.server.importState.isActive,
    takeFunctions: (codes) => scripts.replaceLibraries(codes),
  });
  for (const chunk of chunks) loader.push(chunk);
  loader.end();
}

export function debugLoadaof(context: CommandContext): void {
  const { appendOnly } = context.server;
  if (appendOnly === null) context.error('ERR this server has no append-only file');
  else if (context.isInner) context.error('ERR DEBUG LOADAOF is not allowed inside a transaction');
  else {
    answerWhenDone(context, (done) =>
      appendOnly.reload((error) => done(error === null ? null : `${NOT_LOADED}: ${error}`)),
    );
  }
}

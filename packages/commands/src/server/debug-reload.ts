// DEBUG RELOAD and LOADAOF: all data into an RDB file in memory and back, or anew from the append-only file. Test suites use them.

import type { Arguments, ReplyWriter } from '@slotmesh/resp';
import { isWord } from '../bytes/bytes.ts';
import { DatasetLoader } from '../dataset/loader.ts';
import { DatasetWriter } from '../dataset/writer.ts';
import type { CommandContext } from '../engine/context.ts';
import { answerWhenDone } from '../replication/persistence.ts';

const ENTRIES_PER_STEP = 1000;
const NOT_LOADED = 'ERR Error trying to load the AOF files';

export function debugReload(context: CommandContext, args: Arguments, reply: ReplyWriter): void {
  for (let i = 2; i < args.count; i++) {
    if (isWord(args, i, 'MERGE')) continue;
    if (isWord(args, i, 'NOFLUSH') || isWord(args, i, 'NOSAVE')) {
      context.error('ERR DEBUG RELOAD always saves what it loads, and loads into empty databases');
      return;
    }
    context.error('ERR DEBUG RELOAD only supports the MERGE, NOFLUSH and NOSAVE options.');
    return;
  }
  const { nowMs } = context;
  const { databases, keyspace, ports, scripts } = context.server;
  const { collections } = keyspace;
  const functions = scripts.libraryCodes;
  const writer = new DatasetWriter(databases, collections, { functions });
  const chunks: Uint8Array[] = [];
  while (writer.step(ENTRIES_PER_STEP)) while (writer.length > 0) chunks.push(writer.take());
  while (writer.length > 0) chunks.push(writer.take());
  for (const database of databases) database.clear();
  const bySlot = ports.cluster !== null;
  const loader = new DatasetLoader(databases, collections, {
    bySlot,
    nowMs,
    // Replicas and the file need a DEL for each key that expires.
    keepsExpired: context.isPropagated,
    takeFunctions: (codes) => scripts.replaceLibraries(codes),
  });
  for (const chunk of chunks) loader.push(chunk);
  loader.end();
  reply.simple('OK');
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

// Nodes and the append-only file get the bytes of an extension's value by one internal command:
//
//   SLOTMESH.PATCH key extension type PARTIAL|COMPLETE [start end bytes]...
//
// Each triple replaces a range; an end of -1 is the end of the value. A missing key begins empty, and an expiry stays. No code of the
// extension runs or checks the bytes, so clients may not send the command. It is a stored format.

import type { CommandFacts } from '@slotmesh/command-table';
import type { Arguments } from '@slotmesh/resp';
import { integerOf, isWord, printedOf } from '../bytes/bytes.ts';
import type { CommandBuffer } from '../bytes/command-buffer.ts';
import { findCollectionForWrite, storeDraft } from '../data/collection-keys.ts';
import { KeyEventClass } from '../data/context.ts';
import type { DataType } from '../data/registry/data-type.ts';
import type { Rebuilder } from '../data/registry/rebuilder.ts';
import type { CommandHandler } from '../engine/command-handler.ts';
import { BlobValue } from './blob-value.ts';

const EDITS_AT = 5;
const TO_THE_END = -1;
const NAME_BYTES_MAX = 128;

export const PATCH_ROW: CommandFacts = {
  name: 'slotmesh.patch',
  arity: -EDITS_AT,
  flags: 'write admin noscript',
  keys: [{ kind: 'range', first: 1, last: 1, step: 1, flags: 'RW update' }],
  since: '1.0.0',
  group: 'generic',
  summary: 'Changes the bytes of a value of an extension; only nodes send it',
  docFlags: 'syscmd',
};

type TypeNames = Pick<DataType, 'name' | 'extension'>;

/** A command without its edits. */
export function beginPatch(out: Rebuilder, type: TypeNames, isPartial = false): CommandBuffer {
  const command = out.begin('SLOTMESH.PATCH').word(type.extension!).word(type.name);
  return command.word(isPartial ? 'PARTIAL' : 'COMPLETE');
}

/** The commands that give a key the whole value, a chunk in each. */
export function* patchesOf(
  value: BlobValue,
  out: Rebuilder,
  type: TypeNames,
): Generator<Arguments> {
  let at = 0;
  do {
    const chunk = value.length === 0 ? value.slice() : value.chunkAt(at);
    const command = beginPatch(out, type, at + chunk.length < value.length || value.isPartial);
    yield command.integer(at).integer(TO_THE_END).bytes(chunk, 0, chunk.length);
    at += chunk.length;
  } while (at < value.length);
}

export const patchCommand: CommandHandler = (context, args, reply) => {
  if (!context.isFromNode) return context.error('ERR only nodes may send this command');
  const [extension, name] = [2, 3].map((i) => printedOf(args, i, NAME_BYTES_MAX));
  const type = context.server.types.named(name);
  if (type?.extension === undefined) {
    return context.error(`ERR this server lacks the type ${name} of the extension ${extension}`);
  }
  const { collections, database } = context;
  const isFound = findCollectionForWrite(context, args, 1, type.kind);
  if (isFound === null) return;
  if (!editsFit(args, isFound ? collections.blobs.lengthOf(database.foundCell) : 0)) {
    return context.error('ERR the edits do not fit the value');
  }
  const refusal = context.server.replication?.admitExtension?.(type.extension, true);
  if (refusal) return context.error(refusal);
  const value = new BlobValue(collections, isFound ? database.foundCell : collections.draft);
  const { buffer, starts, ends } = args;
  for (let i = EDITS_AT; i < args.count; i += 3) {
    const { start, end } = rangeAt(args, i, value.length);
    value.replace(start, end, buffer, starts[i + 2], ends[i + 2] - starts[i + 2]);
  }
  value.isPartial = isWord(args, 4, 'PARTIAL');
  if (!isFound) storeDraft(context, args, 1, type.kind);
  context.changed(args, 1, KeyEventClass.module, PATCH_ROW.name);
  reply.simple('OK');
};

function editsFit(args: Arguments, firstLength: number): boolean {
  if ((args.count - EDITS_AT) % 3 !== 0) return false;
  for (let i = EDITS_AT, length = firstLength; i < args.count; i += 3) {
    const { start, end } = rangeAt(args, i, length);
    if (!(start >= 0 && start <= end && end <= length)) return false;
    length += args.ends[i + 2] - args.starts[i + 2] - (end - start);
  }
  return true;
}

function rangeAt(args: Arguments, i: number, length: number): { start: number; end: number } {
  const start = Number(integerOf(args, i) ?? Number.NaN);
  const end = Number(integerOf(args, i + 1) ?? Number.NaN);
  return { start, end: end === TO_THE_END ? length : end };
}

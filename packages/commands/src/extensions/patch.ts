// Nodes and the append-only file get the bytes of an extension's value by one internal command:
//
//   SLOTMESH.PATCH key extension type[@version] PARTIAL|COMPLETE [start end bytes]...
//
// Each triple replaces a range; an end of -1 is the end of the value. A missing key begins empty, and an expiry stays. The bytes of
// a large value are not checked completely, so clients may not send the command. It is a stored format.

import { releaseTrees } from '@slotmesh/collections';
import type { CommandFacts } from '@slotmesh/command-table';
import type { ValueType } from '@slotmesh/extension';
import { versionedName } from '@slotmesh/rdb/internal';
import type { Arguments } from '@slotmesh/resp';
import { integerOf, isWord, printedOf } from '../bytes/bytes.ts';
import type { CommandBuffer } from '../bytes/command-buffer.ts';
import { findCollectionForWrite, storeDraft } from '../data/collection-keys.ts';
import { KeyEventClass } from '../data/context.ts';
import type { DataType } from '../data/registry/data-type.ts';
import { lackOfVersion, replicaRefusal } from '../data/registry/module-format.ts';
import type { Rebuilder } from '../data/registry/rebuilder.ts';
import type { CommandHandler } from '../engine/command-handler.ts';
import type { CommandContext } from '../engine/context.ts';
import { BlobValue, versionOf } from './blob-value.ts';
import { EDITS } from './edit-log.ts';
import { invalidText, isValid, needsUpgrade } from './validity.ts';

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
export function beginPatch(
  out: Rebuilder,
  type: TypeNames,
  version: number,
  isPartial = false,
): CommandBuffer {
  const command = out
    .begin('SLOTMESH.PATCH')
    .word(type.extension!)
    .word(versionedName(type.name, version));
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
    const isPartial = at + chunk.length < value.length || value.isPartial;
    const command = beginPatch(out, type, value.version, isPartial);
    yield command.integer(at).integer(TO_THE_END).bytes(chunk, 0, chunk.length);
    at += chunk.length;
  } while (at < value.length);
}

export const patchCommand: CommandHandler = (context, args, reply) => {
  if (!context.isFromNode) return context.error('ERR only nodes may send this command');
  const [name, digits = '0'] = printedOf(args, 3, NAME_BYTES_MAX).split('@');
  const version = /^\d+$/.test(digits) ? Number(digits) : Number.NaN;
  const type = context.server.types.named(name);
  if (type?.declared === undefined) {
    const extension = printedOf(args, 2, NAME_BYTES_MAX);
    return context.error(`ERR this server lacks the type ${name} of the extension ${extension}`);
  }
  const isFound = findCollectionForWrite(context, args, 1, type.kind);
  if (isFound === null) return;
  const problem =
    lackOfVersion(type, version) ?? misfit(context, args, type.declared, version, isFound);
  if (problem !== null) return context.error(`ERR ${problem}`);
  const refusal = replicaRefusal(context.server.replication, type, version, true);
  if (refusal !== null) return context.error(refusal);
  const { collections, database } = context;
  const value = new BlobValue(collections, isFound ? database.foundCell : collections.draft);
  if (!applyEdits(context, args, type.declared, version, value)) {
    if (!isFound) releaseTrees(collections.blocks, value.cell.bytes, value.cell.start);
    collections.draft.clear();
    return context.error(`ERR ${invalidText(type.declared)}`);
  }
  if (!isFound) storeDraft(context, args, 1, type.kind);
  context.changed(args, 1, KeyEventClass.module, PATCH_ROW.name);
  reply.simple('OK');
};

/** Why the edits were not made for the value that is here; null if they were. */
function misfit(
  { collections, database }: CommandContext,
  args: Arguments,
  type: ValueType,
  version: number,
  isFound: boolean,
): string | null {
  const isUpgraded =
    isFound && needsUpgrade(type, version) && versionOf(database.foundCell) > version;
  if (isUpgraded && !isPartOfWhole(args)) {
    return (
      `a deterministic command has upgraded this value of the type ${type.name}, so edits of version ${version} do not fit it. ` +
      'First deploy the old layout with a version and without upgrade, and rewrite the append-only files'
    );
  }
  const length = isFound ? collections.blobs.lengthOf(database.foundCell) : 0;
  return editsFit(args, length) ? null : 'the edits do not fit the value';
}

/** Whether {@link patchesOf} has made the command. */
function isPartOfWhole(args: Arguments): boolean {
  return args.count > EDITS_AT + 1 && integerOf(args, EDITS_AT + 1) === TO_THE_END;
}

/** False if the type refuses the result. The value is unchanged then. */
function applyEdits(
  context: CommandContext,
  args: Arguments,
  type: ValueType,
  version: number,
  value: BlobValue,
): boolean {
  const isPartial = isWord(args, 4, 'PARTIAL');
  // A file may have a value that a later command makes valid again.
  const isOfFile = context.server.availability.replaySession !== null;
  const isChecked = type.isValid !== undefined && !isPartial && !isOfFile;
  const { buffer, starts, ends } = args;
  const firstEdit = EDITS.length;
  for (let i = EDITS_AT; i < args.count; i += 3) {
    const { start, end } = rangeAt(args, i, value.length);
    const length = ends[i + 2] - starts[i + 2];
    if (isChecked) EDITS.add(0, value, start, end, length);
    value.replace(start, end, buffer, starts[i + 2], length);
  }
  const isWhole = isPartOfWhole(args);
  const isTaken = !isChecked || isValid(type, value, version, !isWhole);
  if (isTaken) {
    value.isPartial = isPartial;
    value.version = isWhole ? version : Math.max(version, value.version);
  } else EDITS.undo(firstEdit, () => value);
  EDITS.truncate(firstEdit);
  return isTaken;
}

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
